import { whoami } from '@conclave/client/admin';
import { getAccessRules, suggestName } from '@conclave/client/internal';
import type { Policy, StoredDocument } from '@conclave/config';
import { listInstances, livePrefix, percentOf } from '@conclave/config/internal';
import type { Connection } from '../../client.ts';
import { UsageError } from '../../exit.ts';
import { warnOnce } from '../../output.ts';
import { checkPrincipal } from '../../unknown-names.ts';
import { mayRead } from './document.ts';

/** Checks the names that a new policy adds. A typo in one would make every later release wait in vain. */
export async function checkPolicyNames(
  connection: Connection,
  name: string,
  stored: StoredDocument,
  policy: Policy,
): Promise<void> {
  const before = stored.policy ?? {};
  if (policy.approval !== before.approval || policy.people !== before.people) await checkApprovers(connection, policy);
  for (const author of added(policy.allowedAuthors, before.allowedAuthors)) await checkPrincipal(connection, author);
  const labels = added(policy.rollout?.steps, before.rollout?.steps).filter((step) => percentOf(step) === null);
  if (labels.length === 0 || !(await mayRead(connection, [{ prefix: livePrefix(stored.key) }]))) return;
  const instances = await listInstances(connection.client, name, connection.call);
  const known = instances.flatMap((instance) => Object.entries(instance.labels).map((pair) => pair.join('=')));
  for (const label of added(labels, known))
    warnOnce(
      `no running instance of ${name} has the label ${label}, so a release will wait${suggestName(label, known)}`,
    );
}

function added(now: readonly string[] = [], before: readonly string[] = []): string[] {
  return now.filter((item) => !before.includes(item));
}

async function checkApprovers({ call, client }: Connection, { approval, people }: Policy): Promise<void> {
  if (approval === undefined) return;
  const own = await whoami(client, call);
  if (!own.allows('admin')) {
    if (!own.roles.includes(approval)) warnOnce(`only an admin can check that the role ${approval} exists`);
    return;
  }
  const rules = await getAccessRules(client, call);
  const [issuers, roles] = [rules.issuers.map(({ name }) => name), rules.roles.map(({ name }) => name)];
  if (people !== undefined && !issuers.includes(people)) {
    const suggestion = suggestName(people, issuers);
    throw new UsageError(
      `the people of a policy must name an issuer from \`conclave issuer list\`, got ${people}${suggestion}`,
    );
  }
  if (roles.includes(approval)) return;
  const hint = suggestName(approval, roles) || `. Existing roles: ${roles.join(', ')}`;
  warnOnce(`the role ${approval} does not exist, so approvals will fail${hint}`);
}
