import type { MemberId } from '@conclave/core';
import {
  type BackupRead,
  type ClusterStatus,
  encodeStatsResult,
  type IssuerCheck,
  type MemberMessage,
  missingForMessage,
  type Ping,
  ProtocolError,
  type StatsRequest,
  type StatsResult,
  type StatusRequest,
  type TransferLeader,
  toErrorBody,
  wireLimits,
} from '@conclave/protocol';
import { asError } from '../component.ts';
import { TransferError } from '../replication/leader-transfers.ts';
import { bounds } from '../settings.ts';
import type { ClientConnection } from './connection.ts';
import type { Gateway } from './gateway.ts';
import type { Outbox } from './outbox.ts';
import type { ScheduledRequest } from './request-scheduler.ts';

/** The statistics that clients can read. */
export interface StatsService {
  readonly status: ClusterStatus;
  /** Evaluates an encoded `StatsQuery`. Rejects with `ProtocolError`. */
  query(encoded: Uint8Array): Promise<StatsResult>;
  subscribe(outbox: Outbox): void;
  unsubscribe(outbox: Outbox): void;
}

/** Handles one connection's requests for status, statistics, backups, issuer checks and leadership transfers. */
export class AdminRequests {
  readonly #gateway: Gateway;
  readonly #stats: StatsService;
  readonly #connection: ClientConnection;

  constructor(gateway: Gateway, stats: StatsService, connection: ClientConnection) {
    this.#gateway = gateway;
    this.#stats = stats;
    this.#connection = connection;
  }

  /** The response waits in the scheduler like any other, so a client that does not read cannot pile them up. */
  ping({ id }: Ping, bytes: number): void {
    this.#schedule(id, bytes, 0, (leaveWindow) => {
      leaveWindow();
      this.#connection.outbox.add({ type: 'pong', id, hasQuorum: this.#gateway.cluster.leaderId !== null });
    });
  }

  describeAccess(id: number, bytes: number): void {
    this.#schedule(id, bytes, bounds.smallResponseBytes, (leaveWindow) => {
      leaveWindow();
      this.#connection.outbox.add({ type: 'access', id, access: this.#connection.access.describe() });
    });
  }

  status(request: StatusRequest, bytes: number): void {
    const { id } = request;
    this.#schedule(id, bytes, bounds.smallResponseBytes, (leaveWindow) => {
      leaveWindow();
      this.#connection.outbox.add(this.#ifStillAllowed(request, { type: 'status', id, status: this.#stats.status }));
    });
  }

  transferLeader({ id, to }: TransferLeader, bytes: number): void {
    const leaveWindow = this.#connection.window.enter(bytes);
    const transfer = this.#gateway.replication.transfers.request(to as MemberId | null).catch((error: unknown) => {
      const isInvalid = error instanceof TransferError && error.reason === 'invalid-target';
      const outcome = error instanceof TransferError ? error.outcome : 'unknown';
      if (outcome === 'unknown')
        this.#connection.access.audit('action', 'transferLeader', ['attempt to transfer leadership, outcome unknown']);
      throw new ProtocolError(isInvalid ? 'INVALID_ARGUMENT' : 'UNAVAILABLE', asError(error).message, outcome);
    });
    this.#respond(id, leaveWindow, transfer, (leaderId) => {
      this.#connection.access.audit('action', 'transferLeader', [`transfer leadership to member ${leaderId}`]);
      return { type: 'transferred', id, leaderId };
    });
  }

  checkIssuer({ id, issuer }: IssuerCheck, bytes: number): void {
    const leaveWindow = this.#connection.window.enter(bytes);
    const check = this.#gateway.access.checkIssuer(this.#connection.access, issuer);
    this.#respond(id, leaveWindow, check, () => ({ type: 'issuerChecked', id }));
  }

  readBackup(request: BackupRead, bytes: number): void {
    const { chunk, id } = request;
    if (chunk === 0) this.#connection.access.audit('action', 'backupRead', ['start a backup']);
    this.#schedule(id, bytes, wireLimits.maxBackupChunkBytes, (leaveWindow) => {
      const read = this.#gateway.backups.read(this.#connection, chunk);
      this.#respond(id, leaveWindow, read, (data) =>
        this.#ifStillAllowed(request, { type: 'backupChunk', id, bytes: data }),
      );
    });
  }

  queryStats(request: StatsRequest, bytes: number): void {
    const { id, query } = request;
    this.#schedule(id, bytes, bounds.smallResponseBytes, (leaveWindow) => {
      const read = this.#stats.query(query);
      this.#respond(id, leaveWindow, read, (stats) =>
        this.#ifStillAllowed(request, { type: 'statsResponse', id, result: encodeStatsResult(this.#redact(stats)) }),
      );
    });
  }

  /** The names and addresses of other clients require `sessions read`. */
  #redact(stats: StatsResult): StatsResult {
    if (stats.about !== 'member' || this.#connection.access.permissions.allows('sessions read')) return stats;
    return { ...stats, details: { ...stats.details, clients: [] } };
  }

  /** Replaces the response with an error if the permission was revoked while the request waited. */
  #ifStillAllowed(request: BackupRead | StatsRequest | StatusRequest, response: MemberMessage): MemberMessage {
    const refusal = this.#connection.access.recheck(missingForMessage, request);
    return refusal === null ? response : { type: 'error', id: request.id, error: toErrorBody(refusal) };
  }

  subscribeToStats(isOn: boolean): void {
    if (isOn) this.#stats.subscribe(this.#connection.outbox);
    else this.#stats.unsubscribe(this.#connection.outbox);
  }

  close(): void {
    this.#gateway.backups.connectionClosed(this.#connection);
    this.#stats.unsubscribe(this.#connection.outbox);
  }

  /** Calls `execute` when the member has time and the client has room for `responseBytes`. */
  #schedule(id: number, bytes: number, responseBytes: number, execute: (leaveWindow: () => void) => void): void {
    const { outbox, responder, window } = this.#connection;
    const leaveWindow = window.enter(bytes);
    const request: ScheduledRequest = {
      outbox,
      deadlineMs: this.#gateway.context.clock.nowMs() + bounds.defaultDeadlineMs,
      run: () => {
        if (!outbox.hasRoom(responseBytes)) return 'blocked';
        execute(leaveWindow);
        return 'done';
      },
      reject: (error) => {
        leaveWindow();
        responder.reject(id, error);
      },
    };
    this.#gateway.scheduler.submit(request, 'small');
  }

  #respond<T>(id: number, leaveWindow: () => void, work: Promise<T>, toMessage: (value: T) => MemberMessage): void {
    const { outbox, responder } = this.#connection;
    work
      .then(
        (value) => outbox.add(toMessage(value)),
        (error: unknown) => responder.reject(id, error),
      )
      .finally(leaveWindow)
      .catch((error: unknown) => this.#gateway.context.events.failed(error));
  }
}
