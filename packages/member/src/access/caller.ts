import {
  type Access,
  type ClientOperation,
  decodeOperation,
  describeGrant,
  type Grant,
  type Identity,
  isClientOperation,
  type LeaseId,
  type LockName,
  missingForOperation,
  missingToAddState,
  Permissions,
  ProtocolError,
  type Requester,
  type RulesSet,
} from '@conclave/protocol';
import type { StateMachine } from '@conclave/state-machine';
import type { MemberContext } from '../component.ts';
import type { AuditEvent } from '../environment.ts';
import type { Auditor } from './auditor.ts';
import { clientIdentity } from './client-identity.ts';
import { anonymous, type Credential, describeIssuer, identify, type Subject, unauthenticated } from './credential.ts';
import { CredentialsError } from './credentials-error.ts';
import type { Policy } from './policy.ts';

export interface CallerServices {
  readonly context: MemberContext;
  readonly policy: Policy;
  readonly auditor: Auditor;
}

/** Looks up a request in one of the tables of required permissions. */
export type Requirement<Request> = (sender: Requester, request: Request) => Grant | null;

const nothing = new Permissions([]);

/** The client behind a connection or HTTP request. It has no permissions until `accept` succeeds. */
export class Caller {
  /** Set when a request refers to a lease that is newer than this member's state. */
  sawUnknownLease = false;
  readonly #services: CallerServices;
  readonly #machine: StateMachine;
  readonly #address: string | null;
  #credential: Credential = { kind: 'none' };
  #subject: Subject = anonymous;
  /** The issuer as it was when `#subject` was derived from a JWT. */
  #issuer: string | null = null;
  #rulesIndex: number | null = null;
  /** `#granted` has the permissions from the caller's roles. `#allowed` may have more, unless rules are enforced. */
  #allowed: Requester = this.#requester(nothing);
  #granted: Requester = this.#allowed;
  #isObserved = false;
  /** The session that sent the operation being checked, or 0. */
  #session: LeaseId = 0;

  constructor(services: CallerServices, address: string | undefined) {
    this.#services = services;
    this.#machine = services.context.machine;
    this.#address = address ?? null;
  }

  /** `null` without credentials. */
  get principal(): string | null {
    return this.#subject.principal;
  }

  /** The `sub` claim of a JWT, or `null`. */
  get sub(): string | null {
    return this.#subject.sub;
  }

  get roles(): readonly string[] {
    return this.#subject.roles;
  }

