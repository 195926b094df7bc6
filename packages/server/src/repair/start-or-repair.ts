// Decides whether a server needs a repair before its member can start (docs/decisions/repair.md).
import { randomBytes } from 'node:crypto';
import { resolve } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { DamagedMember, type DamagedMemberSettings, type MemberId } from '@conclave/member';
import { loadJoinKeys } from '@conclave/protocol/join-keys';
import {
  type Damage,
  findUnreadableFile,
  isDiskError,
  RepairFiles,
  StorageError,
  type StorageErrorCode,
  type UnreadableFile,
} from '@conclave/storage';
import { bounds } from '../bounds.ts';
import { clusterName } from '../config/cluster-id.ts';
import { configuredPlace, readOwnRoster, resolveIdentity } from '../config/identity.ts';
import { CannotJoinError, type MemberOptions } from '../config/options.ts';
import { readRejoinSecret } from '../config/secret-file.ts';
import { hash, hmac } from '../hashes.ts';
import { findMemberKey, verifyMemberSignature as verify } from '../peers/member-key.ts';
import { clock } from '../system-time.ts';
import { version } from '../telemetry/host-process.ts';
import { createLogger } from '../telemetry/logger.ts';
import { createSelfSigned } from '../tls/certificates.ts';
import { RepairPorts } from './repair-ports.ts';

type Credentials = DamagedMemberSettings['credentials'];

/** After `cluster-lost-writes`, the repair never starts. The member waits for it so that its peers can say why. */
const damageCodes: readonly StorageErrorCode[] = ['corrupt', 'lost-acknowledged', 'diverged', 'cluster-lost-writes'];
/** These mean damage only if the key and the roster show that the directory is this member's. */
const mismatchCodes: readonly StorageErrorCode[] = ['wrong-member', 'not-initialized'];

const emptyDisk: Damage = { problem: 'The data directory is empty', isDiverged: false };

/** Calls `start`, and repairs the directory if that finds it damaged. Rejects like `start` if no repair can help. */
export async function startOrRepair<Started>(options: MemberOptions, start: () => Promise<Started>): Promise<Started> {
  const files = new RepairFiles(options.directory);
  const marker = await files.readMarker();
  if (marker !== null) {
    const credentials = await findCredentials(options);
    if (credentials === null) throw new StorageError('corrupt', 'A repair has begun, but its key or roster is gone');
    await repair(options, marker, credentials);
  }
  const rejoinSecret = readRejoinSecret(options);
  // Each round completes a repair, sees a disk recover, or listens for `rejoinCheckMs`.
  for (;;) {
    // Only its peers can tell a server whether it is new, or has lost its disk.
    const mayRejoin = rejoinSecret !== undefined && (await files.isEmpty());
    if (mayRejoin) await repair(options, emptyDisk, { rejoinSecret }, { patienceMs: bounds.rejoinCheckMs });
    try {
      // LevelDB can leave records out after a failed call, which looks like damage. Real damage shows again.
      return await start().catch(async (error: unknown) => (isCorruption(error) ? start() : Promise.reject(error)));
    } catch (error) {
      if (!mayRejoin || !(error instanceof CannotJoinError)) await repairAfter(error, options);
      else loggerOf(options).warn({ reason: error.message }, 'no member has recognized this address yet');
    }
  }
}

function isCorruption(error: unknown): boolean {
  return error instanceof StorageError && error.code === 'corrupt';
}

/** Rethrows the error unless a repair can help. */
async function repairAfter(failure: unknown, options: MemberOptions): Promise<void> {
  const unreadable = isDiskError(failure) ? await findUnreadableFile(options.directory) : null;
  // Without a repair, the operator must not give up a file that the disk may read again.
  const error = unreadable === null ? failure : new StorageError('unusable', unreadable.problem, { cause: failure });
  if (!(error instanceof StorageError)) throw error;
  const code = unreadable === null ? error.code : 'corrupt';
  const credentials = await findCredentials(options);
  if (credentials === null) throw error;
  const isRepairable =
    'roster' in credentials
      ? [...damageCodes, ...mismatchCodes].includes(code) &&
        credentials.roster.members.length > 1 &&
        (await resolveIdentity(options)).roster !== undefined
      : damageCodes.includes(code);
  if (!isRepairable) throw error;
  const problem = error.found.replace(resolve(options.directory), 'The data directory');
  await repair(options, { problem, isDiverged: code === 'diverged' }, credentials, { unreadable });
}

/** Returns how the server can prove its place in the cluster, or `null` if it cannot. */
async function findCredentials(options: MemberOptions): Promise<Credentials | null> {
  const roster = await readOwnRoster(options.directory);
  if (roster !== null) return { roster };
  const rejoinSecret = readRejoinSecret(options);
  return rejoinSecret === undefined ? null : { rejoinSecret };
}

/** Reasons to stop waiting for a repair. */
interface WaysOut {
  /** The wait ends if no peer has recognized this member after so long. */
  readonly patienceMs?: number;
  /** The wait ends if this file becomes readable. */
  readonly unreadable?: UnreadableFile | null;
}

/** Resolves when the directory is ready for a new member, or the wait has ended in another way. */
async function repair(
  options: MemberOptions,
  { isDiverged, problem }: Damage,
  credentials: Credentials,
  { patienceMs, unreadable = null }: WaysOut = {},
): Promise<void> {
  const store = new RepairFiles(options.directory);
  const roster = 'roster' in credentials ? credentials.roster : null;
  const place = configuredPlace(options);
  const log = loggerOf(options, roster?.member);
  const member = new DamagedMember(
    {
      damage: { isDiverged, problem },
      marker: await store.readMarker(),
      credentials,
      isOwnCluster: (id) => (roster === null ? clusterName(id) === place.cluster : id === roster.clusterId),
      peerUrl: place.peerUrl,
      release: version,
      isEnabled: options.repair ?? true,
    },
    { clock, hash, hmac, joinKeys: await loadJoinKeys(), log, randomBytes, store, verify },
  );
  const ownKey = await findMemberKey(options.directory);
  // The roster has just matched this key. With another one, the member would wait for good.
  if (ownKey === null && roster?.joinSecret === null) throw new StorageError('unusable', 'Reading identity.key failed');
  const key = ownKey?.certificate ?? (await createSelfSigned('conclave member'));
  await using ports = new RepairPorts(member, key, place, options, log);
  await ports.listen();
  options.onListening?.();
  const repaired = member.repair();
  if (patienceMs !== undefined) {
    await Promise.race([repaired, delay(patienceMs, null, { ref: false })]);
    if (!member.isRecognized) return;
  }
  log.error({ reason: problem }, 'this member needs a repair, and waits for the leader: see `conclave check`');
  if (unreadable === null) return await repaired;
  const isRepaired = repaired.then(() => true);
  while (!(await Promise.race([isRepaired, delay(bounds.rereadMs, false, { ref: false })]))) {
    if ((await unreadable.hasRecovered()) && member.withdraw())
      return log.warn({ reason: problem }, 'the disk has recovered, so this member starts without a repair');
  }
}

function loggerOf(options: MemberOptions, id?: MemberId): ReturnType<typeof createLogger> {
  return createLogger(options, id ?? (('id' in options ? (options.id ?? 0) : 0) as MemberId));
}
