import { deleteRole, setRole } from '@conclave/client/admin';
import { type AccessRules, compileGrants, getAccessRules } from '@conclave/client/internal';
import { clientFlags, reason, withClient } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { warnIfOutsideNamespace } from '../../namespace.ts';
import { report, reportRemoved } from '../../output.ts';
import { checkPrefix, warnIfResembling } from '../../unknown-names.ts';
import { revocationFlags, revokeAccess } from './revocation.ts';
import { labeledRows } from './tables.ts';

const list = command({
  summary: 'List roles and their grants.',
  flags: clientFlags,
  async run(flags) {
    const { roles } = await withClient(flags, async ({ call, client }) => getAccessRules(client, call));
    const rows = roles.flatMap(({ builtIn, grants, name }) =>
      labeledRows(builtIn ? `${name} (built in)` : name, grants),
    );
    report(flags, { roles }, [['ROLE', 'GRANTS'], ...rows]);
  },
});

const set = command({
  summary: 'Create a role, or replace its grants.',
  details: [
    "A GRANT is one argument, such as 'keys read,write payments/' or 'cluster read':",
    '  keys read,write SCOPE',
    '  locks|semaphores|elections read,hold,revoke SCOPE',
    '  sessions read,revoke',
    '  cluster read,operate',
    '  backups read',
    'SCOPE is a name, a prefix that ends with / or *, a range FROM .. TO, or * for all.',
  ],
  arguments: ['NAME', 'GRANT…'],
  flags: revocationFlags,
  async run(flags, name, grants) {
    // Throws if a grant is malformed.
    compileGrants(grants);
    for (const grant of grants) {
      const [, , scope] = grant.trim().split(/\s+/);
      if (scope !== undefined) warnIfOutsideNamespace(`the grant '${grant}'`, (prefix) => scope.startsWith(prefix));
    }
    await revokeAccess(flags, async (connection) => {
      const { call, client, write } = connection;
      const before = await getAccessRules(client, call);
      warnIfResembling('role', name, before.roles);
      for (const grant of grants) {
        const prefix = /^\s*keys\s+\S+\s+(\S+\/)\s*$/.exec(grant)?.[1];
        if (prefix !== undefined) await checkPrefix(connection, prefix, true);
      }
      await setRole(client, name, grants, write);
      // The change may have removed the caller's own access, which `revokeAccess` reports.
      const after = await getAccessRules(client, call).catch(() => before);
      reportRemoved('grant', actionsOf(before, name), actionsOf(after, name));
      const concerns = (_owner: string, roles: readonly string[]): boolean => roles.includes(name);
      return { data: { role: name, grants }, line: `role ${name} set`, lost: 'permissions', concerns };
    });
  },
});

/** Returns the grants of a role with one action each, such as `keys write shop/`. */
function actionsOf({ roles }: AccessRules, role: string): string[] {
  return (roles.find(({ name }) => name === role)?.grants ?? []).flatMap((grant) => {
    const [area, actions, ...scope] = grant.split(' ');
    return actions?.split(',').map((action) => [area, action, ...scope].join(' ')) ?? grant;
  });
}

const remove = command({
  summary: 'Delete an unused role.',
  arguments: ['NAME'],
  flags: { reason, ...clientFlags },
  async run(flags, name) {
    await withClient(flags, async ({ client, write }) => deleteRole(client, name, write));
    report(flags, { role: name }, `role ${name} deleted`);
  },
});

export const role: Command = { summary: 'List, set or delete roles.', subcommands: { list, set, delete: remove } };
