import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { setTimeout as delay } from 'node:timers/promises';
import { workDefaults } from '@conclave/config/internal';
import { formatDuration } from '@conclave/formats';
import { NegativeResult } from '../../exit.ts';
import { type NamespaceFlags, namespaceEnvironment } from '../../namespace.ts';
import { isWindows } from '../../platform.ts';

/** The shell commands of `config render`, their time limit, and its key file. */
export type Hooks = Readonly<Record<'check' | 'reload' | 'health' | 'identity', string | undefined>> &
  NamespaceFlags & { readonly commandTimeoutMs: number | undefined };

/** A failure quotes the end of the output, which has to fit into the reason of a report. */
const maxOutputLength = 400;
/** A daemon that the command has started keeps the pipes open, so the wait for their end is short. */
const drainMs = 200;

/** Runs a hook, if it is set, with `file` in `$CONCLAVE_FILE`. Rejects unless it exits with 0 in time. */
export async function runHook(hooks: Hooks, name: 'check' | 'reload' | 'health', file: string): Promise<void> {
  const script = hooks[name];
  if (script === undefined) return;
  const env = { ...process.env, ...namespaceEnvironment(hooks), CONCLAVE_FILE: file };
  // In its own process group, it can be killed with its children, and Ctrl-C does not cut a reload short.
  // Windows would open a console window for it instead.
  const child = spawn(script, { shell: true, detached: !isWindows, stdio: ['ignore', 'pipe', 'pipe'], env });
  await once(child, 'spawn');
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding('utf8').on('data', (text: string) => (output = (output + text).slice(-maxOutputLength)));
  const closed = once(child, 'close');
  const timeoutMs = hooks.commandTimeoutMs ?? workDefaults[name === 'health' ? 'healthMs' : 'applyMs'];
  const signal = AbortSignal.timeout(timeoutMs);
  const problem = await once(child, 'exit', { signal }).then(
    ([code, killedBy]) => (code === 0 ? null : `exited with ${code ?? killedBy}`),
    () => {
      killTree(child.pid as number);
      return `took more than ${formatDuration(timeoutMs)} (see --command-timeout)`;
    },
  );
  if (problem === null) return;
  // The error goes into logs and reports, and a program that rejects a file often quotes it.
  if (hooks.identity !== undefined) throw new NegativeResult(`--${name} ${problem} (its output may hold secrets)`);
  await Promise.race([closed, delay(drainMs)]);
  throw new NegativeResult([`--${name} ${problem}`, output.replaceAll(/\s+/g, ' ').trim()].filter(Boolean).join(': '));
}

function killTree(pid: number): void {
  if (isWindows) spawnSync('taskkill', ['/f', '/t', '/pid', `${pid}`]);
  else process.kill(-pid, 'SIGKILL');
}
