import { execFile } from 'node:child_process';
import { join } from 'node:path';
import { root } from '@conclave/tooling/workspace';

export type Environment = Readonly<Record<string, string>>;

export interface Place {
  readonly cwd?: string;
  readonly env?: Environment;
}

/** The capital letters are allowed on GitHub, but not in the name of an image. */
export const repository = 'Example/Conclave';

/** Runs a step of the Release workflow, and returns its stdout. */
export async function runStep(args: readonly string[], place?: Place): Promise<string> {
  const script = join(root, 'packages/tooling/bin/release.mjs');
  return execute([process.execPath, script, ...args, '--repository', repository], place);
}

/** Runs a command without blocking, so that the output of the registries is still read. Returns its trimmed stdout. */
export async function execute(command: readonly string[], { cwd = root, env }: Place = {}): Promise<string> {
  const [program = '', ...args] = command;
  // Do not inherit the settings of the npm process that runs the tests.
  const inherited = Object.fromEntries(Object.entries(process.env).filter(([name]) => !/^npm_/i.test(name)));
  return new Promise((resolve, reject) => {
    execFile(program, args, { cwd, env: { ...inherited, ...env } }, (error, stdout) => {
      if (error === null) resolve(stdout.trim());
      else reject(new Error(error.message + stdout));
    });
  });
}
