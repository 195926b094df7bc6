// Entry point for `npm run bench` and `npm run bench:etcd`.

import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { formatCompaction, measureCompaction } from './benchmarks/compaction.ts';
import { formatDocumentComparison, measureDocumentComparison } from './benchmarks/comparison.ts';
import { formatContention, measureContention } from './benchmarks/contend.ts';
import { formatFailover, measureFailover } from './benchmarks/failover.ts';
import { formatFanOutScaling, measureFanOutScaling } from './benchmarks/fan-out.ts';
import { formatFleet, measureFleet } from './benchmarks/fleet.ts';
import { formatLimits, measureLimits } from './benchmarks/fleet-limits.ts';
import { formatHostile, measureHostile } from './benchmarks/hostile.ts';
import { formatLeaders, measureLeaders } from './benchmarks/leaders.ts';
import { formatOverload, measureOverload } from './benchmarks/overload.ts';
import { formatRestart, measureRestart } from './benchmarks/restart.ts';
import { formatRollout, measureRollout } from './benchmarks/rollout.ts';
import { formatScaling, measureScaling } from './benchmarks/scaling.ts';
import { formatSecurity, measureSecurity } from './benchmarks/security.ts';
import { formatSoak, measureSoak } from './benchmarks/soak.ts';
import { canSave, drawCharts, saveReport } from './charts.ts';
import { formatLargeDocuments, measureLargeDocuments } from './documents/large-documents.ts';
import { formatEtcdApi, measureEtcdApi } from './etcd/etcd-api.ts';
import { formatKubernetes, measureKubernetes } from './etcd/kubernetes.ts';
import { compareWithEtcd, formatComparison } from './etcd/side-by-side.ts';
import { formatFeatures, measureFeatures } from './features/features.ts';
import { CannotRunError } from './harness/machine.ts';

const usage = `usage: npm run bench -- compaction [--keys N] [--seconds N] [--directory DIR] [--json]
       npm run bench -- comparison [--json]
       npm run bench -- contend [--clients N] [--seconds N] [--directory DIR] [--json]
       npm run bench -- documents [--only TEXT] [--clients N] [--release DIR] [--rounds N] [--etcd PATH] [--json]
       npm run bench -- features [--only TEXT] [--rounds N] [--directory DIR] [--json]
       npm run bench -- soak [--minutes N] [--rate PUTS] [--directory DIR] [--json] [--save]
       npm run bench -- fleet [--clients N] [--ttl-ms MS] [--rounds N] [--directory DIR] [--json] [--save]
       npm run bench -- fleet --limits [--clients N] [--minutes N] [--keys N] [--memory-mib N] [--directory DIR]
       npm run bench -- failover [--clients N] [--cpu-percent N] [--megabits N] [--release DIR] [--rounds N] [--json]
       npm run bench -- leaders [--rounds N] [--etcd PATH] [--directory DIR] [--json]
       npm run bench -- security [--only TEXT] [--rounds N] [--seconds N] [--directory DIR] [--json]
       npm run bench -- scaling [--seconds N] [--directory DIR] [--json]
       npm run bench -- restart [--keys N] [--directory DIR] [--json]
       npm run bench -- fan-out [--seconds N] [--directory DIR] [--json]
       npm run bench -- hostile [--only TEXT,...] [--same-address] [--seconds N] [--directory DIR] [--json]
       npm run bench -- overload [--only TEXT] [--seconds N] [--directory DIR] [--json]
       npm run bench -- rollout [--connections N] [--sessions N] [--rounds N] [--ttl-ms MS] [--directory DIR] [--json]
       npm run bench -- etcd-api [--quick] [--only TEXT] [--etcd PATH] [--directory DIR] [--json]
       npm run bench -- kubernetes [--keys N] [--rounds N] [--etcd PATH] [--directory DIR] [--json]
       npm run bench:etcd -- [--quick] [--only TEXT] [--rounds N] [--etcd PATH] [--directory DIR] [--json] [--save]
       npm run bench -- charts`;

/** A git-ignored directory on the same disk as the working copy. */
const defaultDirectory = join(import.meta.dirname, '../../../node_modules/.cache/conclave-bench');

/** Each session may need its own connection, and thus a file descriptor. */
const maxSessions = 15_000;

const fleetSizes = [1_000, 3_000, 10_000];

const progress = (text: string): void => console.error(text);

interface Outcome {
  readonly report: object;
  readonly text: string;
  readonly isMet: boolean;
}

/** A report with several named targets passes only if all of them are met. */
function toOutcome<Report extends { readonly met: boolean | Readonly<Record<string, boolean>> }>(
  report: Report,
  format: (report: Report) => string,
): Outcome {
  const isMet = typeof report.met === 'boolean' ? report.met : Object.values(report.met).every(Boolean);
  return { report, text: format(report), isMet };
}

