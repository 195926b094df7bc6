import { canShareEntry, maxEntryCommands } from '@conclave/protocol';
import { bounds } from '../../settings.ts';
import type { Mutation } from './mutation.ts';

/** Splits a batch into as few log entries as possible without reordering it. Returns the writes of each entry. */
export function packIntoEntries(batch: readonly Mutation[]): Mutation[][] {
  const entries: Mutation[][] = [];
  let entry: Mutation[] = [];
  let freeBytes = 0;
  for (const mutation of batch) {
    const canShare = canShareEntry(mutation.intent);
    if (canShare && mutation.bytes <= freeBytes && entry.length < maxEntryCommands) entry.push(mutation);
    else {
      entry = [mutation];
      entries.push(entry);
      freeBytes = canShare ? bounds.maxSharedEntryBytes : 0;
    }
    freeBytes -= mutation.bytes;
  }
  return entries;
}