  /** The name that fair shares count this caller under: its principal if it has one, and otherwise its address. */
  get shareName(): string {
    return this.principal === null ? clientIdentity(this.#address ?? undefined) : `@${this.principal}`;
  }

  /** The index of the rules that this caller is checked against. `null` without credentials. */
  get rulesIndex(): number | null {
    return this.#rulesIndex;
  }

  get permissions(): Permissions {
    return this.#allowed.permissions;
  }

  describe(): Access {
    const { mode } = this.#services.policy;
    return { ...this.#subject, grants: this.permissions.grants, mode, rulesIndex: this.#machine.rules.index };
  }

  hasExpired(wallMs: number): boolean {
    return hasExpired(this.#subject, wallMs);
  }

  /** Switches to `credential` if the current rules accept it. Otherwise changes nothing and returns the reason. */
  accept(credential: Credential): ProtocolError | null {
    const { policy } = this.#services;
    const { rules } = this.#machine;
    const issuer = describeIssuer(credential, rules);
    const isKnown = credential === this.#credential && issuer !== null && issuer === this.#issuer;
    const subject = isKnown ? this.#subject : identify(credential, rules);
    if (subject instanceof ProtocolError) return subject;
    const problem = this.#findProblem(credential, subject);
    if (problem !== null) return unauthenticated(problem);
    this.#credential = credential;
    this.#subject = subject;
    this.#issuer = issuer;
    this.#rulesIndex = subject.principal === null ? null : rules.index;
    this.#granted = this.#requester(policy.granted(subject.roles));
    this.#allowed = this.#requester(policy.allowed(this.#granted.permissions));
    this.#isObserved = policy.mode === 'observe';
    return null;
  }

  #findProblem({ kind }: Credential, subject: Subject): string | null {
    const { context, policy } = this.#services;
    const { expiresAtMs, principal, tokenId } = subject;
    if (principal === null) return policy.mode === 'enforce' ? 'this cluster requires an access token or a JWT' : null;
    if (this.principal !== null && principal !== this.principal) {
      return `the connection belongs to ${this.principal}, but the credentials are for ${principal}`;
    }
    if (this.#machine.rules.isBlocked(principal)) return `${principal} is blocked`;
    if (!hasExpired(subject, context.clock.wallMs())) return null;
    const name = kind === 'token' ? `access token ${tokenId}` : kind === 'jwt' ? 'the JWT' : 'the certificate';
    return `${name} of ${principal} expired at ${new Date(expiresAtMs ?? 0).toISOString()}`;
  }

  /** Rechecks the credential against the current rules and time. Returns an error if it is no longer valid. */
  refresh(): ProtocolError | null {
    return this.accept(this.#credential);
  }

  /** Explains an error of `refresh` to operators. Unlike the error, it names a token that the rules no longer have. */
  describeRefusal({ message }: ProtocolError): string {
    const { principal, tokenId } = this.#subject;
    const isRevoked = this.#credential.kind === 'token' && !this.#machine.rules.findToken(this.#credential.hash);
    return isRevoked ? `access token ${tokenId} of ${principal} was revoked` : message;
  }

  #requester(permissions: Permissions): Requester {
    return { permissions, owns: (lease) => this.#owns(lease), lockOf: (sequence) => this.#lockOf(sequence) };
  }

  /**
   * Returns false for an unassigned ID, because another principal may receive it before the request is applied. IDs are
   * never reused and owners never change, so a result of true stays valid.
   */
  #owns(lease: LeaseId): boolean {
    const owner = this.#machine.ownerOf(lease);
    if (owner !== undefined) return owner !== null && owner === this.principal;
    if (lease < this.#machine.nextLease) return true;
    this.sawUnknownLease = true;
    return false;
  }

  #lockOf(sequence: number): LockName | null {
    return this.#machine.lockOf({ session: this.#session, sequence });
  }

  /** Returns the grant that the caller lacks, or `null` if the request is allowed. `type` names it in audit events. */
  check<Request>(requirement: Requirement<Request>, request: Request, type: string): Grant | null {
    const missing = this.#allowed.permissions.isAdmin ? null : requirement(this.#allowed, request);
    if (missing !== null || !this.#isObserved) return missing;
    const wouldMiss = requirement(this.#granted, request);
    if (wouldMiss !== null) this.audit('observed', type, [describeGrant(wouldMiss)]);
    return null;
  }

  checkOperation(operation: ClientOperation, identity: Identity | null): Grant | null {
    this.#session = identity?.by === 'session' ? identity.session : 0;
    // Only an authenticated admin may start enforcement. This ensures that an admin can still sign in afterward.
    if (operation.type === 'rulesSet' && startsEnforcement(operation)) {
      return missingForOperation(this.#granted, operation);
    }
    const isExempt = identity === null || this.#isFormerWriter(operation, identity);
    return this.check(isExempt ? missingForOperation : missingToAppend, operation, operation.type);
  }

  /** A caller that has lost its grants can still give up what it holds, for as long as its session or lease lasts. */
  #isFormerWriter(operation: ClientOperation, { by }: Identity): boolean {
    // A write fails before the log unless its session is attached to the connection.
    if (by !== 'none') return by === 'session';
    if (operation.type !== 'leaseRevoke' && operation.type !== 'sessionClose') return false;
    return this.#machine.ownerOf(operation.type === 'leaseRevoke' ? operation.lease : operation.session) !== undefined;
  }

  /** Checks a read again when its response is ready. Returns `null` if it is still allowed. */
  recheck<Request extends { readonly type: string }>(
    requirement: Requirement<Request>,
    request: Request,
  ): ProtocolError | null {
    const missing = requirement(this.#allowed, request);
    return missing === null ? null : this.deny(missing, request.type);
  }

  /** Reauthorizes a command that reached the log after a revocation. Returns `null` if it is still allowed. */
  reauthorize(encoded: Uint8Array, identity: Identity): ProtocolError | null {
    const refusal = this.refresh();
    if (refusal !== null) return refusal;
    const operation = decodeOperation(encoded);
    const missing = isClientOperation(operation) ? this.checkOperation(operation, identity) : null;
    return missing === null ? null : this.deny(missing, operation.type);
  }

  /** Records that a request is refused, and returns the error for the client. */
  deny(missing: Grant, type: string): ProtocolError {
    const grant = describeGrant(missing);
    this.audit('denied', type, [grant]);
    const message = `${this.principal ?? 'a client without credentials'} lacks the permission ${grant}`;
    return new ProtocolError('PERMISSION_DENIED', message, 'not-applied', { permission: missing.permission });
  }

  /** Records that the credentials were refused, with the reason that the client does not get. */
  auditRefusal(error: ProtocolError, request: string): void {
    this.audit('unauthenticated', request, [
      error.message,
      ...(error instanceof CredentialsError ? [error.reason] : []),
    ]);
  }

  audit(event: AuditEvent['event'], request: string, details: readonly string[] = []): void {
    const { principal, tokenId } = this.#subject;
    this.#services.auditor.record({ event, principal, tokenId, address: this.#address, request, details });
  }
}

/** A write takes a log entry on every member, even if it changes nothing. */
function missingToAppend(sender: Requester, operation: ClientOperation): Grant | null {
  return missingForOperation(sender, operation) ?? missingToAddState(sender);
}

function hasExpired({ expiresAtMs }: Subject, wallMs: number): boolean {
  return expiresAtMs !== null && expiresAtMs <= wallMs;
}

function startsEnforcement({ changes }: RulesSet): boolean {
  return changes.some((change) => change.type === 'modeSet' && change.mode === 'enforce');
}
