import { commit } from './apply/commit.ts';
import { Draft } from './apply/draft.ts';
import { revisionsPerIncarnation } from './bounds.ts';
import { invariant } from './damage.ts';
import { endLease } from './leases/lease-end.ts';
import { endDelay, grantWaiting, leaveQueue, locksOf } from './locks/grant.ts';
import { RetentionRecord } from './retention/retention-record.ts';
import { unknownClient } from './shares.ts';
import type { State } from './state.ts';

/**
 * Turns a restored backup into the state of a new cluster. All sessions and leases end. The revision, and therefore
 * every new fence, jumps past anything that an earlier incarnation can have issued. Old history becomes compacted, so
 * that no watch resumes across the restore.
 */
export function reincarnate(state: State, wallTimeMs: number, incarnation: number): void {
  const { counters } = state;
  invariant(incarnation > counters.incarnation, `incarnation ${incarnation} after ${counters.incarnation}`);
  const waiting = [...state.leases.values()].flatMap(({ session }) =>
    [...(session?.requests.values() ?? [])].filter(({ isWaiting }) => isWaiting),
  );
  for (const request of waiting) leaveQueue(state, request);
  // The queues are empty, so this only removes locks without holders.
  grantWaiting(state, draftOf(state, wallTimeMs), waiting.flatMap(locksOf));
  for (const lease of state.leases.values()) {
    const draft = draftOf(state, wallTimeMs);
    endLease(state, draft, lease, 'closed');
    commit(state, draft);
  }
  for (const request of state.delayed.values()) endDelay(state, draftOf(state, wallTimeMs), request);
  const never = Number.POSITIVE_INFINITY;
  for (let key = state.keyed.takeExpired(never); key !== null; key = state.keyed.takeExpired(never))
    state.ledger.drop(key);
  for (const past of state.past.values()) {
    state.past.remove(past);
    state.ledger.drop(past);
  }
  forgetMembers(state);
  // Retention rules are reset like the other cluster settings.
  state.ledger.drop(state.retention);
  Object.assign(state.retention, new RetentionRecord());
  state.timeline.prepend(state.longerTimeline);
  counters.revision += revisionsPerIncarnation * (incarnation - counters.incarnation);
  // A lease ID that a client got from the old cluster must not match a new lease.
  counters.nextLease += revisionsPerIncarnation * (incarnation - counters.incarnation);
  counters.compacted = counters.revision;
  counters.incarnation = incarnation;
}

/** The new cluster's first leader records its own founding members. */
function forgetMembers({ cluster, ledger, members }: State): void {
  for (const record of members.values()) ledger.drop(record);
  members.clear();
  ledger.drop(cluster);
  Object.assign(cluster, { nextMember: 0, leaseReads: false, level: 1, changedAt: 0 });
}

function draftOf(state: State, wallTimeMs: number): Draft {
  return new Draft(0, 0, wallTimeMs, null, 'restore', state.counters.revision + 1, null, 0, unknownClient);
}
