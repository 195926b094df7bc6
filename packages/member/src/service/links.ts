import { type Authenticate, originalClusterId, ProtocolError } from '@conclave/protocol';
import type { AccessRules } from '@conclave/state-machine';
import type { AccessControl } from '../access/access-control.ts';
import { costMs } from '../admission/cost.ts';
import type { ClientLink } from './client-link.ts';
import type { Job } from './job.ts';
import type { Request } from './request.ts';

/** The identity that a client presents when it opens a link. */
export interface Credentials {
  /** An access token or a JWT, or `null` if the client has neither. */
  readonly credentials: string | null;
  /** Recorded with the client's writes if it has no credentials. */
  readonly author: string | null;
  /** The cluster that the client expects, or `null` to accept any. */
  readonly clusterId: string | null;
}

/** Retry delay suggested to a client that was refused for lack of a leader. */
export const leaderlessRetryMs = 100;
/** Retry delay suggested to a client whose principal has too many connections. */
const overQuotaRetryMs = 1_000;

/** Replaces the specific reason, which may name other members, for a client that is not authenticated. */
const notReady = 'this member is not ready';

/** The open links of a member. It authenticates them, and ends those whose credentials are no longer valid. */
export class Links {
  readonly all: Set<ClientLink> = new Set();
  readonly #access: AccessControl;
  readonly #unready: () => string | null;
  readonly #onPresence: (hasClients: boolean) => void;
  readonly #renewing = new WeakSet<ClientLink>();
  /** The access rules that all links were last checked against. */
  #rules: AccessRules;

  constructor(access: AccessControl, unready: () => string | null, onPresence: (hasClients: boolean) => void) {
    this.#access = access;
    this.#unready = unready;
    this.#onPresence = onPresence;
    this.#rules = access.context.machine.rules;
  }

  /** Reports the absence of clients, unless one has connected while the member was starting. */
  start(): void {
    if (this.all.size === 0) this.#onPresence(false);
  }

  add(link: ClientLink): ClientLink {
    if (this.all.add(link).size === 1) this.#onPresence(true);
    return link;
  }

  linkClosed(link: ClientLink): void {
    if (this.all.delete(link) && this.all.size === 0) this.#onPresence(false);
  }

  authenticate(link: ClientLink, { author, clusterId, credentials }: Credentials, done: () => void): void {
    const { log, meters, settings } = this.#access.context;
    const { address, isHostAdmin } = link.transport;
    const counted = (error: ProtocolError): ProtocolError => {
      meters.countRejection(error.code);
      return error;
    };
    const reason = this.#unready();
    if (reason !== null) {
      log.info({ address, reason }, 'turned a client away');
      const isPrivate = this.#access.policy.mode === 'enforce' && isHostAdmin !== true;
      return link.end(counted(new ProtocolError('UNAVAILABLE', isPrivate ? notReady : reason)), null);
    }
    this.#verify(link, credentials, 'hello', (error) => {
      if (error !== null) return link.end(counted(error), error.code === 'UNAVAILABLE' ? leaderlessRetryMs : null);
      // A restored cluster accepts the clients of the original. They detect the restore from the incarnation.
      if (clusterId !== null && originalClusterId(clusterId) !== originalClusterId(settings.clusterId)) {
        const message = `this is cluster ${settings.clusterId}, not ${clusterId}: check the endpoints, or restart the client`;
        return link.abort(counted(new ProtocolError('INVALID_ARGUMENT', message)));
      }
      const refusal = link.quota.refusal();
      if (refusal !== null) return link.abort(counted(refusal), overQuotaRetryMs);
      link.quota.use(1);
      link.transport.flow.client = link.caller.shareName;
      link.author = link.caller.principal ?? author;
      link.state = 'authenticated';
      done();
    });
  }

  /** Returns the job that replaces a link's credentials. It calls `done` if they are accepted. */
  renewCredentials(request: Request, { credentials }: Authenticate, done: () => void): Job {
    const { link } = request;
    const { permissions, principal } = link.caller;
    if (principal === null || this.#renewing.has(link)) {
      const problem = principal === null ? 'the hello had no credentials' : 'another one is in progress';
      throw new ProtocolError('INVALID_ARGUMENT', `authenticate: ${problem}`);
    }
    const execute = (): void => {
      this.#renewing.add(link);
      this.#verify(link, credentials, 'authenticate', (error) => {
        this.#renewing.delete(link);
        if (error !== null) return request.fail(error);
        // A new JWT may give fewer roles than the old one.
        if (link.caller.permissions !== permissions) link.watches.recheck(link.caller);
        done();
      });
    };
    return { request, execute };
  }

  #verify(
    link: ClientLink,
    credentials: string | null,
    type: string,
    done: (error: ProtocolError | null) => void,
  ): void {
    if (credentials?.includes('.') === true) link.charge(costMs.jwt);
    const { certificate, isHostAdmin } = link.transport;
    this.#access.authenticate(link.caller, { certificate, credentials, isHostAdmin }, type, (error) => {
      if (!link.isClosed) done(error);
    });
  }

  sweep(nowMs: number): void {
    const wallMs = this.#access.context.clock.wallMs();
    for (const link of this.all) {
      link.sweep(nowMs);
      if (link.caller.hasExpired(wallMs)) this.#recheck(link, false);
    }
  }

  /** Applies changed access rules to all links and their watches. */
  applyRules(): void {
    const { rules } = this.#access.context.machine;
    if (rules === this.#rules) return;
    const mayForbidWatches = rules.revokedAt !== this.#rules.revokedAt || rules.mode !== this.#rules.mode;
    this.#rules = rules;
    for (const link of this.all) this.#recheck(link, mayForbidWatches);
  }

  #recheck(link: ClientLink, mayForbidWatches: boolean): void {
    if (link.state !== 'authenticated') return;
    const refusal = link.caller.refresh();
    if (refusal !== null) {
      link.caller.auditRefusal(refusal, 'connection');
      link.end(refusal, null);
    } else if (mayForbidWatches) link.watches.recheck(link.caller);
  }

  redirect(reason: string): void {
    for (const link of this.all)
      link.end(new ProtocolError('UNAVAILABLE', link.state === 'new' ? notReady : reason), 0);
  }
}
