import type { Query, Result, Revision, Txn } from '@conclave/protocol';
import { queryHistoryInSteps } from './keys/history.ts';
import { queryTxnInSteps } from './keys/operations.ts';
import { queryRange, queryRangeInSteps } from './keys/range.ts';
import { listLostHolds } from './locks/lost-holds.ts';
import { listLocks, queryLock, queryLockRequest } from './locks/queries.ts';
import { listMembers } from './members.ts';
import { listNamespaces } from './quotas/namespaces.ts';
import { queryQuotas } from './quotas/operations.ts';
import { listLeasesInSteps, queryLease, queryLeaseKeys } from './sessions/operations.ts';
import type { State } from './state.ts';
import { runToCompletion, type Steps } from './steps.ts';

/** Runs a query against the current state. Throws `ProtocolError`. */
export function runQuery(state: State, query: Query | Txn): Result {
  // Most queries read one key, so avoid the generator for ranges.
  return query.type === 'range' ? queryRange(state, query) : runToCompletion(runQueryInSteps(state, query));
}

/** Incremental `runQuery`. Entries may be applied between steps, so use `readInSteps`. */
export function* runQueryInSteps(state: State, query: Query | Txn): Steps<Result> {
  switch (query.type) {
    case 'range':
      return yield* queryRangeInSteps(state, query);
    case 'history':
      return yield* queryHistoryInSteps(state, query);
    case 'txn':
      return yield* queryTxnInSteps(state, query);
    case 'leases':
      return yield* listLeasesInSteps(state, query);
    case 'lease':
      return queryLease(state, query);
    case 'leaseKeys':
      return queryLeaseKeys(state, query);
    case 'lock':
      return queryLock(state, query);
    case 'lockRequest':
      return queryLockRequest(state, query);
    case 'locks':
      return listLocks(state, query);
    case 'lostHolds':
      return listLostHolds(state, query);
    case 'rules':
      return state.rules.current.listing;
    case 'quotas':
      return queryQuotas(state, query);
    case 'namespaces':
      return listNamespaces(state);
    case 'namespacesInUse':
      return yield* state.keys.namespaces.listInSteps(query);
    case 'members':
      return listMembers(state);
  }
}

/** Returns the oldest revision whose versions `query` reads. */
export function oldestRead({ counters }: State, query: Query | Txn): Revision {
  // A history query may read every retained version.
  if (query.type === 'history') return 0;
  return (query.type === 'range' ? query.revision : null) ?? counters.revision;
}
