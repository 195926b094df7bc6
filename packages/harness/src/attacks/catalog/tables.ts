// Attacks that fill the replicated tables that all clients share.
import { randomBytes } from 'node:crypto';
import {
  decodeResult,
  encodeMetadata,
  type Identity,
  type LockAcquire,
  limits,
  type Put,
  wireLimits,
} from '@conclave/protocol';
import type { Attack, Target } from '../attack.ts';
import { RawConnection, type Request, useConnections, waitForClose } from '../raw-connection.ts';
import { mutate } from './mutation.ts';

/** Sends requests in one frame and counts the outcomes. Returns true if none was accepted. */
async function send(
  target: Target,
  connection: RawConnection,
  label: string,
  requests: readonly Request[],
): Promise<boolean> {
  let accepted = 0;
  for (const response of await connection.request(requests)) {
    if (response.type === 'error') target.count(`${label} refused: ${response.error.code}`);
    else accepted++;
  }
  target.count(label, accepted);
  return accepted === 0;
}

/** Sends requests on 4 connections per member until a whole frame is rejected, then keeps the connections open. */
export async function fill(target: Target, label: string, requests: () => readonly Request[]): Promise<void> {
  await useConnections(target, 4, async (connection) => {
    while (!connection.socket.destroyed && !(await send(target, connection, label, requests())));
  });
}

export function buildFrame(
  request: (id: number) => Request,
  count: number = wireLimits.maxFrameMessages,
): readonly Request[] {
  return Array.from({ length: count }, (_, index) => request(index + 1));
}

export const smallPut: Put = {
  type: 'put',
  key: Buffer.from('hostile'),
  value: Buffer.alloc(1),
  lease: null,
  returnPrevious: false,
};

export const idempotencyKeys: Attack = {
  name: 'idempotency-keys',
  summary: 'writes with a new idempotency key each time until the cluster refuses it',
  evidence: [{ received: 'writes', times: 1_024 }],
  run: async (target) => {
    await fill(target, 'writes', () => buildFrame((id) => mutate(id, { by: 'key', key: randomBytes(16) }, smallPut)));
  },
};

/** Tries to evade per-client limits by opening a new connection for each write. */
export const keysOfShortConnections: Attack = {
  name: 'keys-of-short-connections',
  summary: 'writes once with a new idempotency key on each of many short connections',
  evidence: [{ received: 'writes', times: 100 }],
  run: async (target) =>
    useConnections(target, 20, async (connection) => {
      await send(target, connection, 'writes', [mutate(1, { by: 'key', key: randomBytes(16) }, smallPut)]);
      connection.socket.destroy();
    }),
};

export const leases: Attack = {
  name: 'leases',
  summary: 'grants leases until the cluster refuses them',
  evidence: [{ gauge: 'conclave_leases', reaches: 1_024 }],
  run: async (target) => {
    const grant = { type: 'leaseGrant', ttlMs: limits.maxLeaseTtlMs } as const;
    await fill(target, 'leases', () => buildFrame((id) => mutate(id, { by: 'none' }, grant)));
  },
};

function sessionOpen(id: number, metadata: Readonly<Record<string, string>> = {}): Request {
  const secret = randomBytes(wireLimits.sessionSecretBytes);
  return { type: 'sessionOpen', id, ttlMs: limits.maxTtlMs, secret, metadata: encodeMetadata(metadata) };
}

export const sessions: Attack = {
  name: 'sessions',
  summary: 'opens sessions with 1 kB of metadata each until the cluster refuses them',
  evidence: [{ gauge: 'conclave_sessions', reaches: 256 }],
  run: async (target) => {
    const metadata = { host: 'x'.repeat(1_000) };
    await useConnections(target, 4, async (connection) => {
      const requests = buildFrame((id) => sessionOpen(id, metadata), wireLimits.maxSessionsPerConnection);
      const isFull = await send(target, connection, 'sessions', requests);
      // This connection has reached its session limit. The sessions outlive it, so continue on a new one.
      if (!isFull) connection.socket.destroy();
    });
  },
};

function acquire(names: readonly string[]): LockAcquire {
  return {
    type: 'lockAcquire',
    claims: names.map((name) => ({ mode: 'exclusive', name: { kind: 'lock', name: Buffer.from(name) } })),
    wait: true,
    value: null,
    lockDelayMs: 0,
    heldLocks: [],
    priority: 0,
  };
}

/** Requests locks with `sessionCount` sessions, `count` in each frame, until the cluster rejects a whole frame. */
async function waitForLocks(
  target: Target,
  sessionCount: number,
  namesOf: (sequence: number, session: number) => string[],
  count: number = limits.maxSessionWindow,
): Promise<void> {
  const runConnection = async (port: number): Promise<void> => {
    const connection = await RawConnection.open(target, port);
    const [response] = (await connection?.request([sessionOpen(1)])) ?? [];
    if (connection === null || response?.type !== 'result') return;
    const result = decodeResult(response.result);
    if (result.type !== 'sessionOpen') return;
    const { session } = result;
    let acknowledgedBelow = 1;
    const next = (): readonly Request[] => {
      const first = acknowledgedBelow;
      acknowledgedBelow += count;
      return buildFrame((id) => {
        const sequence = first + id - 1;
        const identity: Identity = { by: 'session', session, sequence, acknowledgedBelow: first, epoch: 0 };
        return mutate(id, identity, acquire(namesOf(sequence, session)));
      }, count);
    };
    while (!connection.socket.destroyed && !(await send(target, connection, 'lock requests', next())));
    await waitForClose(connection.socket);
  };
  const portOf = (index: number): number => target.members[index % target.members.length]?.clientPort ?? 0;
  await Promise.all(Array.from({ length: sessionCount }, async (_, index) => runConnection(portOf(index))));
}

export const lockRequests: Attack = {
  name: 'lock-requests',
  summary: 'waits for locks that it holds itself, with 26 sessions, until the cluster refuses more requests',
  evidence: [{ received: 'lock requests', times: 1_024 }],
  run: async (target) => waitForLocks(target, 26, (sequence) => [`hostile/${sequence % 16}`]),
};

export const hoardedLocks: Attack = {
  name: 'hoarded-locks',
  summary: 'takes the longest lists of free locks, with 90 sessions, until the cluster refuses more',
  evidence: [{ received: 'lock requests refused: NO_SPACE' }],
  run: async (target) => {
    const namesOf = (sequence: number, session: number): string[] =>
      Array.from({ length: limits.maxLockClaims }, (_, claim) => `hostile/${session}/${sequence}/${claim}`);
    await waitForLocks(target, 90, namesOf, 1);
  },
};

export const crowdedLock: Attack = {
  name: 'crowded-lock',
  summary: 'fills the queue of a lock that others want',
  evidence: [{ received: 'lock requests refused: LIMIT_EXCEEDED' }],
  run: async (target) => waitForLocks(target, 4, () => ['crowded']),
};
