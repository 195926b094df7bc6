import type { KeyValue, Result } from '@conclave/protocol';

/** The memory that an entry takes besides its key and value. */
export const entryOverheadBytes = 256;

export const sizeOfEntry = ({ key, value }: KeyValue): number => entryOverheadBytes + key.length + (value?.length ?? 0);

export function sizeOfEntries(entries: readonly KeyValue[]): number {
  return entries.reduce((bytes, entry) => bytes + sizeOfEntry(entry), 0);
}

/** Returns the memory of the entries in a result. */
export function sizeOfResult(result: Result): number {
  if (result.type === 'txn') return result.results.reduce((bytes, each) => bytes + sizeOfResult(each), 0);
  if (result.type === 'range') return sizeOfEntries(result.entries);
  if (result.type === 'delete') return sizeOfEntries(result.previous);
  return result.type === 'put' && result.previous !== null ? sizeOfEntry(result.previous) : 0;
}
