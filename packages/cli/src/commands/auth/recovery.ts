import { ConclaveError } from '@conclave/client';
import { listQuotas, setQuota } from '@conclave/client/admin';
import { type AccessRules, getAccessRules, perform } from '@conclave/client/internal';
import { type WriteConnection, withClient } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { required, toggle } from '../../command-line/flag.ts';
import { UsageError } from '../../exit.ts';
import { printError, printJson } from '../../output.ts';
import { adminPrincipals, describeAdminCredentials, includesAdmin, memberRows } from './admins.ts';
import { labeledRows } from './tables.ts';
import { issueToken, openTokenFile, tokenFlags } from './tokens.ts';

const maxRounds = 100;
const maxDeletionsPerRound = 1_000;
/** Enough for a few commands and a dashboard. */
const minConnections = 16;

export const recover: Command = command({
  summary: 'Print a new admin token and list the other admin credentials. Requires --data.',
  arguments: ['PRINCIPAL'],
  flags: {
    revokeOthers: toggle('revoke all earlier admin credentials'),
    ...tokenFlags,
    data: required(tokenFlags.data),
  },
  async run(flags, principal) {
    await withClient(flags, async (connection) => {
      const { call, client } = connection;
      const before = await getAccessRules(client, call);
      checkName(before, principal);
      await using file = await openTokenFile(flags.out);
      // Revoke first. Otherwise an intruder could replace the new token with one of the same ID.
      const rules = flags.revokeOthers ? await revokeAdmins(connection) : before;
      checkName(rules, principal);
      const issued = await issueToken(flags, connection, principal, { roles: ['admin'] }, file);
      await allowConnections(connection, principal);
      const others = describeAdminCredentials(rules);
      const revoked = describeAdminCredentials(before).filter((credential) => !others.includes(credential));
      if (flags.json) return printJson({ ...issued, mode: rules.mode, revoked, others });
      const rows = [
        ['mode', rules.mode],
        ...labeledRows('revoked', revoked),
        ...labeledRows('other admins', others),
        ...(await memberRows(connection)),
      ];
      // Standard output carries only the token.
      for (const [label = '', value] of rows) printError(`${label.padEnd(14)}${value}`);
    });
  },
});

/** Unblocking or promoting a principal would turn its existing tokens into admin tokens. */
function checkName(rules: AccessRules, principal: string): void {
  if (rules.blocked.includes(principal)) throw new UsageError(`${principal} is blocked: use a new name`);
  if (rules.principals.some(({ name, roles }) => name === principal && !includesAdmin(rules, roles))) {
    throw new UsageError(`${principal} exists and is not an admin: use a new name`);
  }
}

/** The new token would be useless under a connection quota of 0, whether its principal's or the default. */
async function allowConnections({ call, client, write }: WriteConnection, principal: string): Promise<void> {
  const { principals } = await listQuotas(client, { ...call, principal });
  if (!principals.some(({ limit, resource }) => resource === 'connections' && limit === 0)) return;
  await setQuota(client, { principal, connections: minConnections }, write);
  printError(
    `raised the connections quota of ${principal} from 0 to ${minConnections}: review \`conclave quota list\``,
  );
}

/** Repeats until a read finds no admin, because an intruder may add credentials meanwhile. Returns those rules. */
async function revokeAdmins({ call, client, write }: WriteConnection): Promise<AccessRules> {
  for (let round = 0; round < maxRounds; round++) {
    const rules = await getAccessRules(client, call);
    if (describeAdminCredentials(rules).length === 0) return rules;
    const changes = adminPrincipals(rules)
      .slice(0, maxDeletionsPerRound)
      .map((name) => ({ type: 'principalDelete', name }) as const);
    try {
      if (changes.length > 0) await perform(client, { type: 'rulesSet', changes, ifIndex: null }, write);
      for (const issuer of rules.issuers) {
        const kept = issuer.rules.filter(({ roles }) => !includesAdmin(rules, roles));
        if (kept.length === issuer.rules.length) continue;
        // Not `setIssuer`: an intruder could store an issuer that its stricter checks reject.
        const change = { type: 'issuerSet', issuer: { ...issuer, rules: kept } } as const;
        await perform(client, { type: 'rulesSet', changes: [change], ifIndex: null }, write);
      }
    } catch (error) {
      if (!ConclaveError.is(error, 'NOT_FOUND')) throw error;
    }
  }
  throw new Error('another admin keeps adding credentials: block the client ports with a firewall, then try again');
}
