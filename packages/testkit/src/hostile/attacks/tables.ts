// Floods of what the cluster remembers in tables that all clients share.
import { randomBytes } from 'node:crypto';
import { decodeResult, type Identity, type LockAcquire, limits, type Mutation, wireLimits } from '@conclave/protocol';
import type { Attack, Target } from '../attack.ts';
import { closed, RawConnection, type Request, useConnections } from '../raw-connection.ts';
import { mutate } from './mutation.ts';

/** Sends requests in one frame, and counts what became of them. Resolves to whether the cluster refused them all. */
async function send(
  target: Target,
  connection: RawConnection,
  what: string,
  requests: readonly Request[],
): Promise<boolean> {
  let taken = 0;
  for (const answer of await connection.ask(requests)) {
    if (answer.type === 'error') target.count(`${what} refused: ${answer.error.code}`);
    else taken++;
  }
  target.count(what, taken);
  return taken === 0;
}

/**
 * Sends frames of requests on 4 connections to each member until the cluster refuses a whole frame, and keeps them
 * open.
 */
async function fill(target: Target, what: string, requests: () => readonly Request[]): Promise<void> {
  await useConnections(target, 4, async (connection) => {
    while (!connection.socket.destroyed && !(await send(target, connection, what, requests())));
  });
}

function frameOf(request: (id: number) => Request, count: number = wireLimits.maxFrameMessages): readonly Request[] {
  return Array.from({ length: count }, (_, at) => request(at + 1));
}

const smallPut: Mutation = {
  type: 'put',
  key: Buffer.from('hostile'),
  value: Buffer.alloc(1),
  lease: null,
  returnPrevious: false,
};

export const idempotencyKeys: Attack = {
  name: 'idempotency-keys',
  summary: 'writes with a new idempotency key each time until the cluster refuses it',
  run: async (target) => {
    await fill(target, 'writes', () => frameOf((id) => mutate(id, { by: 'key', key: randomBytes(16) }, smallPut)));
  },
};

/** For limits that treat each connection of an address as a client of its own. */
export const keysOfShortConnections: Attack = {
  name: 'keys-of-short-connections',
  summary: 'writes once with a new idempotency key on each of many short connections',
  run: async (target) =>
    useConnections(target, 20, async (connection) => {
      await send(target, connection, 'writes', [mutate(1, { by: 'key', key: randomBytes(16) }, smallPut)]);
      connection.socket.destroy();
    }),
};

export const leases: Attack = {
  name: 'leases',
  summary: 'grants leases until the cluster refuses them',
  run: async (target) => {
    const grant = { type: 'leaseGrant', ttlMs: limits.maxTtlMs } as const;
    await fill(target, 'leases', () => frameOf((id) => mutate(id, { by: 'none' }, grant)));
  },
};

function sessionOpen(id: number, metadata: Readonly<Record<string, string>> = {}): Request {
  const secret = randomBytes(wireLimits.sessionSecretBytes);
  return { type: 'sessionOpen', id, ttlMs: limits.maxTtlMs, secret, metadata };
}

export const sessions: Attack = {
  name: 'sessions',
  summary: 'opens sessions with 1 kB of metadata each until the cluster refuses them',
  run: async (target) => {
    const metadata = { host: 'x'.repeat(1_000) };
    await useConnections(target, 4, async (connection) => {
      const requests = frameOf((id) => sessionOpen(id, metadata), wireLimits.maxSessionsPerConnection);
      const isFull = await send(target, connection, 'sessions', requests);
      // A connection carries no more sessions. They live on without it.
      if (!isFull) connection.socket.destroy();
    });
  },
};

function acquire(name: string): LockAcquire {
  return {
    type: 'lockAcquire',
    claims: [{ mode: 'exclusive', name: { kind: 'lock', name: Buffer.from(name) } }],
    wait: true,
    value: null,
    lockDelayMs: 0,
    heldLocks: [],
    priority: 0,
  };
}

/** Requests locks with `sessionCount` sessions until the cluster refuses a whole frame. */
async function waitForLocks(target: Target, sessionCount: number, nameOf: (sequence: number) => string): Promise<void> {
  const one = async (port: number): Promise<void> => {
    const connection = await RawConnection.open(target, port);
    const [answer] = (await connection?.ask([sessionOpen(1)])) ?? [];
    if (connection === null || answer?.type !== 'result') return;
    const result = decodeResult(answer.result);
    if (result.type !== 'sessionOpen') return;
    const { session } = result;
    let acknowledgedBelow = 1;
    const next = (): readonly Request[] => {
      const first = acknowledgedBelow;
      acknowledgedBelow += limits.maxSessionWindow;
      return frameOf((id) => {
        const sequence = first + id - 1;
        const identity: Identity = { by: 'session', session, sequence, acknowledgedBelow: first, epoch: 0 };
        return mutate(id, identity, acquire(nameOf(sequence)));
      }, limits.maxSessionWindow);
    };
    while (!connection.socket.destroyed && !(await send(target, connection, 'lock requests', next())));
    await closed(connection.socket);
  };
  const portOf = (at: number): number => target.members[at % target.members.length]?.clientPort ?? 0;
  await Promise.all(Array.from({ length: sessionCount }, async (_, at) => one(portOf(at))));
}

export const lockRequests: Attack = {
  name: 'lock-requests',
  summary: 'waits for locks that it holds itself, with 26 sessions, until the cluster refuses more requests',
  run: async (target) => waitForLocks(target, 26, (sequence) => `hostile/${sequence % 16}`),
};

export const crowdedLock: Attack = {
  name: 'crowded-lock',
  summary: 'fills the queue of a lock that others want',
  run: async (target) => waitForLocks(target, 4, () => 'crowded'),
};
