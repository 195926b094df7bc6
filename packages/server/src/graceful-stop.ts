import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { type Member, type MemberId, TransferError } from '@conclave/member';
import type { Logger } from 'pino';
import { bounds } from './bounds.ts';

type StoppingMember = Pick<Member, 'announceStop' | 'drain' | 'isStopping' | 'raft' | 'transferLeadership'>;

export interface GracefulStopOptions {
  /** Whether this member is connected to a peer. */
  readonly isConnected: (peer: MemberId) => boolean;
  readonly log: Pick<Logger, 'info'>;
  readonly majorityWaitMs?: number;
  readonly transferTimeoutMs?: number;
}

/**
 * Prepares a member for an orderly stop, so that clients hardly notice it. Never rejects.
 *
 * 1. If the cluster would lose its majority, waits for another member to come back. In a rolling restart, the previous
 *    member may still be starting.
 * 2. If this member leads, transfers leadership.
 * 3. If it has many clients, passes them on gradually.
 *
 * The first two steps have a timeout, because the other members may never return. The last gets the time that they
 * have left over. The whole stop thus fits into the 10 seconds that Docker allows by default.
 */
export async function prepareToStop(
  member: StoppingMember,
  {
    transferTimeoutMs = bounds.transferTimeoutMs,
    isConnected,
    log,
    majorityWaitMs = bounds.majorityWaitMs,
  }: GracefulStopOptions,
): Promise<void> {
  const deadlineMs = performance.now() + majorityWaitMs + transferTimeoutMs;
  const isStaying = (peer: MemberId): boolean => isConnected(peer) && !member.isStopping(peer);
  member.announceStop();
  if (isMajorityLostWithout(member, isStaying)) {
    log.info(
      { upToMs: majorityWaitMs },
      'waiting for another member before stopping: without this one the cluster has no majority',
    );
    await waitUntil(() => !isMajorityLostWithout(member, isStaying), majorityWaitMs);
  }
  await transferLeadership(member, transferTimeoutMs);
  await member.drain(deadlineMs - performance.now());
}

/** Returns whether stopping now would lose a majority that one returning peer could preserve. */
function isMajorityLostWithout(
  { raft: { configuration, id } }: StoppingMember,
  isStaying: (peer: MemberId) => boolean,
): boolean {
  const { voters } = configuration;
  if (!voters.includes(id)) return false;
  const majority = Math.floor(voters.length / 2) + 1;
  const others = voters.filter((voter) => voter !== id);
  return others.length >= majority && others.filter(isStaying).length === majority - 1;
}

async function transferLeadership(member: StoppingMember, timeoutMs: number): Promise<void> {
  const timeout = new AbortController();
  const timer = setTimeout(() => timeout.abort(), timeoutMs);
  const expired = once(timeout.signal, 'abort');
  while (member.raft.role === 'leader' && !timeout.signal.aborted) {
    const transferred = member.transferLeadership(null, 'shutdown');
    const failure = await Promise.race([expired, transferred]).catch((error: unknown) => error);
    // A member that has just come back needs a moment to catch up.
    if (!(failure instanceof TransferError) || !transientFailures.has(failure.reason)) break;
    await sleep(bounds.stopPollMs);
  }
  clearTimeout(timer);
}

const transientFailures: ReadonlySet<TransferError['reason']> = new Set([
  'target-behind',
  'target-unreachable',
  'transferring',
]);

async function waitUntil(condition: () => boolean, timeoutMs: number): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  while (!condition() && performance.now() < deadlineMs) await sleep(bounds.stopPollMs);
}
