// Everything that a member needs from its host. The same code runs in a process, in the simulator and in a browser.

import type { MemberId, Prng } from '@conclave/core';
import type {
  AlarmKind,
  ErrorCode,
  Flow,
  Issuer,
  JoinKeys,
  Permissions,
  ProtocolError,
  Role,
} from '@conclave/protocol';
import type { ReviewSubject, ValueCache } from '@conclave/state-machine';
import type { Roster, Storage } from '@conclave/storage';

export interface Clock {
  /** Monotonic time in milliseconds, used for all timeouts. Its rate must be within 1% of other hosts' clocks. */
  nowMs(): number;
  /** Unix time in milliseconds. Safety never depends on it. */
  wallMs(): number;
}

export type Cancel = () => void;

export interface Timers {
  /** Must not fire early, apart from rounding. */
  after(delayMs: number, run: () => void): Cancel;
  /** Runs the callback after pending I/O has been processed, like `setImmediate`. */
  soon(run: () => void): void;
}

/** Information about the process that runs the member. */
export interface Host {
  /** The Conclave version. */
  readonly version: string;
  /** Name and version of the JavaScript runtime. */
  readonly runtime: string;
  /** Called about once a second. */
  usage(): ProcessUsage;
  /** Recent size of the log and of the state on disk, or `null` if unknown. */
  readonly sizes: { readonly logBytes: number | null; readonly stateBytes: number | null };
  /** Checks for problems of the process, called once a second. Each returns the alarm's detail, or `null`. */
  readonly alarms?: ReadonlyMap<AlarmKind, () => string | null>;
  /** Reads the member's key file. Resolves with a description of its damage, or `null`. */
  checkKeyFile?(): Promise<string | null>;
}

/** Measures the process's memory. */
export interface HostMemory {
  /**
   * Returns the share of the heap that objects, buffers and garbage take. At 1 the process dies. Young objects count
   * only on request, because most are collected before they reach the old generation.
   */
  usedShare(scope?: 'with young objects'): number;
  /**
   * Resolves with the share that is still in use after a garbage collection. Unless it is urgent, the host may wait for
   * one that the runtime starts by itself.
   */
  collect(priority?: 'urgent'): Promise<number>;
  /** Returns the memory that the system charges to the process, and the limit at which it kills the process. */
  resident(): { readonly usedBytes: number; readonly limitBytes: number };
}

/** The connections of the client port, including those that have not reached the member yet. */
export interface HostConnections {
  /** Returns them in the order in which the host would rather close them. */
  list(): readonly { readonly flow: Flow; close(): void }[];
  /** While capped, the host admits only a few more connections than it had when the cap began. */
  setCapped(isCapped: boolean): void;
  /** Returns how many connections must close for the host to have room to spare. It is not positive if it has. */
  excess?(): number;
}

export interface ProcessUsage {
  /** Longest event loop delay since the previous call. */
  readonly loopLagMs: number;
  readonly memoryBytes: number;
}

/**
 * Values and secrets must never be logged.
 *
 * The host limits the rate. It tells lines apart by their message, which must be constant, and by the fields `reason`,
 * `code`, `operation`, `peer`, `principal` and `address`. Within a reason, quote any text that a client has chosen.
 */
export interface Logger {
  info(fields: Readonly<Record<string, unknown>>, message: string): void;
  warn(fields: Readonly<Record<string, unknown>>, message: string): void;
  error(fields: Readonly<Record<string, unknown>>, message: string): void;
}

/**
 * An independent, ordered stream to a peer. Large transfers on one channel do not delay the others.
 *
 * - `control`: heartbeats, votes and acknowledgements
 * - `bulk`: log entries and forwarded writes
 * - `snapshot`: snapshot chunks
 */
export type Channel = 'control' | 'bulk' | 'snapshot';
export const channels: readonly Channel[] = ['control', 'bulk', 'snapshot'];

/** A peer to connect to, with its candidate addresses, most likely first. */
export interface PeerRoute {
  readonly id: MemberId;
  readonly urls: readonly string[];
  /** The peer's recorded key, or `null` if it is unknown. Connections that use another key must be closed. */
  readonly key: string | null;
}

/** The facts that TLS has established about one connection between members. */
export interface PeerConnection {
  /** The public key whose private key the other end holds. */
  readonly key: string;
  /** A value that is unique to this connection and known only to its two ends (RFC 9266). */
  readonly binding: Uint8Array;
}

/**
 * Sends frames to other members. The frames of one channel arrive whole and in order, or not at all.
 *
 * On a new connection, each side first sends `Member.hello`, and delivers frames only once `Member.admit` has resolved.
 * When a connection breaks, both sides must call `Member.peerLost`, even if it reconnects immediately.
 */
