import { assertInvariant } from '../../../violation.ts';
import { type ConfigHistory, isOpen, isUndo, type LoggedRevision, namesOf, type Texts } from '../history.ts';
import { type ConfigObserver, formatTexts, type Witness } from '../observer.ts';

/** A release changes all its documents at one revision, and no `Config` shows part of a release. */
export class AtomicReleases implements ConfigObserver {
  readonly name = 'releases are atomic';
  readonly #history: ConfigHistory;

  constructor(history: ConfigHistory) {
    this.#history = history;
  }

  onRevision({ documents, revision }: LoggedRevision): void {
    for (const { after, before, name, writes } of documents) {
      const { record } = after;
      if (!writes.record || record === null) continue;
      const isSwap = record.state === 'completed' || isUndo(before.record, record);
      const superseded = before.record !== null && isOpen(before.record) ? namesOf(before.record) : [];
      for (const other of new Set([...namesOf(record), ...superseded])) {
        const sibling = documents.find((change) => change.name === other);
        assertInvariant(
          sibling?.writes.record === true &&
            sibling.after.record?.state === record.state &&
            (sibling.writes.text || !isSwap || !namesOf(record).includes(other)),
          this.name,
          () => `the release of ${name} became ${record.state} at ${revision} without ${other}`,
        );
      }
    }
  }

  /** Apart from whole releases, the values must have been stable at one revision. */
  onShown(witness: Witness, texts: Texts): void {
    const rest = [...texts].filter(([, text]) => !this.#isInWholeRelease(text, texts));
    assertInvariant(
      this.#history.stableStates.some((state) => rest.every(([name, text]) => state.get(name) === text)),
      this.name,
      () => `${witness.name} shows ${formatTexts(texts)}`,
    );
  }

  #isInWholeRelease(text: string, texts: Texts): boolean {
    const candidate = this.#history.candidate(text);
    if (candidate === undefined) return false;
    return namesOf(candidate.record).every((name) => {
      const shown = texts.get(name);
      return shown === undefined || this.#history.candidate(shown)?.proposedAt === candidate.proposedAt;
    });
  }
}
