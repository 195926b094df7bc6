import { join } from 'node:path';
import { Child, type ChildOptions } from '@conclave/harness/processes/child';
import { readOutput } from '@conclave/harness/processes/conclave-program';

/** The built command. Unlike tests, benchmarks never fall back to its source. */
export const conclaveBin: string = join(import.meta.dirname, '../../../cli/bin/conclave.js');

const stopTimeoutMs = 60_000;
const runTimeoutMs = 3_600_000;

/**
 * Starts a program, by default Node.js, in this process's session. Linux can divide CPU time evenly between sessions,
 * which would favor a system that has more of them.
 */
export function startProgram(args: readonly string[], options: ChildOptions = {}): Child {
  return new Child(args, { ...options, detached: false });
}

/** Runs a program to completion and returns its stdout. Rejects if it fails. */
export async function runProgram(args: readonly string[], options: ChildOptions = {}): Promise<string> {
  await using child = startProgram(args, options);
  const { code } = await child.waitForExit(runTimeoutMs);
  if (code !== 0) throw new Error(`${args.join(' ')} exited with code ${code}:\n${child.output()}`);
  return readOutput(child, 'stdout');
}

/** Sends SIGTERM and waits for the exit. */
export async function stopGracefully(child: Child): Promise<void> {
  child.signal('SIGTERM');
  await child.waitForExit(stopTimeoutMs);
}

export async function killAll(children: readonly Child[]): Promise<void> {
  await Promise.all(children.map(async (child) => child[Symbol.asyncDispose]()));
}
