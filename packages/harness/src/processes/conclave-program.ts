// Starts the `conclave` command: from the test runner's bundle if there is one, from the built bundle if that is up to
// date, and otherwise from source, which is several times slower.
import { readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Child, type ChildOptions } from './child.ts';
import { scriptArguments } from './script.ts';

const packages = join(import.meta.dirname, '../../..');
const runtimePackages = [
  'files',
  'formats',
  'protocol',
  'core',
  'state-machine',
  'storage',
  'member',
  'etcd',
  'server',
  'client',
  'config',
  'config-server',
  'admin-tasks',
  'dashboard',
  'cli',
];

const built = join(packages, 'cli/bin/conclave.js');
const source = join(packages, 'cli/src/main.ts');

const programArguments = chooseProgram();

/** Returns the Node.js arguments that run the command, for tests that spawn it themselves, such as under strace. */
export function conclaveArguments(args: readonly string[]): string[] {
  return [...programArguments, ...args];
}

export function conclave(args: readonly string[], options: ChildOptions = {}): Child {
  return new Child(conclaveArguments(args), options);
}

export function conclaveWithFileLimit(
  maxOpenFiles: number,
  args: readonly string[],
  options: ChildOptions = {},
): Child {
  const script = `ulimit -n ${maxOpenFiles} && exec "$@"`;
  const command = [process.execPath, ...conclaveArguments(args)];
  return new Child(['-c', script, 'sh', ...command], { ...options, program: 'sh' });
}

/** Starts a script that may use the command `conclave`, and that stops at its first failure. */
export function conclaveScript(script: string, options: ChildOptions = {}): Child {
  const command = [process.execPath, ...programArguments].map((word) => `'${word}'`).join(' ');
  return new Child(['-ec', `conclave() { ${command} "$@"; }\n${script}`], { program: 'sh', ...options });
}

export interface CommandResult {
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs the command and waits for it to exit. */
export async function runConclave(args: readonly string[], options: ChildOptions = {}): Promise<CommandResult> {
  await using child = conclave(args, options);
  const { code } = await child.waitForExit(commandTimeoutMs);
  return { code, stdout: readOutput(child, 'stdout'), stderr: readOutput(child, 'stderr') };
}

const commandTimeoutMs = 30_000;

export function readOutput(child: Child, stream: 'stdout' | 'stderr'): string {
  return child.lines
    .filter((line) => line.stream === stream)
    .map(({ text }) => text)
    .join('\n');
}

function chooseProgram(): readonly string[] {
  const bundled = process.env['CONCLAVE_TEST_PROGRAM'];
  if (bundled !== undefined) return [bundled];
  return isBuilt() ? [built] : scriptArguments(source);
}

function isBuilt(): boolean {
  const builtMs = statSync(join(packages, 'cli/bundle/main.js'), { throwIfNoEntry: false })?.mtimeMs ?? 0;
  return runtimePackages.every((name) =>
    readdirSync(join(packages, name, 'src'), { recursive: true, encoding: 'utf8' })
      .filter((path) => /(?<!\.test)\.\w+$/.test(path))
      .every((path) => statSync(join(packages, name, 'src', path)).mtimeMs <= builtMs),
  );
}