export interface PeerTransport {
  /** Returns false if the frame was dropped because the peer is not connected or the buffer is full. */
  send(to: MemberId, channel: Channel, frame: Uint8Array): boolean;
  /** Returns the size of the send buffer, or 0 if the peer is not connected. */
  bufferedBytes(to: MemberId, channel: Channel): number;
  /** Returns why the last attempt to connect to the peer failed, or `null`. Alarms show it. */
  failure?(peer: MemberId): string | null;
  /** Sets the peers to stay connected to, and closes the connections to all others. */
  setPeers(peers: readonly PeerRoute[]): void;
}

/** A message-oriented connection to one client. */
export interface ClientSocket {
  /** Must not modify `frame`, because the member may send the same buffer to other clients. */
  send(frame: Uint8Array): void;
  /** Bytes in the send buffer. */
  readonly bufferedBytes: number;
  /** Remote IP address. Without it the client counts as local. */
  readonly address?: string | undefined;
  /** Describes the client's process to operators, in at most `maxLabelsBytes`. */
  readonly labels?: string | undefined;
  /** The flow of the host's own tasks for this socket. If omitted, the member creates one from the address. */
  readonly flow?: { client: string; readonly connection: number } | undefined;
  /** True if the client has proved access to the data directory. It then acts as the admin `host/ID`. */
  readonly isHostAdmin?: boolean | undefined;
  /** Called when the member has accepted the client's hello, including its credentials. */
  welcomed?(): void;
  /** Stops reading from the socket. Frames that were already read may still be delivered. */
  pause(): void;
  resume(): void;
  /** Closes the connection after sending the buffered frames. */
  close(): void;
}

/**
 * The stage of a traced write.
 *
 * - `queue`: waiting in this member's queue
 * - `forward`: sent to the leader, which has not reported a log index yet
 * - `commit`: in the log, but not known to be committed
 * - `apply`: committed, but not applied yet
 */
export type Phase = 'queue' | 'forward' | 'commit' | 'apply';

/** A completed request that carried a trace context. Times come from the member's monotonic clock. */
export interface TracedRequest {
  /** W3C trace context of the caller's span. It is not validated. */
  readonly traceparent: string;
  /** Type of the operation. */
  readonly type: string;
  readonly startedMs: number;
  readonly endedMs: number;
  /** Each phase ends when the next one begins. Empty for reads. */
  readonly phases: readonly { readonly phase: Phase; readonly startedMs: number }[];
  /** `null` if the request succeeded. */
  readonly code: ErrorCode | null;
}

/** A JWT whose signature, issuer, audience and validity period are correct. */
export interface VerifiedJwt {
  /** The `name` of the issuer record that it was verified against. */
  readonly issuer: string;
  /** The claims as JSON text. They last as long as a connection, and take up to 40 times as much once parsed. */
  readonly payload: string;
}

/** A security-relevant event. It contains no value, secret or hash. */
export interface AuditEvent {
  /**
   * - `authenticated`: credentials were accepted
   * - `unauthenticated`: credentials were missing or refused, or became invalid on an open connection
   * - `denied`: a request was refused for lack of permission
   * - `observed`: a request was allowed, but enforcement would refuse it
   * - `action`: an administrative action took effect
   * - `committed`: the leader applied an action, whichever member its client used. It has no token ID or address
   */
  readonly event: 'authenticated' | 'unauthenticated' | 'denied' | 'observed' | 'action' | 'committed';
  readonly principal: string | null;
  readonly tokenId: string | null;
  /** Remote IP address, or `null` for a local client. */
  readonly address: string | null;
  /** The type of the message or operation. */
  readonly request: string;
  /** The reason for a refusal, the missing permission, or the changes that an action made. */
  readonly details: readonly string[];
}

/** The payload of a signed fence. docs/guides/fencing.md describes the claims. */
export interface FenceClaims {
  readonly iss: string;
  readonly aud: string;
  readonly sub?: string;
  readonly lock: string;
  readonly mode: 'exclusive' | 'shared' | 'permits';
  readonly fence: number;
  readonly iat: number;
  readonly exp: number;
}

