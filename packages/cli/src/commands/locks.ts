import { type FailedElection, groupFailures, listFailingElections } from '@conclave/admin-tasks';
import {
  inspectLock,
  type LockInfo,
  type LockListing,
  type LockRequestInfo,
  listLocks,
  revokeLock,
  whoami,
} from '@conclave/client/admin';
import { unwrap } from '@conclave/client/internal';
import { formatDuration, isJobLock } from '@conclave/formats';
import {
  base64,
  type Connection,
  clientFlags,
  jsonName,
  type KeyFlags,
  parseKey,
  reason,
  withClient,
} from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { integer, toggle } from '../command-line/flag.ts';
import { NegativeResult, UsageError } from '../exit.ts';
import { type NamespaceFlags, namespace } from '../namespace.ts';
import { type Cell, formatKey, jsonBytes, printJson, printLine, printTable, report, warnOnce } from '../output.ts';
import { listScopes } from '../scopes.ts';
import { fetchSessions, formatMetadata, type Sessions } from '../session-metadata.ts';
import { checkNamespace } from '../unknown-names.ts';
import { fetchHistory, findRevokedFence, type LockHistory, printHistory } from './locks-history.ts';
import { kinds, type SearchResult, searchLocks } from './locks-search.ts';
import { top } from './locks-top.ts';

const clientDetails = [
  'The cluster has verified the PRINCIPAL. CLIENT is what the session says about itself. It is empty if the session',
  "is another principal's and you may neither revoke the lock nor read sessions.",
];

type Kind = (typeof kinds)[number];

const lockFlags = { namespace, ...clientFlags };

/** Returns the name with its namespace, because the history and the scopes of locks use full names. */
function parseFullName(flags: KeyFlags, name: string): Uint8Array {
  return Buffer.concat([Buffer.from(flags.namespace ?? ''), Buffer.from(parseKey(flags, name))]);
}

/** Returns the kinds that the caller may access under this name. With none, a lock gets the cluster's refusal. */
async function allowedKinds({ call, client }: Connection, action: 'read' | 'revoke', key: Uint8Array): Promise<Kind[]> {
  const { allows } = await whoami(unwrap(client).root, call);
  const allowed = kinds.filter((kind) => allows(`${kind}s ${action}`, { key }));
  return allowed.length > 0 ? allowed : ['lock'];
}

/** A lock, a semaphore and an election can have the same name. */
async function inspectKinds({ call, client }: Connection, name: Uint8Array): Promise<LockInfo[]> {
  const allowed = await allowedKinds({ call, client }, 'read', name);
  return Promise.all(allowed.map(async (kind) => inspectLock(unwrap(client).root, name, { kind, ...call })));
}

/** Returns each kind and prefix that the caller may list. With none, locks get the cluster's refusal. */
async function listableParts(flags: NamespaceFlags, connection: Connection): Promise<{ kind: Kind; prefix: string }[]> {
  const access = await whoami(unwrap(connection.client).root, connection.call);
  const { allows } = access;
  const parts: { kind: Kind; prefix: string }[] = [];
  const omitted: Kind[] = [];
  for (const kind of kinds) {
    const permission = `${kind}s read` as const;
    const scopes = access.ranges(permission).length === 0 ? [] : await listScopes(flags, connection, permission);
    const prefixes = scopes
      .map((scope) => scope.namespace)
      .filter((prefix) => (prefix === '' ? allows(permission) : allows(permission, { prefix })));
    if (prefixes.length === 0) omitted.push(kind);
    parts.push(...prefixes.map((prefix) => ({ kind, prefix })));
  }
  if (parts.length === 0) return [{ kind: 'lock', prefix: flags.namespace ?? '' }];
  for (const kind of omitted) warnOnce(`${kind}s are left out, because you lack ${kind}s read`);
  return parts;
}

