import { type RunningMember, startMember, toMemberOptions } from '@conclave/server';
import type { Arguments, Command } from '../command.ts';
import { findDashboard } from '../dashboard-folder.ts';
import { exitCode, UsageError } from '../exit.ts';
import { guardShutdown } from './end-process.ts';
import { loadConfiguration, memberOptions } from './member-configuration.ts';

export const server: Command = {
  name: 'server',
  usage: '--data DIR (--id N --cluster NAME --member ID=CLIENT_URL,PEER_URL … | --join TOKEN)',
  summary: 'Run a cluster member.\n\nThe first start creates the data directory. Use the same command to restart.',
  options: {
    ...memberOptions,
    config: { type: 'string', value: 'FILE', help: 'JSON configuration file (see docs/server-configuration.md)' },
    'print-config': { type: 'boolean', help: 'print the effective configuration and exit' },
  },
  run,
};

async function run(parsed: Arguments): Promise<number> {
  if (parsed.positionals.length > 0)
    throw new UsageError(`unexpected argument ${JSON.stringify(parsed.positionals[0])}`);
  const configuration = loadConfiguration(parsed, process.env);
  if (parsed.flag('print-config')) {
    // The join token is a secret, and this output is meant to be shared.
    const join = configuration.join === undefined ? {} : { join: '(not shown)' };
    console.log(JSON.stringify({ ...configuration, ...join }, null, 2));
    return exitCode.ok;
  }
  const dashboard = findDashboard();
  const running = await startMember({
    ...toMemberOptions(configuration),
    ...(dashboard === undefined ? {} : { dashboard }),
  });
  installShutdownHandlers(running);
  notifyParent(running);
  try {
    await running.stopped;
  } catch (error) {
    // The disk may have failed, so exit without waiting for any I/O.
    console.error(`conclave server: ${error instanceof Error ? error.message : String(error)}`);
    process.exit(exitCode.unavailable);
  }
  // The channel to the parent would keep this process alive.
  if (process.connected) process.disconnect();
  return exitCode.ok;
}

/** Under `conclave dev`, the member also stops when the IPC channel closes, which covers a killed parent. */
function installShutdownHandlers(running: RunningMember): void {
  process.once('SIGTERM', () => guardShutdown(running.retire()));
  // A dev cluster stops as a whole, so there is no point in transferring leadership.
  const isDevMember = process.channel !== undefined;
  process.once('SIGINT', () => guardShutdown(isDevMember ? running.stop() : running.retire()));
  if (isDevMember) process.once('disconnect', () => guardShutdown(running.stop()));
}

const leaderPollMs = 50;

/** Notifies `conclave dev` when the member is listening and whenever the leader changes. */
function notifyParent({ clientPort, member, stopped }: RunningMember): void {
  if (process.send === undefined) return;
  process.send({ event: 'listening', clientPort });
  let lastLeader: number | null = null;
  const timer = setInterval(() => {
    const { leader } = member.raft;
    if (leader === lastLeader) return;
    lastLeader = leader;
    process.send?.({ event: 'leader', leader });
  }, leaderPollMs);
  void stopped.finally(() => clearInterval(timer)).catch(() => {});
}
