import { blockPrincipal, deletePrincipal, setPrincipal, unblockPrincipal } from '@conclave/client/admin';
import { getAccessRules } from '@conclave/client/internal';
import { suggestName } from '@conclave/formats';
import { foldSubject } from '@conclave/protocol';
import { clientFlags, reason, withClient } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { repeatable, required, text } from '../../command-line/flag.ts';
import { NegativeResult } from '../../exit.ts';
import { report, reportRemoved } from '../../output.ts';
import { checkPrincipal, warnIfResembling } from '../../unknown-names.ts';
import { revocationFlags, revokeAccess } from './revocation.ts';

const list = command({
  summary: 'List people, services and blocked workloads.',
  flags: clientFlags,
  async run(flags) {
    const { blocked, principals, tokens } = await withClient(flags, async ({ call, client }) =>
      getAccessRules(client, call),
    );
    const rolesByName = new Map(principals.map(({ name, roles }) => [name, roles]));
    const rows = [...new Set([...rolesByName.keys(), ...blocked])].map((name) => [
      name,
      rolesByName.get(name)?.join(', ') ?? '',
      tokens.filter((token) => token.principal === name).length,
      blocked.includes(name) ? 'blocked' : 'active',
    ]);
    report(flags, { principals, blocked }, [['PRINCIPAL', 'ROLES', 'TOKENS', 'STATE'], ...rows]);
  },
});

const set = command({
  summary: 'Create a principal, or replace its roles with each --role.',
  arguments: ['NAME'],
  flags: { role: required(repeatable(text('ROLE', 'a role of the principal'))), ...revocationFlags },
  async run(flags, name) {
    const roles = flags.role;
    await revokeAccess(flags, async ({ call, client, write }) => {
      const { principals } = await getAccessRules(client, call);
      await setPrincipal(client, name, roles, write);
      warnIfResembling('principal', name, principals);
      reportRemoved('role', principals.find((each) => each.name === name)?.roles ?? [], roles);
      const line = `the roles of ${name} are now ${roles.join(', ')}`;
      return { data: { principal: name, roles }, line, lost: 'permissions', concerns: (owner) => owner === name };
    });
  },
});

const isSame = (a: string, b: string): boolean => foldSubject(a) === foldSubject(b);

function lockOut(summary: string, change: typeof blockPrincipal, outcome: string): Command {
  return command({
    summary,
    arguments: ['NAME'],
    flags: revocationFlags,
    async run(flags, name) {
      await revokeAccess(flags, async (connection) => {
        await change(connection.client, name, connection.write);
        if (name.includes('/')) await checkPrincipal(connection, name);
        const line = `${name} ${outcome}`;
        const concerns = (owner: string): boolean => isSame(owner, name);
        const needsEnforcement = change === blockPrincipal;
        return { data: { principal: name }, line, lost: 'credentials', needsEnforcement, concerns };
      });
    },
  });
}

const unblock = command({
  summary: 'Accept the credentials of a blocked principal again.',
  arguments: ['NAME'],
  flags: { reason, ...clientFlags },
  async run(flags, name) {
    const found = await withClient(flags, async ({ call, client, write }) => {
      const all = (await getAccessRules(client, call)).blocked;
      const blocked = all.filter((other) => isSame(other, name));
      // The cluster refuses an unknown principal or issuer.
      for (const each of new Set([name, ...blocked])) await unblockPrincipal(client, each, write);
      // Without a similar name, this is probably a repetition.
      const suggestion = blocked.length === 0 ? suggestName(name, all) : '';
      if (suggestion !== '') throw new NegativeResult(`${name} is not blocked${suggestion}`);
      return blocked;
    });
    report(flags, { principal: name }, `${name} ${found.length > 0 ? 'unblocked' : 'was not blocked'}`);
  },
});

export const principal: Command = {
  summary: 'List, set, delete, block or unblock principals.',
  subcommands: {
    list,
    set,
    delete: lockOut('Delete a principal and its tokens.', deletePrincipal, 'deleted'),
    block: lockOut('Refuse all credentials of NAME or ISSUER/SUBJECT.', blockPrincipal, 'blocked'),
    unblock,
  },
};
