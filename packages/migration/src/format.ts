// Every cluster has a retention record from its first seconds on, and each release candidate gave it another layout.
import { supportedLevels } from '@conclave/protocol';
import { assertLevelSupported, UnknownFormatError } from '@conclave/state-machine';
import { decodeRecord, levelTable, recordKey, tables } from '@conclave/state-machine/records';
import { type StateStore, StorageError } from '@conclave/storage';
import { convertRecord } from './rc3/layouts.ts';

type Records = Pick<StateStore, 'get'>;

/** The tables with a single record, which is enough to recognize a format. */
const singletons = tables.filter((table) => table.key === undefined);

export const lastFormatPrefix: number = Math.max(...singletons.map(({ prefix }) => prefix));

/** Returns `false` for the current format. Throws `UnknownFormatError` for any other, or `DamagedStateError`. */
export function isRc3(records: Records): boolean {
  const mismatch = findMismatch(records);
  if (mismatch === null) return false;
  const get = (key: Uint8Array): Uint8Array | null => {
    const value = records.get(key);
    return value && convertRecord({ key, value }).value;
  };
  if (findMismatch({ get }) === null) return true;
  throw new UnknownFormatError(`it is probably older than 1.0.0-rc.3 (${mismatch.message})`, { cause: mismatch });
}

/** Like `isRc3`, but throws `needs-migration` instead of returning `true`. */
export function assertCurrentFormat(directory: string, records: Records): void {
  if (isRc3(records)) throw new StorageError('needs-migration', `${directory} has the format of 1.0.0-rc.3`);
}

function findMismatch(records: Records): UnknownFormatError | null {
  for (const table of singletons) {
    const key = recordKey(table.prefix);
    const value = records.get(key);
    if (value === null) continue;
    let row: unknown;
    try {
      ({ row } = decodeRecord(key, table.fields, value));
    } catch (error) {
      if (error instanceof UnknownFormatError) return error;
      throw error;
    }
    if (table === levelTable) assertLevelSupported((row as { current: number }).current, supportedLevels.maxLevel);
  }
  return null;
}
