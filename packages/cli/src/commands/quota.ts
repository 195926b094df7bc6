import { listQuotas, type Quotas, setQuota } from '@conclave/client/admin';
import { connectedMember } from '@conclave/client/internal';
import { base64, clientFlags, parseKey, reason, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { flagName, parsed, parseInteger, parseSize, text, toggle, type ValuesOf } from '../command-line/flag.ts';
import { UsageError } from '../exit.ts';
import { checkFullPrefix, warnIfOutsideNamespace } from '../namespace.ts';
import { formatKey, jsonBytes, printJson, printLine, printTable } from '../output.ts';
import { checkPrefix, checkPrincipal } from '../unknown-names.ts';

const resources = {
  prefix: ['keys', 'bytes'],
  principal: ['connections', 'watches', 'sessions', 'waiters'],
  cluster: ['deleteKeys', 'txnOps', 'requestBytes'],
} as const;

type Target =
  | { readonly kind: 'prefix'; readonly name: string | Uint8Array }
  | { readonly kind: 'principal'; readonly name: string }
  | { readonly kind: 'cluster' };

const targetFlags = {
  prefix: { ...text('P', 'a key prefix, including any namespace'), conflicts: ['all'] },
  all: toggle('the empty prefix, which covers all keys'),
  principal: { ...text('NAME', 'a principal, or "*" for the defaults'), conflicts: ['prefix', 'all'] },
  base64,
  ...clientFlags,
};

type TargetFlags = ValuesOf<typeof targetFlags>;

/** Declares a flag for a limit. The value `default` yields `null`. */
function limitFlag(help: string, parse = (label: string, value: string) => parseInteger(label, value, 0)) {
  return parsed(parse === parseSize ? 'SIZE' : 'N', help, (label, value) =>
    value === 'default' ? null : parse(label, value),
  );
}

const list = command({
  summary: 'Show usage and limits.',
  flags: targetFlags,
  run: async (flags) => changeAndShow(flags, findTarget(flags), null),
});

const set = command({
  summary: 'Set the given limits. The value "default" resets one.',
  details: ['Without --prefix, --all or --principal, the limits are those on one request, for all clients.'],
  flags: {
    keys: limitFlag('number of keys under the prefix'),
    bytes: limitFlag('size of those keys and their values, such as 4096 or 64MiB', parseSize),
    connections: limitFlag("the principal's connections to one member"),
    watches: limitFlag('its watches on one member'),
    sessions: limitFlag('its sessions and leases in the cluster'),
    waiters: limitFlag('its waiting lock requests in the cluster'),
    deleteKeys: limitFlag('keys that one request to the cluster deletes'),
    txnOps: limitFlag("operations in one branch of a transaction, like etcd's --max-txn-ops"),
    requestBytes: limitFlag("size of a value that the etcd API writes, like etcd's --max-request-bytes", parseSize),
    reason,
    ...targetFlags,
  },
  async run(flags) {
    const target = findTarget(flags) ?? { kind: 'cluster' };
    for (const [kind, names] of Object.entries(resources)) {
      const misplaced = kind === target.kind ? undefined : names.find((name) => flags[name] !== undefined);
      if (misplaced === undefined) continue;
      const rule = kind === 'cluster' ? 'applies to the whole cluster' : `requires --${kind}`;
      throw new UsageError(`${flagName(misplaced)} ${rule}`);
    }
    if (flags.prefix !== undefined && !flags.base64) checkFullPrefix('--prefix', flags.prefix);
    if (flags.all) warnIfOutsideNamespace('--all', () => false);
    const allowed = resources[target.kind];
    const limits = allowed.flatMap((name) => (flags[name] === undefined ? [] : [[name, flags[name]] as const]));
    if (limits.length === 0)
      throw new UsageError(`expected a limit for the ${target.kind}: ${allowed.map(flagName).join(', ')}`);
    await changeAndShow(flags, target, Object.fromEntries(limits));
  },
});

const reset = command({
  summary: 'Reset all limits of a prefix or a principal.',
  flags: { reason, ...targetFlags },
  async run(flags) {
    const target = findTarget(flags);
    if (target === null) throw new UsageError('expected --prefix P, --all or --principal NAME');
    await changeAndShow(flags, target, Object.fromEntries(resources[target.kind].map((name) => [name, null])));
  },
});

export const quota: Command = {
  summary: 'Show and change quotas.',
  details: ['By default, a prefix has no limits and a principal has those of "*". See docs/operations/quotas.md.'],
  json: '{member,prefixes:[{prefix,resource,used,limit,counting}],principals:[{principal,resource,used,limit}],cluster:[{resource,limit}]}',
  subcommands: { list, set, delete: reset },
};

function findTarget(flags: TargetFlags): Target | null {
  const prefix = flags.all ? '' : flags.prefix;
  if (prefix !== undefined) return { kind: 'prefix', name: parseKey(flags, prefix) };
  if (flags.base64) throw new UsageError('--base64 applies only to --prefix');
  return flags.principal === undefined ? null : { kind: 'principal', name: flags.principal };
}

async function changeAndShow(
  flags: TargetFlags,
  target: Target | null,
  limits: Readonly<Record<string, number | null>> | null,
): Promise<void> {
  await withClient(flags, async (connection) => {
    const { call, client, write } = connection;
    if (flags.prefix !== undefined && !flags.base64) await checkPrefix(connection, flags.prefix);
    if (target !== null && limits !== null) {
      if (target.kind === 'prefix') await setQuota(client, { prefix: target.name, ...limits }, write);
      else if (target.kind === 'principal') await setQuota(client, { principal: target.name, ...limits }, write);
      else await setQuota(client, { cluster: true, ...limits }, write);
    }
    if (target?.kind === 'principal') await checkPrincipal(connection, target.name);
    const all = await listQuotas(client, target?.kind === 'principal' ? { ...call, principal: target.name } : call);
    const [quotas, member] = [select(all, target), connectedMember(client)];
    if (!flags.json) return printQuotas(quotas, member);
    const prefixes = quotas.prefixes.map(({ prefix, ...usage }) => ({ ...jsonBytes('prefix', prefix), ...usage }));
    printJson({ member, prefixes, principals: quotas.principals, cluster: quotas.cluster });
  });
}

function select({ cluster, prefixes, principals }: Quotas, target: Target | null): Quotas {
  if (target === null) return { prefixes, principals, cluster };
  const none = { prefixes: [], principals: [], cluster: [] };
  if (target.kind === 'cluster') return { ...none, cluster };
  if (target.kind === 'principal') return { ...none, principals };
  return { ...none, prefixes: prefixes.filter(({ prefix }) => Buffer.from(target.name).equals(prefix)) };
}

function printQuotas({ cluster, prefixes, principals }: Quotas, member: number | null): void {
  if (prefixes.length + principals.length + cluster.length === 0) return printLine('the prefix has no quota');
  printTable([
    ['QUOTA', 'RESOURCE', 'USED', 'LIMIT'],
    ...prefixes.map(({ counting, limit, prefix, resource, used }) => [
      `prefix ${prefix.length === 0 ? '""' : formatKey(prefix)}`,
      resource,
      `${used}${counting ? ' so far' : ''}`,
      `${limit ?? 'none'}`,
    ]),
    ...principals.map(({ limit, principal, resource, used }) => {
      const place = resource === 'connections' || resource === 'watches' ? ` on member ${member ?? '?'}` : '';
      return [`principal ${principal}`, resource, principal === '*' ? '-' : `${used}${place}`, `${limit ?? 'none'}`];
    }),
    ...cluster.map(({ limit, resource }) => ['cluster', flagName(resource).slice(2), '-', `${limit}`]),
  ]);
}
