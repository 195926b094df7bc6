import { fromLatin1, toLatin1 } from '@conclave/formats';
import { isElection, type LockTransition } from '@conclave/state-machine';
import { BoundedTable } from './bounded-table.ts';
import { patternOf } from './pattern.ts';
import { hourMs, startOf } from './periods.ts';
import { LockUsage, Usage } from './usage.ts';

const maxTableBytes = { locks: 3 * 2 ** 20, patterns: 2 ** 20, elections: 2 ** 20 };
const maxUntracked = 1_024;

/**
 * Decides which locks and patterns are tracked. A name gets a row while there is spare room, and otherwise with its
 * first waiter. A flood of uncontended names therefore only passes through a ring buffer.
 */
export class Tracker {
  readonly locks: BoundedTable<LockUsage> = new BoundedTable(maxTableBytes.locks);
  readonly patterns: BoundedTable<Usage> = new BoundedTable(maxTableBytes.patterns);
  readonly #elections = new BoundedTable<LockUsage>(maxTableBytes.elections);
  /** The last transitions of locks that have no row. A new row starts with its own. */
  #untracked: LockTransition[] = [];
  #nextUntracked = 0;
  #sweptMs = 0;

  record(transition: LockTransition, namespace: string, isStandby: boolean): void {
    const { atMs, key, type } = transition;
    if (Math.abs(atMs - this.#sweptMs) > hourMs) this.#sweep(atMs);
    const isContended = type === 'queued' && !isStandby;
    const table = this.#tableOf(key);
    if (!table.record(key, transition)) {
      // One entry can end or grant thousands of requests, so only a new request pays for a row.
      const isNew = type === 'taken' || type === 'queued';
      if (isContended || isElection(key) || (isNew && table.hasSpareRoom(namespace)))
        table.add(this.#recall(key) ?? new LockUsage(key), namespace, transition);
      else this.#keepUntracked(transition);
    }
    const pattern = isStandby ? '' : patternOf(key, namespace);
    if (pattern === '' || this.patterns.record(pattern, transition)) return;
    // The pattern is copied, because its slices would keep the whole name alive.
    if (isContended || this.patterns.hasSpareRoom(namespace))
      this.patterns.add(new Usage(toLatin1(fromLatin1(pattern))), namespace, transition);
  }

  /** Returns `null` if nothing is known about the lock. */
  find(key: string): LockUsage | null {
    return this.#tableOf(key).get(key) ?? this.#recall(key);
  }

  /** Forgets the locks and patterns under a prefix. */
  forget(prefix: string): void {
    for (const table of [this.locks, this.patterns, this.#elections]) table.dropPrefix(prefix);
    const oldestFirst = [
      ...this.#untracked.slice(this.#nextUntracked),
      ...this.#untracked.slice(0, this.#nextUntracked),
    ];
    this.#untracked = oldestFirst.filter(({ key }) => !key.startsWith(prefix, 1));
    this.#nextUntracked = this.#untracked.length % maxUntracked;
  }

  #tableOf(key: string): BoundedTable<LockUsage> {
    return isElection(key) ? this.#elections : this.locks;
  }

  #keepUntracked(transition: LockTransition): void {
    // A recalled wait might have ended in a row that was evicted since, and would then never end.
    if (transition.type === 'queued') return;
    this.#untracked[this.#nextUntracked] = transition;
    this.#nextUntracked = (this.#nextUntracked + 1) % maxUntracked;
  }

  #recall(key: string): LockUsage | null {
    if (isElection(key)) return null;
    const ring = this.#untracked;
    let usage: LockUsage | null = null;
    for (let i = 0; i < ring.length; i++) {
      const transition = ring[(this.#nextUntracked + i) % ring.length] as LockTransition;
      if (transition.key !== key) continue;
      usage ??= new LockUsage(key);
      usage.record(transition);
    }
    return usage;
  }

  /** Elections stay, because one leader may last for weeks. */
  #sweep(nowMs: number): void {
    this.#sweptMs = nowMs;
    for (const table of [this.locks, this.patterns]) table.dropIdle(startOf('1d', nowMs));
  }
}
