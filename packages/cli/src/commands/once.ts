import { ConclaveError } from '@conclave/client';
import { inspectOnce, type JobContext, once as runOnce } from '@conclave/client/jobs';
import { jobFolders } from '@conclave/formats';
import { type Connection, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { given } from '../command-line/flag.ts';
import { missingCommand } from '../command-line/missing-command.ts';
import { CommandFailed, exitCode, NegativeResult } from '../exit.ts';
import { resolveKillAfter, type SessionFlags, sessionFlags } from '../hold.ts';
import { namespaceEnvironment } from '../namespace.ts';
import { printError } from '../output.ts';
import { commandMetadata } from '../session-metadata.ts';
import { onTerminationSignal } from '../signals.ts';
import { checkStoredName } from '../stored-name.ts';
import { supervise } from '../supervisor.ts';

export const once: Command = command({
  summary: 'Run a command once across all machines.',
  details: [
    'One caller runs COMMAND and exits with its exit code, while the others wait. Once COMMAND has succeeded, every',
    'caller with the same NAME exits with 0 without running it. If it fails, the next caller runs it again.',
    '',
    'Execution is at least once: if this process dies or loses its session, COMMAND is killed and another caller',
    'starts over. The same holds if a signal interrupts this process, even if COMMAND then exits with 0.',
    '',
    'To run it again after a success or `jobs stop`, delete the key jobs/once/NAME, with NAME URL-encoded.',
    'Environment of COMMAND: CONCLAVE_ONCE, CONCLAVE_FENCE, CONCLAVE_ATTEMPT, CONCLAVE_NAMESPACE',
  ],
  json: '{name,ran,state:"done"|"failed"} on stderr',
  arguments: ['NAME', '[-- COMMAND…]'],
  usage: 'NAME -- COMMAND…',
  flags: sessionFlags,
  async run(flags, name, child) {
    if (child.length === 0) throw missingCommand('once', [name]);
    const labels = commandMetadata('once', child);
    return withClient(flags, async (connection) => runJob(flags, connection, name, child), labels);
  },
});

function recordKey(name: string): string {
  return jobFolders.once + encodeURIComponent(name);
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
  await checkStoredName(flags, { call, client }, name, recordKey, flags.json);
  const interrupted = new AbortController();
  let ran = false;
  let running = false;
  let wasSignaled = false;
  const interrupt = (): void => {
    wasSignaled = true;
    // A running child receives the signal itself and gets a chance to exit cleanly.
    if (!running) interrupted.abort();
  };
  onTerminationSignal(interrupt);
  let code: number = exitCode.ok;
  const run = async ({ attempt, fence, remainingMs, signal }: JobContext): Promise<void> => {
    ran = true;
    running = true;
    const environment = {
      ...namespaceEnvironment(flags),
      CONCLAVE_ONCE: name,
      CONCLAVE_FENCE: `${fence}`,
      CONCLAVE_ATTEMPT: `${attempt}`,
    };
    const result = await supervise({ ...settings, environment, signal, remainingMs });
    running = false;
    code = result.code;
    // An interrupted run must not be recorded as an outcome.
    if (wasSignaled || result.wasTerminated) interrupted.abort();
    interrupted.signal.throwIfAborted();
    if (code !== exitCode.ok) throw new CommandFailed(`command exited with code ${code}`);
  };
  const printOutcome = (state: 'done' | 'failed'): void => {
    // Standard output belongs to the child.
    if (flags.json) printError(JSON.stringify({ name, ran, state }));
  };
  try {
    await runOnce(client, name, run, { signal: interrupted.signal, ...given({ timeoutMs: maxWaitMs, ttlMs }) });
    printOutcome('done');
    const earlier = ran || flags.json ? null : await inspectOnce(client, name, call).catch(() => null);
    if (earlier?.state === 'done')
      printError(`${name} already succeeded (${earlier.by}, ${earlier.endedAt.toISOString()})`);
    return exitCode.ok;
  } catch (error) {
    if (error instanceof CommandFailed) {
      printOutcome('failed');
      return code;
    }
    if (!ConclaveError.is(error)) throw error;
    // An operator has stopped the job.
    if (error.code === 'CANCELLED' && !interrupted.signal.aborted) throw new NegativeResult(error.message);
    const gaveUp = interrupted.signal.aborted || error.code === 'LOCK_BUSY';
    if (!gaveUp) throw error;
    const stop = error.code === 'LOCK_BUSY' ? 'still running elsewhere after --max-wait' : 'interrupted';
    const cause = code === exitCode.holdLost ? 'lock lost' : stop;
    printError(`conclave once: ${name}: ${cause}, no outcome recorded`);
    return code === exitCode.ok ? exitCode.negative : code;
  }
}
