// The operator subcommands of `conclave lock`: list, inspect and release.
import type { Client } from '@conclave/client';
import {
  inspectLease,
  inspectLock,
  type LockHolderInfo,
  type LockInfo,
  type LockListing,
  type LockRequestInfo,
  listLocks,
  revokeLock,
} from '@conclave/client/admin';
import { parseKey, parseReason, parseTimeout, toJsonNameFields, withClient } from '../client.ts';
import { type Arguments, expectArgument, expectNoArguments } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { parseNamespace } from '../namespace.ts';
import { formatKey, jsonBytes, printError, printJson, printLine, printTable } from '../output.ts';
import { formatMetadata } from './session.ts';

/** Bounds the session metadata lookups of one `lock inspect`. */
const maxSessionLookups = 100;

const kinds = ['lock', 'election', 'semaphore'] as const;
type Kind = (typeof kinds)[number];

type Metadata = Readonly<Record<string, string>>;
type SessionRef = Pick<LockRequestInfo, 'session'>;

function parseKind(parsed: Arguments): Kind {
  return parsed.choice('kind', kinds) ?? 'lock';
}

/** Returns the name with its namespace, because the SDK's administrative functions ignore the client's. */
function parseFullName(parsed: Arguments, name: string): Uint8Array {
  return Buffer.concat([Buffer.from(parseNamespace(parsed)), Buffer.from(parseKey(parsed, name))]);
}

export async function listAll(parsed: Arguments): Promise<number> {
  expectNoArguments('lock', parsed);
  const namespace = Buffer.from(parseNamespace(parsed));
  const start = namespace.length === 0 ? {} : { after: namespace };
  const options = { ...start, kind: parseKind(parsed), timeoutMs: parseTimeout(parsed) };
  const locks = await withClient(parsed, async (client) => {
    const listings: LockListing[] = [];
    for await (const listing of listLocks(client, options)) {
      const { nameBytes } = listing;
      if (!namespace.equals(nameBytes.subarray(0, namespace.length))) break;
      listings.push({ ...listing, nameBytes: nameBytes.subarray(namespace.length) });
    }
    return listings;
  });
  if (parsed.flag('json')) {
    printJson({
      locks: locks.map(({ delayed, holder, holding, nameBytes, waiting }) => {
        return { ...jsonBytes('name', nameBytes), holder, holding, waiting, delayed };
      }),
    });
    return exitCode.ok;
  }
  const rows = locks.map(({ delayed, holder, holding, nameBytes, waiting }) => {
    const [session, fence, since] = holder === null ? ['-', '-', '-'] : formatHolder(holder);
    return [formatKey(nameBytes), session, fence, `${holding}`, `${waiting}`, since, delayed ? 'delayed' : ''];
  });
  printTable([['NAME', 'SESSION', 'FENCE', 'HOLDING', 'WAITING', 'SINCE', ''], ...rows]);
  return exitCode.ok;
}

function formatHolder({ fence, session, since }: LockHolderInfo): [string, string, string] {
  return [`${session}`, `${fence}`, since.toISOString()];
}

export async function inspect(parsed: Arguments): Promise<number> {
  const name = expectArgument('lock', 'NAME', parsed);
  const options = { kind: parseKind(parsed), timeoutMs: parseTimeout(parsed) };
  const { info, sessions } = await withClient(parsed, async (client) => {
    const lock = await inspectLock(client, parseFullName(parsed, name), options);
    return {
      info: { ...lock, nameBytes: lock.nameBytes.subarray(Buffer.byteLength(parseNamespace(parsed))) },
      sessions: await fetchMetadata(client, [...lock.holders, ...lock.queue, ...lock.past], options.timeoutMs),
    };
  });
  const withMetadata = <T extends SessionRef>(request: T): T & { readonly metadata: Metadata } => {
    return { ...request, metadata: sessions.get(request.session) ?? {} };
  };
  if (parsed.flag('json')) {
    const { holders, holding, kind, nameBytes, past, permits, queue, waiting } = info;
    const [jsonHolders, jsonQueue, jsonPast] = [
      holders.map(withMetadata),
      queue.map(withMetadata),
      past.map(withMetadata),
    ];
    const lock = { kind, ...jsonBytes('name', nameBytes), permits };
    printJson({ ...lock, holding, holders: jsonHolders, waiting, queue: jsonQueue, past: jsonPast });
    return exitCode.ok;
  }
  printInfo(info, (request) => formatMetadata(withMetadata(request).metadata));
  return exitCode.ok;
}

async function fetchMetadata(
  client: Client,
  requests: readonly SessionRef[],
  timeoutMs: number,
): Promise<ReadonlyMap<number, Metadata>> {
  const ids = [...new Set(requests.map(({ session }) => session))].slice(0, maxSessionLookups);
  const leases = await Promise.all(ids.map(async (id) => inspectLease(client, id, { timeoutMs })));
  return new Map(ids.map((id, i) => [id, leases[i]?.metadata ?? {}]));
}

