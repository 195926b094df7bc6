import { execFile } from 'node:child_process';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { formatDuration, messageOf } from '@conclave/formats';
import { type MemberConfiguration, type RunningMember, startMember, toMemberOptions } from '@conclave/server';
import { standardError } from '@conclave/server/standard-error';
import { type Command, command } from '../command-line/command.ts';
import { given, toggle } from '../command-line/flag.ts';
import { exitCode } from '../exit.ts';
import { warnOnce } from '../output.ts';
import { describeMemberLimits } from '../platform.ts';
import { exitPromptly, onReloadSignal, onTerminationSignal } from '../signals.ts';
import { configFlag, loadConfiguration, settingFlags } from './server-configuration.ts';

export const server: Command = command({
  summary: 'Run a cluster member.',
  details: [
    'The first start creates the data directory. Use the same command to restart.',
    'Production members must run on Linux.',
  ],
  usage: '--data DIR (--id N --cluster NAME --member ID=CLIENT_URL,PEER_URL … | --join TOKEN)',
  flags: { ...settingFlags(), config: configFlag, printConfig: toggle('print the effective configuration and exit') },
  async run(flags) {
    const configuration = loadConfiguration(flags, process.env);
    if (!flags.printConfig) return serve(configuration);
    // The join token is a secret, and this output is meant to be shared.
    const redacted = configuration.join === undefined ? {} : { join: '(not shown)' };
    console.log(JSON.stringify({ ...configuration, ...redacted }, null, 2));
  },
});

/**
 * Lets the heap grow to four times its live size between full collections, which is the most that V8 chooses by itself.
 *
 * A member's heap is small because its data is in buffers, yet V8 counts every new buffer as heap growth. With the
 * default, a busy member runs two full collections per second, and they determine its p99 latency.
 */
const heapGrowthFlag = '--heap-growing-percent=300';
/** V8 takes half of a container's limit. Below 1 GiB, the container has no room for that much garbage. */
const minGrowingHeapBytes = 512 * 2 ** 20;

async function serve(configuration: MemberConfiguration): Promise<never> {
  if (getHeapStatistics().heap_size_limit >= minGrowingHeapBytes) setFlagsFromString(heapGrowthFlag);
  const options = { ...toMemberOptions(configuration), ...given({ dashboard: findDashboard() }) };
  const limits = describeMemberLimits(process.platform);
  const isUnderDev = process.send !== undefined && configuration.cluster === 'dev';
  if (limits !== null && !isUnderDev) warnOnce(limits);
  const starting = startMember({ ...options, onListening: () => void notifySystemd() });
  // A reload during startup takes effect afterward, because the certificate may have been read already.
  const started = starting.catch(() => null);
  onReloadSignal(() => void started.then(async (member) => member?.reloadCertificate()));
  // A start that waits for a repair must not outlive `conclave dev`.
  const onOrphaned = (): void => void exitPromptly(exitCode.ok);
  process.once('disconnect', onOrphaned);
  const running = await starting.finally(() => process.off('disconnect', onOrphaned));
  installShutdownHandlers(running);
  notifyParent(running);
  try {
    await running.stopped;
  } catch (error) {
    standardError.write(`conclave server: ${messageOf(error)}\n`);
    return exitPromptly(exitCode.unavailable);
  }
  return exitPromptly(exitCode.ok);
}

/** Under `conclave dev`, the member also stops when the IPC channel closes, which covers a killed parent. */
function installShutdownHandlers(running: RunningMember): void {
  onTerminationSignal(() => guardShutdown(running.retire()));
  if (process.send === undefined) return;
  // A dev cluster stops as a whole, so there is no point in transferring leadership.
  const stop = (): void => guardShutdown(running.stop());
  // The channel may have closed while the member was starting.
  if (process.connected) process.once('disconnect', stop);
  else stop();
}

/** Notifies `conclave dev` when the member is listening and whenever the leader changes. */
function notifyParent({ clientPort, member }: RunningMember): void {
  if (process.send === undefined) return;
  // The callback ignores the error from a closed channel, which would otherwise crash the member during its shutdown.
  const send = (message: object): void => void process.send?.(message, () => {});
  send({ event: 'listening', clientPort });
  member.watchLeader((leader) => send({ event: 'leader', leader }));
}

const notification = { attempts: 5, intervalMs: 1_000, timeoutMs: 10_000 };

/**
 * Ends the start of a unit with `Type=notify`. Node.js cannot write to systemd's datagram socket itself. The start has
 * no time limit, so a member that cannot end it in this way exits.
 */
async function notifySystemd(): Promise<void> {
  if (process.env['NOTIFY_SOCKET'] === undefined) return;
  for (let attempt = 1; attempt <= notification.attempts; attempt++) {
    try {
      await promisify(execFile)('systemd-notify', ['--ready'], { timeout: notification.timeoutMs });
      return;
    } catch (error) {
      standardError.write(`conclave server: cannot notify systemd: ${messageOf(error)}\n`);
      await sleep(notification.intervalMs);
    }
  }
  // A process can also inherit the socket from a unit that does not wait for it.
  if (process.env['SYSTEMD_EXEC_PID'] === `${process.pid}`) await exitPromptly(exitCode.unavailable);
}

/** Bounds a shutdown that is stuck on the disk. Exiting is safe because acknowledged writes are already durable. */
const shutdownTimeoutMs = 10_000;

/** Forces the process to exit if shutdown fails or times out. */
export function guardShutdown(
  stopping: Promise<void>,
  exit: (code: number) => void = (code) => void exitPromptly(code),
  timeoutMs: number = shutdownTimeoutMs,
): void {
  const timer = setTimeout(() => {
    standardError.write(`conclave server: shutdown timed out after ${formatDuration(timeoutMs)}, exiting\n`);
    exit(exitCode.unavailable);
  }, timeoutMs).unref();
  stopping.then(
    () => clearTimeout(timer),
    (error: unknown) => {
      standardError.write(`conclave server: shutdown failed: ${messageOf(error)}\n`);
      exit(exitCode.negative);
    },
  );
}

/** Returns the directory of the dashboard's static files, or `undefined` if they have not been built. */
function findDashboard(): string | undefined {
  const directory = fileURLToPath(new URL('.', import.meta.resolve('#dashboard')));
  return existsSync(join(directory, 'index.html')) ? directory : undefined;
}
