// Subcommands that show or change how the access rules are applied.

import { setAccessMode, whoami } from '@conclave/client/admin';
import { getAccessRules, perform } from '@conclave/client/internal';
import { clientFlags, reason, withClient } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { confirm, yes } from '../../confirm.ts';
import { UsageError } from '../../exit.ts';
import { printTable, report } from '../../output.ts';
import { describeAdminCredentials, memberRows } from './admins.ts';
import { revocationFlags, revokeAccess } from './revocation.ts';
import { formatTime, labeledRows } from './tables.ts';

export const showIdentity: Command = command({
  summary: 'Show your principal and what it may do.',
  flags: clientFlags,
  async run(flags) {
    const access = await withClient(flags, async ({ call, client }) => whoami(client, call));
    const { expiresAt, grants, mode, principal, roles, tokenId } = access;
    report(flags, access, [
      ['principal', principal ?? 'none (no credentials)'],
      ...(tokenId === null ? [] : [['token', tokenId]]),
      ...(principal === null ? [] : [['expires', formatTime(expiresAt)]]),
      ['roles', roles.join(', ') || 'none'],
      ['mode', mode === 'enforce' ? mode : `${mode} (roles are not enforced)`],
      ...labeledRows('allowed', grants),
    ]);
  },
});

export const showStatus: Command = command({
  summary: 'Show the mode and all admin credentials.',
  flags: clientFlags,
  async run(flags) {
    await withClient(flags, async ({ call, client }) => {
      const rules = await getAccessRules(client, call);
      // A member beyond loopback enforces the rules, whatever mode they have.
      const { mode } = await whoami(client, call);
      const counts = (['roles', 'principals', 'blocked', 'tokens', 'issuers'] as const).map(
        (name) => [name, rules[name].length] as const,
      );
      const admins = describeAdminCredentials(rules);
      report(flags, { mode: rules.mode, memberMode: mode, ...Object.fromEntries(counts), admins }, [
        ['mode', mode === rules.mode ? mode : `${rules.mode}, but ${mode} on this member`],
        ...counts,
        ...labeledRows('admins', admins),
      ]);
    });
  },
});

export const observe: Command = relax('observe', 'Allow requests that the rules would refuse, but log and count them.');
export const disable: Command = relax('off', 'Stop applying the access rules.');

function relax(mode: 'observe' | 'off', summary: string): Command {
  return command({
    summary,
    flags: { reason, ...clientFlags },
    async run(flags) {
      await withClient(flags, async ({ client, write }) => setAccessMode(client, mode, write));
      report(flags, { mode }, `the mode is now ${mode}: clients without credentials can read and write everything`);
    },
  });
}

export const enforce: Command = command({
  summary: 'Refuse everything that no role grants.',
  flags: { yes, ...revocationFlags },
  async run(flags) {
    if (flags.json && !flags.yes) throw new UsageError('enforce --json requires --yes');
    await revokeAccess(flags, async ({ call, client, write }) => {
      const rules = await getAccessRules(client, call);
      if (!flags.json)
        printTable([
          ...(await memberRows({ call, client })),
          ...labeledRows('admins', describeAdminCredentials(rules)),
        ]);
      const question = 'Everyone listed keeps full control. Clients without credentials are disconnected. Enforce?';
      if (!flags.yes && !(await confirm(question)))
        throw new UsageError('not confirmed, so nothing changed: answer yes or pass --yes');
      const changes = [{ type: 'modeSet', mode: 'enforce' }] as const;
      const { succeeded } = await perform(client, { type: 'rulesSet', changes, ifIndex: rules.index }, write);
      if (!succeeded) throw new Error('the access rules changed after they were listed: run the command again');
      // Host administrators may hold any lock, but the rules do not list them.
      const concerns = (owner: string): boolean => !owner.startsWith('host/');
      return { data: { mode: 'enforce' }, line: 'the access rules are now enforced', lost: 'permissions', concerns };
    });
  },
});
