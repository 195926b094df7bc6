// A change to the access rules releases no lock. This module lists the requests that it leaves behind, and ends them
// under `--now`. Waits are among those only before the cluster has reached level 3, or if they began again.

import { revokeLease } from '@conclave/client';
import {
  type AccessInfo,
  inspectLock,
  type LockListing,
  listLeases,
  listLocks,
  revokeLock,
  whoami,
} from '@conclave/client/admin';
import { type AccessRules, compileGrants, getAccessRules, perform } from '@conclave/client/internal';
import {
  type ClientFlags,
  type Connection,
  clientFlags,
  isAccessError,
  reason,
  type WriteConnection,
  withClient,
} from '../../client.ts';
import { type FlagTable, toggle } from '../../command-line/flag.ts';
import { NegativeResult } from '../../exit.ts';
import { formatKey, jsonBytes, printError, printJson, printLine, printTable, warnOnce } from '../../output.ts';

interface Revocation {
  /** The result of the change, under `--json` and as a line. */
  readonly data: object;
  readonly line: string;
  /** Lost credentials affect all of an owner's requests. Lost permissions affect those that no role allows anymore. */
  readonly lost: 'credentials' | 'permissions';
  /** Set if the change has no purpose while the access rules are not enforced. */
  readonly needsEnforcement?: boolean;
  readonly concerns: (owner: string, roles: readonly string[]) => boolean;
}

interface LockRequest extends Pick<LockListing, 'kind' | 'nameBytes'> {
  readonly owner: string;
  readonly session: number;
  readonly sequence: number;
  /** `null` while the request waits. */
  readonly fence: number | null;
}

const consequences: Readonly<Record<Revocation['lost'], string>> = {
  credentials: 'These end after their TTL, unless their client has other valid credentials:',
  permissions: 'These continue, although no role allows them. To end them, repeat the command with --now:',
};

interface RevocationFlags extends ClientFlags {
  readonly now: boolean;
  readonly reason: string | undefined;
}

/** The flags of a command that can take access away. */
export const revocationFlags: FlagTable<RevocationFlags> = {
  now: toggle('end the affected holds and waits at once; only fencing then protects the resources'),
  reason,
  ...clientFlags,
};

/** Connects and applies a change. Prints its result, followed by the lock requests that it affects. */
export async function revokeAccess(
  flags: RevocationFlags,
  change: (connection: WriteConnection) => Promise<Revocation>,
): Promise<void> {
  await withClient(flags, async (connection) => reportRevocation(flags, connection, await change(connection)));
}

async function reportRevocation(
  flags: RevocationFlags,
  connection: WriteConnection,
  revocation: Revocation,
): Promise<void> {
  const ended = flags.now;
  if (!flags.json) printLine(revocation.line);
  let isEnforced = true;
  const crowded: string[] = [];
  const find = async (): Promise<LockRequest[]> => {
    isEnforced = (await whoami(connection.client, connection.call)).mode === 'enforce';
    return isEnforced || revocation.lost === 'credentials'
      ? findAffected(connection, revocation, (lock) => crowded.push(lock))
      : [];
  };
  const requests = await find().catch((error: unknown) => {
    if (ended || !isAccessError(error)) throw error;
    printError('conclave: the change removed your own access, so the affected locks cannot be listed');
    return [];
  });
  if (ended) await end(connection, revocation, requests);
  if (flags.json) {
    const affected = requests.map(({ nameBytes, ...request }) => ({ ...jsonBytes('name', nameBytes), ...request }));
    printJson({ ...revocation.data, affected, ended });
  } else if (requests.length > 0) {
    printLine(ended ? 'Ended:' : consequences[revocation.lost]);
    const rows = requests.map(({ fence, kind, nameBytes, owner, session }) => [
      kind,
      formatKey(nameBytes),
      owner,
      session,
      fence === null ? 'waiting' : `held with fence ${fence}`,
    ]);
    printTable([['KIND', 'NAME', 'PRINCIPAL', 'SESSION', 'STATE'], ...rows], { hasHeader: true });
  }
  if (!isEnforced) reportUnenforced(flags, revocation);
  if (crowded.length === 0) return;
  const message = `the ${crowded[0]} has more holders or waiters than can be listed, so some may have been missed`;
  if (ended) throw new NegativeResult(`${message}. Repeat the command until it ends nothing more`);
  warnOnce(message);
}

