// `npm run bench -- spine | compaction | sessions | contend | soak | watchers | rolling | snapshot | catch-up | listing
// | scaling | transfer | restart | revisions | fan-out | hostile` and `npm run bench:etcd`. Exit codes: 0 all targets
// met, 1 some missed, 2 it could not run.
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { CannotRunError } from './cannot-run.ts';
import { catchUpText, measureCatchUp } from './catch-up/catch-up.ts';
import { compactionText, measureCompaction } from './compaction/compaction.ts';
import { contendText, measureContention } from './contend/contend.ts';
import { sideBySideText } from './etcd/report.ts';
import { compareWithEtcd } from './etcd/side-by-side.ts';
import { hostileText, measureHostile } from './hostile/hostile.ts';
import { listingText, measureListing } from './listing/listing.ts';
import { measureRestart, restartText } from './restart/restart.ts';
import { measureRevisions, revisionsText } from './revisions/revisions.ts';
import { measureRolling, rollingText } from './rolling/rolling.ts';
import { measureScaling, scalingText } from './scaling/scaling.ts';
import { measureSessions, sessionsText } from './sessions/sessions.ts';
import { measureSnapshot, snapshotText } from './snapshot/snapshot.ts';
import { measureSoak, soakText } from './soak/soak.ts';
import { measureSpine, spineText } from './spine.ts';
import { measureTransfers, transferText } from './transfer/transfer.ts';
import { audiencesText, measureAudiences } from './watchers/audiences.ts';
import { measureWatchers, watchersText } from './watchers/watchers.ts';

const usage = `usage: npm run bench -- spine [--seconds N] [--directory DIR] [--json]
       npm run bench -- compaction [--keys N] [--seconds N] [--directory DIR] [--json]
       npm run bench -- sessions [--connections N] [--sessions N] [--ttl-ms MS] [--seconds N] [--directory DIR] [--json]
       npm run bench -- contend [--clients N] [--seconds N] [--directory DIR] [--json]
       npm run bench -- soak [--operations N] [--directory DIR] [--json]
       npm run bench -- watchers [--connections N] [--watches N] [--rate PUTS] [--seconds N] [--directory DIR] [--json]
       npm run bench -- rolling [--rate PUTS] [--directory DIR] [--json]
       npm run bench -- transfer [--rounds N] [--directory DIR] [--json]
       npm run bench -- snapshot [--keys N] [--seconds N] [--directory DIR] [--json]
       npm run bench -- catch-up [--operations N] [--directory DIR] [--json]
       npm run bench -- listing [--keys N] [--directory DIR] [--json]
       npm run bench -- scaling [--seconds N] [--directory DIR] [--json]
       npm run bench -- restart [--keys N] [--directory DIR] [--json]
       npm run bench -- revisions [--seconds N] [--directory DIR] [--json]
       npm run bench -- fan-out [--seconds N] [--directory DIR] [--json]
       npm run bench -- hostile [--only TEXT,...] [--same-address] [--seconds N] [--directory DIR] [--json]
       npm run bench:etcd -- [--quick] [--only TEXT] [--directory DIR] [--json]`;

/** On the disk of the working copy, in a folder that nobody commits. */
const defaultDirectory = join(import.meta.dirname, '../../../node_modules/.cache/conclave-bench');

/** One process opens them all, and each may take a descriptor. */
const maxSessions = 15_000;

const say = (text: string): void => console.error(text);

interface Outcome {
  readonly report: object;
  readonly text: string;
  readonly isMet: boolean;
}

/** `met`: of a report with several targets by their names. */
function outcome<Report extends { readonly met: boolean | Readonly<Record<string, boolean>> }>(
  report: Report,
  textOf: (report: Report) => string,
): Outcome {
  const isMet = typeof report.met === 'boolean' ? report.met : Object.values(report.met).every(Boolean);
  return { report, text: textOf(report), isMet };
}

