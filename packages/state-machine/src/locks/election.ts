// An election is an exclusive lock whose holder publishes a value under a reserved key, which observers watch.

import { electionKey } from '@conclave/formats';
import { type LeaseId, type Proclaim, type ProclaimResult, ProtocolError } from '@conclave/protocol';
import { type ApplyContext, requireSession } from '../apply-context.ts';
import { maxElectionValueBytes } from '../bounds.ts';
import { invariant } from '../errors.ts';
import { writeKey } from '../keys/write.ts';
import type { Version } from '../mvcc/version.ts';
import type { State } from '../state.ts';
import type { Lock } from './lock.ts';
import { findHolds } from './queries.ts';

/** Updates the leader's published value without a new election. */
export function proclaim(state: State, context: ApplyContext, operation: Proclaim): ProclaimResult {
  checkElectionValue(operation.value);
  const [hold] = findHolds(state, operation.name, operation.fence, null);
  if (hold === undefined) return { type: 'proclaim', revision: context.currentRevision, written: false };
  if (requireSession(context, 'proclaim') !== hold.session) {
    throw new ProtocolError('INVALID_ARGUMENT', `proclaim: the hold belongs to session ${hold.owner}`);
  }
  publish(state, context, hold.lock, operation.value, hold.owner, false);
  return { type: 'proclaim', revision: context.currentRevision, written: true };
}

export function checkElectionValue(value: Uint8Array | null): void {
  if (value === null || value.length <= maxElectionValueBytes) return;
  throw new ProtocolError(
    'TOO_LARGE',
    `election value is ${value.length} bytes; the limit is ${maxElectionValueBytes}`,
    'not-applied',
    { limit: maxElectionValueBytes },
  );
}

export function publish(
  state: State,
  context: ApplyContext,
  { name }: Lock,
  value: Uint8Array,
  session: LeaseId,
  recreate: boolean,
): void {
  const key = electionKey(name.name);
  writeKey(state, context, key, state.keys.get(key), value, session, recreate);
}

/** Returns the current put of the election's key, which exists as long as the election has a leader. */
export function publishedVersion(state: State, { name }: Lock): Version {
  const version = state.keys.get(electionKey(name.name));
  invariant(version !== null, 'election has a leader but no key');
  return version;
}
