import type { LockTransition } from '@conclave/state-machine';
import { endsWait } from './figures.ts';
import type { Usage } from './usage.ts';

/** Names without contention are welcome while the table and their namespace are below these bounds. */
const spareShare = 3 / 4;
const maxSpareRows = 256;
/** Part of a namespace's rows that one eviction removes, which spreads the cost of sorting them. */
const evictedShare = 1 / 8;

interface Row<T> {
  readonly usage: T;
  readonly group: Group<T>;
  bytes: number;
  /** The time waited, plus what the row has inherited. 0 without contention. */
  weightMs: number;
}

interface Group<T> {
  readonly namespace: string;
  readonly rows: Set<Row<T>>;
  /** The greatest weight that was evicted. */
  floorMs: number;
}

/**
 * Keeps the names with the most waiting, within a budget of memory. The namespace with the most rows makes room.
 *
 * As in Space-Saving (Metwally et al., 2005), a contended name inherits the weight of the evicted ones, so that a new
 * hot lock can displace yesterday's. Weights only decide evictions, so the figures never overstate.
 */
export class BoundedTable<T extends Usage> {
  readonly #maxBytes: number;
  readonly #rows = new Map<string, Row<T>>();
  readonly #groups = new Map<string, Group<T>>();
  #bytes = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  get all(): T[] {
    return Array.from(this.#rows.values(), ({ usage }) => usage);
  }

  get(key: string): T | undefined {
    return this.#rows.get(key)?.usage;
  }

  hasSpareRoom(namespace: string): boolean {
    return this.#bytes < this.#maxBytes * spareShare && (this.#groups.get(namespace)?.rows.size ?? 0) < maxSpareRows;
  }

  /** Adds a row, and records its first transition. */
  add(usage: T, namespace: string, transition: LockTransition): void {
    const group = this.#groups.getOrInsertComputed(namespace, () => ({ namespace, rows: new Set(), floorMs: 0 }));
    const row = { usage, group, bytes: 0, weightMs: 0 };
    group.rows.add(row);
    this.#rows.set(usage.key, row);
    this.record(usage.key, transition);
  }

  /** Returns false if the key has no row. */
  record(key: string, transition: LockTransition): boolean {
    const row = this.#rows.get(key);
    if (row === undefined) return false;
    row.usage.record(transition);
    if (transition.type === 'queued') row.weightMs = Math.max(row.weightMs, row.group.floorMs) + 1;
    else if (endsWait(transition)) row.weightMs += transition.atMs - transition.sinceMs;
    const { bytes } = row.usage;
    this.#bytes += bytes - row.bytes;
    row.bytes = bytes;
    while (this.#bytes > this.#maxBytes) this.#evict(transition.atMs);
    return true;
  }

  dropIdle(sinceMs: number): void {
    for (const row of this.#rows.values()) if (row.usage.isIdleSince(sinceMs)) this.#delete(row);
  }

  dropPrefix(prefix: string): void {
    for (const [key, row] of this.#rows) if (key.startsWith(prefix, 1)) this.#delete(row);
  }

  #evict(nowMs: number): void {
    const group = this.#groups.values().reduce((a, b) => (b.rows.size >= a.rows.size ? b : a));
    // A wait that has just begun may be the start of a long one, so rows with waiters go last.
    const rows = Array.from(group.rows, (row) => ({ row, waitingMs: currentWaitMs(row.usage, nowMs) })).toSorted(
      (a, b) =>
        Math.sign(a.waitingMs) - Math.sign(b.waitingMs) || a.row.weightMs + a.waitingMs - b.row.weightMs - b.waitingMs,
    );
    for (const { row } of rows.slice(0, Math.ceil(rows.length * evictedShare))) {
      group.floorMs = Math.max(group.floorMs, row.weightMs);
      this.#delete(row);
    }
  }

  #delete(row: Row<T>): void {
    const { usage, bytes, group } = row;
    this.#bytes -= bytes;
    this.#rows.delete(usage.key);
    group.rows.delete(row);
    if (group.rows.size === 0) this.#groups.delete(group.namespace);
  }
}

/** Positive if there is any waiter. */
function currentWaitMs({ waiting }: Usage, nowMs: number): number {
  let sum = 0;
  for (const sinceMs of waiting.values()) sum += Math.max(1, nowMs - sinceMs);
  return sum;
}
