import type { Client, LockMode } from '@conclave/client';
import { base64Option, parseKey, reasonOption } from '../client.ts';
import type { Arguments, Command } from '../command.ts';
import { UsageError } from '../exit.ts';
import { acquireAndHold, childFlags, type HoldTarget, holdFlags, holdOptions, priorityOption } from '../hold.ts';
import { holdOption, rejectMissingSeparator } from '../missing-separator.ts';
import { forceRelease, inspect, listAll } from './lock-admin.ts';

const maxPermits = 1_000_000;

/** With a child command after `--`, these words are ordinary lock names. */
const subcommands: Readonly<Record<string, (parsed: Arguments) => Promise<number>>> = {
  list: listAll,
  inspect,
  release: forceRelease,
};

const acquireFlags = ['hold', 'try', 'shared', 'permits', 'count', 'priority', 'base64', ...holdFlags];

type Acquire = HoldTarget<Awaited<ReturnType<Client['lockAll']>>>['acquire'];

export const lock: Command = {
  name: 'lock',
  usage: 'NAME… [-- COMMAND …] | list | inspect NAME | release NAME --force',
  summary: [
    'Run a command under a lock, or manage locks.',
    '',
    'Acquires all NAMEs atomically and holds them until COMMAND exits or this process is interrupted. Waiters are',
    'served in order of priority, then arrival. COMMAND gets SIGTERM, then SIGKILL, before another client can acquire',
    'the lock. Termination signals are forwarded to COMMAND, and it is killed if this process dies.',
    '',
    '  list     List locks that have holders or waiters',
    '  inspect  Show the holders, waiters and past holders of a lock',
    "  release  Revoke another client's lock, or exit with 1 if it is not held. The next grant waits for one TTL",
    '',
    'Several NAMEs require a COMMAND or --hold. To acquire a lock named list, inspect or release, specify a COMMAND.',
    'Environment of COMMAND: CONCLAVE_LOCK (one name per line), CONCLAVE_FENCE, CONCLAVE_NAMESPACE',
    '',
    'JSON:',
    '  NAME…    {name,fence,names?}, on stderr if there is a COMMAND',
    '  list     {locks:[{name,nameEncoding?,holder,holding,waiting,delayed}]}',
    '  inspect  {kind,name,nameEncoding?,permits,holding,holders,waiting,queue,past}',
    '             holders: [{session,sequence,mode,count,since,fence,delayMs,metadata}]',
    '             queue:   [{session,sequence,mode,count,since,priority,metadata}]',
    '             past:    [{session,sequence,fence,since,until,end,metadata}]',
    '             metadata comes from the session, and is {} if the session has ended',
    '  release  {name,fence,revoked,delayMs}, or with --all {name,released:[{fence,delayMs}]}',
  ].join('\n'),
  options: {
    ...holdOption,
    try: { type: 'boolean', help: 'exit with 1 instead of waiting (same as --wait-ms 0)', conflicts: ['wait-ms'] },
    shared: { type: 'boolean', help: 'acquire in shared mode', conflicts: ['permits'] },
    permits: { type: 'string', value: 'N', help: 'treat NAME as a semaphore with N permits' },
    count: { type: 'string', value: 'K', help: 'number of permits to acquire', default: '1' },
    kind: {
      type: 'string',
      value: 'KIND',
      help: 'list, inspect, release: lock, election or semaphore',
      default: 'lock',
    },
    force: { type: 'boolean', help: 'release: confirm the revocation' },
    now: { type: 'boolean', help: 'release: skip the TTL delay, so only the fence protects the resource' },
    fence: { type: 'string', value: 'F', help: 'release: revoke only the holder with this fence' },
    all: { type: 'boolean', help: 'release: revoke all holders', conflicts: ['fence'] },
    ...reasonOption,
    ...base64Option,
    ...priorityOption,
    ...holdOptions,
  },
  takesCommand: true,
  subcommandFlags: {
    NAME: acquireFlags,
    'NAME -- COMMAND': [...acquireFlags, ...childFlags],
    list: ['kind'],
    inspect: ['kind', 'base64'],
    release: ['kind', 'base64', 'force', 'now', 'fence', 'all', 'reason'],
  },
  subcommandOf,
  run: async (parsed) => (subcommands[subcommandOf(parsed)] ?? holdLocks)(parsed),
};

function subcommandOf({ childCommand, positionals: [name = ''] }: Arguments): string {
  if (childCommand.length > 0) return 'NAME -- COMMAND';
  return Object.hasOwn(subcommands, name) ? name : 'NAME';
}

async function holdLocks(parsed: Arguments): Promise<number> {
  rejectMissingSeparator(parsed, 'lock', ['NAME'], 'If every argument is a lock name, add --hold.');
  const names = parsed.positionals;
  const [name] = names;
  if (name === undefined) throw new UsageError('expected NAME… [-- COMMAND …]');
  return acquireAndHold(parsed, {
    command: 'lock',
    canTry: true,
    environment: { CONCLAVE_LOCK: names.join('\n') },
    name: names.join(', '),
    ...(names.length > 1 ? { extraJson: { names } } : {}),
    acquire: names.length > 1 ? acquireMany(parsed, names) : acquireOne(parsed, name),
    release: async (held, options) => held.release(options),
  });
}

function parseMode(parsed: Arguments): LockMode {
  return parsed.flag('shared') ? 'shared' : 'exclusive';
}

function acquireMany(parsed: Arguments, names: readonly string[]): Acquire {
  for (const option of ['permits', 'count']) {
    if (parsed.has(option)) throw new UsageError(`--${option} requires a single NAME`);
  }
  const mode = parseMode(parsed);
  const requested = names.map((name) => ({ name: parseKey(parsed, name), mode }));
  return async (client, { isTry, ...options }) =>
    isTry ? client.tryLockAll(requested, options) : client.lockAll(requested, options);
}

function acquireOne(parsed: Arguments, text: string): Acquire {
  const name = parseKey(parsed, text);
  const permits = parsed.number('permits', 1, maxPermits);
  const count = parsed.number('count', 1, maxPermits);
  if (permits === undefined) {
    if (count !== undefined) throw new UsageError('--count requires --permits N');
    const mode = parseMode(parsed);
    return async (client, { isTry, ...options }) =>
      isTry ? client.tryLock(name, { ...options, mode }) : client.lock(name, { ...options, mode });
  }
  if (count !== undefined && count > permits)
    throw new UsageError(`--count must be at most --permits (${permits}), got ${count}`);
  const requested = count === undefined ? {} : { count };
  return async (client, { isTry, ...options }) => {
    const semaphore = client.semaphore(name, { permits });
    return isTry ? semaphore.tryAcquire({ ...options, ...requested }) : semaphore.acquire({ ...options, ...requested });
  };
}
