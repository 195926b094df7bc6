import type { ClientAddress, ClientOperation, ClusterStatus, MemberAddress } from '@conclave/protocol';
import type { FrameScheduler } from '../admission/frame-scheduler.ts';
import type { RequestTables } from '../admission/request-window.ts';
import type { Throttle } from '../admission/throttle.ts';
import type { Commands } from '../command-level.ts';
import type { Clock, Logger, Timers } from '../environment.ts';
import type { Backups } from '../gateway/backups.ts';
import type { ClientConnection } from '../gateway/connection.ts';
import type { Outbox } from '../gateway/outbox.ts';
import type { Dispatch } from '../gateway/outbox-flusher.ts';
import type { Queries } from '../gateway/reads/read-pipeline.ts';
import type { RequestScheduler } from '../gateway/request-scheduler.ts';
import type { TracedRequest } from '../gateway/request-trace.ts';
import type { Attachments } from '../gateway/sessions/attachments.ts';
import type { SessionClaims } from '../gateway/sessions/connection-sessions.ts';
import type { Keepalives } from '../gateway/sessions/keepalives.ts';
import type { Renewals } from '../gateway/sessions/renewals.ts';
import type { Mutations } from '../gateway/writes/write-pipeline.ts';
import type { Meters } from '../meters.ts';
import type { Stats } from '../stats/stats.ts';
import type { WatchClient } from '../watch/watch-client.ts';

/** The cluster as the welcome describes it. */
export interface ClusterView {
  readonly clusterId: string;
  readonly incarnation: number;
  readonly memberId: number;
  readonly leaderId: number | null;
  readonly members: readonly MemberAddress[];
  readonly revision: number;
}

/** What a connection needs of its member. */
export interface ClientServices {
  readonly clock: Clock;
  readonly timers: Timers;
  readonly dispatch: Dispatch;
  readonly throttle: Throttle;
  readonly frames: FrameScheduler;
  readonly scheduler: RequestScheduler;
  readonly requestTables: RequestTables;
  readonly log: Logger;
  readonly hash: (bytes: Uint8Array) => Uint8Array;
  readonly mutations: Mutations;
  readonly queries: Queries;
  readonly renewals: Renewals;
  readonly keepalives: Keepalives;
  readonly attachments: Attachments;
  readonly claims: SessionClaims;
  readonly backups: Backups;
  readonly stats: Stats;
  readonly meters: Meters;
  readonly commands: Commands;
  readonly traced?: (request: TracedRequest) => void;
  /** Of the cluster. */
  level(): number;
  watches(outbox: Outbox, client: ClientAddress): WatchClient;
  cluster(): ClusterView;
  status(): ClusterStatus;
  /** Resolves to the new leader; rejects with TransferError. */
  transferLeader(to: number | null): Promise<number>;
  /** Estimates how large an answer will be. Everything that may take long counts as `limits.maxRangeBytes` or more. */
  answerBytes(operation: ClientOperation): number;
  connectionClosed(connection: ClientConnection): void;
  /** A defect, or damage: this member must not go on. */
  failed(error: Error): void;
}
