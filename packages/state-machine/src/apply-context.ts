import {
  type AuditRecord,
  type Compressed,
  type Emergency,
  type Fence,
  type Flow,
  type LeaseId,
  ProtocolError,
  type Revision,
  type SessionEndCause,
} from '@conclave/protocol';
import type { LockRequest } from './locks/lock.ts';
import { type LockTransition, transitionOf } from './locks/transitions.ts';
import type { Version } from './mvcc/version.ts';
import type { SessionLease } from './sessions/lease.ts';

/** An update that the member pushes to a session's client, in addition to the command's response. */
export type Notification =
  /** A waiting request was granted. */
  | {
      readonly type: 'granted';
      readonly session: LeaseId;
      readonly sequence: number;
      readonly fence: Fence;
      readonly contended: boolean;
    }
  /** Another request is now waiting for a lock that this request holds. */
  | { readonly type: 'contended'; readonly session: LeaseId; readonly sequence: number }
  /** The session released or canceled its own hold. */
  | { readonly type: 'released'; readonly session: LeaseId; readonly sequence: number; readonly fence: Fence }
  /** The hold was revoked. The lock stays occupied for `delayMs`. */
  | {
      readonly type: 'revoked';
      readonly session: LeaseId;
      readonly sequence: number;
      readonly fence: Fence;
      readonly delayMs: number;
      readonly author: string | null;
      readonly reason: string | null;
    }
  /** A waiting request left the queue. */
  | { readonly type: 'cancelled'; readonly session: LeaseId; readonly sequence: number }
  /** A change to the access rules has ended the wait for a lock or an upgrade. */
  | { readonly type: 'forbidden'; readonly session: LeaseId; readonly sequence: number }
  /** The session was resumed with this epoch. Connections with an older epoch can no longer use it. */
  | { readonly type: 'sessionMoved'; readonly session: LeaseId; readonly epoch: number }
  | { readonly type: 'sessionEnded'; readonly session: LeaseId; readonly cause: SessionEnd };

export type SessionEnd = Exclude<SessionEndCause, 'fenced'>;

/** A change to the timers that the leader runs for leases and lock delays. */
export type DeadlineChange =
  | { readonly type: 'leaseGranted'; readonly lease: LeaseId; readonly ttlMs: number }
  /** A session has got a longer TTL. */
  | { readonly type: 'leaseExtended'; readonly lease: LeaseId; readonly ttlMs: number }
  | { readonly type: 'leaseEnded'; readonly lease: LeaseId }
  /** A lease checkpoint from the current term was applied. */
  | { readonly type: 'leasesCheckpointed' }
  /** A command from the session cleared its checkpointed remaining time, so it has its full TTL again. */
  | { readonly type: 'leaseTtlRestored'; readonly lease: LeaseId }
  | {
      readonly type: 'delayStarted';
      readonly session: LeaseId;
      readonly sequence: number;
      readonly delayMs: number;
    }
  | { readonly type: 'delayEnded'; readonly session: LeaseId; readonly sequence: number };

/** A version that the command wrote. Its event uses `value` instead of reading it back, unless it is compressed. */
export interface WrittenVersion {
  readonly version: Version;
  readonly value: Uint8Array | Compressed;
}

const noChanges: readonly WrittenVersion[] = [];

/** The command being applied: its log position, its sender, and its effects so far. */
export class ApplyContext {
  readonly index: number;
  readonly term: number;
  readonly wallTimeMs: number;
  readonly author: string | null;
  readonly reason: string | null;
  /** The revision that the command gets if it changes a key or grants a lock. */
  readonly revision: Revision;
  /** `null` if the command was not sent by a session. */
  readonly session: SessionLease | null;
  readonly sequence: number;
  /** The client whose quotas the command is charged to. */
  readonly flow: Flow;
  /** `null` if the client was not authenticated. */
  principal: string | null = null;
  emergency: Emergency | null = null;

  /** Set by operations that recognize their own duplicates, such as `sessionOpen`. */
  isDuplicate = false;
  review: 'needed' | 'passed' | null = null;
  changes: readonly WrittenVersion[] = noChanges;
  grants = 0;
  lostHolds = 0;
  /** The client's explanation, if the command ends holds that it has given up at its own deadline or exit. */
  loss: string | null = null;
  membersChanged = false;
  action: AuditRecord | null = null;
  notifications: Notification[] | null = null;
  deadlines: DeadlineChange[] | null = null;
  transitions: LockTransition[] | null = null;

  constructor(
    index: number,
    term: number,
    wallTimeMs: number,
    author: string | null,
    reason: string | null,
    revision: Revision,
    session: SessionLease | null,
    sequence: number,
    flow: Flow,
  ) {
    this.index = index;
    this.term = term;
    this.wallTimeMs = wallTimeMs;
    this.author = author;
    this.reason = reason;
    this.revision = revision;
    this.session = session;
    this.sequence = sequence;
    this.flow = flow;
  }

  /** Whether the command advances the revision. */
  get advances(): boolean {
    return this.changes.length > 0 || this.grants > 0;
  }

  /** The store revision, including the command's effects so far. */
  get currentRevision(): Revision {
    return this.advances ? this.revision : this.revision - 1;
  }

  /** Most commands change one key. The array starts as a literal, because `push` would make V8 reserve 17 slots. */
  addChange(change: WrittenVersion): void {
    if (this.changes === noChanges) this.changes = [change];
    else (this.changes as WrittenVersion[]).push(change);
  }

  notify(notification: Notification): void {
    if (this.notifications === null) this.notifications = [notification];
    else this.notifications.push(notification);
  }

  /** Reports a step of a lock request. Call it before the step changes the request. */
  report(request: LockRequest, type: LockTransition['type']): void {
    for (const claim of request.claims) {
      const transition = transitionOf(request, claim, type, this.wallTimeMs);
      if (this.transitions === null) this.transitions = [transition];
      else this.transitions.push(transition);
    }
  }

  changeDeadline(change: DeadlineChange): void {
    if (this.deadlines === null) this.deadlines = [change];
    else this.deadlines.push(change);
  }
}

export function requireSession(context: ApplyContext, operation: string): SessionLease {
  if (context.session === null) throw new ProtocolError('INVALID_ARGUMENT', `${operation} requires a session`);
  return context.session;
}