const list = command({
  summary: 'List the locks, semaphores and elections that have holders or waiters.',
  details: clientDetails,
  json: '{locks:[{kind,name,nameEncoding?,holder,holding,waiting,delayed}]}, with a holder as in `locks inspect`',
  flags: { all: toggle('include the locks that cron, once and runShards use themselves'), ...lockFlags },
  async run(flags) {
    const prefix = Buffer.from(flags.namespace ?? '');
    const listings: LockListing[] = [];
    const sessions = await withClient(flags, async ({ call, client }) => {
      for (const part of await listableParts(flags, { call, client })) {
        for await (const listing of listLocks(unwrap(client).root, { ...part, ...call })) {
          if (!flags.all && listing.kind !== 'election' && isJobLock(listing.name)) continue;
          listings.push({ ...listing, nameBytes: listing.nameBytes.subarray(prefix.length) });
        }
      }
      if (listings.length === 0) await checkNamespace(flags, { call, client });
      const holders = listings.flatMap(({ holder }) => holder ?? []);
      return fetchSessions({ call, client }, holders);
    });
    const items = listings.map(({ delayed, holder, holding, kind, nameBytes, waiting }) => {
      return {
        kind,
        ...jsonBytes('name', nameBytes),
        holder: holder && withMetadata(sessions, holder),
        holding,
        waiting,
        delayed,
      };
    });
    report(flags, { locks: items }, tabulateLocks(listings, sessions));
  },
});

function tabulateLocks(listings: readonly LockListing[], sessions: Sessions): Cell[][] {
  const rows = listings.map(({ delayed, holder, holding, kind, nameBytes, waiting }) => {
    const { fence = null, owner = null, session = null, since = null } = holder ?? {};
    const state = delayed ? 'delayed' : '';
    const client = holder === null ? '' : formatClient(sessions, holder);
    return [formatKey(nameBytes), kind, session, fence, holding, waiting, since, state, owner, client];
  });
  return [['NAME', 'KIND', 'SESSION', 'FENCE', 'HOLDING', 'WAITING', 'SINCE', '', 'PRINCIPAL', 'CLIENT'], ...rows];
}

const nothing: SearchResult = { shards: [], advice: '' };

const inspect = command({
  summary: 'Show the holders, waiters and history of a lock, semaphore or election.',
  details: ['For the name of a `runShards`, it shows the owners and failures of all shards.', ...clientDetails],
  isJsonExperimental: true,
  json: [
    '{kind,name,nameEncoding?,permits,holding,holders,waiting,queue,requests,lost,failing,shards?,others?}',
    '  holders:  [{session,sequence,owner,process,mode,count,since,fence,delayMs,waitsFor:[{kind,name}],metadata}]',
    '  queue:    [{session,sequence,owner,process,mode,count,since,priority,metadata}]',
    '  requests: [{session,owner,process,fence,end,queuedAt,grantedAt,endedAt}]',
    '  lost:     [{fence,session,owner,process,since,lostAt,cause,by,reason,explanation}]',
    '  failing:  [{name,since,endedAt,by,error}], for an election or shards whose leader function throws',
    '  shards:   [{name,holder}]',
    '  others:   the same fields for each further kind that has this name',
  ].join('\n'),
  arguments: ['NAME'],
  flags: { base64, ...lockFlags },
  async run(flags, name) {
    await withClient(flags, async ({ call, client }) => {
      const [fullName, nameBytes] = [parseFullName(flags, name), Buffer.from(parseKey(flags, name))];
      const found = await findUsedKinds({ call, client }, fullName);
      const requests = found.flatMap(({ info }) => [...info.holders, ...info.queue]);
      const { advice, shards } =
        requests.length > 0 ? nothing : await searchLocks(flags, { call, client }, nameBytes.toString());
      const owners = shards.flatMap(({ holder }) => holder ?? []);
      const sessions = await fetchSessions({ call, client }, [...requests, ...owners]);
      const elections = [...found.map(({ info }) => info), ...shards].filter(({ kind }) => kind === 'election');
      const failing = await findFailing({ call, client }, fullName, elections);
      const vacancy = advice === '' ? 'no holders or waiters' : `${formatKey(nameBytes)} is not in use here${advice}`;
      if (flags.json) {
        const [first, ...others] = found.map(({ history, info }) => {
          const [holders, queue] = [info.holders, info.queue].map((part) =>
            part.map((request) => withMetadata(sessions, request)),
          );
          const { holding, kind, permits, waiting } = info;
          return { kind, ...jsonBytes('name', nameBytes), permits, holding, holders, waiting, queue, ...history };
        });
        if (advice !== '') warnOnce(vacancy);
        const listed = shards.map(({ holder, name: each }) => ({
          name: each,
          holder: holder && withMetadata(sessions, holder),
        }));
        return printJson({
          ...first,
          failing: failing.map(({ by, endedAt, error, name: each, since }) => ({
            name: each,
            since,
            endedAt,
            by,
            error,
          })),
          ...(shards.length > 0 && { shards: listed }),
          ...(others.length > 0 && { others }),
        });
      }
      printFailures(failing);
      if (shards.length > 0) return printTable(tabulateLocks(shards, sessions));
      for (const [index, { history, info }] of found.entries()) {
        if (index > 0) printLine('');
        printInfo({ ...info, nameBytes }, sessions, vacancy);
        printHistory(history);
      }
    });
  },
});

