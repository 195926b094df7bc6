import type { Change, Item, KeyHistory } from '../../history/key-history.ts';
import { checkRead } from '../../history/key-rules.ts';
import { acceptEvent, acceptProgress } from '../../history/watch-rules.ts';
import { assertInvariant, assertNoProblem } from '../../violation.ts';
import type { MemberObserver, WatchRecord } from '../observer.ts';

/**
 * Applies the rules for watches to each delivery. A delivery must also hold a whole revision with the right author, and
 * a snapshot must match the state at its revision.
 */
export class WatchChecker implements MemberObserver {
  readonly name = 'watches miss and repeat nothing';
  readonly #history: KeyHistory;
  readonly #watchers = new Map<WatchRecord, { readonly isAlive: boolean }>();
  readonly counts = { delivered: 0, watchesFromNow: 0 };

  constructor(history: KeyHistory) {
    this.#history = history;
  }

  /** Adds a watch or mirror that must have received every event by the end of the run, unless its owner has died. */
  add(record: WatchRecord, owner: { readonly isAlive: boolean }): void {
    this.#watchers.set(record, owner);
  }

  /** A watch from "now" has resolved, so it must deliver every revision that no member has applied yet. */
  onWatchStarted(watch: WatchRecord): void {
    this.counts.watchesFromNow++;
    watch.next = this.#history.lastRevision + 1;
  }

  /** Checks the events and advances the watch. The etcd API reports no `author`. */
  onWatchEvents(watch: WatchRecord, revision: number, changes: readonly Change[], author?: string | null): void {
    this.counts.delivered++;
    assertInvariant(
      revision >= watch.next,
      this.name,
      () => `${watch.name} got revision ${revision}, expected ${watch.next} or later`,
    );
    for (const change of changes) {
      assertNoProblem(acceptEvent(this.#history, watch, revision, change), this.name, () => watch.name);
    }
    this.onWatchProgress(watch, revision);
    const expected = this.#history.at(revision)?.author;
    assertInvariant(
      author === undefined || author === expected,
      this.name,
      () => `${watch.name} got revision ${revision} by ${author}, expected ${expected}`,
    );
  }

  onWatchProgress(watch: WatchRecord, revision: number): void {
    assertNoProblem(acceptProgress(this.#history, watch, revision), this.name, () => watch.name);
  }

  onWatchSnapshot(watch: WatchRecord, revision: number, items: readonly Item[]): void {
    assertInvariant(
      revision >= watch.next - 1,
      this.name,
      () => `${watch.name} got a snapshot of revision ${revision} after reaching ${watch.next - 1}`,
    );
    assertNoProblem(checkRead(this.#history, revision, watch.selects, items), this.name, () => watch.name);
    watch.next = revision + 1;
  }

  /** Whether every live watcher has received all of its events. */
  get isComplete(): boolean {
    return [...this.#watchers].every(([record, { isAlive }]) => !isAlive || this.#isUpToDate(record));
  }

  #isUpToDate({ next, selects }: WatchRecord): boolean {
    const remaining = this.#history.between(next, this.#history.lastRevision);
    return !remaining.some(({ changes }) => changes.some(({ key }) => selects(key)));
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
