// One fault-injection run: start a real cluster and a workload, execute the plan round by round, then check.
import { appendFileSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { connect } from '@conclave/client';
import { guardDirectory, releaseDirectory } from '../processes/guardian.ts';
import { ProcessCluster } from '../processes/process-cluster.ts';
import { mountDisks } from '../processes/small-disk.ts';
import { analyzeHistory, type Findings } from './checks.ts';
import { checkDigests } from './digests.ts';
import type { System } from './injection/faults.ts';
import { type FaultEvent, Injector } from './injection/injector.ts';
import { Members } from './injection/members.ts';
import { NetworkFaults } from './injection/network.ts';
import { ProcessOperator } from './injection/operator.ts';
import { type RunOptions, workloads } from './options.ts';
import { createPlan, schedules } from './plan.ts';
import { createReport, listFailures, type Report } from './report.ts';
import { Scope } from './scope.ts';
import type { Workload } from './workload.ts';

/** Runs a workload under faults. The run has passed if `listFailures` finds nothing in the report. */
export async function runFaults(options: RunOptions): Promise<Report> {
  const directory = mkdtempSync(join(tmpdir(), 'conclave-faults-'));
  guardDirectory(directory);
  const report = await new Run(options, directory).execute();
  const failures = listFailures(report);
  releaseDirectory(directory);
  if (failures.length > 0) writeFileSync(join(directory, 'failures.txt'), `${failures.join('\n\n')}\n`);
  if (failures.length > 0 || options.keep) return { ...report, directory };
  rmSync(directory, { recursive: true });
  return report;
}

class Run {
  readonly #options: RunOptions;
  readonly #directory: string;
  readonly #report: Report;
  readonly #startMs = performance.now();
  #workload: Workload | null = null;

  constructor(options: RunOptions, directory: string) {
    this.#options = options;
    this.#directory = directory;
    this.#report = createReport(options);
  }

  async execute(): Promise<Report> {
    await this.#runCluster().catch((error: unknown) => this.#recordError(error));
    // The history of an aborted run often shows the violation that caused the abort.
    await this.#checkHistory().catch((error: unknown) => this.#recordError(error));
    return { ...this.#report, seconds: this.#elapsedSeconds };
  }

  async #runCluster(): Promise<void> {
    const { faults, members: size, workload } = this.#options;
    using disks = mountDisks(this.#directory, schedules[faults].needsDisks === true ? size : 0);
    if (disks.reason !== null) this.#report.warnings.push(`disk faults are skipped: ${disks.reason}`);
    await using cluster = await ProcessCluster.start({
      members: size,
      proxied: 'everything',
      logLevel: 'info',
      etcd: workloads[workload].needsEtcd === true,
      directoryOf: (id) => disks.directoryOf(id),
    });
    try {
      const members = new Members(cluster, disks.byMember);
      await this.#runWorkload(cluster, members);
      members.supervise();
      this.#report.checks.push(await checkDigests(cluster));
    } finally {
      this.#saveMemberLogs(cluster);
    }
  }

  async #runWorkload(cluster: ProcessCluster, members: Members): Promise<void> {
    const { clients, seed, workload: name } = this.#options;
    await using scope = new Scope();
    const workload = await workloads[name].start({ cluster, scope, seed, clients, directory: this.#directory });
    this.#workload = workload;
    const client = scope.use(await connect({ endpoints: cluster.endpoints, identity: 'idempotency-key' }));
    const operator = new ProcessOperator(cluster, client, (line) => this.#log(line));
    await this.#runPlan({ cluster, members, network: new NetworkFaults(cluster), operator, workload });
    this.#recordFindings(await workload.finish());
  }

  async #runPlan(system: System): Promise<void> {
    const { faults, seconds, seed } = this.#options;
    const injector = new Injector(system, (event) => this.#recordFault(event));
    const waitForWorkload = async (): Promise<void> => {
      await system.workload.waitForProgress();
      this.#log('the workload is making progress');
      await system.workload.betweenRounds?.();
    };
    await waitForWorkload();
    const endSeconds = this.#elapsedSeconds + seconds;
    for (const round of createPlan(faults, seed)) {
      this.#log(`round ${++this.#report.rounds}`);
      appendFileSync(join(this.#directory, 'plan.jsonl'), `${JSON.stringify(round)}\n`);
      await injector.runRound(round);
      await waitForWorkload();
      if (this.#report.rounds >= schedules[faults].minRounds && this.#elapsedSeconds >= endSeconds) return;
    }
  }

  async #checkHistory(): Promise<void> {
    const history = await this.#workload?.history?.();
    if (history !== undefined) this.#recordFindings(analyzeHistory(history, this.#report.errors.length === 0));
  }

  #recordFault({ detail, fault, outcome }: FaultEvent): void {
    this.#log(`${fault}: ${outcome}${detail === '' ? '' : ` (${detail})`}`);
    const counts = (this.#report.faults[fault] ??= { injected: 0, skipped: 0 });
    if (outcome !== 'healed') counts[outcome]++;
  }

  #recordFindings({ checks, stats }: Findings): void {
    this.#report.checks.push(...checks);
    Object.assign(this.#report.stats, stats);
  }

  #recordError(error: unknown): void {
    this.#log(`aborted: ${String(error)}`);
    this.#report.errors.push(error instanceof Error ? (error.stack ?? error.message) : String(error));
  }

  #saveMemberLogs(cluster: ProcessCluster): void {
    const folder = join(this.#directory, 'members');
    mkdirSync(folder);
    for (const [index, { child, id }] of cluster.processes.entries()) {
      const output = child.lines.map(({ text }) => `${text}\n`).join('');
      writeFileSync(join(folder, `member-${id}-process-${index + 1}.log`), output);
    }
  }

  #log(line: string): void {
    appendFileSync(join(this.#directory, 'events.log'), `${this.#elapsedSeconds.toFixed(3)} ${line}\n`);
  }

  get #elapsedSeconds(): number {
    return (performance.now() - this.#startMs) / 1_000;
  }
}
