import { type Change, encodeRecord } from '../encoding/record.ts';
import { fail } from '../errors.ts';
import type { State } from '../state.ts';
import type { ChangeTracker } from './change-tracker.ts';
import { keyOf, type StoredRecord, type Table } from './table.ts';
import { tables } from './tables.ts';

const tablesByName = new Map(tables.map((table) => [table.name, table]));

/**
 * Encodes each record that changed since the last flush and updates the digest. Deletions come first, because an
 * idempotency key may have expired and been reused.
 */
export function flush(tracker: ChangeTracker): Change[] {
  const { deleted, dirty } = tracker.takeChanged();
  const changes = deleted.map((record): Change => ({ key: keyOf(tableOf(record), record), value: null }));
  for (const record of dirty) {
    const table = tableOf(record);
    const key = keyOf(table, record);
    const { checksum, value } = encodeRecord(key, table.fields, record);
    tracker.markStored(record, checksum);
    changes.push({ key, value });
  }
  return changes;
}

function tableOf({ table }: StoredRecord): Table<State> {
  return tablesByName.get(table) ?? fail(`table ${table} is not listed in checkpoint/tables.ts`);
}
