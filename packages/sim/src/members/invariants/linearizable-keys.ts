import { KeyHistory } from '../../history/key-history.ts';
import { checkRead, checkRevisionOrder, checkWrite } from '../../history/key-rules.ts';
import { assertInvariant, assertNoProblem } from '../../violation.ts';
import { describe } from '../calls.ts';
import type { Call, CallResult, MemberObserver } from '../observer.ts';
import type { AppliedCommand } from '../oracle.ts';

/** Key operations are linearizable. Records the history of the keys, and applies its rules to each result. */
export class LinearizableKeys implements MemberObserver {
  readonly name = 'keys are linearizable';
  readonly history: KeyHistory = new KeyHistory();
  readonly counts = { checked: 0 };

  /** Returns a revision to compare against: the key's current one if `isCurrent`, otherwise a likely mismatch. */
  revisionOf(key: string, isCurrent: boolean): number {
    const last = this.history.versionsOf(key).at(-1);
    if (!isCurrent) return 1;
    return last === undefined || last.value === null ? 0 : last.revision;
  }

  /**
   * Dates a read that reports no revision. Returns the first one from `floor` on at which the key can have had
   * `modRevision`, which is 0 for a missing key.
   */
  firstRevisionWith(key: string, modRevision: number, floor: number): number {
    if (modRevision > 0 || this.history.itemAt(key, floor) === null) return Math.max(floor, modRevision);
    const deletion = this.history.versionsOf(key).find(({ revision, value }) => revision > floor && value === null);
    return deletion?.revision ?? floor;
  }

  onApply({ applied: { events, response }, changes, command }: AppliedCommand): void {
    const operation = command?.operation;
    if (operation?.type === 'compact' && response?.type === 'compact') {
      this.history.compacted = Math.max(this.history.compacted, operation.revision);
    }
    if (events !== null) this.history.append(events.revision, changes, events.author);
  }

  onResult(call: Call, { items, revision, wrote }: CallResult): void {
    if (revision === null) return;
    this.counts.checked++;
    const { action, value } = call;
    const subject = (): string => describe(call);
    const ownKey = 'key' in action ? action.key : '';
    if (action.type === 'swap') this.#checkCompare(call, action, revision, wrote);
    if (wrote) assertNoProblem(checkWrite(this.history, revision, { key: ownKey, value }), this.name, subject);
    if (items !== null) {
      const selection = 'prefix' in action ? (key: string): boolean => key.startsWith(action.prefix) : ownKey;
      assertNoProblem(checkRead(this.history, revision, selection, items), this.name, subject);
    }
    const floor = call.consistency === 'local' ? call.clientRevision : call.clusterRevision;
    assertNoProblem(checkRevisionOrder(revision, wrote, floor), this.name, subject);
  }

  #checkCompare(
    call: Call,
    action: { readonly key: string; readonly ifRevision: number },
    revision: number,
    ok: boolean,
  ): void {
    const comparedAt = ok ? revision - 1 : revision;
    const modRevision = this.history.itemAt(action.key, comparedAt)?.revision ?? 0;
    assertInvariant(
      (modRevision === action.ifRevision) === ok,
      this.name,
      () => `${describe(call)}: ${modRevision} at ${comparedAt}, compared with ${action.ifRevision}, succeeded ${ok}`,
    );
  }
}
