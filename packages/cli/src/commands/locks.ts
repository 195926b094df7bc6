import {
  inspectLock,
  type LockInfo,
  type LockListing,
  type LockRequestInfo,
  listLocks,
  revokeLock,
  whoami,
} from '@conclave/client/admin';
import { isJobLock, suggestName, unwrap } from '@conclave/client/internal';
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
import { choice, integer, toggle, withDefault } from '../command-line/flag.ts';
import { NegativeResult, UsageError } from '../exit.ts';
import { namespace } from '../namespace.ts';
import { formatKey, jsonBytes, printJson, printLine, printTable, report, warnOnce } from '../output.ts';
import { listScopes } from '../scopes.ts';
import { fetchSessions, formatMetadata, type Sessions } from '../session-metadata.ts';
import { checkNamespace } from '../unknown-names.ts';
import { fetchHistory, findRevokedFence, printHistory } from './locks-history.ts';
import { top } from './locks-top.ts';

const clientDetails = [
  'The cluster has verified the PRINCIPAL. CLIENT is what the session says about itself. It is empty if the session',
  "is another principal's and you may neither revoke the lock nor read sessions.",
];

const maxSuggestedLocks = 10_000;

const lockFlags = {
  kind: withDefault(choice('KIND', 'lock, election or semaphore', ['lock', 'election', 'semaphore']), 'lock'),
  namespace,
  ...clientFlags,
};

/** Returns the name with its namespace, because the history and the scopes of locks use full names. */
function parseFullName(flags: KeyFlags, name: string): Uint8Array {
  return Buffer.concat([Buffer.from(flags.namespace ?? ''), Buffer.from(parseKey(flags, name))]);
}

const list = command({
  summary: 'List locks that have holders or waiters.',
  details: clientDetails,
  json: '{locks:[{name,nameEncoding?,holder,holding,waiting,delayed}]}, with a holder as in `locks inspect`',
  flags: { all: toggle('include the locks of cron and once jobs'), ...lockFlags },
  async run(flags) {
    const prefix = Buffer.from(flags.namespace ?? '');
    const listings: LockListing[] = [];
    const sessions = await withClient(flags, async ({ call, client }) => {
      for (const scope of await listScopes(flags, { call, client }, `${flags.kind}s read`)) {
        for await (const listing of listLocks(unwrap(client).root, {
          prefix: scope.namespace,
          kind: flags.kind,
          ...call,
        })) {
          if (!flags.all && listing.kind === 'lock' && isJobLock(listing.name)) continue;
          listings.push({ ...listing, nameBytes: listing.nameBytes.subarray(prefix.length) });
        }
      }
      if (listings.length === 0) await checkNamespace(flags, { call, client });
      const holders = listings.flatMap(({ holder }) => holder ?? []);
      return fetchSessions({ call, client }, holders);
    });
    const items = listings.map(({ delayed, holder, holding, nameBytes, waiting }) => {
      return {
        ...jsonBytes('name', nameBytes),
        holder: holder && withMetadata(sessions, holder),
        holding,
        waiting,
        delayed,
      };
    });
    const rows = listings.map(({ delayed, holder, holding, nameBytes, waiting }) => {
      const { fence = null, owner = null, session = null, since } = holder ?? {};
      const state = delayed ? 'delayed' : '';
      const client = formatMetadata(sessions.get(session ?? 0)?.metadata) || (holder?.process ?? '');
      return [
        formatKey(nameBytes),
        session,
        fence,
        holding,
        waiting,
        since?.toISOString() ?? null,
        state,
        owner,
        client,
      ];
    });
    const header = ['NAME', 'SESSION', 'FENCE', 'HOLDING', 'WAITING', 'SINCE', '', 'PRINCIPAL', 'CLIENT'];
    report(flags, { locks: items }, [header, ...rows]);
  },
});

const inspect = command({
  summary: 'Show the holders, waiters, recent requests and losses of a lock.',
  details: clientDetails,
  isJsonExperimental: true,
  json: [
    '{kind,name,nameEncoding?,permits,holding,holders,waiting,queue,requests,lost}',
    '  holders:  [{session,sequence,owner,process,mode,count,since,fence,delayMs,waitsFor:[{kind,name}],metadata}]',
    '  queue:    [{session,sequence,owner,process,mode,count,since,priority,metadata}]',
    '  requests: [{session,owner,process,fence,end,queuedAt,grantedAt,endedAt}]',
    '  lost:     [{fence,session,owner,process,since,lostAt,cause,by,reason,explanation}]',
  ].join('\n'),
  arguments: ['NAME'],
  flags: { base64, ...lockFlags },
  async run(flags, name) {
    const { kind } = flags;
    await withClient(flags, async ({ call, client }) => {
      const info = await inspectLock(unwrap(client).root, parseFullName(flags, name), { kind, ...call });
      const requests = [...info.holders, ...info.queue];
      const history = await fetchHistory({ call, client }, info);
      if (requests.length + history.requests.length + history.lost.length === 0)
        await warnOfTypo({ call, client }, info);
      const sessions = await fetchSessions({ call, client }, requests);
      const nameBytes = info.nameBytes.subarray(Buffer.byteLength(flags.namespace ?? ''));
      if (!flags.json) {
        printInfo({ ...info, nameBytes }, sessions);
        return printHistory(history);
      }
      const [holders, queue] = [info.holders, info.queue].map((part) =>
        part.map((request) => withMetadata(sessions, request)),
      );
      const { holding, permits, waiting } = info;
      printJson({ kind, ...jsonBytes('name', nameBytes), permits, holding, holders, waiting, queue, ...history });
    });
  },
});

