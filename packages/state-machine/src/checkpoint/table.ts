import type { Field } from '@conclave/formats/fields';
import type { Hash64 } from '../encoding/hash.ts';
import { type KeyPart, recordKey } from '../encoding/record.ts';

/** An object of the state that is stored as one record. */
export interface StoredRecord {
  /** The name of its table. */
  readonly table: string;
  /** The checksum with which it is part of the digest, or `null` if it has not been encoded or loaded. */
  checksum: Hash64 | null;
}

/**
 * Declares how one kind of object is stored and loaded. `State` is the part of the state that loading changes, and
 * `Row` has the stored properties of a `Stored`.
 */
export interface Table<State, Row = unknown, Stored extends Row & StoredRecord = Row & StoredRecord> {
  readonly name: Stored['table'];
  /** First byte of the table's keys. Tables load in this order, so a record may refer to those with a lower prefix. */
  readonly prefix: number;
  readonly fields: Field<Row>;
  /** Returns the rest of the key. A table with a single record has none. */
  key?(row: Row): KeyPart[];
  /** Turns a row into its object. Throws if it contradicts the records that were loaded before. */
  load(state: State, row: Row): Stored;
  /** Runs once all tables are loaded, for work that needs another order than that of the keys. */
  restore?(state: State, records: readonly Stored[]): void;
}

/** Checks that the parts of a definition fit together, and hides the types that only they need. */
export function defineTable<State, Row, Stored extends Row & StoredRecord>(
  table: Table<State, Row, Stored>,
): Table<State> {
  return table;
}

export function keyOf<State>(table: Table<State>, row: unknown): Uint8Array {
  return recordKey(table.prefix, ...(table.key?.(row) ?? []));
}
