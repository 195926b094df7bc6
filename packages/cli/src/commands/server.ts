import { type RunningMember, startMember, toMemberOptions } from '@conclave/server';
import type { Arguments, Command } from '../command.ts';
import { dashboardFolder } from '../dashboard-folder.ts';
import { exitCode, UsageError } from '../exit.ts';
import { endProcess } from './end-process.ts';
import { configurationOf, memberOptions } from './member-configuration.ts';

export const server: Command = {
  name: 'server',
  usage: '--data DIR (--id N --cluster NAME --member ID=CLIENT_URL,PEER_URL … | --join TOKEN)',
  summary: 'Runs one member. The same command at its first start, which makes its directory, and at every later one.',
  options: {
    ...memberOptions,
    config: { type: 'string', value: 'FILE', help: 'a JSON file that says some of it: docs/server-configuration.md' },
    'print-config': { type: 'boolean', help: 'say what holds in the end, and do nothing' },
  },
  run,
};

async function run(parsed: Arguments): Promise<number> {
  if (parsed.positionals.length > 0)
    throw new UsageError(`unexpected argument ${JSON.stringify(parsed.positionals[0])}`);
  const configuration = configurationOf(parsed, process.env);
  if (parsed.flag('print-config')) {
    // Whoever has the token can join: this is made to be shown to others.
    const join = configuration.join === undefined ? {} : { join: '(not shown)' };
    console.log(JSON.stringify({ ...configuration, ...join }, null, 2));
    return exitCode.ok;
  }
  const dashboard = dashboardFolder();
  const running = await startMember({
    ...toMemberOptions(configuration),
    ...(dashboard === undefined ? {} : { dashboard }),
  });
  stopWithSignalsAndParent(running);
  tellParent(running);
  try {
    await running.stopped;
  } catch (error) {
    // What failed may be the disk: nothing is waited for, nothing is written any more.
    console.error(`conclave server: ${error instanceof Error ? error.message : String(error)}`);
    process.exit(exitCode.unavailable);
  }
  // The channel to the parent would keep this process alive.
  if (process.connected) process.disconnect();
  return exitCode.ok;
}

/** Under `conclave dev` a member ends with its parent, also when that is killed: the channel closes then. */
function stopWithSignalsAndParent(running: RunningMember): void {
  process.once('SIGTERM', () => endProcess(running.retire()));
  // Under `conclave dev` all members end together then, also by Ctrl-C, which every process of the terminal hears: there is nobody to hand
  // leadership to.
  const isOneOfMany = process.channel !== undefined;
  process.once('SIGINT', () => endProcess(isOneOfMany ? running.stop() : running.retire()));
  if (isOneOfMany) process.once('disconnect', () => endProcess(running.stop()));
}

/** How long the parent may be left without a word about who leads. */
const tellIntervalMs = 50;

/** Says when it listens, and then who leads, whenever that changes. */
function tellParent({ clientPort, member, stopped }: RunningMember): void {
  if (process.send === undefined) return;
  process.send({ event: 'listening', clientPort });
  let told: number | null = null;
  const timer = setInterval(() => {
    const { leader } = member.raft;
    if (leader === told) return;
    told = leader;
    process.send?.({ event: 'leader', leader });
  }, tellIntervalMs);
  void stopped.finally(() => clearInterval(timer)).catch(() => {});
}
