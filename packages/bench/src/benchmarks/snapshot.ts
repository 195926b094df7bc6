import { loadavg } from 'node:os';
import { join } from 'node:path';
import { type Contents, fill, hashContents } from '../harness/dataset.ts';
import { formatNumber, formatVerdict } from '../harness/format.ts';
import { RunDirectory } from '../harness/machine.ts';
import { conclave, ServerCluster } from '../harness/server-cluster.ts';
import { backgroundOutstanding, measurePutImpact, type PutImpact, retainedThroughput } from '../harness/steady-puts.ts';

/** Minimum fraction of put throughput retained during a snapshot. */
const minRetainedThroughput = 0.7;
/** Written just before the snapshot starts, so the snapshot must contain it. */
const lastKey = 'acknowledged-before';

export interface SnapshotOptions {
  readonly keys: number;
  /** Duration of the baseline measurements before and after the snapshot. */
  readonly seconds: number;
  readonly directory: string;
  readonly progress: (text: string) => void;
}

export interface SnapshotReport extends Omit<PutImpact, 'workSeconds'> {
  readonly fileSystem: string;
  readonly loadAverage: number;
  readonly fillSeconds: number;
  readonly saveSeconds: number;
  readonly fileBytes: number;
  /** Time to restore all members in parallel. */
  readonly restoreSeconds: number;
  /** Time until all members of the new cluster are ready. */
  readonly startSeconds: number;
  readonly minRetainedThroughput: number;
  readonly saved: Contents;
  readonly restored: Contents;
  /** The old cluster's final revision. The new cluster's `nextRevision` must exceed it. */
  readonly lastRevision: number;
  readonly nextRevision: number;
  readonly met: { readonly rate: boolean; readonly contents: boolean; readonly revision: boolean };
}

/** Backs up a large state under load and restores it into a new cluster, following docs/operations/disaster.md. */
export async function measureSnapshot({
  directory,
  keys,
  progress,
  seconds,
}: SnapshotOptions): Promise<SnapshotReport> {
  using runDirectory = new RunDirectory(directory);
  const file = join(runDirectory.path, 'saved.snapshot');
  const backup = await saveUnderLoad({ directory: runDirectory.path, file, keys, progress, seconds });
  progress('restoring the snapshot into a new cluster');
  await using cluster = await ServerCluster.plan('restored', runDirectory.path);
  const restoring = cluster.ids.map(async (id) => conclave('snapshot', 'restore', file, ...cluster.identityFlags(id)));
  const restoreSeconds = await timeSeconds(Promise.all(restoring));
  progress(`restored in ${formatNumber(restoreSeconds)} s; starting the cluster`);
  const startSeconds = await timeSeconds(cluster.start());
  progress(`ready after ${formatNumber(startSeconds)} s; reading all keys`);
  await using client = await cluster.connect();
  const restored = await hashContents(client);
  const hasLastKey = (await client.get(lastKey)) !== null;
  const { revision: nextRevision } = await client.put(lastKey, 'and after');
  return {
    ...backup,
    fileSystem: runDirectory.fileSystem,
    loadAverage: loadavg()[0] ?? Number.NaN,
    restoreSeconds,
    startSeconds,
    minRetainedThroughput,
    restored,
    nextRevision,
    met: {
      rate: retainedThroughput(backup) >= minRetainedThroughput && backup.errors === 0,
      contents: hasLastKey && restored.keys === keys && restored.digest === backup.saved.digest,
      revision: nextRevision > backup.lastRevision,
    },
  };
}

type BackupResult = Pick<
  SnapshotReport,
  'fillSeconds' | 'saveSeconds' | 'fileBytes' | 'before' | 'during' | 'after' | 'errors' | 'saved' | 'lastRevision'
>;

async function saveUnderLoad({
  directory,
  file,
  keys,
  progress,
  seconds,
}: SnapshotOptions & { readonly file: string }): Promise<BackupResult> {
  await using cluster = await ServerCluster.plan('saved', directory);
  await cluster.start();
  await using client = await cluster.connect();
  progress(`writing ${keys} keys`);
  const fillSeconds = await timeSeconds(fill(client, keys));
  progress(`written in ${formatNumber(fillSeconds)} s; puts with ${backgroundOutstanding} outstanding`);
  const { result, workSeconds, ...rates } = await measurePutImpact(cluster, seconds, progress, async () => {
    await client.put(lastKey, 'before');
    return conclave('snapshot', 'save', file, '--json', '--endpoints', cluster.endpoints.join(','));
  });
  const { fileBytes } = JSON.parse(result) as { readonly fileBytes: number };
  const { revision: lastRevision } = await client.put(lastKey, 'long after');
  const saved = await hashContents(client);
  return { ...rates, fillSeconds, saveSeconds: workSeconds, fileBytes, saved, lastRevision };
}

async function timeSeconds(work: Promise<unknown>): Promise<number> {
  const startMs = performance.now();
  await work;
  return (performance.now() - startMs) / 1_000;
}

export function formatSnapshot(report: SnapshotReport): string {
  const { after, before, during, fillSeconds, met, restored, restoreSeconds, saved } = report;
  const phases = [before, during, after];
  return [
    `${saved.keys} keys of 256 bytes, written in ${formatNumber(fillSeconds)} s; file system ${report.fileSystem}; load average ${formatNumber(report.loadAverage)}`,
    `saved in ${formatNumber(report.saveSeconds)} s: ${formatNumber(report.fileBytes / 2 ** 20)} MiB; restored for three members at once in ${formatNumber(restoreSeconds)} s; the new cluster was ready after ${formatNumber(report.startSeconds)} s`,
    `puts/s before, during and after: ${phases.map(({ perSecond }) => formatNumber(perSecond)).join(', ')}; ${report.errors} failed`,
    `CPU of all members, % of one core: ${phases.map(({ memberPercent }) => formatNumber(memberPercent)).join(', ')}`,
    `throughput retained: ${formatNumber(100 * retainedThroughput(report))}%, at least ${100 * report.minRetainedThroughput}%: ${formatVerdict(met.rate)}`,
    `restored: ${restored.keys} keys, digest ${restored.digest.slice(0, 16)}, expected ${saved.digest.slice(0, 16)}: ${formatVerdict(met.contents)}`,
    `next revision ${report.nextRevision}, must exceed ${report.lastRevision}: ${formatVerdict(met.revision)}`,
  ].join('\n');
}