const commands: Readonly<Record<string, (values: Flags['values']) => Promise<Outcome>>> = {
  compaction: async (values) => {
    const { directory } = values;
    const seconds = parseSeconds(values.seconds ?? '4');
    const keys = parseInteger('keys', values.keys ?? '1000000', 1_000, 10_000_000);
    return toOutcome(await measureCompaction({ directory, progress, seconds, keys }), formatCompaction);
  },
  comparison: async () => toOutcome(measureDocumentComparison(progress), formatDocumentComparison),
  contend: async (values) => {
    const { directory } = values;
    const clients = parseInteger('clients', values.clients ?? '50', 2, 1_000);
    const seconds = parseSeconds(values.seconds ?? '10');
    return toOutcome(await measureContention({ directory, progress, seconds, clients }), formatContention);
  },
  documents: async (values) => {
    const clients = parseInteger('clients', values.clients ?? '1000', 1, 10_000);
    const rounds = parseInteger('rounds', values.rounds ?? '5', 1, 100);
    const options = { ...values, release: values.release, clients, progress, rounds };
    return toOutcome(await measureLargeDocuments(options), formatLargeDocuments);
  },
  failover: async (values) => {
    const { directory, release } = values;
    const limits = {
      cpuPercent: parseOptionalInteger('cpu-percent', values['cpu-percent'], 50, 1_000),
      megabits: parseOptionalInteger('megabits', values.megabits, 1, 10_000),
    };
    const clients = parseInteger('clients', values.clients ?? '750', 3, 5_000);
    const rounds = parseInteger('rounds', values.rounds ?? '3', 1, 100);
    const options = { ...limits, clients, directory, progress, release, rounds };
    return toOutcome(await measureFailover(options), formatFailover);
  },
  features: async (values) => {
    const { directory, only } = values;
    const rounds = parseOptionalInteger('rounds', values.rounds, 1, 100);
    return toOutcome(await measureFeatures({ directory, progress, only, rounds }), formatFeatures);
  },
  fleet: async (values) => {
    const { clients, directory } = values;
    const ttlMs = parseOptionalInteger('ttl-ms', values['ttl-ms'], 1_000, 300_000);
    if (values.limits) {
      const row = {
        clients: parseInteger('clients', clients ?? '3000', 12, 10_000),
        keys: parseOptionalInteger('keys', values.keys, 1_000, 10_000_000),
        memoryMiB: parseOptionalInteger('memory-mib', values['memory-mib'], 512, 65_536),
      };
      const minutes = parseInteger('minutes', values.minutes ?? '10', 1, 1_440);
      return toOutcome(await measureLimits({ ...row, directory, progress, minutes, ttlMs }), formatLimits);
    }
    const sizes = clients === undefined ? fleetSizes : [parseInteger('clients', clients, 12, 12_000)];
    const rounds = parseOptionalInteger('rounds', values.rounds, 1, 100);
    return toOutcome(await measureFleet({ directory, progress, rounds, sizes, ttlMs }), formatFleet);
  },
  leaders: async ({ directory, etcd, rounds: flagValue }) => {
    const rounds = parseInteger('rounds', flagValue ?? '3', 1, 100);
    return toOutcome(await measureLeaders({ directory, etcd, progress, rounds }), formatLeaders);
  },
  security: async (values) => {
    const { directory, only } = values;
    const rounds = parseInteger('rounds', values.rounds ?? '5', 1, 1_000);
    const seconds = parseSeconds(values.seconds ?? '0.5');
    return toOutcome(await measureSecurity({ directory, progress, only, rounds, seconds }), formatSecurity);
  },
  soak: async (values) => {
    const { directory } = values;
    const minutes = parseInteger('minutes', values.minutes ?? '60', 1, 10_080);
    const rate = parseInteger('rate', values.rate, 5, 100_000);
    return toOutcome(await measureSoak({ directory, progress, minutes, rate }), formatSoak);
  },
  scaling: async ({ directory, seconds: flagValue }) => {
    const seconds = parseSeconds(flagValue ?? '3');
    return toOutcome(await measureScaling({ directory, progress, seconds }), formatScaling);
  },
  restart: async (values) => {
    const { directory } = values;
    const keys = parseInteger('keys', values.keys ?? '1000000', 1_000, 10_000_000);
    return toOutcome(await measureRestart({ directory, progress, keys }), formatRestart);
  },
  'fan-out': async ({ directory, seconds: flagValue }) => {
    const seconds = parseSeconds(flagValue ?? '4');
    return toOutcome(await measureFanOutScaling({ directory, progress, seconds }), formatFanOutScaling);
  },
  hostile: async ({ directory, only, 'same-address': sameAddress, seconds: flagValue }) => {
    const seconds = parseSeconds(flagValue ?? '5');
    return toOutcome(await measureHostile({ directory, only, sameAddress, progress, seconds }), formatHostile);
  },
  overload: async ({ directory, only, seconds: flagValue }) => {
    const seconds = parseSeconds(flagValue ?? '20');
    return toOutcome(await measureOverload({ directory, only, progress, seconds }), formatOverload);
  },
  rollout: async (values) => {
    const { directory } = values;
    const clients = parseInteger('connections', values.connections ?? '1000', 1, 10_000);
    const instances = parseInteger('sessions', values.sessions, 1, maxSessions);
    const rounds = parseInteger('rounds', values.rounds ?? '20', 1, 1_000);
    const ttlMs = parseInteger('ttl-ms', values['ttl-ms'] ?? '10000', 1_000, 300_000);
    return toOutcome(await measureRollout({ directory, progress, clients, instances, rounds, ttlMs }), formatRollout);
  },
  'etcd-api': async ({ directory, etcd, only, quick }) =>
    toOutcome(await measureEtcdApi({ directory, progress, quick, only, etcd }), formatEtcdApi),
  kubernetes: async (values) => {
    const { directory, etcd } = values;
    const objects = parseInteger('keys', values.keys ?? '5000', 1, 50_000);
    const rounds = parseInteger('rounds', values.rounds ?? '3', 1, 100);
    return toOutcome(await measureKubernetes({ directory, progress, etcd, objects, rounds }), formatKubernetes);
  },
  etcd: async (values) => {
    const { directory, etcd, only, quick } = values;
    const rounds = parseOptionalInteger('rounds', values.rounds, 1, 100);
    return toOutcome(await compareWithEtcd({ directory, progress, quick, only, etcd, rounds }), formatComparison);
  },
};

