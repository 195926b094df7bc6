// Startup checks that the log, the state and the anchor agree. Shared by the LevelDB and memory stores.
import type { Index, TermRun } from '@conclave/core';
import { describeIdentity, sameIdentity } from './identity.ts';
import { termAt } from './log/changes.ts';
import type { LogMeta } from './log/meta.ts';
import { findRegression, type VotingState } from './log/voting-state.ts';
import type { CheckpointRecord } from './state/checkpoint-record.ts';
import type { RecoveredLog, StoreIdentity } from './storage.ts';
import { StorageError } from './storage-error.ts';

type LogSummary = Pick<LogMeta, 'base' | 'tail' | 'hardState' | 'acknowledged' | 'configuration' | 'stateGeneration'>;

/** Throws `wrong-member` unless a part of the directory has the identity in member.json. */
export function assertSameOwner(part: string, owner: StoreIdentity, member: StoreIdentity): void {
  if (!sameIdentity(owner, member)) {
    throw new StorageError(
      'wrong-member',
      `The ${part} belongs to ${describeIdentity(owner)}, but the directory belongs to ${describeIdentity(member)}`,
    );
  }
  assertSameStore(part, owner.storeUuid, member);
}

function assertSameStore(part: string, storeUuid: string, member: StoreIdentity): void {
  if (storeUuid === member.storeUuid) return;
  throw new StorageError(
    'wrong-member',
    `The ${part} belongs to store ${storeUuid}, but the directory belongs to store ${member.storeUuid}`,
  );
}

/** Throws `lost-acknowledged` if the log is behind its anchor. */
export function checkAgainstAnchor(meta: Pick<LogMeta, 'hardState' | 'acknowledged'>, anchor: VotingState): void {
  const { term, vote } = meta.hardState;
  const regression = findRegression({ term, vote, acknowledged: meta.acknowledged }, anchor);
  if (regression !== null) throw new StorageError('lost-acknowledged', `The log has lost data: ${regression}`);
}

/** Checks the log against the state's checkpoint, and returns the state that Raft boots from. */
export function reconcile(
  meta: LogSummary,
  terms: readonly TermRun[],
  record: CheckpointRecord,
  member: StoreIdentity,
): RecoveredLog {
  assertSameStore('state', record.storeUuid, member);
  if (record.generation !== meta.stateGeneration) {
    throw new StorageError(
      'corrupt',
      `The state has generation ${record.generation}, but the log expects ${meta.stateGeneration}`,
    );
  }
  const { base, tail, hardState, acknowledged, configuration } = meta;
  const applied = record.checkpoint?.position ?? { index: 0, term: 0 };
  if (applied.index > tail) {
    throw new StorageError(
      'lost-acknowledged',
      `The log has lost data: it ends with entry ${tail}, but the state has applied entry ${applied.index}`,
    );
  }
  if (applied.index < base.index) {
    throw new StorageError(
      'corrupt',
      `The state has lost data: it has applied entry ${applied.index}, but the log starts after ${base.index}`,
    );
  }
  const term = termAt(terms, base, applied.index as Index);
  if (term !== applied.term) {
    throw new StorageError(
      'corrupt',
      `The state has applied entry ${applied.index} of term ${applied.term}, but in the log that entry has term ${term}`,
    );
  }
  // The stored commit index is only a hint. It is saved lazily, so it can trail the checkpoint, and a leader can
  // announce one beyond this member's tail.
  const commit = Math.min(Math.max(hardState.commit, applied.index), tail) as Index;
  const effective = record.checkpoint?.configuration ?? configuration;
  return { hardState: { ...hardState, commit }, acknowledged, base, configuration: effective, terms, tail };
}
