// Fails the Nth file system call of an activity, for every N, as SQLite's tests do (sqlite.org/testing.html, 3.2).
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { temporaryDirectory } from '../torture/directories.ts';
import { hasCommand } from '../torture/processes.ts';
import { type DiskFault, diskErrors, FailingDisk } from './failing-disk.ts';

type FaultKind = Pick<DiskFault, 'error' | 'isLasting'>;

const faultKinds = diskErrors.flatMap((error) => [false, true].map((isLasting): FaultKind => ({ error, isLasting })));
const nameOf = ({ error, isLasting }: FaultKind): string => `${error} ${isLasting ? 'for good' : 'once'}`;

/** Runs `work` while the calls below `prefix` may fail. Resolves to its error, or to `null`. */
export type WithFault = (prefix: string, work: (hasFailed: () => boolean) => Promise<unknown>) => Promise<Error | null>;

/** Prepares an activity, calls `withFault` once, and rejects if the outcome is wrong. */
export type Trial = (withFault: WithFault, fault: FaultKind) => Promise<void>;

/** The part of a sweep that runs without CONCLAVE_TEST_SOAK. */
export interface Sample {
  /** The distance between the tested calls. With 10, a sweep fails call 0, then call 10, and so on. */
  readonly stride: number;
  readonly maxFaults?: number;
}

/** Defines a test for each activity of a script that calls `sweep`. */
export function testSweeps(script: string, samples: Readonly<Record<string, Sample>>): void {
  const skip = process.platform === 'linux' && hasCommand('gcc') ? false : 'failing calls needs Linux and gcc';
  const bundle = join(process.env['CONCLAVE_TEST_BUNDLES'] ?? '', `${script}.mjs`);
  const program = existsSync(bundle) ? [bundle] : ['--import', 'tsx', '--conditions=conclave-source', script];
  const isSoak = Boolean(process.env['CONCLAVE_TEST_SOAK']);
  for (const [name, sample] of Object.entries(samples)) {
    void test(`no failed call does harm: ${name}`, { skip, timeout: Number.POSITIVE_INFINITY }, async (context) => {
      const run = async ({ stride, maxFaults = Number.POSITIVE_INFINITY }: Sample, kind?: string): Promise<void> => {
        const directory = await temporaryDirectory(context);
        const args = [directory, name, `${stride}`, `${maxFaults}`, ...(kind === undefined ? [] : [kind])];
        const child = spawn(process.execPath, [...program, ...args], {
          env: { ...process.env, NODE_OPTIONS: '', ...FailingDisk.create(directory).environment },
          stdio: ['ignore', 'pipe', 'inherit'],
        });
        context.after(() => child.kill('SIGKILL'));
        const output = await text(child.stdout);
        context.diagnostic(`${kind ?? 'sample'}: ${output.trim()}`);
        assert.match(output, /^[1-9]\d* faults, 0 violations\n$/, output || 'the process has crashed');
      };
      if (!isSoak) return run(sample);
      // The processes share one iterator. With more of them than cores, members would miss their timeouts.
      const remaining = faultKinds.values();
      const runs = Array.from({ length: availableParallelism() }, async () => {
        for (const fault of remaining) await run({ stride: 1 }, nameOf(fault));
      });
      await Promise.allSettled(runs);
      await Promise.all(runs);
    });
  }
}

/**
 * Runs the trial that this process's arguments name: `DIRECTORY NAME STRIDE MAX_FAULTS [KIND]`. Calls fail with each
 * error, once and for good, or only as `KIND` says, such as `EIO once`. Prints the results and exits.
 */
export async function sweep(trials: Readonly<Record<string, Trial>>): Promise<never> {
  const trial = trials[process.argv[3] ?? '']!;
  const [stride = 1, maxFaults = 0] = process.argv.slice(4).map(Number);
  const disk = FailingDisk.ofThisProcess();
  const faults = faultKinds.filter((fault) => [undefined, nameOf(fault)].includes(process.argv[6]));
  const counts = { faults: 0, violations: 0 };
  for (const [round, fault] of faults.entries()) {
    // In a sample, each round starts at another call.
    for (let skipped = round % stride; counts.faults < maxFaults; skipped += stride) {
      const withFault: WithFault = async (prefix, work) => {
        disk.fail({ ...fault, prefix, skipped });
        return errorOf(work(() => disk.failedCall !== null)).finally(() => disk.recover());
      };
      const violation = await errorOf(trial(withFault, fault));
      const call = disk.failedCall;
      if (violation !== null) {
        counts.violations++;
        console.log(`${nameOf(fault)}, call ${skipped} (${call}): ${violation.message}`);
      }
      if (call === null) break;
      counts.faults++;
    }
  }
  console.log(`${counts.faults} faults, ${counts.violations} violations`);
  return process.exit(0);
}

export async function errorOf(work: Promise<unknown>): Promise<Error | null> {
  return work.then(
    () => null,
    (error: unknown) => error as Error,
  );
}
