// Metrics for the textfile collector of the Prometheus node exporter. Clusters that share a folder get a file each, so
// that the backups of one do not silence the alerts of another.
import { createHash } from 'node:crypto';
import { readdir, readFile, stat } from 'node:fs/promises';
import { hostname } from 'node:os';
import { join } from 'node:path';
import { writeOutputFile } from '@conclave/files/output';

export const metricsName = 'conclave_backup.prom';
const namePattern = /^conclave_backup(?:-[\w.-]+)?\.prom$/;
const verifiedMetric = 'conclave_backup_verified_timestamp_seconds';

export interface Run {
  /** Where the job connects. This identifies it while its cluster is down. */
  readonly endpoints: readonly string[];
  /** The owner of the backup that was stored and verified, or `null` if there is none. */
  readonly owner: string | null;
  readonly hasFailed: boolean;
}

interface MetricsFile {
  readonly path: string;
  /** The job and the owner of the last verified backup. */
  readonly job: string | undefined;
  readonly owner: string | undefined;
  readonly labels: string;
  /** Without a verified backup, 0 makes the alert on old backups fire. */
  readonly verifiedAt: number;
}

/** Updates the file that the user has named. */
export async function writeMetrics(path: string, run: Run): Promise<void> {
  await update(await read(path), run);
}

/** Updates the file of the run's cluster in a folder of backups. */
export async function writeMetricsInto(folder: string, run: Run): Promise<void> {
  const names = (await readdir(folder)).filter((name) => namePattern.test(name));
  const files = await Promise.all(names.map(async (name) => read(join(folder, name))));
  const own = files.find(({ owner }) => owner === run.owner) ?? files.find(({ job }) => job === jobOf(run));
  const first = await read(join(folder, metricsName));
  // A job that has never reached its cluster may be that of the first file with new endpoints, so it reports there.
  if (own !== undefined || first.owner === undefined || run.owner === null) return update(own ?? first, run);
  // The collector rejects a series that two files have, so the others get a label.
  const added = await read(join(folder, `conclave_backup-${run.owner}.prom`));
  await update({ ...added, labels: `{backup_of="${run.owner}"}` }, run);
}

async function update(previous: MetricsFile, run: Run): Promise<void> {
  const { job, labels, owner, path, verifiedAt } =
    run.owner === null ? previous : { ...previous, job: jobOf(run), owner: run.owner, verifiedAt: Date.now() / 1_000 };
  const lines = [
    ...(owner === undefined ? [] : [`# Job ${job} of the cluster ${owner}`]),
    '# HELP conclave_backup_failed Whether any step of the last backup failed.',
    '# TYPE conclave_backup_failed gauge',
    `conclave_backup_failed${labels} ${run.hasFailed ? 1 : 0}`,
    `# HELP ${verifiedMetric} Unix time of the last verified backup, or 0 if there was none.`,
    `# TYPE ${verifiedMetric} gauge`,
    `${verifiedMetric}${labels} ${verifiedAt}`,
  ];
  await writeOutputFile(path, `${lines.join('\n')}\n`, { mode: 0o644 });
}

async function read(path: string): Promise<MetricsFile> {
  // Reading a pipe or a terminal, such as /dev/stdout, would block.
  const isFile = (await stat(path).catch(() => null))?.isFile() === true;
  const text = isFile ? await readFile(path, 'utf8').catch(() => '') : '';
  const [, job, owner] = /^# Job (\w+) of the cluster (\S+)$/m.exec(text) ?? [];
  const [, labels = '', verifiedAt = 0] = new RegExp(`^${verifiedMetric}(\\{.*\\})? ([\\d.]+)$`, 'm').exec(text) ?? [];
  return { path, job, owner, labels, verifiedAt: Number(verifiedAt) };
}

function jobOf({ endpoints }: Run): string {
  // Machines that share a folder can have their members' sockets at the same path.
  const places = endpoints.map((endpoint) => (endpoint.startsWith('unix:') ? hostname() + endpoint : endpoint));
  return createHash('sha256').update(places.toSorted().join()).digest('hex').slice(0, 12);
}
