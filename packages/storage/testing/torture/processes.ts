// Runs storage in child processes that tests can kill.
import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

/** Folder in which the test runner has bundled the scripts, which then start faster. */
const bundles = process.env['CONCLAVE_TEST_BUNDLES'];

/** Runs a script from this folder, optionally under a `prefix` command such as strace. */
export function start(script: string, args: readonly string[], prefix: readonly string[] = []): ChildProcess {
  const file = join(import.meta.dirname, script);
  const program =
    bundles === undefined ? ['--import', 'tsx', '--conditions=conclave-source', file] : [join(bundles, `${file}.mjs`)];
  const command = [...prefix, process.execPath, ...program, ...args];
  return spawn(command[0]!, command.slice(1), {
    stdio: ['pipe', 'pipe', 'inherit'],
    env: { ...process.env, NODE_OPTIONS: '' },
  });
}

export function linesOf(child: ChildProcess): AsyncIterable<string> {
  return createInterface({ input: child.stdout! });
}

export async function exited(child: ChildProcess): Promise<void> {
  if (child.exitCode === null && child.signalCode === null) await once(child, 'exit');
}

export function hasCommand(name: string): boolean {
  return spawnSync('sh', ['-c', `command -v ${name}`]).status === 0;
}
