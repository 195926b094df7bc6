import type { MemberId } from '@conclave/core';
import {
  type BackupRead,
  type ClusterStatus,
  decodeStatsQuery,
  encodeStatsResult,
  type IssuerCheck,
  isAboutLocks,
  type LockStatsQuery,
  lockStatsLimits,
  missingForMessage,
  ProtocolError,
  type StatsQuery,
  type StatsRequest,
  type StatsResult,
  type StatusRequest,
  type TransferLeadership,
  wireLimits,
} from '@conclave/protocol';
import type { AccessControl } from '../access/access-control.ts';
import { type Viewer, visibleStats } from '../access/visibility.ts';
import { admissionLimits } from '../admission/limits.ts';
import { asError, type Leadership, type MemberContext } from '../component.ts';
import { copyViews } from '../copy-views.ts';
import { TransferError } from '../replication/leader-transfers.ts';
import type { Replication } from '../replication/replication.ts';
import { bounds } from '../settings.ts';
import { Backups } from './backups.ts';
import type { Reply } from './calls.ts';
import type { Job } from './job.ts';
import type { Request } from './request.ts';
import type { ServiceClient } from './service-client.ts';
import type { WritePipeline } from './writes/write-pipeline.ts';

export type ClusterStatsQuery = Exclude<StatsQuery, LockStatsQuery>;

/** The statistics that clients can read. */
export interface StatsService {
  readonly status: ClusterStatus;
  readonly disk: { readonly stateBytes: number | null };
  queryLocks(viewer: Viewer, query: LockStatsQuery): StatsResult | Promise<StatsResult>;
  /** Rejects with `ProtocolError`. */
  query(query: ClusterStatsQuery): Promise<StatsResult>;
  subscribe(client: ServiceClient): void;
  unsubscribe(client: ServiceClient): void;
}

/** Room for a reply of a few fields. Even such replies wait, so a client that does not read cannot pile them up. */
const shortReplyBytes = admissionLimits.requestOverheadBytes;

/** About the encoded size of one sample, or of one client without its labels. */
const statsRowBytes = 256;

/** Upper bounds on one place of a ranking, with its lock and its pattern, and on the other lock statistics. */
const rankBytes = Math.floor(wireLimits.maxStatsBytes / lockStatsLimits.maxRanked);
const episodesBytes = lockStatsLimits.maxEpisodes * statsRowBytes;
const activityBytes = (lockStatsLimits.maxRequests + lockStatsLimits.maxHolders) * 1_024 + episodesBytes;

/** Serves the requests for status, statistics, backups, issuer checks and leadership transfers. */
export class AdminRequests {
  readonly #context: MemberContext;
  readonly #replication: Replication;
  readonly #access: AccessControl;
  readonly #writes: Pick<WritePipeline, 'proposeNote'>;
  readonly #stats: () => StatsService;
  readonly #backups: Backups;
  #hasLeader = false;

  constructor(
    context: MemberContext,
    replication: Replication,
    access: AccessControl,
    writes: Pick<WritePipeline, 'proposeNote'>,
    stats: () => StatsService,
  ) {
    this.#context = context;
    this.#replication = replication;
    this.#access = access;
    this.#writes = writes;
    this.#stats = stats;
    this.#backups = new Backups(context, replication.barrier, replication.checkpointer, replication.exporter);
  }

  ping(request: Request): Job {
    return this.#job(request, shortReplyBytes, () => ({ type: 'pong', id: request.id, hasQuorum: this.hasQuorum }));
  }

  /** A follower that has a stalled disk or lags far behind serves no reads or grants, so waiting clients leave. */
  get hasQuorum(): boolean {
    const { raft, settings } = this.#context;
    const { barrier, divergence } = this.#replication;
    const { diskBehindMs, role } = raft.status();
    // Every other member's barrier waits for the leader's, so leaving a slow leader would only make things worse.
    // A leader whose disk has stalled resigns instead.
    const isBehind = barrier.delayMs > bounds.maxBarrierDelayMs || diskBehindMs > settings.electionMs;
    const isStuck = role !== 'leader' && isBehind;
    return this.#hasLeader && !isStuck && divergence.dispute === null;
  }

  describeAccess(request: Request): Job {
    const { id, client } = request;
    return this.#job(request, shortReplyBytes, () => ({ type: 'access', id, access: client.caller.describe() }));
  }

