// Dispatches operations in the reference model, and implements the key and lease operations.
import { type Compare, type Operation, ProtocolError, type Result, type Txn } from '@conclave/protocol';
import { currentSession, endRequests, findHolds, requireSession, runLockOperation } from './model-locks.ts';
import { runMemberOperation } from './model-members.ts';
import type { ModelState } from './model-state.ts';
import { compareKey, find, inRange, readModel } from './model-store.ts';
import { hex } from './plain.ts';

export function runInModel(model: ModelState, operation: Operation): Result | null {
  switch (operation.type) {
    case 'put': {
      checkLeaseExists(model, operation.lease);
      const previous = operation.returnPrevious ? find(model.entries, operation.key) : null;
      model.write(operation.key, operation.value, operation.lease, false);
      return { type: 'put', revision: model.currentRevision, previous };
    }
    case 'delete': {
      const matching = model.entries.filter(({ key }) => inRange(operation.range, key));
      for (const { key } of matching) model.remove(key, 'delete');
      const previous = operation.returnPrevious ? matching : [];
      return { type: 'delete', revision: model.currentRevision, deleted: matching.length, previous };
    }
    case 'txn':
      return runTxn(model, operation);
    case 'leaseGrant':
      model.leases = [
        ...model.leases,
        { id: model.nextLease, ttlMs: operation.ttlMs, remainingMs: null, session: null },
      ];
      return { type: 'leaseGrant', lease: model.nextLease++, ttlMs: operation.ttlMs };
    case 'sessionOpen': {
      const secret = hex(operation.secretHash);
      const existing = model.leases.find((lease) => lease.session?.secret === secret);
      model.isDuplicate = existing !== undefined;
      if (existing !== undefined) return { type: 'sessionOpen', session: existing.id, ttlMs: existing.ttlMs };
      const session = { secret, acknowledgedBelow: 1, epoch: 0, metadata: operation.metadata, responses: new Map() };
      model.leases = [...model.leases, { id: model.nextLease, ttlMs: operation.ttlMs, remainingMs: null, session }];
      return { type: 'sessionOpen', session: model.nextLease++, ttlMs: operation.ttlMs };
    }
    case 'sessionAttach': {
      const sessions = operation.sessions.map(({ epoch, secretHash, session: id }) => {
        const lease = model.leases.find(
          (candidate) => candidate.id === id && candidate.session?.secret === hex(secretHash),
        );
        if (lease === undefined || lease.session === null || epoch <= lease.session.epoch)
          return { session: id, ttlMs: null };
        lease.session.epoch = epoch;
        model.notifications.push({ type: 'sessionMoved', session: id, epoch });
        return { session: id, ttlMs: lease.ttlMs };
      });
      return { type: 'sessionAttach', sessions };
    }
    case 'leaseRevoke': {
      const existed = model.leases.some(({ id }) => id === operation.lease);
      if (existed) endLease(model, operation.lease, 'revoked');
      return { type: 'leaseRevoke', revision: model.currentRevision, existed };
    }
    case 'sessionExtend': {
      const { ttlMs } = operation;
      const id = requireSession(model);
      const changed = model.leases.some((lease) => lease.id === id && lease.ttlMs < ttlMs);
      if (changed) model.leases = model.leases.map((lease) => (lease.id === id ? { ...lease, ttlMs } : lease));
      return { type: 'sessionExtend', changed };
    }
    case 'sessionClose': {
      const existed = model.session(operation.session) !== null;
      if (existed)
        endLease(model, operation.session, currentSession(model) === operation.session ? 'closed' : 'revoked');
      return { type: 'leaseRevoke', revision: model.currentRevision, existed };
    }
    case 'leaseExpire': {
      const exists = model.leases.some(({ id }) => id === operation.lease);
      if (exists && operation.term === model.term) endLease(model, operation.lease, 'expired');
      return null;
    }
    case 'leaseCheckpoint':
      if (operation.term !== model.term) return null;
      for (const { lease: id, remainingMs } of operation.leases) {
        model.leases = model.leases.map((lease) => (lease.id === id ? { ...lease, remainingMs } : lease));
      }
      return null;
    case 'lockAcquire':
    case 'lockRelease':
    case 'lockRevoke':
    case 'lockCancel':
    case 'lockConvert':
    case 'lockDelayEnd':
    case 'proclaim':
      return runLockOperation(model, operation);
    case 'compact': {
      if (operation.revision > model.revision) throw new ProtocolError('FUTURE_REVISION', '');
      const changed = operation.revision > model.compacted;
      if (changed) model.compacted = operation.revision;
      return { type: 'compact', revision: model.revision, changed };
    }
    case 'memberAdd':
    case 'memberUpdate':
    case 'memberRole':
    case 'clusterSet':
    case 'memberSeed':
    case 'memberEnroll':
    case 'clusterLevel':
      return runMemberOperation(model, operation);
    case 'retentionSet':
    case 'retentionApply':
    case 'rulesSet':
    case 'rules':
    case 'quotaSet':
    case 'quotas':
    case 'namespaceSet':
    case 'namespaces':
    case 'namespacesInUse':
    case 'historyTrim':
    case 'lossExplain':
    case 'lostHolds':
    case 'episodeSet':
    case 'incidentSet':
    case 'leaderTransfer':
    case 'sessionCutOff':
    case 'sessionExit':
    case 'memberRepair':
    case 'memberRepairClose':
      throw new Error(`${operation.type} is not modeled, and has its own tests`);
    case 'history':
    case 'members':
    case 'range':
    case 'lease':
    case 'leaseKeys':
    case 'leases':
    case 'lock':
    case 'lockRequest':
    case 'locks':
      throw new ProtocolError('INVALID_ARGUMENT', '');
  }
}

function runTxn(model: ModelState, { compares, then, else: otherwise }: Txn): Result {
  const succeeded = compares.every((compare) => evaluateCompare(model, compare));
  const branch = succeeded ? then : otherwise;
  for (const step of branch) if (step.type === 'put') checkLeaseExists(model, step.lease);
  const results = branch.map((step) =>
    step.type === 'range' ? readModel(model.entries, step, model.currentRevision) : runInModel(model, step),
  );
  return { type: 'txn', revision: model.currentRevision, succeeded, results: results as never };
}

export function evaluateCompare(model: ModelState, compare: Compare): boolean {
  if (compare.target === 'lock') return findHolds(model, compare.name, compare.fence, compare.holder).length > 0;
  return compareKey(model.entries, compare);
}

function endLease(model: ModelState, id: number, cause: 'closed' | 'revoked' | 'expired'): void {
  const lease = model.leases.find((candidate) => candidate.id === id)!;
  endRequests(model, lease, cause);
  for (const { key } of model.entries.filter((entry) => entry.lease === id)) model.remove(key, cause);
  model.leases = model.leases.filter((candidate) => candidate !== lease);
  if (lease.session !== null) model.notifications.push({ type: 'sessionEnded', session: id, cause });
}

function checkLeaseExists(model: ModelState, lease: number | null): void {
  if (lease !== null && !model.leases.some(({ id }) => id === lease)) throw new ProtocolError('NOT_FOUND', '');
}
