// Converts the data directories of 1.0.0-rc.3 in place (docs/operations/upgrading.md#upgrade-from-rc3).
//
// The members of a cluster have different checkpoints and logs, and would not arrive at the same state by themselves.
// So one state is converted, and every member installs it like a snapshot from a leader.
import { contentsOf, replay, type StateContents } from '@conclave/member';
import { isRc3, type Migrated, migrate, openBackup, storeRecords } from '@conclave/migration';
import { openStorage, readIdentity, type Storage } from '@conclave/storage';
import { OptionError } from '../config/options.ts';
import { explainStateError } from './state-errors.ts';
import { extentOf, type LogExtent, withStorageCopy } from './stopped-member.ts';

export interface MigratedData {
  /** The directories that have changed. The others were migrated before. */
  readonly migrated: readonly string[];
  /** Their state, or `null` if there are none. */
  readonly contents: (StateContents & { readonly digest: string }) | null;
  readonly notes: readonly string[];
}

interface StoppedMember {
  readonly directory: string;
  readonly clusterId: string;
  readonly memberId: number;
  readonly log: LogExtent;
  readonly isRc3: boolean;
  /** The digest of its checkpoint. */
  readonly digest: string;
}

/**
 * Gives the directories the state in the file `from`. Without it, they must include those of all voters, and get the
 * state with the newest log. A directory changes atomically, so an interrupted call can be repeated. Rejects with
 * OptionError or StorageError.
 */
export async function migrateData(directories: readonly string[], from?: string): Promise<MigratedData> {
  const members: StoppedMember[] = [];
  for (const directory of directories) {
    const member = await describe(directory);
    if (members.some(({ memberId }) => memberId === member.memberId))
      throw new OptionError(`${directory} is a second directory of member ${member.memberId}. Nothing was changed`);
    members.push(member);
  }
  if (from === undefined && !members.some((member) => member.isRc3)) return { migrated: [], contents: null, notes: [] };
  const newest = members.toSorted((a, b) => compareLogs(b.log, a.log))[0]!;
  await using source = from === undefined ? await convertDirectory(newest) : await convertFile(from);
  const { machine, configuration } = await replay(source.storage, source.storage.log.tail).catch((error: unknown) => {
    throw explainStateError(error, from ?? newest.directory, 'bad-snapshot');
  });
  const [origin, log] = [from ?? newest.directory, extentOf(source.storage)];
  const stranger = members.find(({ clusterId }) => clusterId !== source.storage.identity.clusterId);
  if (stranger !== undefined) throw new OptionError(`${stranger.directory} and ${origin} are of different clusters`);
  const absent = [...configuration.voters, ...configuration.votersOutgoing].filter(
    (id) => !members.some(({ memberId }) => memberId === id),
  );
  if (from === undefined && absent.length > 0) {
    throw new OptionError(
      `the cluster also has member ${absent[0]}, and all members need the same state. Name all of their directories, ` +
        'or export one with `conclave data export` and pass that file as --export on every server. Nothing was changed',
    );
  }
  const digest = digestOf(source.storage);
  // A member that has run since its migration gets all it needs from its leader.
  const unstarted = members.filter((member) => member.isRc3 || member.log.last < member.log.first);
  const other = unstarted.find((each) => !each.isRc3 && compareLogs(each.log, log) === 0 && each.digest !== digest);
  if (other !== undefined) {
    throw new OptionError(
      `${other.directory} was migrated from another export, and has the digest ${other.digest} instead of ${digest}. ` +
        'Restore one export on every member with `conclave snapshot restore --replace`. Nothing was changed',
    );
  }
  const outdated = unstarted.filter((member) => compareLogs(member.log, log) < 0);
  const ahead = members.find((member) => member.isRc3 && !outdated.includes(member));
  if (ahead !== undefined) {
    throw new OptionError(
      `${ahead.directory} has newer log entries than ${origin}. Export it with \`conclave data export\`, and migrate ` +
        'every member from that file. Nothing was changed',
    );
  }
  for (const { directory } of outdated) await install(directory, source.storage, machine.level);
  const migrated = outdated.map(({ directory }) => directory);
  return { migrated, contents: migrated.length === 0 ? null : { ...contentsOf(machine), digest }, notes: source.notes };
}

async function describe(directory: string): Promise<StoppedMember> {
  return withStorageCopy(directory, { allowQuarantined: false }, undefined, async (storage) => ({
    directory,
    ...storage.identity,
    log: extentOf(storage),
    isRc3: isRc3(storage.state),
    digest: digestOf(storage),
  }));
}

function digestOf({ state }: Storage): string {
  return state.checkpointed?.digest.toHex() ?? '';
}

/** Orders logs as an election does. */
function compareLogs(a: LogExtent, b: LogExtent): number {
  return a.lastTerm - b.lastTerm || a.last - b.last;
}

/** After an interruption, the newest directory already has the converted state. */
async function convertDirectory({ directory }: StoppedMember): Promise<Migrated> {
  return withStorageCopy(directory, { allowQuarantined: false }, undefined, async (storage) => {
    if (isRc3(storage.state)) return migrate(storage);
    const { checkpointed } = storage.state;
    if (checkpointed?.position.index !== storage.log.tail) {
      const advice = 'Save a backup of the running cluster, and pass it as --export';
      throw new OptionError(`${directory} has run since its migration. ${advice}. Nothing was changed`);
    }
    const { clusterId } = storage.identity;
    return { ...(await storeRecords(clusterId, checkpointed, storage.state.scan())), notes: [] };
  });
}

async function convertFile(file: string): Promise<Migrated> {
  try {
    await using backup = await openBackup(file);
    const { clusterId, digest, meta } = backup.head;
    return { ...(await storeRecords(clusterId, { ...meta, digest }, backup.records())), notes: backup.notes };
  } catch (error) {
    throw explainStateError(error, file, 'bad-snapshot');
  }
}

/** The member keeps its ID, its key, its vote and what it knows about its peers. */
async function install(directory: string, source: Storage, level: number): Promise<void> {
  const storage = await openStorage({ directory, ...(await readIdentity(directory)) });
  const exported = await source.snapshots.export();
  try {
    const { meta } = exported;
    const staging = await storage.snapshots.stage(meta);
    for await (const chunk of exported.chunks()) await staging.write(chunk);
    await staging.finish();
    await storage.raiseLevel(level);
    const { acknowledged, hardState } = storage.log.recovered;
    const { index, term } = meta.position;
    await storage.log.persist([
      {
        sequence: 1,
        hardState: { ...(term > hardState.term ? { term, vote: null } : hardState), commit: index },
        acknowledged,
        snapshot: meta,
        base: meta.position,
        entries: [],
        tail: index,
      },
    ]);
  } finally {
    await exported.release();
    await storage.close();
  }
}
