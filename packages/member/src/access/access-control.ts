import {
  type Issuer,
  missingForAll,
  type Permission,
  type Permissions,
  ProtocolError,
  wireLimits,
} from '@conclave/protocol';
import { validateIssuer } from '@conclave/state-machine';
import { asError, type MemberContext } from '../component.ts';
import type { ClientSocket } from '../environment.ts';
import { encodeUtf8 } from '../peers/wire.ts';
import type { ReadBarrier } from '../replication/read-barrier.ts';
import { bounds } from '../settings.ts';
import { Auditor } from './auditor.ts';
import { Caller, type CallerServices } from './caller.ts';
import { type ClientCertificate, type Credential, identify, unauthenticated } from './credential.ts';
import { Policy } from './policy.ts';

/** A client that is not authenticated yet. */
export interface Applicant extends Pick<ClientSocket, 'address' | 'isHostAdmin'> {
  /** An access token or a JWT, or `null` if the client presented neither. */
  readonly credentials: string | null;
  /** Identifies the client if `credentials` is `null`. Only the etcd API accepts certificates. */
  readonly certificate?: ClientCertificate | undefined;
}

/** Receives `null` on success. */
type Callback = (error: ProtocolError | null) => void;

/** Authenticates the clients of this member. See docs/decisions/access-control.md. */
export class AccessControl implements CallerServices {
  readonly context: MemberContext;
  readonly policy: Policy;
  readonly auditor: Auditor;
  readonly #barrier: Pick<ReadBarrier, 'wait'>;
  #issuerChecks = 0;

  constructor(context: MemberContext, barrier: Pick<ReadBarrier, 'wait'>) {
    this.context = context;
    this.policy = new Policy(context);
    this.auditor = new Auditor(context);
    this.#barrier = barrier;
  }

  /**
   * Verifies the applicant's credentials and assigns the identity to `caller`. Calls `done` synchronously, unless a JWT
   * must be verified or the credentials are refused. `request` is the request type to show in audit events.
   */
  authenticate(caller: Caller, applicant: Applicant, request: string, done: Callback): void {
    const finish: Callback = (error) => {
      if (error !== null) caller.auditRefusal(error, request);
      else if (caller.principal !== null) caller.audit('authenticated', request);
      else if (this.policy.mode === 'observe') caller.audit('observed', request, ['no credentials']);
      done(error);
    };
    const { machine } = this.context;
    const { rules } = machine;
    this.#attempt(caller, applicant, (error) => {
      if (error === null || (applicant.credentials === null && applicant.certificate === undefined))
        return finish(error);
      // The token, principal or issuer may be newer than this member's state. A refusal fails the client's calls, so
      // catch up first.
      this.catchUp((isCurrent) => {
        if (!isCurrent) finish(new ProtocolError('UNAVAILABLE', 'the credentials cannot be verified at the moment'));
        else if (this.#isAnonymous(applicant)) finish(caller.accept({ kind: 'none' }));
        else if (machine.rules === rules) finish(error);
        else this.#attempt(caller, applicant, finish);
      });
    });
  }

  /** A certificate without a principal counts as no credentials. Under enforcement, its own refusal says more. */
  #isAnonymous({ certificate, credentials }: Applicant): boolean {
    if (credentials !== null || certificate === undefined || this.policy.mode === 'enforce') return false;
    return identify({ kind: 'certificate', ...certificate }, this.context.machine.rules) instanceof ProtocolError;
  }

  #attempt(caller: Caller, { certificate, credentials, isHostAdmin }: Applicant, done: Callback): void {
    const { events, hash, settings } = this.context;
    if (isHostAdmin === true) return done(caller.accept({ kind: 'host', member: settings.id }));
    if (credentials === null) {
      return done(
        caller.accept(certificate === undefined ? { kind: 'none' } : { kind: 'certificate', ...certificate }),
      );
    }
    if (credentials.length > wireLimits.maxCredentialsBytes) {
      return done(unauthenticated(`the credentials exceed the limit of ${wireLimits.maxCredentialsBytes} bytes`));
    }
    if (!credentials.includes('.')) return done(caller.accept({ kind: 'token', hash: hash(encodeUtf8(credentials)) }));
    this.#attemptJwt(caller, credentials, done).catch((error: unknown) => events.failed(error));
  }

  /** Calls `accept` and `done` in the same tick, so the rules cannot change in between. */
  async #attemptJwt(caller: Caller, jwt: string, done: Callback): Promise<void> {
    const verified = await this.#verify(jwt, caller.shareName).catch((error: unknown) => this.#toRefusal(error));
    done(verified instanceof ProtocolError ? verified : caller.accept(verified));
  }

  async #verify(jwt: string, client: string): Promise<Credential> {
    const { machine, verifyJwt } = this.context;
    if (verifyJwt === undefined) throw unauthenticated('this member does not accept JWTs');
    const { issuers, listing } = machine.rules;
    const { issuer: name, payload } = await verifyJwt(jwt, listing.issuers, client);
    const issuer = issuers.get(name);
    if (issuer === undefined) throw new Error(`verifyJwt returned the unknown issuer ${name}`);
    return { kind: 'jwt', issuer, payload };
  }

  /** A JWT is untrusted input, so an unexpected error must neither stop the member nor reach the client. */
  #toRefusal(error: unknown): ProtocolError {
    if (error instanceof ProtocolError) return error;
    this.context.log.error({ error: asError(error).message }, 'the verification of a JWT failed unexpectedly');
    return unauthenticated('the JWT could not be verified');
  }

  /** Rejects with INVALID_ARGUMENT if this member could not verify any JWT of the issuer. */
  async checkIssuer(caller: Caller, issuer: Issuer): Promise<void> {
    const { checkIssuer, machine, settings } = this.context;
    validateIssuer(issuer);
    if (this.#issuerChecks >= bounds.maxIssuerChecks) {
      throw new ProtocolError('UNAVAILABLE', `member ${settings.id} is already checking ${this.#issuerChecks} issuers`);
    }
    // The member sends this request even if the issuer is never stored, so the audit trail would miss it.
    if (issuer.keysUrl !== null) caller.audit('action', 'issuerCheck', [`fetch keys from ${issuer.keysUrl}`]);
    this.#issuerChecks++;
    try {
      await checkIssuer?.(issuer, machine.rules.issuers.get(issuer.name));
    } catch (error) {
      const message = `member ${settings.id} cannot load the keys of issuer ${issuer.name}: ${asError(error).message}`;
      throw new ProtocolError('INVALID_ARGUMENT', message);
    } finally {
      this.#issuerChecks--;
    }
  }

  /** Calls `done(true)` once the state contains every acknowledged change, or `done(false)` if that takes too long. */
  catchUp(done: (isCurrent: boolean) => void): void {
    // The barrier keeps `finish` for as long as this member lags. After the timeout, that must not keep the request.
    const pending = [done];
    const finish = (isCurrent: boolean): void => {
      cancelTimeout();
      pending.pop()?.(isCurrent);
    };
    const cancelTimeout = this.context.timers.after(bounds.accessCatchUpMs, () => finish(false));
    this.#barrier.wait(finish);
  }

  /** See `Member.authorize`. */
  async authorize(applicant: Applicant, permission: Permission, request: string): Promise<Permissions> {
    const caller = new Caller(this, applicant.address);
    const refusal = await new Promise<ProtocolError | null>((resolve) =>
      this.authenticate(caller, applicant, request, resolve),
    );
    if (refusal !== null) throw refusal;
    const missing = caller.check(missingForAll, permission, request);
    if (missing !== null) throw caller.deny(missing, request);
    return caller.permissions;
  }
}
