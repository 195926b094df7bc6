import { mkdir, readdir, rename, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { openOutputFile } from '@conclave/output-file';
import { testRestore } from '@conclave/server';
import { StorageError, writeSnapshotFile } from '@conclave/storage';
import { ConclaveError, withClient } from '../client.ts';
import type { Arguments } from '../command.ts';
import { exitCode } from '../exit.ts';
import { complain, printJson, say } from '../output.ts';

const minEveryMs = 1_000;
/** Timers hold no more than 24 days. */
const maxEveryMs = 2_000_000_000;
const defaultEveryMs = 3_600_000;
const defaultKeep = 24;
const maxKeep = 10_000;

/** What this command wrote, and nothing else: only these are ever removed. */
const backupName = /^backup-\d{8}T\d{9}Z\.snapshot$/;
const metricsName = 'conclave_backup.prom';

interface Result {
  readonly file: string;
  readonly keys: number;
  readonly revision: number;
  readonly removed: readonly string[];
}

/** Backups into `directory`, one after the other, each restored on trial before it counts; or one, with --once. */
export async function schedule(parsed: Arguments, directory: string, timeoutMs: number): Promise<number> {
  const everyMs = parsed.number('every-ms', minEveryMs, maxEveryMs, defaultEveryMs);
  const keep = parsed.number('keep', 1, maxKeep, defaultKeep);
  await mkdir(directory, { recursive: true, mode: 0o700 });
  let verifiedAtMs: number | null = null;
  for (;;) {
    const beganMs = performance.now();
    const result = await attempt(parsed, directory, keep, timeoutMs);
    if (!(result instanceof Error)) verifiedAtMs = Date.now();
    await writeMetrics(directory, verifiedAtMs, result);
    if (result instanceof Error) complain(`conclave snapshot: no backup: ${result.message}`);
    else if (parsed.flag('json')) printJson(result);
    else say(`${result.file}: ${result.keys} keys at revision ${result.revision}, restored on trial`);
    if (parsed.flag('once')) return result instanceof Error ? exitCode.unavailable : exitCode.ok;
    await delay(Math.max(0, everyMs - (performance.now() - beganMs)));
  }
}

/** What goes wrong once may go well the next time: the cluster had no leader, the disk no room. */
async function attempt(parsed: Arguments, directory: string, keep: number, timeoutMs: number): Promise<Result | Error> {
  const name = `backup-${new Date().toISOString().replaceAll(/[-:.]/g, '')}.snapshot`;
  const unverified = join(directory, `.${name}.unverified`);
  try {
    await withClient(parsed, async (client) => writeSnapshotFile(unverified, client.backup({ timeoutMs })));
    const { saved } = await testRestore(unverified, parsed.text('scratch') ?? tmpdir());
    const file = join(directory, name);
    await rename(unverified, file);
    return { file, keys: saved.keys, revision: saved.revision, removed: await removeOld(directory, keep) };
  } catch (error) {
    await rm(unverified, { force: true });
    if (error instanceof StorageError || ConclaveError.is(error) || error instanceof Error) return error;
    throw error;
  }
}

async function removeOld(directory: string, keep: number): Promise<string[]> {
  // Their names begin with the time, so their order is that of their age.
  const old = (await readdir(directory))
    .filter((name) => backupName.test(name))
    .toSorted()
    .slice(0, -keep);
  for (const name of old) await rm(join(directory, name));
  return old;
}

/** For the textfile collector of Prometheus' node exporter: this process has no port of its own. */
async function writeMetrics(directory: string, verifiedAtMs: number | null, result: Result | Error): Promise<void> {
  const lines = [
    '# HELP conclave_backup_failed 1 when the last backup was not saved, or could not be restored on trial.',
    '# TYPE conclave_backup_failed gauge',
    `conclave_backup_failed ${result instanceof Error ? 1 : 0}`,
  ];
  if (verifiedAtMs !== null) {
    lines.push(
      '# HELP conclave_backup_verified_timestamp_seconds When the last backup was restored on trial.',
      '# TYPE conclave_backup_verified_timestamp_seconds gauge',
      `conclave_backup_verified_timestamp_seconds ${verifiedAtMs / 1_000}`,
    );
  }
  await using file = await openOutputFile(join(directory, metricsName), { mode: 0o644 });
  await file.write(Buffer.from(`${lines.join('\n')}\n`));
  await file.commit();
}
