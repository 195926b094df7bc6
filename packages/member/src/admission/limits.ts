// The limits of admission control. docs/internals/overload.md explains how they work together.
import { wireLimits } from '@conclave/protocol';
import { defaultTuning } from '../tuning.ts';
import type { PoolLimits } from './pool.ts';

export const admissionLimits = {
  /** Time for client work in one turn of the event loop. Raft and the peer connections get the time in between. */
  turnMs: 2,
  /** Time for which a task runs while others are waiting. */
  quantumMs: 0.25,
  /** Work up to this size is interactive, and each connection can always hold this much of a pool of memory. */
  smallBytes: 8_192,
  /** Share of the event loop for new connections on the client port. The peer port gets half as much. */
  connectShare: 0.5,
  /** Interval at which tasks are retried once their class has used up its share. */
  retryMs: 10,
  /** The longest turn for interactive tasks, which get as much time as the rest of the event loop took. */
  maxOvertimeMs: 100,

  /** The welcome announces this window and `windowRequests`. The member enforces only the memory of both together. */
  windowBytes: 8_388_608,
  /** Memory of a pending request, apart from its encoded size. */
  requestOverheadBytes: 1_024,
  /**
   * Most that one write takes from its pool. It fills a client's share, so such writes go one at a time. With more, it
   * would keep the writes of other clients out of the log.
   */
  maxWriteUs: 60_000,
  /** Least that a review takes from its pool, so that at most 256 wait. */
  minReviewBytes: 65_536,
} as const;

/** Memory budgets in bytes: 512 MiB, 2 GiB and 4 GiB. With more, the pools could outgrow the heap of V8. */
export const memoryBudgets = { min: 536_870_912, default: 2_147_483_648, max: 4_294_967_296 } as const;

/** Memory to plan for one connection: its socket, its TLS state and a few small requests. */
export const connectionBytes = 102_400;
/** Memory for Node.js, LevelDB, the caches and their garbage, whatever the state and the connections take: 384 MiB. */
export const baselineBytes = 402_653_184;

/** Returns how many client connections fit into a memory budget. */
export function connectionsWithin(budgetBytes: number): number {
  return Math.floor((budgetBytes - baselineBytes) / connectionBytes);
}

/**
 * Returns the limits of all pools. The pools of memory take 17/32 of the budget together, and another 5/16 with
 * `--etcd`. With Node.js, the connections and the state, that is more than the budget, because no ordinary load reaches
 * every limit. The `MemoryController` keeps the sum within it.
 */
export function poolLimits(budgetBytes: number, tuning = defaultTuning): Readonly<Record<PoolName, PoolLimits>> {
  const { requestOverheadBytes, smallBytes, windowBytes } = admissionLimits;
  const memory = (share: number): PoolLimits => ({ total: budgetBytes * share, guaranteed: smallBytes });
  const handshakes = { total: 16 };
  return {
    input: memory(1 / 8),
    uploads: memory(1 / 16),
    requests: { ...memory(1 / 32), perAccount: windowBytes + tuning.windowRequests * requestOverheadBytes },
    output: { ...memory(1 / 8), perAccount: wireLimits.maxClientFrameBytes },
    // A watch cannot wait for room, so each connection is guaranteed more: about 40 watches with the default budget.
    watches: { ...memory(1 / 8), guaranteed: budgetBytes / 32_768 },
    tlsBuffers: { total: budgetBytes / 16, isStrict: true },
    calls: memory(1 / 8),
    lists: { ...memory(3 / 16), isStrict: true },
    writes: { total: tuning.writePoolUs },
    reviews: { total: 16_777_216 },
    emergencyReviews: { total: 16_777_216 },
    clientHandshakes: handshakes,
    peerHandshakes: handshakes,
    jwts: { total: 2_048 },
    signatures: { total: 32 },
  };
}

export type PoolName =
  /** Bytes that were read from sockets and not handled yet. They cannot wait, so an excess closes connections. */
  | 'input'
  /** Bytes that are reserved for large messages and HTTP bodies while they arrive. */
  | 'uploads'
  /** Bytes of pending requests. */
  | 'requests'
  /** Bytes of responses and events, from when they are produced until the socket has sent them. */
  | 'output'
  /** Bytes of watches and their selectors. */
  | 'watches'
  /** Bytes that TLS keeps for connections that encrypt many records at once. Without room, they write more slowly. */
  | 'tlsBuffers'
  /** Bytes of etcd calls and their requests. Without room, a call fails. */
  | 'calls'
  /** Bytes of etcd responses that are collected from pages, until they have been sent. */
  | 'lists'
  /** Estimated microseconds of work for the writes in flight. */
  | 'writes'
  /** Bytes of the configuration changes that are being reviewed, and of the stored values that they depend on. */
  | 'reviews'
  /** The same for rollbacks and forced changes, which must pass a flood of other changes. */
  | 'emergencyReviews'
  /** TLS handshakes that are about to start. They are few, so that the running ones finish in time. */
  | 'clientHandshakes'
  | 'peerHandshakes'
  /** JWTs that wait for their issuer's keys, or for a check. A member checks them all in less than a second. */
  | 'jwts'
  /** Signature checks in the thread pool, which also syncs the log. */
  | 'signatures';
