// Requests sent as fast as members read them.
import { limits, type MemberMessage, type Mutation, type Put, rangeQuery, wireLimits } from '@conclave/protocol';
import type { Attack, Target } from '../attack.ts';
import { encodeFrame, type Request, useConnections } from '../raw-connection.ts';
import { mutate } from './mutation.ts';

/** Repeatedly sends one frame of requests and discards all responses but the first. */
async function flood(
  target: Target,
  connections: number,
  requests: readonly Request[],
  expected: MemberMessage['type'] = 'result',
): Promise<void> {
  const frame = encodeFrame(...requests);
  await useConnections(target, connections, async (connection) => {
    connection.expect(expected, 'discard');
    await connection.flood(frame, () => target.count('requests', requests.length));
  });
}

function repeatMutation(count: number, operation: Mutation): readonly Request[] {
  return Array.from({ length: count }, (_, index) => mutate(index + 1, { by: 'none' }, operation));
}

function buildPut(valueBytes: number, key = 'hostile'): Put {
  const value = Buffer.alloc(valueBytes);
  return { type: 'put', key: Buffer.from(key), value, lease: null, returnPrevious: false };
}

export const smallWrites: Attack = {
  name: 'small-writes',
  summary: 'sends frames of 1,024 small writes as fast as possible on 20 connections to each member',
  evidence: [{ received: 'result' }],
  run: async (target) => flood(target, 20, repeatMutation(wireLimits.maxFrameMessages, buildPut(1))),
};

export const largeWrites: Attack = {
  name: 'large-writes',
  summary: 'writes values of 1.5 MiB as fast as possible on 8 connections to each member',
  evidence: [{ received: 'result' }],
  run: async (target) => flood(target, 8, repeatMutation(1, buildPut(limits.maxValueBytes))),
};

export const expensiveTransactions: Attack = {
  name: 'expensive-transactions',
  summary: 'sends transactions that count all keys 1,000 times each, on 2 connections to each member',
  evidence: [{ received: 'result' }],
  run: async (target) => {
    const count = rangeQuery({ key: new Uint8Array(), end: new Uint8Array() }, { countOnly: true });
    const counts = Array.from({ length: 1_000 }, () => count);
    await flood(target, 2, repeatMutation(20, { type: 'txn', compares: [], then: [buildPut(1), ...counts], else: [] }));
  },
};

export const shiftedReads: Attack = {
  name: 'shifted-reads',
  summary: 'sends transactions that read one byte when they arrive, and 1 MB when they are applied',
  evidence: [{ received: 'result' }],
  run: async (target) => {
    const [small, large] = [buildPut(1, 'shifted/1'), buildPut(1_000_000, 'shifted/2')];
    const readFirst = rangeQuery({ key: small.key, end: Buffer.from('shifted0') }, { limit: 1 });
    const read: Mutation = { type: 'txn', compares: [], then: [buildPut(1), readFirst], else: [] };
    const uncover: Mutation = { type: 'delete', range: { key: small.key, end: null }, returnPrevious: false };
    const operations = [large, uncover, ...Array.from({ length: 200 }, () => read), small];
    const requests = operations.map((operation, index) => mutate(index + 1, { by: 'none' }, operation));
    await flood(target, 4, requests);
  },
};

/** Leases that were never granted. */
const unknownLeases = Array.from({ length: wireLimits.maxLeasesPerKeepalive }, (_, index) => 2 ** 40 + index);

export const keepaliveFlood: Attack = {
  name: 'keepalives',
  summary: 'renews 200,000 unknown leases with each frame of 2 MB, on 4 connections to each member',
  evidence: [{ received: 'keepaliveResponse' }],
  run: async (target) => {
    const requests = Array.from(
      { length: 200 },
      (_, index): Request => ({ type: 'keepalive', id: index + 1, leases: unknownLeases, holds: [] }),
    );
    await flood(target, 4, requests, 'keepaliveResponse');
  },
};

export const leaseTimes: Attack = {
  name: 'lease-times',
  summary: 'requests the remaining time of 1,024 leases as fast as possible on 8 connections to each member',
  evidence: [{ received: 'leaseTimesResponse' }],
  run: async (target) => flood(target, 8, [{ type: 'leaseTimes', id: 1, leases: unknownLeases }], 'leaseTimesResponse'),
};
