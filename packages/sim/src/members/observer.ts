import type { Item } from '../history/key-history.ts';
import type { WatchPosition } from '../history/watch-rules.ts';
import type { LockEntry } from './lock-history.ts';
import type { AppliedCommand } from './oracle.ts';

/** An SDK operation, with the arguments that the invariants need. */
export type Action =
  | { readonly type: 'put' | 'delete' | 'get'; readonly key: string }
  /** A compare-and-set on the key's modification revision. */
  | { readonly type: 'swap'; readonly key: string; readonly ifRevision: number }
  /** A put guarded by the hold with this session and sequence. */
  | { readonly type: 'guarded'; readonly key: string; readonly session: number; readonly sequence: number }
  /** A query for a lock's holders and waiters. */
  | { readonly type: 'inspect'; readonly lock: string }
  | { readonly type: 'list'; readonly prefix: string }
  | { readonly type: 'compact' | 'revokeLock' | 'revokeSession' | 'proclaim' | 'releaseStale' };

export interface ObservedClient {
  readonly name: string;
}

/** One SDK call and what was known when it began. */
export interface Call {
  readonly id: number;
  readonly client: ObservedClient;
  readonly action: Action;
  readonly consistency: 'linearizable' | 'local';
  /** The unique value that the call writes, if any. */
  readonly value: string | null;
  /** The highest index applied on any member. */
  readonly index: number;
  /** The highest revision that a linearizable call had returned to any client. */
  readonly clusterRevision: number;
  /** The highest revision that this client had seen. */
  readonly clientRevision: number;
}

export interface CallResult {
  /** The revision that was written or read, or null if the result has none. */
  readonly revision: number | null;
  /** Whether the call changed a key. False after a failed compare. */
  readonly wrote: boolean;
  /** The keys that were read, if any. */
  readonly items: readonly Item[] | null;
  /** The formatted result of inspecting a lock. */
  readonly lockState?: string;
}

/** Hooks through which an invariant watches a whole-member run. */
export interface MemberObserver {
  readonly name: string;
  onApply?(applied: AppliedCommand): void;
  /** An entry changed a lock's holders or queue. Called after `onApply`. */
  onLockChange?(entry: LockEntry): void;
  onResult?(call: Call, result: CallResult): void;
  /** A write was acknowledged to a rogue client, which bypasses the SDK. */
  onAcknowledged?(clientName: string, value: string): void;
  /** The SDK reported that the call had no effect. */
  onRejected?(call: Call): void;
  /** The SDK or the HTTP API returned a hold to the application. */
  onHold?(claim: Claim, fence: number): void;
  /** A client has made or extended a claim, and would now act on it for `forMs`. */
  onTrust?(claim: Claim, forMs: number): void;
  onEtcdHold?(hold: EtcdHold): void;
  /** The call that creates an election observer has resolved. */
  onObserverStarted?(record: LeaderRecord): void;
  /** An election observer saw a leader. `gap` is set if the SDK reported that it may have missed some. */
  onLeaderObserved?(record: LeaderRecord, leader: ObservedLeader | null, gap: boolean): void;
  onWorkStarted?(run: WorkRun): void;
  /** The function has taken its last step. */
  onWorkFinished?(run: WorkRun): void;
  /** The SDK told an application that a job is done. `key` is that of the record, and `fence` that of the run. */
  onJobDone?(key: string, fence: number): void;
  onEnd?(): void;
}

/** One execution of the function that an application passed to `withLock`, `once` or `cron`. */
export interface WorkRun {
  readonly id: number;
  /** The function returns the fence of its lock. */
  readonly fence: number;
  /** Names the call and its retries. `null` for `cron`, which calls its function many times. */
  readonly task: string | null;
}

/** An application's belief that it has a hold or a live session. It lasts until `signal` aborts. */
export interface Claim {
  readonly client: ObservedClient;
  readonly session: number;
  /** The acquire's sequence number, or null for a claim on the session itself. */
  readonly sequence: number | null;
  readonly signal: AbortSignal;
  /** Set if the application asks `remainingMs` before each step, instead of waiting for the signal. */
  readonly checksClock?: boolean;
  /** Returns the remaining validity on the client's clock. */
  remainingMs(): number;
}

/** A lock that etcd's Lock service has granted. */
export interface EtcdHold extends ObservedClient {
  readonly fence: number;
  isTrusted(): boolean;
}

/** One watch or mirror of an application. It selects by key alone. */
export interface WatchRecord extends WatchPosition {
  readonly name: string;
  readonly selects: (key: string) => boolean;
}

/** An election's leader and its published value. */
export interface ObservedLeader {
  readonly fence: number;
  readonly session: number | null;
  readonly value: string;
}

/** One application that observes an election. */
export interface LeaderRecord {
  readonly name: string;
  readonly lock: string;
  /** The positions in the election's history that the observer may be at. A state can occur more than once. */
  positions: readonly number[];
}