async function main(): Promise<number> {
  const { positionals, values } = parseFlags();
  if (values.help) {
    console.log(usage);
    return 0;
  }
  const [name = ''] = positionals;
  if (name === 'charts') {
    await drawCharts();
    return 0;
  }
  if (values.save && (values.limits || !canSave(name)))
    throw new CannotRunError(`--save needs a benchmark that has a chart\n${usage}`);
  const command = Object.hasOwn(commands, name) && positionals.length === 1 ? commands[name] : undefined;
  if (command === undefined) throw new CannotRunError(usage);
  const { isMet, report: results, text } = await command(values);
  // Members run on the same Node.js as this process.
  const report = { ...results, nodeVersion: process.versions.node };
  console.log(text);
  if (values.json || name === 'etcd') console.log(JSON.stringify(report));
  if (values.save) await saveReport(name, report);
  return isMet ? 0 : 1;
}

interface Flags {
  readonly positionals: readonly string[];
  readonly values: {
    /** The default depends on the benchmark. */
    readonly seconds?: string;
    readonly keys?: string;
    readonly connections?: string;
    readonly sessions: string;
    readonly clients?: string;
    readonly minutes?: string;
    readonly limits: boolean;
    readonly 'memory-mib'?: string;
    readonly 'cpu-percent'?: string;
    readonly megabits?: string;
    readonly release?: string;
    readonly rate: string;
    readonly rounds?: string;
    readonly 'ttl-ms'?: string;
    readonly directory: string;
    readonly 'same-address': boolean;
    readonly etcd: string;
    readonly save: boolean;
    readonly quick: boolean;
    readonly only: string;
    readonly json: boolean;
    readonly help: boolean;
  };
}

function parseFlags(): Flags {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        seconds: { type: 'string' },
        keys: { type: 'string' },
        connections: { type: 'string' },
        sessions: { type: 'string', default: '10000' },
        clients: { type: 'string' },
        minutes: { type: 'string' },
        limits: { type: 'boolean', default: false },
        'memory-mib': { type: 'string' },
        'cpu-percent': { type: 'string' },
        megabits: { type: 'string' },
        release: { type: 'string' },
        rate: { type: 'string', default: '2000' },
        rounds: { type: 'string' },
        'ttl-ms': { type: 'string' },
        directory: { type: 'string', default: defaultDirectory },
        'same-address': { type: 'boolean', default: false },
        etcd: { type: 'string', default: '/usr/bin/etcd' },
        save: { type: 'boolean', default: false },
        quick: { type: 'boolean', default: false },
        only: { type: 'string', default: '' },
        json: { type: 'boolean', default: false },
        help: { type: 'boolean', short: 'h', default: false },
      },
    });
  } catch (error) {
    throw new CannotRunError(`${error instanceof Error ? error.message : String(error)}\n${usage}`);
  }
}

function parseSeconds(text: string): number {
  const seconds = Number(text);
  if (seconds >= 0.5 && seconds <= 600) return seconds;
  throw new CannotRunError(`--seconds must be from 0.5 to 600, got ${text}\n${usage}`);
}

function parseInteger(flag: string, text: string, low: number, high: number): number {
  const number = Number(text);
  if (Number.isInteger(number) && number >= low && number <= high) return number;
  throw new CannotRunError(`--${flag} must be an integer from ${low} to ${high}, got ${text}\n${usage}`);
}

function parseOptionalInteger(flag: string, text: string | undefined, low: number, high: number): number | null {
  return text === undefined ? null : parseInteger(flag, text, low, high);
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(error instanceof CannotRunError ? error.message : error);
  // This also kills the members of a cluster that failed to start.
  process.exit(2);
}
