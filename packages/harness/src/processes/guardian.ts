// A guardian process cleans up the processes and directories of a test. An exit hook alone would not run if the test
// process were killed. A process that is still running at a normal exit was leaked, which fails the test.
import { spawn } from 'node:child_process';
import { Socket } from 'node:net';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { describeProcess, environmentWithoutFamily, findProcesses, startFamily } from './family.ts';
import { scriptArguments } from './script.ts';

interface Guardian {
  /** Family of all processes started after the guardian. */
  readonly family: string;
  readonly stdin: Writable;
}

let guardian: Guardian | undefined;

/** Ensures that every process started from now on is killed when this process exits. */
export function guard(): Guardian {
  guardian ??= startGuardian();
  return guardian;
}

/** Schedules the directory for removal when this process exits. */
export function guardDirectory(path: string): void {
  guard().stdin.write(`+${path}\n`);
}

/** Cancels `guardDirectory`. */
export function releaseDirectory(path: string): void {
  guardian?.stdin.write(`-${path}\n`);
}

function startGuardian(): Guardian {
  const family = startFamily();
  const program = join(import.meta.dirname, 'guardian.process.ts');
  const child = spawn(process.execPath, [...scriptArguments(program), family], {
    detached: true,
    stdio: ['pipe', 'ignore', 'inherit'],
    // The guardian must survive if this process is killed with its family.
    env: environmentWithoutFamily(),
  });
  // Neither may keep the test process alive.
  child.unref();
  if (child.stdin instanceof Socket) child.stdin.unref();
  process.on('exit', () => {
    const leaked = findProcesses(family);
    if (leaked.length === 0) return;
    console.error(`left behind by a test:\n${leaked.map((pid) => `  ${describeProcess(pid)}`).join('\n')}`);
    process.exitCode = 1;
  });
  return { family, stdin: child.stdin };
}