/** Each says which flags it takes, and what they are when they are not given. */
const commands: Readonly<Record<string, (values: Flags['values']) => Promise<Outcome>>> = {
  spine: async ({ directory, seconds: given }) => {
    const seconds = secondsOf(given ?? '4');
    return outcome(await measureSpine({ directory, say, seconds }), spineText);
  },
  compaction: async (values) => {
    const { directory } = values;
    const seconds = secondsOf(values.seconds ?? '4');
    const keys = wholeOf('keys', values.keys, 1_000, 10_000_000);
    return outcome(await measureCompaction({ directory, say, seconds, keys }), compactionText);
  },
  sessions: async (values) => {
    const { directory } = values;
    const connections = wholeOf('connections', values.connections ?? '100', 1, maxSessions);
    const sessions = wholeOf('sessions', values.sessions, connections, maxSessions);
    const ttlMs = wholeOf('ttl-ms', values['ttl-ms'], 1_000, 300_000);
    const seconds = secondsOf(values.seconds ?? '20');
    const options = { directory, say, seconds, connections, sessions, ttlMs };
    return outcome(await measureSessions(options), sessionsText);
  },
  contend: async (values) => {
    const { directory } = values;
    const clients = wholeOf('clients', values.clients, 2, 1_000);
    const seconds = secondsOf(values.seconds ?? '10');
    return outcome(await measureContention({ directory, say, seconds, clients }), contendText);
  },
  soak: async ({ directory, operations: given = '1000000' }) => {
    const operations = wholeOf('operations', given, 1_000, 100_000_000);
    return outcome(await measureSoak({ directory, say, operations }), soakText);
  },
  watchers: async (values) => {
    const { directory } = values;
    const connections = wholeOf('connections', values.connections ?? '100', 2, 1_000);
    const watches = wholeOf('watches', values.watches, 1, 4_096);
    const rate = wholeOf('rate', values.rate, 1, 100_000);
    const seconds = secondsOf(values.seconds ?? '20');
    const options = { directory, say, seconds, connections, rate, watches };
    return outcome(await measureWatchers(options), watchersText);
  },
  rolling: async (values) => {
    const { directory } = values;
    const rate = wholeOf('rate', values.rate, 1, 100_000);
    return outcome(await measureRolling({ directory, say, rate }), rollingText);
  },
  transfer: async ({ directory, rounds: given }) => {
    const rounds = wholeOf('rounds', given, 1, 1_000);
    return outcome(await measureTransfers({ directory, say, rounds }), transferText);
  },
  snapshot: async (values) => {
    const { directory } = values;
    const seconds = secondsOf(values.seconds ?? '10');
    const keys = wholeOf('keys', values.keys, 1_000, 10_000_000);
    return outcome(await measureSnapshot({ directory, say, seconds, keys }), snapshotText);
  },
  'catch-up': async ({ directory, operations: given = '500000' }) => {
    const writes = wholeOf('operations', given, 70_000, 100_000_000);
    return outcome(await measureCatchUp({ directory, say, writes }), catchUpText);
  },
  listing: async (values) => {
    const { directory } = values;
    const keys = wholeOf('keys', values.keys, 1_000, 10_000_000);
    return outcome(await measureListing({ directory, say, keys }), listingText);
  },
  scaling: async ({ directory, seconds: given }) => {
    const seconds = secondsOf(given ?? '3');
    return outcome(await measureScaling({ directory, say, seconds }), scalingText);
  },
  restart: async (values) => {
    const { directory } = values;
    const keys = wholeOf('keys', values.keys, 1_000, 10_000_000);
    return outcome(await measureRestart({ directory, say, keys }), restartText);
  },
  revisions: async ({ directory, seconds: given }) => {
    const seconds = secondsOf(given ?? '4');
    return outcome(await measureRevisions({ directory, say, seconds }), revisionsText);
  },
  'fan-out': async ({ directory, seconds: given }) => {
    const seconds = secondsOf(given ?? '4');
    return outcome(await measureAudiences({ directory, say, seconds }), audiencesText);
  },
  hostile: async ({ directory, only, 'same-address': sameAddress, seconds: given }) => {
    const seconds = secondsOf(given ?? '5');
    return outcome(await measureHostile({ directory, only, sameAddress, say, seconds }), hostileText);
  },
  etcd: async ({ directory, only, quick }) => {
    const found = await compareWithEtcd({ directory, say, quick, only });
    // The rows come first in the line.
    const { rows, ...others } = found;
    return { report: { rows, ...others }, text: sideBySideText(found), isMet: rows.every(({ met }) => met) };
  },
};

async function main(): Promise<number> {
  const { positionals, values } = flags();
  if (values.help) {
    console.log(usage);
    return 0;
  }
  const [name = ''] = positionals;
  const command = Object.hasOwn(commands, name) && positionals.length === 1 ? commands[name] : undefined;
  if (command === undefined) throw new CannotRunError(usage);
  const { isMet, report, text } = await command(values);
  console.log(text);
  // The comparison's last line is for programs, always.
  if (values.json || name === 'etcd') console.log(JSON.stringify(report));
  return isMet ? 0 : 1;
}

interface Flags {
  readonly positionals: readonly string[];
  readonly values: {
    /** Each command has its own measure of it. */
    readonly seconds?: string;
    readonly keys: string;
    readonly connections?: string;
    readonly sessions: string;
    readonly clients: string;
    readonly operations?: string;
    readonly watches: string;
    readonly rate: string;
    readonly rounds: string;
    readonly 'ttl-ms': string;
    readonly directory: string;
    readonly 'same-address': boolean;
    readonly quick: boolean;
    readonly only: string;
    readonly json: boolean;
    readonly help: boolean;
  };
}

function flags(): Flags {
  try {
    return parseArgs({
      allowPositionals: true,
      options: {
        seconds: { type: 'string' },
        keys: { type: 'string', default: '1000000' },
        connections: { type: 'string' },
        sessions: { type: 'string', default: '10000' },
        clients: { type: 'string', default: '50' },
        operations: { type: 'string' },
        watches: { type: 'string', default: '100' },
        rate: { type: 'string', default: '2000' },
        rounds: { type: 'string', default: '20' },
        'ttl-ms': { type: 'string', default: '10000' },
        directory: { type: 'string', default: defaultDirectory },
        'same-address': { type: 'boolean', default: false },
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

/** Of each run. */
function secondsOf(text: string): number {
  const seconds = Number(text);
  if (seconds >= 0.5 && seconds <= 600) return seconds;
  throw new CannotRunError(`--seconds ${text}: it is between 0.5 and 600\n${usage}`);
}

function wholeOf(flag: string, text: string, low: number, high: number): number {
  const number = Number(text);
  if (Number.isInteger(number) && number >= low && number <= high) return number;
  throw new CannotRunError(`--${flag} ${text}: it is a whole number from ${low} to ${high}\n${usage}`);
}

try {
  process.exitCode = await main();
} catch (error) {
  console.error(error instanceof CannotRunError ? error.message : error);
  process.exitCode = 2;
}
