import { ConclaveError } from '@conclave/client';
import { type JobContext, JobNotStartedError, type OnceOutcome, once as runOnce } from '@conclave/client/jobs';
import { type Connection, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { given } from '../command-line/flag.ts';
import { missingCommand } from '../command-line/missing-command.ts';
import { CommandFailed, CommandNotStarted, exitCode } from '../exit.ts';
import { resolveKillAfter, type SessionFlags, sessionFlags } from '../hold.ts';
import { namespaceEnvironment } from '../namespace.ts';
import { type OutputFlags, printError } from '../output.ts';
import { commandMetadata } from '../session-metadata.ts';
import { onTerminationSignal } from '../signals.ts';
import { checkStoredName } from '../stored-name.ts';
import { supervise } from '../supervisor.ts';

export const once: Command = command({
  summary: 'Run a command once across all machines.',
  details: [
    'The first caller runs COMMAND, records the outcome under NAME and exits with its exit code. Other callers wait',
    'for the outcome, then exit with 0 if COMMAND succeeded and 1 if it failed.',
    '',
    'Execution is at least once: if this process dies or loses its session, COMMAND is killed and another caller',
    'starts over. Nothing is recorded if COMMAND cannot be started, or if this process is interrupted by a signal',
    'while COMMAND runs, even if COMMAND then exits with 0.',
    '',
    'To let COMMAND run again, delete the key jobs/once/NAME, with NAME URL-encoded.',
    'Environment of COMMAND: CONCLAVE_ONCE, CONCLAVE_FENCE, CONCLAVE_ATTEMPT, CONCLAVE_NAMESPACE',
  ],
  json: '{name,ran,state:"done"|"failed",by,fence,attempt,startedAt,endedAt,error?} on stderr',
  arguments: ['NAME', '[-- COMMAND…]'],
  usage: 'NAME -- COMMAND…',
  flags: sessionFlags,
  async run(flags, name, child) {
    if (child.length === 0) throw missingCommand('once', [name]);
    return withClient(flags, async (connection) => runJob(flags, connection, name, child), 'session');
  },
});

function outcomeKey(name: string): string {
  return `jobs/once/${encodeURIComponent(name)}`;
}

async function runJob(
  flags: SessionFlags,
  { call, client }: Connection,
  name: string,
  child: string[],
): Promise<number> {
  const { foreground, ttlMs, maxWaitMs } = flags;
  const settings = {
    command: child,
    title: `conclave once: ${name}`,
    foreground,
    killAfterMs: resolveKillAfter(flags),
  };
  await checkStoredName(flags, { call, client }, name, outcomeKey, flags.json);
  const session = await client.session({ ...given({ ttlMs }), metadata: commandMetadata('once', child), ...call });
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
  const run = async ({ attempt, fence, remainingMs, signal }: JobContext): Promise<{ exitCode: number }> => {
    running = true;
    const environment = {
      ...namespaceEnvironment(flags),
      CONCLAVE_ONCE: name,
      CONCLAVE_FENCE: `${fence}`,
      CONCLAVE_ATTEMPT: `${attempt}`,
    };
    const result = await supervise({ ...settings, environment, signal, remainingMs }).catch((error: unknown) => {
      throw error instanceof CommandNotStarted ? new JobNotStartedError(error.message, { cause: error }) : error;
    });
    running = false;
    code = result.code;
    // An interrupted run must not be recorded as an outcome.
    if (wasSignaled || result.wasTerminated) interrupted.abort();
    interrupted.signal.throwIfAborted();
    if (code !== exitCode.ok) throw new CommandFailed(`command exited with code ${code}`);
    return { exitCode: code };
  };
  try {
    const outcome = await runOnce(client, name, run, {
      session,
      signal: interrupted.signal,
      ...given({ timeoutMs: maxWaitMs }),
    });
    printOutcome(flags, name, outcome);
    if (outcome.ran) return code;
    return outcome.state === 'done' ? exitCode.ok : exitCode.negative;
  } catch (error) {
    if (error instanceof JobNotStartedError) throw error.cause;
    if (!ConclaveError.is(error)) throw error;
    const gaveUp = interrupted.signal.aborted || error.code === 'LOCK_BUSY';
    if (!gaveUp) throw error;
    const cause = code === exitCode.holdLost ? 'lock lost' : 'interrupted or timed out';
    printError(`conclave once: ${name}: ${cause}, no outcome recorded`);
    return code === exitCode.ok ? exitCode.negative : code;
  }
}

/** Prints to stderr, because stdout belongs to the child. */
function printOutcome(flags: OutputFlags, name: string, outcome: OnceOutcome): void {
  const { attempt, by, endedAt, fence, ran, startedAt, state } = outcome;
  if (flags.json) {
    const error = state === 'failed' ? { error: outcome.error } : {};
    printError(JSON.stringify({ name, ran, state, by, fence, attempt, startedAt, endedAt, ...error }));
  } else if (!ran) {
    const result = state === 'done' ? 'succeeded' : `failed: ${outcome.error}`;
    printError(`${name} already ran (${by}, ${endedAt.toISOString()}) and ${result}`);
  }
}
