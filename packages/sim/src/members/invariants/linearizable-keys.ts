import { assertInvariant } from '../../violation.ts';
import { describe } from '../calls.ts';
import type { Call, CallResult, Item, MemberObserver } from '../observer.ts';
import type { AppliedCommand, Change } from '../oracle.ts';

interface Version {
  readonly revision: number;
  /** `null` if the key was deleted. */
  readonly value: string | null;
}

/**
 * Key operations are linearizable. Revisions give a total order, so no search is needed. A result must match the state
 * at its revision, and that revision must be at least as high as any returned before the call began.
 */
export class LinearizableKeys implements MemberObserver {
  readonly name = 'keys are linearizable';
  readonly #versions = new Map<string, Version[]>();
  readonly #changes = new Map<number, readonly Change[]>();
  readonly counts = { checked: 0 };

  /** Returns a revision to compare against: the key's current one if `isCurrent`, otherwise a likely mismatch. */
  revisionOf(key: string, isCurrent: boolean): number {
    const last = this.#versions.get(key)?.at(-1);
    if (!isCurrent) return 1;
    return last === undefined || last.value === null ? 0 : last.revision;
  }

  /**
   * Dates a read that reports no revision. Returns the first one from `floor` on at which the key can have had
   * `modRevision`, which is 0 for a missing key.
   */
  firstRevisionWith(key: string, modRevision: number, floor: number): number {
    if (modRevision > 0 || this.#versionAt(key, floor) === null) return Math.max(floor, modRevision);
    return (
      this.#versions.get(key)?.find(({ revision, value }) => revision > floor && value === null)?.revision ?? floor
    );
  }

  onApply({ applied: { events }, changes }: AppliedCommand): void {
    if (events === null) return;
    const { revision } = events;
    this.#changes.set(revision, changes);
    for (const { key, value } of changes) {
      const versions = this.#versions.get(key);
      if (versions === undefined) this.#versions.set(key, [{ revision, value }]);
      else versions.push({ revision, value });
    }
  }

  onResult(call: Call, result: CallResult): void {
    const { items, revision, wrote } = result;
    if (revision === null) return;
    this.counts.checked++;
    const { action } = call;
    if (action.type === 'swap') this.#checkCompare(call, action, revision, wrote);
    if (wrote) this.#checkWrite(call, revision);
    if (items !== null) this.#checkRead(call, revision, items);
    const floor = call.consistency === 'local' ? call.clientRevision : call.clusterRevision;
    assertInvariant(
      wrote ? revision > floor : revision >= floor,
      this.name,
      () => `${describe(call)} returned revision ${revision}, but ${floor} was known before it began`,
    );
  }

  #checkCompare(
    call: Call,
    action: { readonly key: string; readonly ifRevision: number },
    revision: number,
    ok: boolean,
  ): void {
    const comparedAt = ok ? revision - 1 : revision;
    const modRevision = this.#versionAt(action.key, comparedAt)?.revision ?? 0;
    assertInvariant(
      (modRevision === action.ifRevision) === ok,
      this.name,
      () => `${describe(call)}: ${modRevision} at ${comparedAt}, compared with ${action.ifRevision}, succeeded ${ok}`,
    );
  }

  /** Checks that the revision contains this call's write and nothing else. */
  #checkWrite(call: Call, revision: number): void {
    const { action, value } = call;
    const changes = this.#changes.get(revision);
    const [only] = changes ?? [];
    const isOwnWrite = 'key' in action && only?.key === action.key && only.value === value && changes?.length === 1;
    assertInvariant(isOwnWrite, this.name, () => `${describe(call)} at ${revision}: ${only?.key} ${only?.value}`);
  }

  #checkRead(call: Call, revision: number, items: readonly Item[]): void {
    const { action } = call;
    const selects = (key: string): boolean =>
      'key' in action ? key === action.key : 'prefix' in action && key.startsWith(action.prefix);
    this.checkState(this.name, describe(call), revision, selects, items);
  }

  /** Checks that `items` are exactly the selected keys at `revision`. */
  checkState(
    invariant: string,
    label: string,
    revision: number,
    selects: (key: string) => boolean,
    items: readonly Item[],
  ): void {
    const expected = this.#stateAt(revision, selects);
    const matches =
      expected.length === items.length &&
      expected.every((candidate, i) => {
        const item = items[i];
        return item?.key === candidate.key && item.revision === candidate.revision && item.value === candidate.value;
      });
    assertInvariant(
      matches,
      invariant,
      () => `${label} at ${revision}: got ${formatItems(items)}, expected ${formatItems(expected)}`,
    );
  }

  #stateAt(revision: number, selects: (key: string) => boolean): Item[] {
    const state: Item[] = [];
    for (const key of this.#versions.keys()) {
      const version = selects(key) ? this.#versionAt(key, revision) : null;
      if (version !== null) state.push({ key, ...version });
    }
    return state.toSorted((a, b) => (a.key < b.key ? -1 : 1));
  }

  #versionAt(key: string, revision: number): { readonly revision: number; readonly value: string } | null {
    const version = this.#versions.get(key)?.findLast((candidate) => candidate.revision <= revision);
    return version === undefined || version.value === null
      ? null
      : { revision: version.revision, value: version.value };
  }
}

function formatItems(items: readonly Item[]): string {
  return items.map(({ key, revision, value }) => `${key} ${revision} ${value.slice(0, 20)}`).join();
}