function reportUnenforced({ now }: RevocationFlags, { lost, needsEnforcement }: Revocation): void {
  const explain = (effect: string): string =>
    `the access rules are not enforced, so ${effect} until you run \`conclave auth enforce\``;
  if (now && lost === 'permissions') throw new NegativeResult(explain('no hold was ended. Roles do not apply'));
  const message = explain('any client can read and write everything, even without credentials,');
  if (needsEnforcement === true) throw new NegativeResult(message);
  warnOnce(message);
}

/** Called with the kind and name of a lock that has more requests than `inspectLock` returns. */
type OnCrowded = (lock: string) => void;

async function findAffected(
  connection: Connection,
  { concerns, lost }: Revocation,
  onCrowded: OnCrowded,
): Promise<LockRequest[]> {
  const { call, client } = connection;
  const rules = await getAccessRules(client, call);
  const allowsByOwner = new Map<string, AccessInfo['allows']>();
  const affected: LockRequest[] = [];
  for await (const request of listRequests(connection, onCrowded)) {
    const { kind, nameBytes, owner } = request;
    const roles = possibleRoles(rules, owner);
    if (!concerns(owner, roles)) continue;
    const allows = allowsByOwner.getOrInsertComputed(owner, () =>
      compileGrants(rules.roles.flatMap(({ grants, name }) => (roles.includes(name) ? grants : []))),
    );
    if (lost === 'credentials' || !allows(`${kind}s hold`, nameBytes)) affected.push(request);
  }
  return affected;
}

/** The cluster does not store a workload's claims, so it may have any role that its issuer gives. */
function possibleRoles({ issuers, principals }: AccessRules, owner: string): readonly string[] {
  const issuer = issuers.find(({ name }) => owner.startsWith(`${name}/`));
  return issuer?.rules.flatMap(({ roles }) => roles) ?? principals.find(({ name }) => name === owner)?.roles ?? [];
}

async function* listRequests(connection: Connection, onCrowded: OnCrowded): AsyncGenerator<LockRequest> {
  for (const kind of ['lock', 'semaphore', 'election'] as const) {
    for await (const lock of listLocks(connection.client, { ...connection.call, kind }))
      yield* await requestsOf(connection, lock, onCrowded);
  }
}

async function requestsOf(
  { call, client }: Connection,
  lock: LockListing,
  onCrowded: OnCrowded,
): Promise<LockRequest[]> {
  const { holder, holding, kind, nameBytes, waiting } = lock;
  const isComplete = holder !== null && holding + waiting === 1;
  const info = isComplete
    ? { holders: [holder], holding, queue: [], waiting }
    : await inspectLock(client, nameBytes, { ...call, kind });
  const { holders, queue } = info;
  if (holders.length + queue.length < info.holding + info.waiting) onCrowded(`${kind} ${formatKey(nameBytes)}`);
  return [...holders, ...queue.map((waiter) => ({ ...waiter, fence: null }))].flatMap(
    ({ fence, owner, sequence, session }) =>
      owner === null ? [] : [{ kind, nameBytes, owner, session, sequence, fence }],
  );
}

/** Revokes sessions before holds, so that a freed lock does not pass to another affected request. */
async function end(
  { call, client, write }: WriteConnection,
  { concerns, lost }: Revocation,
  requests: readonly LockRequest[],
): Promise<void> {
  // Only its own session can cancel a wait.
  const sessions = new Set(requests.filter(({ fence }) => fence === null).map(({ session }) => session));
  if (lost === 'credentials') {
    for await (const { id, isSession, owner } of listLeases(client, call)) {
      if (isSession && owner !== null && concerns(owner, [])) sessions.add(id);
    }
  }
  for (const session of sessions) await revokeLease(client, session, write);
  for (const { fence, kind, nameBytes, sequence, session } of requests) {
    if (fence === null) continue;
    const options = { ...write, kind, holder: { session, sequence }, now: true };
    if ((await revokeLock(client, nameBytes, { ...options, fence })).revoked) continue;
    // A downgrade changes the fence and needs no permission. It cannot be repeated, because an upgrade needs one.
    const { request } = await perform(client, { type: 'lockRequest', session, sequence }, call);
    if (request?.state === 'held') await revokeLock(client, nameBytes, { ...options, fence: request.fence });
  }
}