/** A write that affects a managed configuration document, and all that its verdict may depend on. */
export interface ReviewRequest extends Omit<ReviewSubject, 'basis'> {
  readonly sender: {
    /** The principal, or without credentials the name that the client gave. */
    readonly author: string | null;
    readonly principal: string | null;
    /** The `sub` claim of a JWT, or `null`. */
    readonly sub: string | null;
    readonly roles: readonly string[];
    readonly permissions: Permissions;
  };
  /** Reads a key that is not in `stored`. A later change of that key does not outdate the verdict. */
  readonly storedValue: (key: Uint8Array) => Uint8Array | null;
  /** Returns the value that a past revision has put into a key, or `null` if the history has none. */
  readonly writtenValue: (key: Uint8Array, revision: number) => Uint8Array | null;
  /** Returns the revision before which the history of a key is compacted. It never falls. */
  readonly oldestRevisionOf: (key: Uint8Array) => number;
  /** Look up the access rules. A later change of the rules does not outdate the verdict either. */
  readonly findRole: (name: string) => Role | undefined;
  readonly hasIssuer: (name: string) => boolean;
  /** Identifies the sender for fair scheduling. */
  readonly client: string;
  /** Whether the write is an emergency, which must not wait behind a flood of others. */
  readonly isEmergency: boolean;
  /** Returns false once the request has timed out or its client has left. */
  readonly isWanted: () => boolean;
  /** Runs a short piece of the review when it is the sender's turn to use the event loop. */
  readonly inTurn: <Result>(work: () => Result) => Promise<Result>;
}

/** Work that the host does while this member leads. */
export interface LeaderDuty {
  /** Called when a term begins, and when a policy or a release may have changed. */
  wake(): void;
  /** Called when this member stops leading. */
  stop(): void;
}

/** The member's storage. Do not cache `state`: installing a snapshot replaces it. */
export type Store = Pick<
  Storage,
  'log' | 'state' | 'snapshots' | 'level' | 'raiseLevel' | 'space' | 'restoreReserve' | 'scrub'
>;

export interface Environment {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly prng: Prng;
  readonly log: Logger;
  readonly transport: PeerTransport;
  readonly store: Store;
  /** If omitted, every value is read from `store`, which suits a store in memory. */
  readonly ValueCache?: typeof ValueCache;
  /** If omitted, the member collects no samples and raises no alarms. */
  readonly host?: Host;
  /** If omitted, nothing corrects a wrong estimate of the state's memory. */
  readonly memory?: HostMemory;
  readonly connections?: HostConnections;
  /** Frees the memory of the processes that validate configuration. They start again on demand. */
  readonly stopValidators?: () => void;
  /** Receives each traced request when it completes. If omitted, clients send no trace context. */
  readonly traced?: (request: TracedRequest) => void;
  /**
   * Verifies a JWT, or rejects with an UNAUTHENTICATED or UNAVAILABLE error that is sent to the client. `client`
   * identifies the sender for fair scheduling. If this function is omitted, JWTs are refused.
   */
  readonly verifyJwt?: (jwt: string, issuers: readonly Issuer[], client: string) => Promise<VerifiedJwt>;
  /** Rejects with the reason if the issuer has no usable key. `stored` is the issuer that it would replace. */
  readonly checkIssuer?: (issuer: Issuer, stored: Issuer | undefined) => Promise<void>;
  /**
   * Resolves with the refusal of a write, or with `null` if it passes. Rejects with `ProtocolError` if there is no
   * verdict. If this function is omitted, policies cannot be stored.
   */
  readonly review?: (request: ReviewRequest) => Promise<ProtocolError | null>;
  /** Advances configuration releases. It is woken only if there are any. */
  readonly releases?: LeaderDuty;
  /** Sends events to webhooks. */
  readonly notifier?: LeaderDuty;
  /** Receives every audit event, without a rate limit. Must not throw. */
  readonly audit?: (event: AuditEvent) => void;
  /** Receives the member table at the start, and whenever a change to it is durable. A repair needs it. */
  readonly saveRoster?: (roster: Roster) => void;
  /** SHA-256. */
  readonly hash: (bytes: Uint8Array) => Uint8Array;
  /** Returns a JWT that is signed with the member's key. */
  readonly signFence: (claims: FenceClaims) => Promise<string>;
  /** Signs with the member's key. */
  readonly sign: (message: Uint8Array) => Uint8Array;
  /** Checks a result of `sign` against a member's public key. Returns false if the key or signature is malformed. */
  readonly verify: (key: string, message: Uint8Array, signature: Uint8Array) => boolean;
  readonly joinKeys: JoinKeys;
  /** HMAC-SHA-256. */
  readonly hmac: (secret: Uint8Array, message: Uint8Array) => Uint8Array;
  /**
   * Called after the member has stopped because of an unrecoverable error. The host must end the process. After a
   * `QuarantineError` it must first quarantine the data directory, so that no later process votes with it.
   */
  readonly onFatal: (error: Error) => void;
}
