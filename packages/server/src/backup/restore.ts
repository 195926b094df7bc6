import { randomUUID } from 'node:crypto';
import { stat } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { crc32 } from 'node:zlib';
import { temporaryPath } from '@conclave/files/output';
import { contentsOf, type MemberId, restoreState, type StateContents, verifySnapshot } from '@conclave/member';
import { type Backup, openBackup } from '@conclave/migration';
import { originalClusterId, restoredClusterId } from '@conclave/protocol';
import { initStorage, moveAside, type SnapshotSummary } from '@conclave/storage';
import { clusterName } from '../config/cluster-id.ts';
import { foundingIdentity, initialConfiguration } from '../config/identity.ts';
import { type MemberUrls, OptionError } from '../config/options.ts';
import { type RunningMember, startMember } from '../start-member.ts';
import { type OnProgress, readRecordsWithProgress } from './progress.ts';
import { checkChoices } from './restore-choices.ts';
import { explainStateError } from './state-errors.ts';
import { findEarlierRestores } from './stopped-member.ts';

export interface RestoreOptions {
  /** A file from `conclave snapshot save` or `conclave data export`. */
  readonly file: string;
  /** Created if absent. Must be empty, except for leftovers of an interrupted restore. */
  readonly directory: string;
  /** Renames `directory` if it holds a stopped member, once the file and the options have passed all checks. */
  readonly replace?: boolean;
  readonly id: number;
  /**
   * Name of the new cluster. Clients of the old cluster accept it only under the old name. All founding members must
   * use the same name and `members`.
   */
  readonly cluster: string;
  readonly members: readonly MemberUrls[];
  /**
   * Incarnation of the new cluster, the same on all founding members. It must exceed that of every earlier restore, or
   * fences are issued twice. Without it, the restore fails with advice.
   */
  readonly incarnation?: number;
  /**
   * Whether to drop all access tokens, of which some may have been revoked after the backup. The same on all founding
   * members. Without it, the restore of a backup with tokens fails with advice.
   */
  readonly revokeTokens?: boolean;
  /** See the storage's `InitOptions`. */
  readonly reserveBytes?: number;
  readonly onProgress?: OnProgress | undefined;
}

export interface RestoredMember extends StateContents {
  readonly clusterId: string;
  readonly id: MemberId;
  /** The name of the cluster that the backup came from. */
  readonly previousName: string;
  /** The new path of the directory that `replace` has renamed, or `null`. */
  readonly previousData: string | null;
  readonly keptTokens: number;
  readonly revokedTokens: number;
  /** Time of the backup, in Unix milliseconds. */
  readonly savedAtMs: number;
  /** What the migration of an older format has changed. */
  readonly notes: readonly string[];
}

/**
 * Creates the data directory of a founding member of a new cluster from a snapshot. Each founding member restores the
 * same file.
 *
 * The new cluster has a new incarnation, higher revisions and fences, and no sessions or history. An interrupted
 * restore must be run again. Rejects with OptionError or StorageError.
 */
export async function restoreMember(options: RestoreOptions): Promise<RestoredMember> {
  const { cluster, directory, file, id, members, onProgress, reserveBytes } = options;
  const identity = foundingIdentity({ directory, cluster, id, members });
  if (!(await stat(file)).isFile()) throw new OptionError(`${file} must be a plain file: a restore reads it twice`);
  // Verify the whole file before creating anything.
  const inspected = await inspectSnapshot(file, onProgress);
  const { contents: saved, head: savedHead, notes, tokens } = inspected;
  // Without `replace`, the directory itself is refused unless it is empty.
  const earlier = (await findEarlierRestores(directory)).filter(
    (each) => options.replace || each.directory !== directory,
  );
  const { incarnation, revokeTokens } = checkChoices(options, inspected, earlier);
  const previousName = clusterName(savedHead.clusterId);
  // Keeping the original ID lets running clients reconnect.
  const baseId = previousName === cluster ? originalClusterId(savedHead.clusterId) : identity.clusterId;
  const configuration = initialConfiguration(identity.members);
  const clusterId = restoredClusterId(
    baseId,
    restoreSuffix(savedHead.meta.id, incarnation, configuration.voters, revokeTokens),
  );
  await using source = await openBackup(file);
  const { head } = source;
  const previousData = options.replace === true ? await moveAside(directory) : null;
  let contents: StateContents | null = null;
  await initStorage({
    directory,
    clusterId,
    memberId: identity.id,
    configuration,
    ...(reserveBytes === undefined ? {} : { reserveBytes }),
    restored: {
      position: head.meta.position,
      level: saved.level,
      writeInto: async (state) => {
        const records = readRecordsWithProgress(source, 'restoring', onProgress, 'creating the new cluster');
        contents = contentsOf(await restoreState(state, { configuration, head, incarnation, records, revokeTokens }));
      },
    },
  });
  if (contents === null) throw new Error('nothing was restored');
  const outcome = {
    keptTokens: revokeTokens ? 0 : tokens,
    revokedTokens: revokeTokens ? tokens : 0,
    savedAtMs: head.savedAtMs,
  };
  return { clusterId, id: identity.id, notes, previousData, previousName, ...outcome, ...(contents as StateContents) };
}

