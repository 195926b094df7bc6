import type { IteratorOptions } from 'classic-level';
import { StorageError } from '../storage-error.ts';
import type { Level } from './open-level.ts';

export type StoredPair = [key: Uint8Array, value: Uint8Array];

/** `gte` is the lower bound. A range that can change during the read needs a `snapshot`. */
export type Range = Omit<IteratorOptions<Uint8Array, Uint8Array>, 'gt' | 'limit'>;

/**
 * Reads the first records of a range, up to about `count` or `highWaterMarkBytes`. None means that the range is empty.
 *
 * An iterator skips a table that it cannot open, and returns the older values beneath it. It reports the error only at
 * the end of its range. So a first pass chooses where to stop, and a second reads a range that ends there.
 */
export async function readRange(level: Level, range: Range, count: number): Promise<readonly StoredPair[]> {
  await using iterator = level.iterator(range);
  const last = (await iterator.nextv(count)).at(-1)?.[0];
  if (last === undefined) return [];
  // classic-level prefers an inclusive bound to an exclusive one.
  const pairs = await level.iterator({ ...range, [range.reverse === true ? 'gte' : 'lte']: last }).all();
  if (pairs.length === 0) throw new StorageError('unusable', `Two reads of ${level.location} had different results`);
  return pairs;
}