/** Returns the kinds that are in use under this name, then those that have a history, or else one that is unused. */
async function findUsedKinds(
  connection: Connection,
  name: Uint8Array,
): Promise<{ info: LockInfo; history: LockHistory }[]> {
  const infos = await inspectKinds(connection, name);
  const all = await Promise.all(infos.map(async (info) => ({ info, history: await fetchHistory(connection, info) })));
  const used = new Set([
    ...all.filter(({ info }) => info.holders.length + info.queue.length > 0),
    ...all.filter(({ history }) => history.requests.length + history.lost.length > 0),
  ]);
  return used.size > 0 ? [...used] : all.slice(0, 1);
}

async function findFailing(
  { call, client }: Connection,
  fullName: Uint8Array,
  elections: readonly { readonly name: string }[],
): Promise<FailedElection[]> {
  const names = new Set(elections.map(({ name }) => name));
  if (names.size === 0) return [];
  const failing = await listFailingElections(unwrap(client).root, call, Buffer.from(fullName).toString());
  return failing.filter(({ name }) => names.has(name));
}

function printFailures(failing: readonly FailedElection[]): void {
  for (const { elections, subject } of groupFailures(failing)) {
    const [{ by, endedAt, error, since }] = elections;
    printLine(`${subject} failed in every term since ${since.toISOString()}`);
    printTable([['', 'last', `${endedAt.toISOString()} on ${by}`], ['', 'error', error], []]);
  }
}

function withMetadata(sessions: Sessions, request: Pick<LockRequestInfo, 'session'>): object {
  return { ...request, metadata: sessions.get(request.session)?.metadata ?? {} };
}

function formatClient(sessions: Sessions, { process, session }: Pick<LockRequestInfo, 'process' | 'session'>): string {
  return formatMetadata(sessions.get(session)?.metadata) || (process ?? '');
}

function printInfo({ holders, kind, nameBytes, permits, queue }: LockInfo, sessions: Sessions, vacancy: string): void {
  printLine(`${kind} ${formatKey(nameBytes)}${permits === null ? '' : `, ${permits} permits`}`);
  const row = (state: string, request: LockRequestInfo & { readonly fence?: number }, note: string) => {
    const { fence = null, owner, session, since } = request;
    return [state, session, formatMode(request), fence, since, note, owner, formatClient(sessions, request)];
  };
  const rows = [
    ...holders.map((holder) => row(holder.delayMs === null ? 'holds' : 'delayed', holder, '')),
    ...queue.map((waiter) => row('waits', waiter, waiter.priority === 0 ? '' : `priority ${waiter.priority}`)),
  ];
  if (rows.length === 0) printLine(vacancy);
  else printTable([['', 'SESSION', 'MODE', 'FENCE', 'SINCE', '', 'PRINCIPAL', 'CLIENT'], ...rows]);
  const waits = holders.flatMap(({ session, waitsFor }) =>
    waitsFor.map((awaited) => `session ${session} also waits for the ${awaited.kind} ${awaited.name}`),
  );
  for (const line of new Set(waits)) printLine(line);
}

