import { hostname } from 'node:os';
import type { Client } from '@conclave/client';
import {
  forgetOnce,
  JobNotStartedError,
  type OnceContext,
  type OnceOutcome,
  once as runOnce,
} from '@conclave/client/jobs';
import { ConclaveError, parseTimeout, withClient } from '../client.ts';
import type { Arguments, Command } from '../command.ts';
import { CommandNotStarted, exitCode, UsageError } from '../exit.ts';
import { childFlags, holdFlags, holdOptions, parseHoldSettings } from '../hold.ts';
import { rejectMissingSeparator } from '../missing-separator.ts';
import { namespaceEnvironment } from '../namespace.ts';
import { printError, printJson, printLine } from '../output.ts';
import { onTerminationSignal } from '../signals.ts';
import { checkStoredName } from '../stored-name.ts';
import { supervise } from '../supervisor.ts';

export const once: Command = {
  name: 'once',
  usage: 'NAME -- COMMAND … | NAME --forget',
  summary: [
    'Run a command once across all machines.',
    '',
    'The first caller runs COMMAND, records the outcome under NAME and exits with its exit code. Other callers wait',
    'for the outcome, then exit with 0 if COMMAND succeeded and 1 if it failed.',
    '',
    'Execution is at least once: if this process dies or loses its session, COMMAND is killed and another caller',
    'starts over. Nothing is recorded if COMMAND cannot be started, or if this process is interrupted by a signal',
    'while COMMAND runs, even if COMMAND then exits with 0.',
    '',
    'Environment of COMMAND: CONCLAVE_ONCE, CONCLAVE_FENCE, CONCLAVE_ATTEMPT, CONCLAVE_NAMESPACE',
    'JSON, on stderr: {name,ran,state:"done"|"failed",by,fence,attempt,startedAt,endedAt,error?}',
    'JSON with --forget: {name,forgotten}',
  ].join('\n'),
  options: {
    forget: { type: 'boolean', help: 'delete the outcome so NAME can run again, or exit with 1 if there is none' },
    ...holdOptions,
  },
  takesCommand: true,
  subcommandFlags: { 'NAME -- COMMAND': [...holdFlags, ...childFlags], 'NAME --forget': ['forget'] },
  subcommandOf: (parsed) => (parsed.flag('forget') ? 'NAME --forget' : 'NAME -- COMMAND'),
  run: async (parsed) => {
    const [name, ...extra] = parsed.positionals;
    if (name !== undefined && extra.length === 0 && parsed.flag('forget')) return forget(parsed, name);
    if (!parsed.flag('forget')) rejectMissingSeparator(parsed, 'once', ['NAME']);
    if (name === undefined || extra.length > 0 || parsed.childCommand.length === 0) {
      throw new UsageError('expected NAME -- COMMAND …');
    }
    return withClient(parsed, async (client) => runJob(parsed, client, name), 'session');
  },
};

function outcomeKey(name: string): string {
  return `jobs/once/${encodeURIComponent(name)}`;
}

/** Deletes the recorded outcome. A run in progress is not affected and still records its outcome. */
async function forget(parsed: Arguments, name: string): Promise<number> {
  if (parsed.childCommand.length > 0) throw new UsageError('--forget cannot be combined with a command');
  const options = { timeoutMs: parseTimeout(parsed) };
  const forgotten = await withClient(parsed, async (client) => {
    await checkStoredName(parsed, client, name, outcomeKey);
    return forgetOnce(client, name, options);
  });
  if (parsed.flag('json')) printJson({ name, forgotten });
  else if (forgotten) printLine(`deleted the outcome of ${name}, so it can run again`);
  else printError(`conclave once: ${name}: no outcome recorded`);
  return forgotten ? exitCode.ok : exitCode.negative;
}

async function runJob(parsed: Arguments, client: Client, name: string): Promise<number> {
  const settings = parseHoldSettings(parsed, 1);
  const { timeoutMs, ttlMs, waitMs } = settings;
  await checkStoredName(parsed, client, name, outcomeKey);
  const metadata = { pid: `${process.pid}`, program: 'conclave once' };
  const session = await client.session({ ttlMs, metadata, timeoutMs });
  const interrupted = new AbortController();
  let running = false;
  let wasSignaled = false;
  const interrupt = (): void => {
    wasSignaled = true;
    // A running child receives the signal itself and gets a chance to exit cleanly.
    if (!running) interrupted.abort();
  };
  onTerminationSignal(interrupt);
  let code: number = exitCode.ok;
  const run = async (context: OnceContext): Promise<{ exitCode: number }> => {
    running = true;
    const result = await runChild(parsed, name, context, settings).catch((error: unknown) => {
      throw error instanceof CommandNotStarted ? new JobNotStartedError(error.message, { cause: error }) : error;
    });
    running = false;
    code = result.code;
    // An interrupted run must not be recorded as an outcome.
    if (wasSignaled || result.wasTerminated) interrupted.abort();
    interrupted.signal.throwIfAborted();
    if (code !== exitCode.ok) throw new Error(`command exited with code ${code}`);
    return { exitCode: code };
  };
  try {
    const outcome = await runOnce(client, name, run, {
      session,
      signal: interrupted.signal,
      by: `${hostname()} ${process.pid}`,
      ...(waitMs !== undefined && { timeoutMs: waitMs }),
    });
    printOutcome(parsed, name, outcome);
    if (outcome.ran) return code;
    return outcome.state === 'done' ? exitCode.ok : exitCode.negative;
  } catch (error) {
    if (error instanceof JobNotStartedError) throw error.cause;
    if (!ConclaveError.is(error)) throw error;
    const gaveUp = interrupted.signal.aborted || (error.code === 'DEADLINE_EXCEEDED' && waitMs !== undefined);
    if (!gaveUp) throw error;
    const reason = code === exitCode.holdLost ? 'lock lost' : 'interrupted or timed out';
    printError(`conclave once: ${name}: ${reason}, no outcome recorded`);
    return code === exitCode.ok ? exitCode.negative : code;
  }
}

async function runChild(
  parsed: Arguments,
  name: string,
  { attempt, fence, remainingMs, signal }: OnceContext,
  { foreground, killAfterMs }: ReturnType<typeof parseHoldSettings>,
): ReturnType<typeof supervise> {
  const environment = {
    ...namespaceEnvironment(parsed),
    CONCLAVE_ONCE: name,
    CONCLAVE_FENCE: `${fence}`,
    CONCLAVE_ATTEMPT: `${attempt}`,
  };
  const title = `conclave once: ${name}`;
  return supervise({ command: parsed.childCommand, environment, title, signal, remainingMs, killAfterMs, foreground });
}

/** Prints to stderr, because stdout belongs to the child. */
function printOutcome(parsed: Arguments, name: string, outcome: OnceOutcome): void {
  const { attempt, by, endedAt, fence, ran, startedAt, state } = outcome;
  if (parsed.flag('json')) {
    const error = state === 'failed' ? { error: outcome.error } : {};
    printError(JSON.stringify({ name, ran, state, by, fence, attempt, startedAt, endedAt, ...error }));
  } else if (!ran) {
    const result = state === 'done' ? 'succeeded' : `failed: ${outcome.error}`;
    printError(`${name} already ran (${by}, ${endedAt.toISOString()}) and ${result}`);
  }
}
