import { readdir, readFile, rename, rm } from 'node:fs/promises';
import { constants, setPriority, tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { saveSnapshot } from '@conclave/client/admin';
import { testRestore } from '@conclave/server';
import { formatDuration } from '@conclave/server/units';
import { writeSnapshotFile } from '@conclave/storage';
import { makeDirectory, temporaryPath, writeOutputFile } from '@conclave/trust/files';
import { type ClientFlags, clientFlags, parseTarget, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { duration, type FlagTable, integer, toggle, type ValuesOf, withDefault } from '../command-line/flag.ts';
import { exitCode } from '../exit.ts';
import { printError, printOrSkip } from '../output.ts';

/** Generous, because the first chunk waits for a leader and a checkpoint. */
export const chunkTimeoutMs = 30_000;
const minIntervalMs = 1_000;
const defaultIntervalMs = 3_600_000;
const defaultKeep = 24;
const maxKeep = 10_000;

/** Only files that match this pattern are ever pruned. */
const backupNamePattern = /^backup-\d{8}T\d{9}Z\.snapshot$/;
const metricsName = 'conclave_backup.prom';
const verifiedMetric = 'conclave_backup_verified_timestamp_seconds';

interface BackupResult {
  readonly file: string;
  readonly keys: number;
  readonly revision: number;
  readonly removed: readonly string[];
}

export const backupFlags: FlagTable<ClientFlags> = {
  ...clientFlags,
  timeoutMs: { ...clientFlags.timeoutMs, help: 'timeout per chunk', defaultHelp: formatDuration(chunkTimeoutMs) },
};

const scheduleFlags = {
  intervalMs: withDefault(duration('time between backups', minIntervalMs), defaultIntervalMs),
  keep: withDefault(integer('N', 'number of backups to keep', 1, maxKeep), defaultKeep),
  once: { ...toggle('save one backup and exit, for cron'), conflicts: ['intervalMs'] },
  ...backupFlags,
};

type ScheduleFlags = ValuesOf<typeof scheduleFlags>;

export const schedule: Command = command({
  summary: 'Save backups periodically, verify each with a test restore, and delete the oldest.',
  details: ['The test restore needs room for two copies of the data in $TMPDIR.'],
  json: '{file,keys,revision,removed} per backup',
  arguments: ['DIR'],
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

async function runSchedule(flags: ScheduleFlags, directory: string): Promise<number> {
  lowerCpuPriority();
  // The loop survives every error, so it would keep running with flags that can never work.
  if (!flags.once) await parseTarget(flags);
  await makeDirectory(directory);
  for (;;) {
    const startMs = performance.now();
    const result = await tryBackup(flags, directory);
    // A full disk fails both the backup and its metrics, and must not end the schedule.
    const hasMetrics = await writeMetrics(join(directory, metricsName), result).then(
      () => true,
      (error: Error) => printError(`conclave snapshot: cannot update ${metricsName}: ${error.message}`),
    );
    if (result instanceof Error) printError(`conclave snapshot: backup failed: ${result.message}`);
    else if (flags.json) printOrSkip(JSON.stringify(result));
    else printOrSkip(`${result.file}: ${result.keys} keys at revision ${result.revision}, verified by a test restore`);
    if (flags.once) return result instanceof Error || !hasMetrics ? exitCode.unavailable : exitCode.ok;
    await delay(Math.max(0, flags.intervalMs - (performance.now() - startMs)));
  }
}

/** Returns errors instead of throwing them, so that the schedule survives a transient failure. */
async function tryBackup(flags: ScheduleFlags, directory: string): Promise<BackupResult | Error> {
  const { keep, timeoutMs = chunkTimeoutMs } = flags;
  const name = `backup-${new Date().toISOString().replaceAll(/[-:.]/g, '')}.snapshot`;
  try {
    await using unverified = temporaryPath(join(directory, `.${name}.unverified`));
    await withClient(flags, async ({ client }) =>
      writeSnapshotFile(unverified.path, saveSnapshot(client, { timeoutMs })),
    );
    const { saved } = await testRestore(unverified.path, tmpdir());
    const file = join(directory, name);
    await rename(unverified.path, file);
    return { file, keys: saved.keys, revision: saved.revision, removed: await pruneBackups(directory, name, keep) };
  } catch (error) {
    if (error instanceof Error) return error;
    throw error;
  }
}

/** Keeps `newest` even if a wrong clock has given other backups a later name. */
async function pruneBackups(directory: string, newest: string, keep: number): Promise<string[]> {
  // The names contain a timestamp, so they sort oldest first.
  const others = (await readdir(directory))
    .filter((name) => backupNamePattern.test(name) && name !== newest)
    .toSorted();
  const old = others.slice(0, Math.max(0, others.length + 1 - keep));
  for (const name of old) await rm(join(directory, name));
  return old;
}

/** Writes metrics for the textfile collector of the Prometheus node exporter. */
async function writeMetrics(path: string, result: BackupResult | Error): Promise<void> {
  const verifiedAt = result instanceof Error ? await readVerifiedAt(path) : Date.now() / 1_000;
  const lines = [
    '# HELP conclave_backup_failed Whether the last backup or its test restore failed.',
    '# TYPE conclave_backup_failed gauge',
    `conclave_backup_failed ${result instanceof Error ? 1 : 0}`,
    `# HELP ${verifiedMetric} Unix time of the last verified backup, or 0 if there was none.`,
    `# TYPE ${verifiedMetric} gauge`,
    `${verifiedMetric} ${verifiedAt}`,
  ];
  await writeOutputFile(path, `${lines.join('\n')}\n`, { mode: 0o644 });
}

/** Returns the time that an earlier run recorded. Without one, 0 makes the alert on old backups fire. */
async function readVerifiedAt(path: string): Promise<number> {
  const metrics = await readFile(path, 'utf8').catch(() => '');
  return Number(new RegExp(`^${verifiedMetric} ([\\d.]+)$`, 'm').exec(metrics)?.[1] ?? 0);
}
