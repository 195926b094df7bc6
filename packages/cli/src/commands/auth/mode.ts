// Subcommands that show or change how the access rules are applied.

import { createInterface } from 'node:readline';
import { getAccessRules, perform, setAccessMode, whoami } from '@conclave/client/admin';
import { UsageError } from '../../exit.ts';
import { printTable } from '../../output.ts';
import { type Action, type Context, formatTime, labeledRows, report } from './action.ts';
import { describeAdminCredentials, memberRows } from './admins.ts';
import { reportRevocation } from './revocation.ts';

export const modeActions: readonly Action[] = [
  { name: 'whoami', isReadOnly: true, help: 'Show your principal and what it may do', prepare: () => showIdentity },
  { name: 'status', isReadOnly: true, help: 'Show the mode and all admin credentials', prepare: () => showStatus },
  relax('observe', 'Allow requests that the rules would refuse, but log and count them'),
  {
    name: 'enforce',
    flags: ['yes', 'now'],
    help: 'Refuse everything that no role grants',
    prepare: (parsed) => {
      if (parsed.flag('json') && !parsed.flag('yes')) throw new UsageError('enforce --json requires --yes');
      return enforce;
    },
  },
  relax('off', 'Stop applying the rules'),
];

function relax(mode: 'observe' | 'off', help: string): Action {
  const work = async ({ call, client, parsed }: Context): Promise<void> => {
    await setAccessMode(client, mode, call);
    report(parsed, { mode }, `the mode is now ${mode}: clients without credentials can read and write everything`);
  };
  return { name: mode, help, prepare: () => work };
}

async function showIdentity({ call, client, parsed }: Context): Promise<void> {
  const access = await whoami(client, call);
  const { expiresAt, grants, mode, principal, roles, tokenId } = access;
  report(parsed, access, [
    ['principal', principal ?? 'none (no credentials)'],
    ...(tokenId === null ? [] : [['token', tokenId]]),
    ...(principal === null ? [] : [['expires', formatTime(expiresAt)]]),
    ['roles', roles.join(', ') || 'none'],
    ['mode', mode === 'enforce' ? mode : `${mode} (roles are not enforced)`],
    ...labeledRows('allowed', grants),
  ]);
}

async function showStatus({ call, client, parsed }: Context): Promise<void> {
  const rules = await getAccessRules(client, call);
  // A member beyond loopback enforces the rules, whatever mode they have.
  const { mode } = await whoami(client, call);
  const counts = (['roles', 'principals', 'blocked', 'tokens', 'issuers'] as const).map(
    (name) => [name, rules[name].length] as const,
  );
  const admins = describeAdminCredentials(rules);
  report(parsed, { mode: rules.mode, memberMode: mode, ...Object.fromEntries(counts), admins }, [
    ['mode', mode === rules.mode ? mode : `${rules.mode}, but ${mode} on this member`],
    ...counts.map(([name, count]) => [name, `${count}`]),
    ...labeledRows('admins', admins),
  ]);
}

async function enforce(context: Context): Promise<void> {
  const { call, client, parsed } = context;
  const rules = await getAccessRules(client, call);
  if (!parsed.flag('json'))
    printTable([...(await memberRows(context)), ...labeledRows('admins', describeAdminCredentials(rules))]);
  if (
    !parsed.flag('yes') &&
    !(await confirm('Everyone listed keeps full control. Clients without credentials are disconnected. Enforce?'))
  ) {
    throw new UsageError('not confirmed, so nothing changed: answer yes or pass --yes');
  }
  const changes = [{ type: 'modeSet', mode: 'enforce' }] as const;
  const { succeeded } = await perform(client, { type: 'rulesSet', changes, ifIndex: rules.index }, call);
  if (!succeeded) throw new Error('the access rules changed after they were listed: run the command again');
  await reportRevocation(context, { mode: 'enforce' }, 'the access rules are now enforced', {
    lost: 'permissions',
    // Host administrators may hold any lock, but the rules do not list them.
    concerns: (owner) => !owner.startsWith('host/'),
  });
}

async function confirm(question: string): Promise<boolean> {
  if (!process.stdin.isTTY) return false;
  process.stderr.write(`${question} [y/N] `);
  for await (const answer of createInterface({ input: process.stdin })) return /^y(?:es)?$/i.test(answer.trim());
  return false;
}