function printInfo(
  { holders, kind, nameBytes, past, permits, queue }: LockInfo,
  formatClient: (request: SessionRef) => string,
): void {
  printLine(`${kind} ${formatKey(nameBytes)}${permits === null ? '' : `, ${permits} permits`}`);
  const rows: string[][] = [['', 'SESSION', 'MODE', 'FENCE', 'SINCE', '', 'CLIENT']];
  for (const holder of holders) {
    const state = holder.delayMs === null ? 'holds' : 'delayed';
    rows.push([
      state,
      `${holder.session}`,
      formatMode(holder),
      `${holder.fence}`,
      holder.since.toISOString(),
      '',
      formatClient(holder),
    ]);
  }
  for (const waiter of queue) {
    const priority = waiter.priority === 0 ? '' : `priority ${waiter.priority}`;
    rows.push([
      'waits',
      `${waiter.session}`,
      formatMode(waiter),
      '-',
      waiter.since.toISOString(),
      priority,
      formatClient(waiter),
    ]);
  }
  for (const hold of past) {
    const { end, fence, session, since, until } = hold;
    const ending = `${end} ${until.toISOString()}`;
    rows.push(['held', `${session}`, '', `${fence}`, since.toISOString(), ending, formatClient(hold)]);
  }
  if (rows.length === 1) printLine('no holders or waiters');
  else printTable(rows);
}

function formatMode({ count, mode }: LockRequestInfo): string {
  return mode === 'permits' ? `${count} permits` : mode;
}

export async function forceRelease(parsed: Arguments): Promise<number> {
  const name = expectArgument('lock', 'NAME --force', parsed);
  if (!parsed.flag('force')) {
    throw new UsageError('release requires --force, because it revokes a lock held by another client');
  }
  const explicitFence = parsed.number('fence', 1, Number.MAX_SAFE_INTEGER);
  const options = { kind: parseKind(parsed), timeoutMs: parseTimeout(parsed) };
  return withClient(parsed, async (client) => {
    const fences =
      explicitFence === undefined
        ? activeFences(await inspectLock(client, parseFullName(parsed, name), options))
        : [explicitFence];
    if (parsed.flag('all')) return revokeAll(parsed, client, name, fences, options);
    const [fence, ...otherFences] = fences;
    if (fence === undefined) return reportNotHeld(parsed, name, null);
    if (otherFences.length > 0) {
      const fenceList = fences.join(', ');
      throw new UsageError(`${name} has several holders (fences ${fenceList}): use --fence F or --all`);
    }
    const { revoked, delayMs } = await revokeOne(parsed, client, name, fence, options);
    if (!revoked) return reportNotHeld(parsed, name, fence);
    if (parsed.flag('json')) printJson({ ...toJsonNameFields(parsed, name), fence, revoked, delayMs });
    else printReleased(name, fence, delayMs);
    return exitCode.ok;
  });
}

type RevokeOptions = { readonly kind: Kind; readonly timeoutMs: number };

async function revokeOne(
  parsed: Arguments,
  client: Client,
  name: string,
  fence: number,
  options: RevokeOptions,
): ReturnType<typeof revokeLock> {
  return revokeLock(client, parseFullName(parsed, name), {
    ...options,
    fence,
    now: parsed.flag('now'),
    ...parseReason(parsed),
  });
}

/** Revokes by fence, so a client that acquires the lock in the meantime keeps it. */
async function revokeAll(
  parsed: Arguments,
  client: Client,
  name: string,
  fences: readonly number[],
  options: RevokeOptions,
): Promise<number> {
  const released: { readonly fence: number; readonly delayMs: number }[] = [];
  for (const fence of fences) {
    const { revoked, delayMs } = await revokeOne(parsed, client, name, fence, options);
    if (revoked) released.push({ fence, delayMs });
  }
  if (parsed.flag('json')) printJson({ ...toJsonNameFields(parsed, name), released });
  else for (const { delayMs, fence } of released) printReleased(name, fence, delayMs);
  if (released.length > 0) return exitCode.ok;
  printError(`conclave lock: ${name} is not held`);
  return exitCode.negative;
}

function printReleased(name: string, fence: number, delayMs: number): void {
  const when = delayMs === 0 ? 'now' : `in ${delayMs} ms`;
  printLine(`released ${name} (fence ${fence}), available ${when}`);
}

function activeFences({ holders }: LockInfo): number[] {
  return [...new Set(holders.filter(({ delayMs }) => delayMs === null).map(({ fence }) => fence))];
}

function reportNotHeld(parsed: Arguments, name: string, fence: number | null): number {
  if (parsed.flag('json')) printJson({ ...toJsonNameFields(parsed, name), fence, revoked: false, delayMs: 0 });
  printError(`conclave lock: ${name} is not held${fence === null ? '' : ` with fence ${fence}`}`);
  return exitCode.negative;
}
