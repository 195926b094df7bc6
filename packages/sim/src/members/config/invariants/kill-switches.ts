import { assertInvariant } from '../../../violation.ts';
import {
  type ConfigHistory,
  type DocumentChange,
  isOpen,
  isUndo,
  type LoggedRevision,
  type Texts,
} from '../history.ts';
import type { ConfigObserver, Witness } from '../observer.ts';
import { switchedOff } from '../values.ts';

/**
 * A kill switch changes nothing but one flag, and only if the policy allows it. An open release survives it. No release
 * from before it switches the flag on again, whether it rolls, completes or is undone.
 */
export class KillSwitches implements ConfigObserver {
  readonly name = 'a kill switch only switches off, and lasts';
  readonly #history: ConfigHistory;
  /** The flags that kill switches have switched off, by document, until someone proposes or writes another value. */
  readonly #off = new Map<string, readonly string[]>();
  /** The stable values that kill switches have made. */
  readonly #made = new Map<string, { readonly flag: string; readonly revision: number }>();

  constructor(history: ConfigHistory) {
    this.#history = history;
  }

  onRevision({ documents, isKillSwitch, revision }: LoggedRevision): void {
    for (const change of documents) {
      if (isKillSwitch) this.#checkSwitch(change, revision);
      else this.#checkLasts(change, revision);
    }
  }

  #checkSwitch({ after, before, name, writes }: DocumentChange, revision: number): void {
    if (before.policy === null && !writes.policy && !writes.record) return void this.#off.delete(name);
    const check = (condition: boolean, problem: string): void =>
      assertInvariant(condition, this.name, () => `the kill switch of ${name} at ${revision} ${problem}`);
    const flag = after.record?.switchedOff ?? '';
    check(!writes.policy && after.text === switchedOff(before.text ?? '', flag), `wrote ${after.text}`);
    if (before.record !== null && isOpen(before.record)) {
      const { approver, text } = before.record;
      check(isOpen(after.record) && after.record?.approver === approver, 'ended or approved the release');
      check([text, switchedOff(text, flag)].includes(after.record?.text ?? ''), `proposed ${after.record?.text}`);
    }
    if (!writes.text) return;
    check(before.policy?.schema === 'flagd' && before.policy.killSwitch !== false, 'was not allowed');
    this.#off.set(name, [...(this.#off.get(name) ?? []), flag]);
    if (after.text !== null && after.text !== before.text) this.#made.set(after.text, { flag, revision });
  }

  #checkLasts({ after, before, name, writes }: DocumentChange, revision: number): void {
    const to = writes.record ? after.record?.state : undefined;
    const isSwap = to === 'completed' || (writes.record && isUndo(before.record, after.record));
    if (!isSwap && (writes.text || (to === 'proposed' && !isOpen(before.record)))) this.#off.delete(name);
    if (!isSwap && to !== 'rolling') return;
    const text = (isSwap ? after.text : after.record?.text) ?? '';
    for (const flag of this.#off.get(name) ?? [])
      assertInvariant(
        switchedOff(text, flag) === text,
        this.name,
        () => `the release of ${name} is ${to} at ${revision}, and switches ${flag} on again: ${text}`,
      );
  }

  /** A process that has seen a kill switch gets no older candidate in which the flag is on. */
  onShown(witness: Witness, texts: Texts, previous: Texts | null): void {
    for (const [name, text] of texts) {
      const made = this.#made.get(previous?.get(name) ?? '');
      const candidate = this.#history.candidate(text);
      if (made === undefined || candidate === undefined || this.#history.wasStable(text)) continue;
      assertInvariant(
        candidate.proposedAt > made.revision || switchedOff(text, made.flag) === text,
        this.name,
        () => `${witness.name} got ${text} after the kill switch of ${made.flag} at ${made.revision}`,
      );
    }
  }
}
