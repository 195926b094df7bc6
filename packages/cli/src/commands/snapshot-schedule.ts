import { createReadStream } from 'node:fs';
import { readFile, stat } from 'node:fs/promises';
import { constants, setPriority } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { saveSnapshot } from '@conclave/client/admin';
import { testRestore } from '@conclave/server';
import { formatDuration } from '@conclave/server/units';
import { writeSnapshotFile } from '@conclave/storage';
import { makeDirectory, writeOutputFile } from '@conclave/trust/files';
import { type Cipher, encryptTo } from '../backups/encryption.ts';
import { type Location, openStore, parseLocation } from '../backups/location.ts';
import { findExpired } from '../backups/retention.ts';
import { retry } from '../backups/retry.ts';
import { backupName } from '../backups/store.ts';
import { createScratch, storeBackup } from '../backups/transfer.ts';
import { type ClientFlags, clientFlags, parseTarget, withClient } from '../client.ts';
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
import { formatError, printError, printOrSkip } from '../output.ts';

/** Generous, because the first chunk waits for a leader and a checkpoint. */
export const chunkTimeoutMs = 30_000;
const minIntervalMs = 1_000;
const defaultIntervalMs = 3_600_000;
const defaultKeep = 24;
const maxKeep = 10_000;

const metricsName = 'conclave_backup.prom';
const verifiedMetric = 'conclave_backup_verified_timestamp_seconds';

interface Backup {
  readonly file: string;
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
    'URL is s3://BUCKET/PATH, with the usual $AWS_… variables. Give each cluster its own DIR or URL.',
    '$TMPDIR needs room for three copies of the data. After a fault, a step is repeated for as long as --timeout.',
  ],
  json: '{file,sha256,keys,revision,removed} per backup',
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
  // The loop survives every error, so it would keep running with flags that can never work.
  if (!flags.once) await parseTarget(flags);
  if (isLocal) await makeDirectory(destination);
  const metricsFile = flags.metricsFile ?? (isLocal ? join(destination, metricsName) : null);
  lowerCpuPriority();
  for (;;) {
    const startMs = performance.now();
    const outcome = await tryBackup(flags, location, encrypt);
    const { backup, failure } = outcome;
    // A full disk fails both the backup and its metrics, and must not end the schedule.
    const metricsFailure = metricsFile === null ? null : await writeMetrics(metricsFile, outcome).catch(formatError);
    if (backup !== null) printOrSkip(flags.json ? JSON.stringify(backup) : formatBackup(backup));
    if (failure !== null) printError(`conclave snapshot: ${failure}`);
    if (metricsFailure) printError(`conclave snapshot: cannot update ${metricsFile}: ${metricsFailure}`);
    if (flags.once) return failure || metricsFailure ? exitCode.unavailable : exitCode.ok;
    await delay(Math.max(0, flags.intervalMs - (performance.now() - startMs)));
  }
}

/** Returns errors instead of throwing them, so that the schedule survives a transient failure. */
async function tryBackup(flags: ScheduleFlags, location: Location, encrypt: Cipher | null): Promise<Outcome> {
  const { keep, sse, sseKmsKeyId, timeoutMs = chunkTimeoutMs } = flags;
  const name = backupName(new Date(), encrypt !== null);
  let backup: Backup | null = null;
  try {
    // This loads the code for S3, whose file may be gone by the time that the cluster is up.
    using store = await openStore(location, { timeoutMs, sse, sseKmsKeyId });
    await using scratch = await createScratch();
    const snapshot = join(scratch.path, 'snapshot');
    const { head } = await retry(timeoutMs, async () =>
      withClient(flags, async ({ client }) => writeSnapshotFile(snapshot, saveSnapshot(client, { timeoutMs }))),
    );
    const { keys, revision } = (await testRestore(snapshot, scratch.path)).saved;
    const sha256 = await storeBackup(store, name, () => (encrypt ?? createReadStream)(snapshot), timeoutMs);
    const removed: string[] = [];
    backup = { file: store.locate(name), sha256, keys, revision, removed };
    const newest = { name, clusterId: head.clusterId };
    const expired = flags.noPrune ? [] : await retry(timeoutMs, async () => findExpired(store, newest, keep));
    for (const old of expired) {
      await retry(timeoutMs, async () => store.delete(old));
      removed.push(old);
    }
    return { backup, failure: null };
  } catch (error) {
    const summary = backup === null ? 'backup failed' : 'the backup is saved, but older ones remain';
    return { backup, failure: `${summary}: ${formatError(error)}` };
  }
}

function formatBackup({ file, keys, revision, sha256 }: Backup): string {
  return `${file}: ${keys} keys at revision ${revision}, verified by a test restore, SHA-256 ${sha256}`;
}

/** Writes metrics for the textfile collector of the Prometheus node exporter. */
async function writeMetrics(path: string, { backup, failure }: Outcome): Promise<void> {
  const verifiedAt = backup === null ? await readVerifiedAt(path) : Date.now() / 1_000;
  const lines = [
    '# HELP conclave_backup_failed Whether any step of the last backup failed.',
    '# TYPE conclave_backup_failed gauge',
    `conclave_backup_failed ${failure === null ? 0 : 1}`,
    `# HELP ${verifiedMetric} Unix time of the last verified backup, or 0 if there was none.`,
    `# TYPE ${verifiedMetric} gauge`,
    `${verifiedMetric} ${verifiedAt}`,
  ];
  await writeOutputFile(path, `${lines.join('\n')}\n`, { mode: 0o644 });
}

/** Returns the time that an earlier run recorded. Without one, 0 makes the alert on old backups fire. */
async function readVerifiedAt(path: string): Promise<number> {
  // Reading a pipe or a terminal, such as /dev/stdout, would block.
  if ((await stat(path).catch(() => null))?.isFile() !== true) return 0;
  const metrics = await readFile(path, 'utf8').catch(() => '');
  return Number(new RegExp(`^${verifiedMetric} ([\\d.]+)$`, 'm').exec(metrics)?.[1] ?? 0);
}
