import { restoredRules } from './access/rules.ts';
import { commitRevision } from './apply.ts';
import { ApplyContext } from './apply-context.ts';
import { revisionsPerIncarnation, unknownFlow } from './bounds.ts';
import { invariant } from './errors.ts';
import { retainAcrossRestore } from './keys/retention.ts';
import { cancelWaiting, endDelay, grantWaiting, locksOf } from './locks/grant.ts';
import { ClusterRecord } from './members.ts';
import { RepairRecord } from './repair.ts';
import { evictExpired } from './sessions/idempotency-keys.ts';
import { endLease } from './sessions/session-expiry.ts';
import type { State } from './state.ts';

/** Returns the change for `StateMachine.bypassLog` that turns a restored backup into the state of a new cluster. */
export function reincarnation(
  wallTimeMs: number,
  incarnation: number,
  { revokeTokens = false }: { revokeTokens?: boolean } = {},
): (state: State) => void {
  return (state) => reincarnate(state, wallTimeMs, incarnation, revokeTokens);
}

/**
 * Turns a restored backup into the state of a new cluster. All sessions and leases end. The revision, and therefore
 * every new fence, jumps past anything that an earlier incarnation can have issued. Old history becomes compacted, so
 * that no watch resumes across the restore. Extended history stays readable, so that documents can be rolled back. The
 * level, the access rules, their mode, the namespaces, the quotas, the retention rules, the lost holds and the episodes
 * of contention are kept.
 */
function reincarnate(state: State, wallTimeMs: number, incarnation: number, revokeTokens: boolean): void {
  const { counters } = state;
  invariant(incarnation > counters.incarnation, `incarnation ${incarnation} cannot follow ${counters.incarnation}`);
  const backupRevision = counters.revision;
  const waiting = [...state.leases.values()].flatMap(({ session }) =>
    [...(session?.requests.values() ?? [])].filter(({ isWaiting }) => isWaiting),
  );
  for (const request of waiting) cancelWaiting(state, request);
  // The queues are empty, so this only removes locks without holders.
  grantWaiting(state, createContext(state, wallTimeMs), waiting.flatMap(locksOf));
  for (const lease of state.leases.values()) {
    const context = createContext(state, wallTimeMs);
    endLease(state, context, lease, 'closed');
    commitRevision(state, context);
  }
  for (const request of state.delayed.values()) endDelay(state, createContext(state, wallTimeMs), request);
  evictExpired(state, Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY);
  clearMembers(state);
  const rules = restoredRules(state.rules.current, revokeTokens);
  if (rules !== state.rules.current) state.tracker.markDirty(state.rules);
  state.rules.current = rules;
  counters.revision += revisionsPerIncarnation * (incarnation - counters.incarnation);
  // A lease ID that a client got from the old cluster must not match a new lease.
  counters.nextLease += revisionsPerIncarnation * (incarnation - counters.incarnation);
  retainAcrossRestore(state, backupRevision);
  counters.incarnation = incarnation;
}

/** The new cluster's first leader records its own founding members. */
function clearMembers({ cluster, incidents, members, repair, tracker }: State): void {
  for (const record of incidents.values()) tracker.markDeleted(record);
  incidents.clear();
  for (const record of members.values()) tracker.markDeleted(record);
  members.clear();
  tracker.markDeleted(cluster);
  Object.assign(cluster, new ClusterRecord());
  tracker.markDeleted(repair);
  Object.assign(repair, new RepairRecord());
}

function createContext(state: State, wallTimeMs: number): ApplyContext {
  return new ApplyContext(0, 0, wallTimeMs, null, 'restore', state.counters.revision + 1, null, 0, unknownFlow);
}
