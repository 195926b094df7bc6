// Applies one log entry: decode, deduplicate, execute, advance the revision, cache the response.
import {
  type Command,
  type CommandHeader,
  decodeCommand,
  ProtocolError,
  type Revision,
  type RevisionEvents,
} from '@conclave/protocol';
import { DamagedStateError, UnknownCommandError } from '../damage.ts';
import type { SessionLease } from '../leases/lease.ts';
import { livesAnew } from '../leases/lease-operations.ts';
import { type Response, refusal } from '../response.ts';
import { checkEpoch, recallForSession, rememberForSession, sessionOfCommand } from '../sessions/exactly-once.ts';
import { evictExpired, recallForKey, rememberForKey } from '../sessions/idempotency-keys.ts';
import { unknownClient } from '../shares.ts';
import type { State } from '../state.ts';
import { commit } from './commit.ts';
import { type DeadlineChange, Draft, type Notification } from './draft.ts';
import { mutate } from './mutation.ts';

/** The effects of one log entry. */
export interface Applied {
  /** `null` for entries without a command and for the leader's internal commands. */
  readonly response: Response | null;
  /** Whether the command was a duplicate, which has no effect. */
  readonly repeated: boolean;
  /** Store revision after the entry. */
  readonly revision: Revision;
  /** `null` if no key changed. */
  readonly events: RevisionEvents | null;
  readonly notifications: readonly Notification[];
  readonly deadlines: readonly DeadlineChange[];
  /** Whether the member table or a cluster setting changed. */
  readonly membersChanged: boolean;
}

const none: readonly never[] = [];

/** Applies an entry without a command: a Raft no-op or a configuration change. */
export function nothingApplied(state: State): Applied {
  return answered(state, null, false);
}

export function applyCommand(state: State, index: number, term: number, data: Uint8Array): Applied {
  const { header, operation } = readCommand(index, data);
  const { counters } = state;
  // A new leader's clock may lag behind its predecessor's, but cluster time must not go backward.
  counters.clusterTimeMs = Math.max(counters.clusterTimeMs, header.clusterTimeMs);
  evictExpired(state);
  const { identity } = header;
  let session: SessionLease | null = null;
  let sequence = 0;
  let anew: readonly DeadlineChange[] = none;
  try {
    let recalled: Response | null = null;
    if (identity.by === 'session') {
      session = sessionOfCommand(state, identity);
      sequence = identity.sequence;
      recalled = recallForSession(state, session, identity);
      if (recalled === null) checkEpoch(session, identity);
      if (livesAnew(state, session)) anew = [{ type: 'leaseLivesAnew', lease: session.id }];
    } else if (identity.by === 'key') {
      recalled = recallForKey(state, identity, header, operation);
    }
    if (recalled !== null) return { ...answered(state, recalled, true), deadlines: anew };
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    return answered(state, refusal(error), false);
  }
  const draft = draftOf(state, index, term, header, session, sequence);
  const response = mutate(state, draft, operation);
  const events = commit(state, draft);
  if (response !== null) {
    if (session !== null) rememberForSession(state, session, sequence, response);
    else if (identity.by === 'key') rememberForKey(state, identity, header, operation, index, response);
  }
  return {
    response,
    repeated: draft.isRepeat,
    revision: counters.revision,
    events,
    notifications: draft.notifications ?? none,
    deadlines: draft.deadlines === null ? anew : [...anew, ...draft.deadlines],
    membersChanged: draft.membersChanged,
  };
}

function readCommand(index: number, data: Uint8Array): Command {
  try {
    return decodeCommand(data);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    const message = `entry ${index}: ${error.message}`;
    if (error.code === 'UNSUPPORTED_VERSION') throw new UnknownCommandError(message, { cause: error });
    throw new DamagedStateError(message, { cause: error });
  }
}

function draftOf(
  state: State,
  index: number,
  term: number,
  { author, client, reason, wallTimeMs }: CommandHeader,
  session: SessionLease | null,
  sequence: number,
): Draft {
  const revision = state.counters.revision + 1;
  const counted = session?.client ?? client ?? unknownClient;
  return new Draft(index, term, wallTimeMs, author, reason, revision, session, sequence, counted);
}

function answered(state: State, response: Response | null, repeated: boolean): Applied {
  return {
    response,
    repeated,
    revision: state.counters.revision,
    events: null,
    notifications: none,
    deadlines: none,
    membersChanged: false,
  };
}
