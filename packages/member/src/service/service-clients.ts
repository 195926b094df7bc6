import { truncateUtf8 } from '@conclave/formats';
import { type Authenticate, type Hello, limits, originalClusterId, ProtocolError } from '@conclave/protocol';
import type { AccessRules } from '@conclave/state-machine';
import type { AccessControl } from '../access/access-control.ts';
import { ConnectionQuota } from '../access/connection-quota.ts';
import type { Scheduler, Task } from '../admission/scheduler.ts';
import { bounds } from '../settings.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Job } from './job.ts';
import type { Request } from './request.ts';
import type { ServiceClient } from './service-client.ts';
import type { WritePipeline } from './writes/write-pipeline.ts';

/** The identity that a client presents when it connects. */
export interface Credentials {
  /** An access token or a JWT, or `null` if the client has neither. */
  readonly credentials: string | null;
  /** Recorded with the client's writes if it has no credentials. */
  readonly author: string | null;
  /** The cluster that the client expects, or `null` to accept any. */
  readonly clusterId: string | null;
  /** The sessions to which the client returns. */
  readonly sessions?: Hello['sessions'];
}

/** Retry delay suggested to a client that was refused for lack of a leader. */
export const leaderlessRetryMs = 100;
/** Retry delay suggested to a client whose principal has too many connections. */
const overQuotaRetryMs = 1_000;

export const memberIsStopping = 'this member is stopping';

/** Replaces the specific reason, which may name other members, for a client that is not authenticated. */
const notReady = 'this member is not ready';

/** The open clients of a member. It authenticates them, and ends those whose credentials are no longer valid. */
export class ServiceClients {
  readonly all: Set<ServiceClient> = new Set();
  readonly #access: AccessControl;
  readonly #writes: Pick<WritePipeline, 'proposeNote'>;
  readonly #quota: ConnectionQuota<ServiceClient>;
  readonly #unready: () => string | null;
  readonly #onPresence: (hasClients: boolean) => void;
  readonly #renewing = new WeakSet<ServiceClient>();
  /** Clients whose credentials have expired. Thousands can share a token, so a task ends them one by one. */
  readonly #expired = new Set<ServiceClient>();
  readonly #endExpired: Task;
  /** Closed clients whose requests still wait somewhere, and when to stop counting those. */
  readonly #draining = new Map<ServiceClient, number>();
  /** The access rules that all clients were last checked against. */
  #rules: AccessRules;

