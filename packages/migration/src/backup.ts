import { openSnapshotFile, type SnapshotFile, type StateRecord, type StateStore } from '@conclave/storage';
import { isRc3, lastFormatPrefix } from './format.ts';
import { migrate } from './migrate.ts';
import { type Scratch, storeRecords } from './scratch.ts';

/** A backup whose `head` and `records` have the current format. Its `summary` describes the file as it is. */
export interface Backup extends SnapshotFile {
  /** See `Migrated`. */
  readonly notes: readonly string[];
}

type Batches = AsyncGenerator<readonly StateRecord[], void, void>;

/** Opens a backup of any supported format. It reads the file once, so that may be a pipe. */
export async function openBackup(path: string): Promise<Backup> {
  const file = await openSnapshotFile(path);
  try {
    const { first, records } = await peek(file.records());
    const get: StateStore['get'] = ([prefix]) => first.find(({ key }) => key[0] === prefix)?.value ?? null;
    if (!isRc3({ get })) return asBackup(file, { head: file.head, records: () => records, notes: [] });
    await using original = await storeRecords(
      file.head.clusterId,
      { ...file.head.meta, digest: file.head.digest },
      records,
    );
    const migrated = await migrate(original.storage);
    const { state } = migrated.storage;
    const { digest, position } = state.checkpointed!;
    const head = { ...file.head, digest, meta: { ...file.head.meta, position } };
    async function* scan(): Batches {
      yield* state.scan();
    }
    return asBackup(file, { head, records: scan, notes: migrated.notes }, migrated);
  } catch (error) {
    await file[Symbol.asyncDispose]();
    throw error;
  }
}

/** Reads ahead to the end of the records that show the format. `records` still yields them. */
async function peek(batches: Batches): Promise<{ first: StateRecord[]; records: Batches }> {
  const read: (readonly StateRecord[])[] = [];
  while ((read.at(-1)?.at(-1)?.key[0] ?? 0) <= lastFormatPrefix) {
    const { done, value } = await batches.next();
    if (done === true) break;
    read.push(value);
  }
  async function* all(): Batches {
    yield* read.splice(0);
    yield* batches;
  }
  return { first: read.flat().filter(({ key }) => key.length === 1), records: all() };
}

function asBackup(file: SnapshotFile, contents: Pick<Backup, 'head' | 'notes' | 'records'>, store?: Scratch): Backup {
  return {
    ...contents,
    size: file.size,
    get summary() {
      return file.summary;
    },
    [Symbol.asyncDispose]: async () => {
      await using _store = store;
      await file[Symbol.asyncDispose]();
    },
  };
}