/** A lock exists only while it is in use, so only a similar name in use hints at a typo. */
async function warnOfTypo({ call, client }: Connection, { kind, nameBytes }: LockInfo): Promise<void> {
  if (!(await whoami(unwrap(client).root, call)).allows(`${kind}s read`)) return;
  const known: string[] = [];
  for await (const lock of listLocks(unwrap(client).root, { kind, ...call }))
    if (known.push(formatKey(lock.nameBytes)) === maxSuggestedLocks) break;
  const suggestion = suggestName(formatKey(nameBytes), known);
  if (suggestion !== '') warnOnce(`the ${kind} ${formatKey(nameBytes)} is not in use${suggestion}`);
}

function withMetadata(sessions: Sessions, request: Pick<LockRequestInfo, 'session'>): object {
  return { ...request, metadata: sessions.get(request.session)?.metadata ?? {} };
}

function printInfo({ holders, kind, nameBytes, permits, queue }: LockInfo, sessions: Sessions): void {
  printLine(`${kind} ${formatKey(nameBytes)}${permits === null ? '' : `, ${permits} permits`}`);
  const row = (state: string, request: LockRequestInfo & { readonly fence?: number }, note: string) => {
    const { fence = null, owner, process, session, since } = request;
    const client = formatMetadata(sessions.get(session)?.metadata) || (process ?? '');
    return [state, session, formatMode(request), fence, since.toISOString(), note, owner, client];
  };
  const rows = [
    ...holders.map((holder) => row(holder.delayMs === null ? 'holds' : 'delayed', holder, '')),
    ...queue.map((waiter) => row('waits', waiter, waiter.priority === 0 ? '' : `priority ${waiter.priority}`)),
  ];
  const hint = kind === 'lock' ? '. For an election or a semaphore, pass --kind' : '';
  if (rows.length === 0) printLine(`no holders or waiters${hint}`);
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
  summary: "Revoke another client's lock.",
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
    const { kind, now } = flags;
    const fullName = parseFullName(flags, name);
    await withClient(flags, async ({ call, client, write }) => {
      const inspectHolders = async (): Promise<LockInfo> => {
        const info = await inspectLock(unwrap(client).root, fullName, { kind, ...call });
        if (info.holders.length === 0) await warnOfTypo({ call, client }, info);
        return info;
      };
      const fence = flags.fence ?? (await findOnlyFence({ call, client }, name, await inspectHolders()));
      // Revoke by fence, so that a client that acquires the lock in the meantime keeps it.
      const { delayMs = 0, revoked = false } =
        fence === null ? {} : await revokeLock(unwrap(client).root, fullName, { kind, fence, now, ...write });
      const line = `revoked ${name} (fence ${fence}), available ${delayMs === 0 ? 'now' : `in ${delayMs} ms`}`;
      if (revoked || flags.json) report(flags, { ...jsonName(flags, name), fence, revoked, delayMs }, line);
      if (!revoked) throw new NegativeResult(`${name} is not held${fence === null ? '' : ` with fence ${fence}`}`);
    });
  },
});

export const locks: Command = {
  summary: 'List, rank, inspect or revoke locks, elections and semaphores.',
  subcommands: { list, top, inspect, revoke },
};

/** Returns `null` if the lock is not held. Throws `UsageError` if it is unclear which holder the operator means. */
async function findOnlyFence(connection: Connection, name: string, info: LockInfo): Promise<number | null> {
  const fences = [...new Set(info.holders.filter(({ delayMs }) => delayMs === null).map(({ fence }) => fence))];
  const [fence = null] = fences;
  if (fences.length > 1)
    throw new UsageError(`${name} has several holders (fences ${fences.join(', ')}): use --fence F`);
  // A repeated command would take the lock from the next holder.
  const revoked = fence === null ? null : findRevokedFence(await fetchHistory(connection, info));
  if (revoked !== null)
    throw new UsageError(`fence ${revoked} of ${name} is revoked. To revoke its new holder, use --fence ${fence}`);
  return fence;
}
