import { connectedMember, getQuotas, type Quotas, setPrefixQuota, setPrincipalQuota } from '@conclave/client/admin';
import {
  base64Option,
  clientOptions,
  parseKey,
  parseReason,
  parseTimeout,
  reasonOption,
  withClient,
} from '../client.ts';
import { type Arguments, type Command, expectNoArguments, parseInteger, parseSize, runSubcommand } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { formatKey, jsonBytes, printJson, printLine, printTable } from '../output.ts';

const resources = { prefix: ['keys', 'bytes'], principal: ['connections', 'watches', 'sessions', 'waiters'] } as const;

type Target =
  | { readonly kind: 'prefix'; readonly name: string | Uint8Array }
  | { readonly kind: 'principal'; readonly name: string };

export const quota: Command = {
  name: 'quota',
  usage: 'list | set | delete [--prefix PREFIX | --principal NAME]',
  summary: [
    'Show and change quotas.',
    '',
    '  list     Show usage and limits',
    '  set      Change the given limits of a prefix or principal. The value "default" resets one',
    '  delete   Reset all limits of a prefix or principal',
    '',
    'By default, a prefix has no limits and a principal has those of "*". See docs/quotas.md.',
    'JSON: {member,prefixes:[{prefix,resource,used,limit,counting}],principals:[{principal,resource,used,limit}]}',
  ].join('\n'),
  options: {
    prefix: { type: 'string', value: 'PREFIX', help: 'a key prefix, or "" for all keys' },
    keys: { type: 'string', value: 'N', help: 'set: number of keys under the prefix' },
    bytes: { type: 'string', value: 'N', help: 'set: size of those keys and their values, such as 4096 or 64MiB' },
    principal: { type: 'string', value: 'NAME', help: 'a principal, or "*" for the defaults' },
    connections: { type: 'string', value: 'N', help: "set: the principal's connections to one member" },
    watches: { type: 'string', value: 'N', help: 'set: its watches on one member' },
    sessions: { type: 'string', value: 'N', help: 'set: its sessions and leases in the cluster' },
    waiters: { type: 'string', value: 'N', help: 'set: its waiting lock requests in the cluster' },
    ...reasonOption,
    ...base64Option,
    ...clientOptions,
  },
  run: async (parsed) => runSubcommand({ list, set, delete: reset }, parsed),
};

async function list(parsed: Arguments): Promise<number> {
  rejectLimitsExcept(parsed, []);
  return changeAndShow(parsed, parsed.has('prefix') || parsed.has('principal') ? parseTarget(parsed) : null, null);
}

async function set(parsed: Arguments): Promise<number> {
  const target = parseTarget(parsed);
  const allowed: readonly string[] = resources[target.kind];
  rejectLimitsExcept(parsed, allowed);
  const given = allowed.filter((resource) => parsed.has(resource));
  if (given.length === 0) throw new UsageError(`set --${target.kind} requires one of --${allowed.join(', --')}`);
  return changeAndShow(parsed, target, Object.fromEntries(given.map((name) => [name, parseLimit(parsed, name)])));
}

async function reset(parsed: Arguments): Promise<number> {
  const target = parseTarget(parsed);
  rejectLimitsExcept(parsed, []);
  return changeAndShow(parsed, target, Object.fromEntries(resources[target.kind].map((name) => [name, null])));
}

function parseTarget(parsed: Arguments): Target {
  if (parsed.has('prefix') === parsed.has('principal')) {
    throw new UsageError('expected either --prefix PREFIX or --principal NAME');
  }
  if (parsed.has('prefix')) return { kind: 'prefix', name: parseKey(parsed, parsed.text('prefix') ?? '') };
  if (parsed.has('base64')) throw new UsageError('--base64 applies only to --prefix');
  return { kind: 'principal', name: parsed.text('principal') ?? '' };
}

function rejectLimitsExcept(parsed: Arguments, allowed: readonly string[]): void {
  for (const [kind, names] of Object.entries(resources)) {
    const misplaced = names.find((name) => parsed.has(name) && !allowed.includes(name));
    if (misplaced !== undefined) throw new UsageError(`--${misplaced} requires set --${kind}`);
  }
}

function parseLimit(parsed: Arguments, resource: string): number | null {
  const text = parsed.text(resource) ?? '';
  if (text === 'default') return null;
  return resource === 'bytes' ? parseSize('--bytes', text) : parseInteger(`--${resource}`, text, 0);
}

async function changeAndShow(
  parsed: Arguments,
  target: Target | null,
  limits: Readonly<Record<string, number | null>> | null,
): Promise<number> {
  expectNoArguments('quota', parsed);
  const call = { timeoutMs: parseTimeout(parsed) };
  await withClient(parsed, async (client) => {
    if (target !== null && limits !== null) {
      const write = { ...call, ...parseReason(parsed) };
      if (target.kind === 'prefix') await setPrefixQuota(client, target.name, limits, write);
      else await setPrincipalQuota(client, target.name, limits, write);
    }
    const all = await getQuotas(client, target?.kind === 'principal' ? { ...call, principal: target.name } : call);
    const [quotas, member] = [select(all, target), connectedMember(client)];
    if (!parsed.flag('json')) return printQuotas(quotas, member);
    const prefixes = quotas.prefixes.map(({ prefix, ...usage }) => ({ ...jsonBytes('prefix', prefix), ...usage }));
    printJson({ member, prefixes, principals: quotas.principals });
  });
  return exitCode.ok;
}

function select({ prefixes, principals }: Quotas, target: Target | null): Quotas {
  if (target === null) return { prefixes, principals };
  if (target.kind === 'principal') return { prefixes: [], principals };
  return { prefixes: prefixes.filter(({ prefix }) => Buffer.from(target.name).equals(prefix)), principals: [] };
}

function printQuotas({ prefixes, principals }: Quotas, member: number | null): void {
  if (prefixes.length + principals.length === 0) return printLine('the prefix has no quota');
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
  ]);
}