function formatMode({ count, mode }: LockRequestInfo): string {
  return mode === 'permits' ? `${count} permits` : mode;
}

const revoke = command({
  summary: "Revoke another client's lock, permits or leadership.",
  details: [
    'The next grant waits for one TTL. Exits with 1 if the lock is not held.',
    'If the previous holder was revoked too, --fence is required, so that a repeated command spares the next holder.',
  ],
  json: '{name,fence,revoked,delayMs}',
  arguments: ['NAME'],
  flags: {
    now: toggle('skip the TTL delay, so only the fence protects the resource'),
    fence: integer('F', 'revoke the holder with this fence, required if there are several', 1),
    reason,
    base64,
    ...lockFlags,
  },
  async run(flags, name) {
    const fullName = parseFullName(flags, name);
    await withClient(flags, async ({ call, client, write }) => {
      const { fence, candidates } =
        flags.fence === undefined
          ? await findOnlyHold({ call, client }, name, fullName)
          : { fence: flags.fence, candidates: await allowedKinds({ call, client }, 'revoke', fullName) };
      // Revoke by fence, so that a client that acquires the lock in the meantime keeps it.
      let result = { revoked: false, delayMs: 0 };
      for (const kind of candidates) {
        if (fence === null || result.revoked) break;
        result = await revokeLock(unwrap(client).root, fullName, { kind, fence, now: flags.now, ...write });
      }
      const { delayMs, revoked } = result;
      const line = `revoked ${name} (fence ${fence}), available ${delayMs === 0 ? 'now' : `in ${formatDuration(delayMs)}`}`;
      if (revoked || flags.json) report(flags, { ...jsonName(flags, name), fence, revoked, delayMs }, line);
      if (revoked) return;
      const given = Buffer.from(parseKey(flags, name)).toString();
      const { advice, shards } = await searchLocks(flags, { call, client }, given);
      const hint = shards.length > 0 ? `. To revoke one of its shards, name it, as in ${name}/0` : advice;
      throw new NegativeResult(`${name} is not held${fence === null ? '' : ` with fence ${fence}`}${hint}`);
    });
  },
});

export const locks: Command = {
  summary: 'List, rank, inspect or revoke locks, elections and semaphores.',
  subcommands: { list, top, inspect, revoke },
};

/** The fence is `null` if nothing holds the name. Throws `UsageError` if it is unclear which holder is meant. */
async function findOnlyHold(
  connection: Connection,
  name: string,
  fullName: Uint8Array,
): Promise<{ fence: number | null; candidates: Kind[] }> {
  const infos = await inspectKinds(connection, fullName);
  const holds = infos.flatMap((info) =>
    info.holders.filter(({ delayMs }) => delayMs === null).map(({ fence }) => ({ fence, info })),
  );
  const [hold] = holds;
  if (hold === undefined) return { fence: null, candidates: [] };
  const { fence, info } = hold;
  const fences = [...new Set(holds.map((each) => each.fence))];
  if (fences.length > 1)
    throw new UsageError(`${name} has several holders (fences ${fences.join(', ')}): use --fence F`);
  // A repeated command would take the lock from the next holder.
  const revoked = findRevokedFence(await fetchHistory(connection, info));
  if (revoked !== null)
    throw new UsageError(`fence ${revoked} of ${name} is revoked. To revoke its new holder, use --fence ${fence}`);
  return { fence, candidates: [info.kind] };
}
