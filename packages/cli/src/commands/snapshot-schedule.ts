import { createReadStream } from 'node:fs';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { saveSnapshot } from '@conclave/client/admin';
import { makeDirectory } from '@conclave/files/output';
import { createScratchFolder, rethrowScratchError } from '@conclave/files/scratch';
import { formatDuration, messageOf } from '@conclave/formats';
import { testRestore } from '@conclave/server';
import { writeSnapshotFile } from '@conclave/storage';
import { type Cipher, encryptTo } from '../backups/encryption.ts';
import { type Location, openStore, parseLocation } from '../backups/location.ts';
import { metricsName, writeMetrics, writeMetricsInto } from '../backups/metrics.ts';
import { backupName, ownerOf } from '../backups/names.ts';
import { findExpired } from '../backups/retention.ts';
import { retry } from '../backups/retry.ts';
import { storeBackup } from '../backups/transfer.ts';
import { type ClientFlags, clientFlags, findDataDirectory, parseTarget, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import {
  duration,
  type FlagTable,
  integer,
  repeatable,
  text,
  toggle,
  type ValuesOf,
  withDefault,
} from '../command-line/flag.ts';
import { exitCode, UsageError } from '../exit.ts';
import { printError, printOrSkip } from '../output.ts';

/** Generous, because the first chunk waits for a leader and a checkpoint. */
export const chunkTimeoutMs = 30_000;
const minIntervalMs = 1_000;
const defaultIntervalMs = 3_600_000;
const defaultKeep = 24;
const maxKeep = 10_000;

interface Backup {
  readonly file: string;
  readonly cluster: string;
  readonly sha256: string;
  readonly keys: number;
  readonly revision: number;
  readonly removed: string[];
}

/** Both are set if a backup was saved, but pruning failed. */
interface Outcome {
  readonly backup: Backup | null;
  readonly failure: string | null;
}

export const backupFlags: FlagTable<ClientFlags> = {
  ...clientFlags,
  timeoutMs: { ...clientFlags.timeoutMs, help: 'timeout per chunk', defaultHelp: formatDuration(chunkTimeoutMs) },
};

const scheduleFlags = {
  intervalMs: withDefault(duration('time between backups', minIntervalMs), defaultIntervalMs),
  keep: withDefault(integer('N', 'number of backups to keep', 1, maxKeep), defaultKeep),
  noPrune: { ...toggle('delete no old backups, for a bucket that expires them'), conflicts: ['keep'] },
  recipient: repeatable(text('AGE_KEY', 'encrypt to this age public key; required for s3://')),
  sse: text('ALGORITHM', 'ask the bucket for server-side encryption, such as AES256 or aws:kms'),
  sseKmsKeyId: text('KEY', 'the KMS key for --sse aws:kms'),
  metricsFile: { ...text('FILE', 'write Prometheus metrics to this file'), defaultHelp: `DIR/${metricsName}` },
  once: { ...toggle('save one backup and exit, for cron'), conflicts: ['intervalMs'] },
  ...backupFlags,
};

type ScheduleFlags = ValuesOf<typeof scheduleFlags>;

export const schedule: Command = command({
  summary: 'Save backups periodically, verify each with a test restore, and delete the oldest.',
  details: [
    'URL is s3://BUCKET/PATH, with the usual $AWS_… variables. A job deletes only backups of its own cluster.',
    '$TMPDIR needs room for three copies of the data. After a fault, a step is repeated for as long as --timeout.',
  ],
  json: '{file,cluster,sha256,keys,revision,removed} per backup',
  arguments: ['DIR|URL'],
  flags: scheduleFlags,
  run: runSchedule,
});

/** Keeps a backup from taking CPU time away from members on the same machine. */
export function lowerCpuPriority(): void {
  try {
    setPriority(constants.priority.PRIORITY_BELOW_NORMAL);
  } catch {
    // Some sandboxes forbid this. Continue at normal priority.
  }
}

async function runSchedule(flags: ScheduleFlags, destination: string): Promise<number> {
  const location = parseLocation(destination);
  const isLocal = location.bucket === null;
  const encrypt = flags.recipient.length === 0 ? null : await encryptTo(flags.recipient);
  if (!isLocal && encrypt === null)
    throw new UsageError('backups to s3:// must be encrypted: pass a public key from age-keygen with --recipient');
  if (isLocal && (flags.sse ?? flags.sseKmsKeyId) !== undefined) throw new UsageError('--sse applies only to s3://');
  // The loop survives every error, so it would keep running with flags that can never work. A data directory may
  // only be late.
  if (!flags.once && findDataDirectory(flags) === undefined) await parseTarget(flags);
  if (isLocal) await makeDirectory(destination);
  lowerCpuPriority();
  for (;;) {
    const startMs = performance.now();
    const outcome = await tryBackup(flags, location, encrypt);
    const { backup, failure } = outcome;
    // A full disk fails both the backup and its metrics, and must not end the schedule.
    const metricsFailure = await recordMetrics(flags, location, outcome).catch(messageOf);
    if (backup !== null) printOrSkip(flags.json ? JSON.stringify(backup) : formatBackup(backup));
    if (metricsFailure)
      printError(
        `conclave snapshot: cannot update ${flags.metricsFile ?? `the metrics in ${destination}`}: ${metricsFailure}`,
      );
    // A mistake in the flags gets its usual message and exit code, but only after the metrics have recorded it.
    if (flags.once && backup === null) await parseTarget(flags);
    if (failure !== null) printError(`conclave snapshot: ${failure}`);
    if (flags.once) return failure || metricsFailure ? exitCode.unavailable : exitCode.ok;
    await delay(Math.max(0, flags.intervalMs - (performance.now() - startMs)));
  }
}

/** Returns errors instead of throwing them, so that the schedule survives a transient failure. */
async function tryBackup(flags: ScheduleFlags, location: Location, encrypt: Cipher | null): Promise<Outcome> {
  const { keep, sse, sseKmsKeyId, timeoutMs = chunkTimeoutMs } = flags;
  const startedAt = new Date();
  let backup: Backup | null = null;
  try {
    // This loads the code for S3, whose file may be gone by the time that the cluster is up.
    using store = await openStore(location, { timeoutMs, sse, sseKmsKeyId });
    await using scratch = await createScratchFolder();
    const snapshot = join(scratch.path, 'snapshot');
    const explain = (error: unknown): never => rethrowScratchError(error, 'three copies');
    const { head } = await retry(timeoutMs, async () =>
      withClient(flags, async ({ client }) => writeSnapshotFile(snapshot, saveSnapshot(client, { timeoutMs }))),
    ).catch(explain);
    const { saved } = await testRestore(snapshot, scratch.path).catch(explain);
    const { keys, revision } = saved.contents;
    const owner = ownerOf(saved);
    const name = backupName(startedAt, owner, encrypt !== null);
    const sha256 = await storeBackup(store, name, () => (encrypt ?? createReadStream)(snapshot), timeoutMs);
    const removed: string[] = [];
    backup = { file: store.locate(name), cluster: owner, sha256, keys, revision, removed };
    const newest = { name, owner, clusterId: head.clusterId };
    const expired = flags.noPrune ? [] : await retry(timeoutMs, async () => findExpired(store, newest, keep));
    for (const old of expired) {
      await retry(timeoutMs, async () => store.delete(old));
      removed.push(old);
    }
    return { backup, failure: null };
  } catch (error) {
    const summary = backup === null ? 'backup failed' : 'the backup is saved, but older ones remain';
    return { backup, failure: `${summary}: ${messageOf(error)}` };
  }
}

function formatBackup({ file, keys, revision, sha256 }: Backup): string {
  return `${file}: ${keys} keys at revision ${revision}, verified by a test restore, SHA-256 ${sha256}`;
}

async function recordMetrics(flags: ScheduleFlags, { bucket, path }: Location, outcome: Outcome): Promise<void> {
  // With --once, a mistake in the flags is reported afterward.
  const { endpoints } = await parseTarget(flags).catch(() => ({ endpoints: [] }));
  const run = { endpoints, owner: outcome.backup?.cluster ?? null, hasFailed: outcome.failure !== null };
  if (flags.metricsFile !== undefined) await writeMetrics(flags.metricsFile, run);
  else if (bucket === null) await writeMetricsInto(path, run);
}