  constructor(
    access: AccessControl,
    writes: Pick<WritePipeline, 'proposeNote'>,
    scheduler: Pick<Scheduler, 'background'>,
    unready: () => string | null,
    onPresence: (hasClients: boolean) => void,
  ) {
    this.#endExpired = scheduler.background(() => {
      const [client] = this.#expired;
      if (client !== undefined && this.#expired.delete(client)) this.#recheck(client, false);
      return this.#expired.size > 0;
    });
    this.#access = access;
    this.#quota = new ConnectionQuota(access.context, (client, refusal) => {
      access.context.meters.countRejection(refusal.code);
      client.abort(refusal, overQuotaRetryMs);
    });
    this.#writes = writes;
    this.#unready = unready;
    this.#onPresence = onPresence;
    this.#rules = access.context.machine.rules;
  }

  /** Reports the absence of clients, unless one has connected while the member was starting. */
  start(): void {
    if (this.all.size === 0) this.#onPresence(false);
  }

  add(client: ServiceClient): ServiceClient {
    if (this.all.add(client).size === 1) this.#onPresence(true);
    return client;
  }

  clientClosed(client: ServiceClient): void {
    this.#expired.delete(client);
    this.#quota.forget(client);
    if (client.pendingRequests === 0) client.requests.close();
    else this.#draining.set(client, this.#access.context.clock.nowMs() + bounds.defaultDeadlineMs);
    if (this.all.delete(client) && this.all.size === 0) this.#onPresence(false);
  }

  authenticate(
    client: ServiceClient,
    { author, clusterId, credentials, sessions }: Credentials,
    referral: ClusterView['referral'],
    done: () => void,
  ): void {
    // The verification can outlast the connection, so it must not keep the whole hello.
    const named = sessions?.[0]?.session;
    const { log, meters, settings } = this.#access.context;
    const { address, isHostAdmin } = client.transport;
    const counted = (error: ProtocolError): ProtocolError => {
      meters.countRejection(error.code);
      return error;
    };
    const reason = this.#unready();
    const turnAway = (message: string, details?: ProtocolError['details']): void =>
      client.end(counted(new ProtocolError('UNAVAILABLE', message, 'not-applied', details)), null);
    const verified = (error: ProtocolError | null): void => {
      // A removed member's access rules are outdated, so another member may accept what it refuses.
      if (error !== null && reason !== null) return turnAway(notReady);
      if (error !== null) return client.end(counted(error), error.code === 'UNAVAILABLE' ? leaderlessRetryMs : null);
      // A restored cluster accepts the clients of the original. They detect the restore from the incarnation.
      if (clusterId !== null && originalClusterId(clusterId) !== originalClusterId(settings.clusterId)) {
        const message = `this is cluster ${settings.clusterId}, not ${clusterId}: check the endpoints, or restart the client`;
        return client.abort(counted(new ProtocolError('INVALID_ARGUMENT', message)));
      }
      if (reason !== null) return turnAway(reason, referral);
      if (!this.#quota.admit(client, named)) return;
      client.transport.flow.client = client.caller.shareName;
      client.author = client.caller.principal ?? author;
      client.state = 'authenticated';
      done();
    };
    if (reason !== null) {
      log.info({ address, reason }, 'turned a client away');
      const isPrivate = this.#access.policy.mode === 'enforce' && isHostAdmin !== true;
      if (referral === undefined) return turnAway(isPrivate ? notReady : reason);
      if (!isPrivate) return verified(null);
    }
    this.#verify(client, credentials, 'hello', verified);
  }

  /** Returns the job that replaces a client's credentials. It calls `done` if they are accepted. */
  renewCredentials(request: Request, { credentials }: Authenticate, done: () => void): Job {
    const { client } = request;
    const { permissions, principal } = client.caller;
    if (principal === null || this.#renewing.has(client)) {
      const problem = principal === null ? 'the hello had no credentials' : 'another one is in progress';
      throw new ProtocolError('INVALID_ARGUMENT', `authenticate: ${problem}`);
    }
    const execute = (): void => {
      this.#renewing.add(client);
      this.#verify(client, credentials, 'authenticate', (error) => {
        this.#renewing.delete(client);
        if (error !== null) return request.fail(error);
        // A new JWT may give fewer roles than the old one.
        if (client.caller.permissions !== permissions) client.watches.recheck(client.caller);
        done();
      });
    };
    return { request, execute };
  }

  #verify(
    client: ServiceClient,
    credentials: string | null,
    type: string,
    done: (error: ProtocolError | null) => void,
  ): void {
    const { certificate, isHostAdmin } = client.transport;
    this.#access.authenticate(client.caller, { certificate, credentials, isHostAdmin }, type, (error) => {
      if (!client.isClosed) done(error);
    });
  }

  sweep(nowMs: number): void {
    const { clock } = this.#access.context;
    const wallMs = clock.wallMs();
    for (const client of this.all) {
      if (clock.nowMs() <= nowMs + bounds.maxSweepMs) client.sweep(nowMs);
      if (client.caller.hasExpired(wallMs)) this.#expired.add(client);
    }
    if (this.#expired.size > 0) this.#endExpired.run(0);
    this.#quota.sweep();
    for (const [client, untilMs] of this.#draining) {
      // The time limit keeps a request that a bug has dropped from taking room forever.
      if (client.pendingRequests > 0 && nowMs < untilMs) continue;
      client.requests.close();
      this.#draining.delete(client);
    }
  }

  /** Applies changed access rules to all clients and their watches. */
  applyRules(): void {
    const { rules } = this.#access.context.machine;
    if (rules === this.#rules) return;
    const mayForbidWatches = rules.revokedAt !== this.#rules.revokedAt || rules.mode !== this.#rules.mode;
    this.#rules = rules;
    for (const client of this.all) this.#recheck(client, mayForbidWatches);
  }

  #recheck(client: ServiceClient, mayForbidWatches: boolean): void {
    if (client.state !== 'authenticated') return;
    const refusal = client.caller.refresh();
    if (refusal !== null) {
      client.caller.auditRefusal(refusal, 'connection');
      if (refusal.code === 'UNAUTHENTICATED') this.#noteCutOff(client, refusal);
      client.end(refusal, null);
    } else if (mayForbidWatches) client.watches.recheck(client.caller);
  }

  /** Only this member knows why the client's sessions are about to expire. Their lost holds will name the cause. */
  #noteCutOff({ caller, sessions }: ServiceClient, refusal: ProtocolError): void {
    const { machine } = this.#access.context;
    const cause = truncateUtf8(caller.describeRefusal(refusal), limits.maxExplanationBytes);
    for (const id of sessions.ids) {
      const session = machine.session(id);
      if (session !== null) this.#writes.proposeNote({ type: 'sessionCutOff', ...session, cause });
    }
  }

  redirect(reason: string): void {
    for (const client of this.all)
      client.end(new ProtocolError('UNAVAILABLE', client.state === 'new' ? notReady : reason), 0);
  }
}
