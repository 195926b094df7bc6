import { assertInvariant, Violation } from '../../violation.ts';
import type { Item, MemberObserver, WatchRecord } from '../observer.ts';
import type { AppliedCommand, Change } from '../oracle.ts';
import type { LinearizableKeys } from './linearizable-keys.ts';

interface HistoryRevision {
  readonly revision: number;
  readonly changes: readonly Required<Change>[];
  readonly author: string | null;
}

/**
 * A watch delivers each revision once, whole and in order, with the right author and previous values. Progress
 * notifications never skip an event, and snapshots match the state at their revision.
 */
export class WatchChecker implements MemberObserver {
  readonly name = 'watches miss and repeat nothing';
  readonly #keys: LinearizableKeys;
  readonly #watchers = new Map<WatchRecord, { readonly isAlive: boolean }>();
  /** Revisions that changed keys, in order. */
  readonly #history: HistoryRevision[] = [];
  /** The current value of each key. */
  readonly #current = new Map<string, string>();
  #compacted = 0;
  readonly counts = { delivered: 0, watchesFromNow: 0 };

  constructor(keys: LinearizableKeys) {
    this.#keys = keys;
  }

  /** Adds a watch or mirror that must have received every event by the end of the run, unless its owner has died. */
  add(record: WatchRecord, owner: { readonly isAlive: boolean }): void {
    this.#watchers.set(record, owner);
  }

  onApply({ applied: { events, response }, changes, command }: AppliedCommand): void {
    const operation = command?.operation;
    if (operation?.type === 'compact' && response?.type === 'compact') {
      this.#compacted = Math.max(this.#compacted, operation.revision);
    }
    if (events === null) return;
    const reported = changes.map(({ key, value }) => ({ key, value, previous: this.#current.get(key) ?? null }));
    for (const { key, value } of changes) {
      if (value === null) this.#current.delete(key);
      else this.#current.set(key, value);
    }
    this.#history.push({ revision: events.revision, changes: reported, author: events.author });
  }

  /** A watch from "now" has resolved, so it must deliver every revision that no member has applied yet. */
  onWatchStarted(watch: WatchRecord): void {
    this.counts.watchesFromNow++;
    watch.next = (this.#history.at(-1)?.revision ?? 0) + 1;
  }

  /** Checks the events and advances the watch. The etcd API reports no `author`. */
  onWatchEvents(watch: WatchRecord, revision: number, changes: readonly Change[], author?: string | null): void {
    this.counts.delivered++;
    assertInvariant(
      revision >= watch.next,
      this.name,
      () => `${watch.name} got revision ${revision}, expected ${watch.next} or later`,
    );
    this.#checkNoGap(watch, revision - 1);
    const recorded = this.#history[this.#positionOf(revision)];
    const expected = recorded?.revision === revision ? recorded.changes.filter(({ key }) => watch.selects(key)) : [];
    const matches =
      (author === undefined || recorded?.author === author) &&
      expected.length === changes.length &&
      expected.every(({ key, previous, value }, i) => {
        const reported = changes[i];
        if (reported?.key !== key || reported.value !== value) return false;
        const isCompacted = reported.previous === null && revision <= this.#compacted;
        return reported.previous === undefined || reported.previous === previous || isCompacted;
      });
    assertInvariant(
      matches,
      this.name,
      () => `${watch.name} at ${revision}: ${formatChanges(changes)} by ${author}, not ${formatChanges(expected)}`,
    );
    watch.next = revision + 1;
  }

  onWatchProgress(watch: WatchRecord, revision: number): void {
    this.#checkNoGap(watch, revision);
    watch.next = Math.max(watch.next, revision + 1);
  }

  onWatchSnapshot(watch: WatchRecord, revision: number, items: readonly Item[]): void {
    assertInvariant(
      revision >= watch.next - 1,
      this.name,
      () => `${watch.name} got a snapshot of revision ${revision} after reaching ${watch.next - 1}`,
    );
    this.#keys.checkState(this.name, `${watch.name}, the state of ${revision}`, revision, watch.selects, items);
    watch.next = revision + 1;
  }

  /** Returns the position in `#history` of the first revision at or after `revision`. */
  #positionOf(revision: number): number {
    let [low, high] = [0, this.#history.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if ((this.#history[middle]?.revision ?? 0) < revision) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #checkNoGap(watch: WatchRecord, upTo: number): void {
    const maySkip = watch.resyncsByDiff && watch.next <= this.#compacted;
    const created = new Map<string, number>();
    for (let i = this.#positionOf(watch.next); i < this.#history.length; i++) {
      const recorded = this.#history[i];
      if (recorded === undefined || recorded.revision > upTo) break;
      for (const { key, previous, value } of recorded.changes) {
        if (!watch.selects(key)) continue;
        if (value === null && created.has(key)) created.delete(key);
        else if (maySkip && (previous === null || created.has(key))) created.set(key, recorded.revision);
        else this.#failMissed(watch, recorded.revision, upTo);
      }
    }
    for (const revision of created.values()) this.#failMissed(watch, revision, upTo);
  }

  #failMissed(watch: WatchRecord, revision: number, upTo: number): never {
    throw new Violation(this.name, `${watch.name} missed revision ${revision} between ${watch.next} and ${upTo}`);
  }

  /** Whether every live watcher has received all of its events. */
  get isComplete(): boolean {
    return [...this.#watchers].every(([record, { isAlive }]) => !isAlive || this.#isUpToDate(record));
  }

  #isUpToDate(watch: WatchRecord): boolean {
    for (let i = this.#positionOf(watch.next); i < this.#history.length; i++) {
      if (this.#history[i]?.changes.some(({ key }) => watch.selects(key)) === true) return false;
    }
    return true;
  }

  onEnd(): void {
    assertInvariant(
      this.isComplete,
      this.name,
      () =>
        `watchers did not catch up: ${[...this.#watchers].map(([record]) => `${record.name} at ${record.next}`).join()}`,
    );
  }
}

function formatChanges(changes: readonly Change[]): string {
  const abbreviate = (value: string | null | undefined): string => value?.slice(0, 20) ?? 'nothing';
  return changes.map(({ key, previous, value }) => `${key} ${abbreviate(value)} after ${abbreviate(previous)}`).join();
}
