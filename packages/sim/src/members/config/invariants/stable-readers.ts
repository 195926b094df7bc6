import { assertInvariant } from '../../../violation.ts';
import type { ConfigHistory, Texts } from '../history.ts';
import type { ConfigObserver, Witness } from '../observer.ts';

/** No candidate reaches a plain reader, a cache or a starting instance before its release completes. */
export class StableReaders implements ConfigObserver {
  readonly name = 'readers and caches get stable values';
  readonly #history: ConfigHistory;

  constructor(history: ConfigHistory) {
    this.#history = history;
  }

  onValidate(witness: Witness, text: string): void {
    if (witness.instance === null) this.#check(witness, 'validated', [text]);
  }

  onShown(witness: Witness, texts: Texts, previous: Texts | null): void {
    if (witness.instance === null || previous === null) this.#check(witness, 'received', texts.values());
  }

  onCached(witness: Witness, texts: Texts): void {
    this.#check(witness, 'cached', texts.values());
  }

  #check({ name }: Witness, action: string, texts: Iterable<string>): void {
    for (const text of texts)
      assertInvariant(this.#history.wasStable(text), this.name, () => `${name} ${action} the candidate ${text}`);
  }
}
