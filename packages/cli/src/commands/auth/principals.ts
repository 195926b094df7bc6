import {
  blockPrincipal,
  deletePrincipal,
  getAccessRules,
  setPrincipal,
  unblockPrincipal,
} from '@conclave/client/admin';
import { UsageError } from '../../exit.ts';
import { type Action, type Context, report } from './action.ts';
import { reportRevocation } from './revocation.ts';

export const principalActions: readonly Action[] = [
  {
    name: 'principal list',
    isReadOnly: true,
    help: 'List people, services and blocked workloads',
    prepare: () => list,
  },
  {
    name: 'principal set',
    operands: ['NAME'],
    flags: ['role', 'now'],
    help: 'Create a principal, or replace its roles with each --role',
    prepare: (parsed, principal) => {
      if (!parsed.has('role')) throw new UsageError('--role is required');
      const roles = parsed.texts('role');
      return async (context) => {
        await setPrincipal(context.client, principal, roles, context.call);
        await reportRevocation(context, { principal, roles }, `the roles of ${principal} are now ${roles.join(', ')}`, {
          lost: 'permissions',
          concerns: (owner) => owner === principal,
        });
      };
    },
  },
  { name: 'principal delete', help: 'Delete a principal and its tokens', ...lockOut(deletePrincipal, 'deleted') },
  {
    name: 'principal block',
    help: 'Refuse all credentials of NAME or ISSUER/SUBJECT',
    ...lockOut(blockPrincipal, 'blocked'),
  },
  {
    name: 'principal unblock',
    operands: ['NAME'],
    help: 'Accept them again',
    prepare:
      (parsed, principal) =>
      async ({ call, client }) => {
        await unblockPrincipal(client, principal, call);
        report(parsed, { principal }, `${principal} unblocked`);
      },
  },
];

function lockOut(change: typeof blockPrincipal, outcome: string): Omit<Action, 'name' | 'help'> {
  return {
    operands: ['NAME'],
    flags: ['now'],
    prepare: (_parsed, principal) => async (context) => {
      await change(context.client, principal, context.call);
      await reportRevocation(context, { principal }, `${principal} ${outcome}`, {
        lost: 'credentials',
        concerns: (owner) => owner === principal,
      });
    },
  };
}

async function list({ call, client, parsed }: Context): Promise<void> {
  const { blocked, principals, tokens } = await getAccessRules(client, call);
  const rolesByName = new Map(principals.map(({ name, roles }) => [name, roles]));
  const rows = [...new Set([...rolesByName.keys(), ...blocked])].map((name) => [
    name,
    rolesByName.get(name)?.join(', ') ?? '',
    `${tokens.filter(({ principal }) => principal === name).length}`,
    blocked.includes(name) ? 'blocked' : 'active',
  ]);
  report(parsed, { principals, blocked }, [['PRINCIPAL', 'ROLES', 'TOKENS', 'STATE'], ...rows]);
}
