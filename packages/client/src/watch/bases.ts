import { concatBytes, toLatin1 } from '@conclave/formats';
import type { KeyEvent, KeyValue, WatchPacked } from '@conclave/protocol';
import { bounds } from '../bounds.ts';
import type { Compression } from '../platform/environment.ts';

/** The memory of all bases of one client. */
export interface BaseBudget {
  usedBytes: number;
}

/**
 * The latest large value of each key of one watch. The member sends the next value as a difference from it.
 *
 * The application never sees these bytes, because each entry that it gets has a copy.
 */
export class Bases {
  readonly #compression: Compression;
  readonly #budget: BaseBudget;
  readonly #values = new Map<string, Uint8Array>();

  constructor(compression: Compression, budget: BaseBudget) {
    this.#compression = compression;
    this.#budget = budget;
  }

  /** Keeps the value if the member may use it as a base, and if the budget has room. */
  put({ key, value }: Pick<KeyValue, 'key' | 'value'>): void {
    const isLarge = value !== null && this.#compression.isWorthCompressing(value);
    if (!isLarge && this.#values.size === 0) return;
    const name = toLatin1(key);
    this.#delete(name);
    if (!isLarge) return;
    // A view retains its whole buffer.
    const kept = value.buffer.byteLength > value.length * maxOverhead ? value.slice() : value;
    if (this.#budget.usedBytes + kept.buffer.byteLength > bounds.maxWatchBaseBytes) return;
    this.#values.set(name, kept);
    this.#budget.usedBytes += kept.buffer.byteLength;
  }

  apply(events: readonly KeyEvent[]): void {
    for (const event of events) this.put(event.type === 'put' ? event.entry : { key: event.key, value: null });
  }

  /** Returns the encoded events, or `null` if a base is missing or the result does not match its checksum. */
  unpack({ bases, bytes, length }: WatchPacked): Uint8Array | null {
    const values = bases.flatMap((key) => this.#values.get(toLatin1(key)) ?? []);
    if (values.length < bases.length) return null;
    try {
      return this.#compression.decompress(
        { frame: bytes, length },
        values.length > 1 ? concatBytes(values) : values[0],
      );
    } catch {
      return null;
    }
  }

  clear(): void {
    for (const name of this.#values.keys()) this.#delete(name);
  }

  #delete(name: string): void {
    this.#budget.usedBytes -= this.#values.get(name)?.buffer.byteLength ?? 0;
    this.#values.delete(name);
  }
}

/** A value is copied out of a buffer that is this many times its size. */
const maxOverhead = 1.25;
