import { compileGrants, deleteRole, getAccessRules, setRole } from '@conclave/client/admin';
import { warnIfOutsideNamespace } from '../../namespace.ts';
import { type Action, labeledRows, report } from './action.ts';
import { reportRevocation } from './revocation.ts';

export const roleActions: readonly Action[] = [
  {
    name: 'role list',
    isReadOnly: true,
    help: 'List roles and their grants',
    prepare:
      (parsed) =>
      async ({ call, client }) => {
        const { roles } = await getAccessRules(client, call);
        const rows = roles.flatMap(({ builtIn, grants, name }) =>
          labeledRows(builtIn ? `${name} (built in)` : name, grants),
        );
        report(parsed, { roles }, [['ROLE', 'GRANTS'], ...rows]);
      },
  },
  {
    name: 'role set',
    operands: ['NAME', 'GRANT…'],
    flags: ['now'],
    help: 'Create a role, or replace its grants',
    prepare: (_parsed, role, ...grants) => {
      // Throws if a grant is malformed.
      compileGrants(grants);
      for (const grant of grants) {
        const [, , scope] = grant.trim().split(/\s+/);
        if (scope !== undefined)
          warnIfOutsideNamespace(`the grant '${grant}'`, (namespace) => scope.startsWith(namespace));
      }
      return async (context) => {
        await setRole(context.client, role, grants, context.call);
        await reportRevocation(context, { role, grants }, `role ${role} set`, {
          lost: 'permissions',
          concerns: (_owner, roles) => roles.includes(role),
        });
      };
    },
  },
  {
    name: 'role delete',
    operands: ['NAME'],
    help: 'Delete an unused role',
    prepare:
      (parsed, role) =>
      async ({ call, client }) => {
        await deleteRole(client, role, call);
        report(parsed, { role }, `role ${role} deleted`);
      },
  },
];
