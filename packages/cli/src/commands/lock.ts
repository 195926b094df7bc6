import type { Client } from '@conclave/client';
import { parseKey } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { duration, integer, toggle, type ValuesOf } from '../command-line/flag.ts';
import { missingCommand } from '../command-line/missing-command.ts';
import { UsageError } from '../exit.ts';
import { acquireAndHold, type HoldTarget, holdFlags } from '../hold.ts';

const maxPermits = 1_000_000;

type Acquire = HoldTarget<Awaited<ReturnType<Client['lockAll']>>>['acquire'];

const acquireFlags = {
  shared: { ...toggle('acquire in shared mode'), conflicts: ['permits'] },
  permits: integer('N', 'acquire one of the N permits of the semaphore NAME', 1, maxPermits),
  ...holdFlags,
  maxWaitMs: duration(`${holdFlags.maxWaitMs.help}, or at once if 0`, 0),
};

export const lock: Command = command({
  summary: 'Run a command under a lock.',
  details: [
    'Acquires all NAMEs atomically and holds them until COMMAND and all processes that it starts have ended. Waiters',
    'are served in order of arrival. COMMAND gets SIGTERM, then SIGKILL, before another client can acquire the lock.',
    'Termination signals are forwarded to COMMAND, and it is killed if this process dies.',
    '',
    'To list, inspect or revoke locks, use `conclave locks`.',
    'Environment of COMMAND: CONCLAVE_LOCK (one name per line), CONCLAVE_FENCE, CONCLAVE_NAMESPACE',
  ],
  json: '{name,fence,names?}, on stderr if there is a COMMAND',
  arguments: ['NAME…', '[-- COMMAND…]'],
  flags: acquireFlags,
  async run(flags, names, child) {
    if (child.length === 0 && !flags.hold) {
      const [first = '', ...others] = names;
      const verb = first === 'release' ? 'revoke' : first;
      if (['list', 'inspect', 'revoke'].includes(verb))
        throw new UsageError(`did you mean \`conclave locks ${verb}\`? To hold a lock named ${first}, add --hold`);
      throw missingCommand('lock', [first], others, 'To hold locks without a command, add --hold.');
    }
    return acquireAndHold(flags, {
      command: 'lock',
      child,
      environment: { CONCLAVE_LOCK: names.join('\n') },
      name: names.join(', '),
      ...(names.length > 1 ? { extraJson: { names } } : {}),
      acquire: chooseAcquire(flags, names),
      release: async (held, options) => held.release(options),
    });
  },
});

function chooseAcquire(flags: ValuesOf<typeof acquireFlags>, words: readonly string[]): Acquire {
  const { permits } = flags;
  const mode = flags.shared ? 'shared' : 'exclusive';
  const [name = '', ...others] = words.map((word) => parseKey(flags, word));
  if (permits !== undefined) {
    if (others.length > 0) throw new UsageError('--permits requires a single NAME');
    return async (client, { isTry, ...options }) => {
      const semaphore = client.semaphore(name, { permits });
      return isTry ? semaphore.tryAcquire(options) : semaphore.acquire(options);
    };
  }
  if (others.length === 0) {
    return async (client, { isTry, ...options }) =>
      isTry ? client.tryLock(name, { ...options, mode }) : client.lock(name, { ...options, mode });
  }
  const claims = [name, ...others].map((each) => ({ name: each, mode }) as const);
  return async (client, { isTry, ...options }) =>
    isTry ? client.tryLockAll(claims, options) : client.lockAll(claims, options);
}
