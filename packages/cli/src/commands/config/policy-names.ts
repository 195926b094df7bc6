import { whoami } from '@conclave/client/admin';
import { listNamespaces } from '@conclave/client/internal';
import type { Policy, StoredDocument } from '@conclave/config';
import { checkApprovers, checkLabels } from '@conclave/config/internal';
import { suggestName } from '@conclave/formats';
import { namespaceRoles } from '@conclave/protocol';
import type { Connection } from '../../client.ts';
import { UsageError } from '../../exit.ts';
import { warnOnce } from '../../output.ts';
import { checkPrincipal } from '../../unknown-names.ts';

/** Checks the names that a new policy adds. */
export async function checkPolicyNames(
  connection: Connection,
  name: string,
  stored: StoredDocument,
  policy: Policy,
): Promise<void> {
  const { call, client } = connection;
  const before = stored.policy ?? {};
  const approval = policy.approval === before.approval ? undefined : policy.approval;
  const people = policy.people === before.people ? undefined : policy.people;
  const allowedAuthors = added(policy.allowedAuthors, before.allowedAuthors);
  for (const { setting, text } of await checkApprovers(
    client,
    stored.key,
    { approval, people, allowedAuthors },
    call,
  )) {
    // Members refuse these too, but `apply` must know before it writes anything.
    if (setting === 'approval' || setting === 'people') throw new UsageError(text);
    warnOnce(text);
  }
  for (const author of allowedAuthors) if (author.includes('/')) await checkPrincipal(connection, author);
  const steps = added(policy.rollout?.steps, before.rollout?.steps);
  for (const text of await checkLabels(client, name, steps, call)) warnOnce(text);
}

/** Members check the role and the issuer of a policy when it is written, which a dry run does not do. */
export async function warnOfUncheckedNames(
  { call, client }: Connection,
  stored: StoredDocument,
  { approval, people }: Policy,
): Promise<void> {
  const [role, issuer] = [approval !== stored.policy?.approval && approval, people !== stored.policy?.people && people];
  if ((!role && !issuer) || (await whoami(client, call)).allows('admin')) return;
  if (issuer) warnOnce(`only an admin can check that the issuer ${issuer} exists`);
  if (!role) return;
  const namespace = (await listNamespaces(client, call)).find(({ prefix }) => stored.key.startsWith(prefix));
  const roles = namespace && namespaceRoles(namespace.rolePrefix);
  const approvers = roles ? [roles.reviewer, roles.editor, roles.owner, roles.oncall] : [];
  if (!approvers.includes(role))
    warnOnce(`only an admin can check that the role ${role} can approve${suggestName(role, approvers)}`);
}

function added(now: readonly string[] = [], before: readonly string[] = []): string[] {
  return now.filter((item) => !before.includes(item));
}
