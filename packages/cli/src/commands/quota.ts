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
import { checkFullPrefix, warnIfOutsideNamespace } from '../namespace.ts';
import { formatKey, jsonBytes, printJson, printLine, printTable } from '../output.ts';

const resources = { prefix: ['keys', 'bytes'], principal: ['connections', 'watches', 'sessions', 'waiters'] } as const;

type Target =
  | { readonly kind: 'prefix'; readonly name: string | Uint8Array }
  | { readonly kind: 'principal'; readonly name: string };

export const quota: Command = {
  name: 'quota',
  usage: 'list | set | delete [--prefix PREFIX | --all | --principal NAME]',
  summary: [
    'Show and change quotas.',
    '',
    '  list     Show usage and limits',
    '  set      Change the given limits of a prefix or principal. The value "default" resets one',
    '  delete   Reset all limits of a prefix or principal',
    '',
    'By default, a prefix has no limits and a principal has those of "*". See docs/operations/quotas.md.',
    'JSON: {member,prefixes:[{prefix,resource,used,limit,counting}],principals:[{principal,resource,used,limit}]}',
  ].join('\n'),
  options: {
    prefix: { type: 'string', value: 'PREFIX', help: 'a key prefix, including any namespace', conflicts: ['all'] },
    all: { type: 'boolean', help: 'the empty prefix, which covers all keys' },
    keys: { type: 'string', value: 'N', help: 'set: number of keys under the prefix' },
    bytes: { type: 'string', value: 'N', help: 'set: size of those keys and their values, such as 4096 or 64MiB' },
    principal: {
      type: 'string',
      value: 'NAME',
      help: 'a principal, or "*" for the defaults',
      conflicts: ['prefix', 'all'],
    },
    connections: { type: 'string', value: 'N', help: "set: the principal's connections to one member" },
    watches: { type: 'string', value: 'N', help: 'set: its watches on one member' },
    sessions: { type: 'string', value: 'N', help: 'set: its sessions and leases in the cluster' },
    waiters: { type: 'string', value: 'N', help: 'set: its waiting lock requests in the cluster' },
    ...reasonOption,
    ...base64Option,
    ...clientOptions,
  },
  subcommandFlags: {
    list: ['prefix', 'base64', 'all', 'principal'],
    set: ['prefix', 'base64', 'all', 'principal', ...resources.prefix, ...resources.principal, 'reason'],
    delete: ['prefix', 'base64', 'all', 'principal', 'reason'],
  },
  run: async (parsed) => runSubcommand({ list, set, delete: reset }, parsed),
};

async function list(parsed: Arguments): Promise<number> {
  return changeAndShow(parsed, findTarget(parsed), null);
}

async function set(parsed: Arguments): Promise<number> {
  const target = parseTarget(parsed);
  const allowed: readonly string[] = resources[target.kind];
  const otherKind = target.kind === 'prefix' ? 'principal' : 'prefix';
  const misplaced = resources[otherKind].find((resource) => parsed.has(resource));
  if (misplaced !== undefined) throw new UsageError(`--${misplaced} requires set --${otherKind}`);
  if (parsed.has('prefix') && typeof target.name === 'string') checkFullPrefix('--prefix', target.name);
  if (parsed.flag('all')) warnIfOutsideNamespace('--all', () => false);
  const given = allowed.filter((resource) => parsed.has(resource));
  if (given.length === 0) throw new UsageError(`set --${target.kind} requires one of --${allowed.join(', --')}`);
  return changeAndShow(parsed, target, Object.fromEntries(given.map((name) => [name, parseLimit(parsed, name)])));
}

async function reset(parsed: Arguments): Promise<number> {
  const target = parseTarget(parsed);
  return changeAndShow(parsed, target, Object.fromEntries(resources[target.kind].map((name) => [name, null])));
}

function findTarget(parsed: Arguments): Target | null {
  const [prefix, principal] = [parsed.flag('all') ? '' : parsed.text('prefix'), parsed.text('principal')];
  if (prefix !== undefined) return { kind: 'prefix', name: parseKey(parsed, prefix) };
  if (parsed.has('base64')) throw new UsageError('--base64 applies only to --prefix');
  return principal === undefined ? null : { kind: 'principal', name: principal };
}

function parseTarget(parsed: Arguments): Target {
  const target = findTarget(parsed);
  if (target === null) throw new UsageError('expected --prefix PREFIX, --all or --principal NAME');
  return target;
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
