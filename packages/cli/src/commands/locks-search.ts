// For a lock name that is not in use, finds shards of that name, the name in other namespaces, or a similar name.
import { type LockListing, listLocks, whoami } from '@conclave/client/admin';
import { listNamespaces, unwrap } from '@conclave/client/internal';
import { isJobLock, suggestName } from '@conclave/formats';
import type { Connection } from '../client.ts';
import type { NamespaceFlags } from '../namespace.ts';
import { pointToNamespaces } from '../other-namespaces.ts';
import { warnOnce } from '../output.ts';

export const kinds = ['lock', 'semaphore', 'election'] as const;

const maxSuggestedLocks = 10_000;

export interface SearchResult {
  /** The elections of a `runShards` with this name, in the order of their numbers. */
  readonly shards: readonly LockListing[];
  /** Points to the other namespaces that have the name, or is empty. */
  readonly advice: string;
}

/** Takes the name without its namespace. If nothing has that name, warns of a similar one. */
export async function searchLocks(flags: NamespaceFlags, connection: Connection, name: string): Promise<SearchResult> {
  const chosen = flags.namespace ?? '';
  const shards: LockListing[] = [];
  const namespaces = new Set<string>();
  const known: string[] = [];
  for await (const lock of listVisibleLocks(connection)) {
    if (isJobLock(lock.name)) continue;
    if (known.length < maxSuggestedLocks) known.push(lock.name);
    const group = lock.kind === 'election' ? lock.name.replace(/\/\d+$/, '') : lock.name;
    if (group !== lock.name && [group, `${group}/`].includes(chosen + name)) shards.push(lock);
    // An application need not create its namespace, so any prefix that ends with a separator counts.
    for (const whole of [lock.name, group].filter((each) => each.endsWith(name))) {
      const prefix = whole.slice(0, -name.length);
      if (prefix !== chosen && !/[\p{L}\p{N}]$/u.test(prefix)) namespaces.add(prefix);
    }
  }
  const suggestion =
    shards.length + namespaces.size > 0 || known.includes(chosen + name) ? '' : suggestName(chosen + name, known);
  if (suggestion !== '') warnOnce(`the lock ${chosen}${name} is not in use${suggestion}`);
  return {
    shards: shards.toSorted((a, b) => a.name.length - b.name.length),
    advice: pointToNamespaces([...namespaces]),
  };
}

/** It asks only for what is permitted, because a refusal would appear in the audit log. */
async function* listVisibleLocks({ call, client }: Connection): AsyncGenerator<LockListing> {
  const { root } = unwrap(client);
  const [{ allows }, created] = await Promise.all([whoami(root, call), listNamespaces(root, call)]);
  for (const kind of kinds) {
    const readable = created.map(({ prefix }) => prefix).filter((prefix) => allows(`${kind}s read`, { prefix }));
    for (const prefix of allows(`${kind}s read`) ? [''] : readable) yield* listLocks(root, { kind, prefix, ...call });
  }
}