/** Returns the cluster ID suffix, which keeps members apart if they restored different states. */
function restoreSuffix(...inputs: readonly unknown[]): string {
  return crc32(JSON.stringify(inputs)).toString(16).padStart(8, '0');
}

export interface InspectedSnapshot extends SnapshotSummary, Pick<Backup, 'notes'> {
  readonly contents: StateContents;
  /** When the cluster was founded or restored, in Unix milliseconds. `null` if that is not recorded. */
  readonly foundedAtMs: number | null;
  /** Number of access tokens. */
  readonly tokens: number;
}

/**
 * Reads a whole snapshot file and verifies its chunk checksums, records, revision chains and digest. Rejects with
 * StorageError if it is corrupt.
 */
export async function inspectSnapshot(file: string, onProgress?: OnProgress): Promise<InspectedSnapshot> {
  try {
    await using source = await openBackup(file);
    const machine = await verifySnapshot(source.head, readRecordsWithProgress(source, 'verifying', onProgress));
    const { foundedAtMs, rules } = machine;
    return {
      ...source.summary,
      contents: contentsOf(machine),
      foundedAtMs,
      notes: source.notes,
      tokens: rules.tokens.size,
    };
  } catch (error) {
    throw explainStateError(error, file, 'bad-snapshot');
  }
}

export interface TestRestoreResult {
  readonly saved: InspectedSnapshot;
  readonly restored: StateContents;
}

/** A single member elects itself quickly, but a large state takes time to load. */
const readyTimeoutMs = 30_000;
const pollMs = 20;

/**
 * Checks that a backup is usable. Restores it into a temporary one-member cluster on 127.0.0.1, which must come up with
 * all its permanent keys and a higher revision. Rejects with StorageError if the file is corrupt.
 */
export async function testRestore(file: string, scratch: string): Promise<TestRestoreResult> {
  await using trial = temporaryPath(join(scratch, `conclave-trial-${randomUUID()}`));
  const directory = trial.path;
  const url = 'ws://127.0.0.1:1';
  const memberOptions = { directory, id: 1, cluster: 'trial', members: [{ id: 1, clientUrl: url, peerUrl: url }] };
  const inspected = await inspectSnapshot(file);
  const saved = inspected.contents;
  // A restore deletes the keys of sessions and leases, so it can leave fewer keys than the file has.
  const { keys } = await restoreMember({
    ...memberOptions,
    file,
    incarnation: saved.incarnation + 1,
    revokeTokens: true,
  });
  const addresses = { listen: '127.0.0.1:0', listenPeer: '127.0.0.1:0' } as const;
  const running = await startMember({
    ...memberOptions,
    ...addresses,
    // Other users of this machine can reach the port.
    enforceAccess: true,
    electionMs: 100,
    heartbeatMs: 20,
    logLevel: 'silent',
  });
  try {
    const restored = await waitForLeadership(running);
    if (
      restored.keys !== (saved.leases + saved.sessions === 0 ? saved.keys : keys) ||
      restored.revision <= saved.revision
    ) {
      const actual = `${restored.keys} keys at revision ${restored.revision}`;
      throw new Error(`${file} has ${saved.keys} keys at revision ${saved.revision}, but restoring it gave ${actual}`);
    }
    return { saved: inspected, restored };
  } finally {
    await running.stop();
  }
}

async function waitForLeadership({ member }: RunningMember): Promise<StateContents> {
  const deadline = performance.now() + readyTimeoutMs;
  while (member.raft.role !== 'leader' || member.raft.applied < member.raft.lastIndex) {
    if (performance.now() > deadline) throw new Error(`the restored member was not ready within ${readyTimeoutMs} ms`);
    await delay(pollMs);
  }
  return member.stats.contents;
}