  status(request: Request, call: StatusRequest): Job {
    const reply = (): Reply => {
      const { disk, status } = this.#stats();
      return { type: 'status', id: call.id, status, stateBytes: disk.stateBytes };
    };
    return { ...this.#job(request, shortReplyBytes, reply), recheck: () => recheck(request, call) };
  }

  /** The query may wait seconds for a member that is down. Only its result then waits for a turn, and for room. */
  queryStats(request: Request, message: StatsRequest): Job {
    const { client } = request;
    const call = copyViews(message);
    const query = decodeStatsQuery(call.query);
    if (isAboutLocks(query)) return this.#queryLocks(request, query);
    const admitReply = (stats: StatsResult): void => {
      const bytes = estimateStatsBytes(stats);
      if (bytes > admissionLimits.smallBytes && !client.requests.hasRoom(bytes))
        throw new ProtocolError('OVERLOADED', 'too many statistics wait for this client to read them');
      request.keep(bytes);
      const reply = (): Reply => {
        const result = encodeStatsResult(visibleStats(client.caller, stats));
        return { type: 'statsResponse', id: call.id, result };
      };
      client.admit(this.#job(request, bytes, reply));
    };
    const execute = (): void => {
      const querying = this.#stats().query(query);
      querying.then(admitReply).catch((error: unknown) => request.fail(error));
    };
    return { request, execute, recheck: () => recheck(request, call) };
  }

  /** Evaluates the query only once there is room to reply, so that the caller's latest grants decide what it sees. */
  #queryLocks(request: Request, query: LockStatsQuery): Job {
    const { client, id } = request;
    const reply = (stats: StatsResult): Reply => ({ type: 'statsResponse', id, result: encodeStatsResult(stats) });
    const otherBytes = query.about === 'lockActivity' ? activityBytes : episodesBytes;
    return this.#job(request, query.about === 'topLocks' ? query.limit * rankBytes : otherBytes, () => {
      const stats = this.#stats().queryLocks(client.caller, query);
      return stats instanceof Promise ? stats.then(reply) : reply(stats);
    });
  }

  readBackup(request: Request, call: BackupRead): Job {
    const { chunk, id } = call;
    const { client } = request;
    if (chunk === 0) client.caller.audit('action', 'backupRead', ['start a backup']);
    const reply = async (): Promise<Reply> => ({
      type: 'backupChunk',
      id,
      bytes: await this.#backups.read(client, chunk),
    });
    return { ...this.#job(request, wireLimits.maxBackupChunkBytes, reply), recheck: () => recheck(request, call) };
  }

  transferLeadership(request: Request, { id, to }: TransferLeadership): Job {
    const audit = (action: string): void => request.client.caller.audit('action', 'transferLeadership', [action]);
    return this.#job(request, 0, async () => {
      const leaderId = await this.#replication.transfers.request(to as MemberId | null).catch((error: unknown) => {
        const isInvalid = error instanceof TransferError && error.reason === 'invalid-target';
        const outcome = error instanceof TransferError ? error.outcome : 'unknown';
        if (outcome === 'unknown') audit('attempt to transfer leadership, outcome unknown');
        throw new ProtocolError(isInvalid ? 'INVALID_ARGUMENT' : 'UNAVAILABLE', asError(error).message, outcome);
      });
      audit(`transfer leadership to member ${leaderId}`);
      this.#writes.proposeNote({ type: 'leaderTransfer', principal: request.client.caller.principal, to: leaderId });
      return { type: 'transferred', id, leaderId };
    });
  }

  checkIssuer(request: Request, { id, issuer }: IssuerCheck): Job {
    return this.#job(request, 0, async () => {
      await this.#access.checkIssuer(request.client.caller, issuer);
      return { type: 'issuerChecked', id };
    });
  }

  subscribeToStats(client: ServiceClient, isOn: boolean): void {
    if (isOn) this.#stats().subscribe(client);
    else this.#stats().unsubscribe(client);
  }

  /** Returns the job that completes a request with the result of `reply`, which may reject with `ProtocolError`. */
  #job(request: Request, responseBytes: number, reply: () => Reply | Promise<Reply>): Job {
    const execute = (): void => {
      const result = reply();
      if (result instanceof Promise) request.completeWhen(result);
      else request.complete(result);
    };
    return { request, estimateResponseBytes: () => responseBytes, execute };
  }

  leadershipChanged({ leaderId }: Leadership): void {
    this.#hasLeader = leaderId !== null;
  }

  clientClosed(client: ServiceClient): void {
    this.#backups.connectionClosed(client);
    this.#stats().unsubscribe(client);
  }

  stop(): void {
    this.#backups.stop();
  }
}

function estimateStatsBytes(stats: StatsResult): number {
  if (stats.about === 'incidents')
    return stats.incidents.reduce<number>(
      (sum, { document }) => sum + 2 * statsRowBytes + (document?.length ?? 0),
      shortReplyBytes,
    );
  if (stats.about === 'samples') return shortReplyBytes + stats.samples.length * statsRowBytes;
  const clients = stats.about === 'member' ? stats.details.clients : [];
  return shortReplyBytes + clients.reduce((sum, { labels }) => sum + statsRowBytes + labels.length, 0);
}

function recheck({ client }: Request, call: BackupRead | StatsRequest | StatusRequest): ProtocolError | null {
  return client.caller.recheck(missingForMessage, call);
}
