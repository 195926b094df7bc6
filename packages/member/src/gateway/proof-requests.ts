import {
  compareBytes,
  missingForMessage,
  originalClusterId,
  type ProofRequest,
  ProtocolError,
} from '@conclave/protocol';
import { costMs } from '../admission/cost.ts';
import { copyViews } from '../copy-views.ts';
import type { FenceClaims } from '../environment.ts';
import { decodeUtf8 } from '../peers/wire.ts';
import { bounds } from '../settings.ts';
import type { ClientConnection } from './connection.ts';
import type { Gateway } from './gateway.ts';
import type { ReadResult } from './reads/scheduled-read.ts';
import type { ConnectionSessions } from './sessions/connection-sessions.ts';

/** Serves one connection's requests for signed fences (docs/guides/fencing.md). */
export class ProofRequests {
  readonly #gateway: Gateway;
  readonly #connection: ClientConnection;
  readonly #sessions: ConnectionSessions;
  /** A connection has one signature in progress at a time, so connections take turns. Its window bounds the queue. */
  #last: Promise<void> | null = null;

  constructor(gateway: Gateway, connection: ClientConnection, sessions: ConnectionSessions) {
    this.#gateway = gateway;
    this.#connection = connection;
    this.#sessions = sessions;
  }

  handle(message: ProofRequest, bytes: number): void {
    const { context, reads, throttle } = this.#gateway;
    const connection = this.#connection;
    const request = copyViews(message);
    const leaveWindow = connection.window.enter(bytes);
    throttle.requested(connection.address.client);
    connection.charge(costMs.jwt);
    // This read brings the state up to date. The hold is checked when it is this request's turn to be signed.
    reads.submit({
      sequence: 0,
      query: { type: 'lockRequest', ...request.holder },
      outbox: connection.outbox,
      consistency: 'linearizable',
      minRevision: 0,
      deadlineMs: connection.deadlineAfter(null),
      respond: (read) => {
        this.#last = Promise.resolve(this.#last)
          .then(async () => this.#respond(request, read))
          .catch((error: unknown) => connection.responder.reject(request.id, error))
          .finally(leaveWindow)
          .catch((error: unknown) => context.events.failed(error));
      },
    });
  }

  async #respond(request: ProofRequest, read: ReadResult): Promise<void> {
    if (this.#connection.isClosed) return;
    const refusal = 'error' in read ? read.error : this.#connection.access.recheck(missingForMessage, request);
    if (refusal !== null) throw refusal;
    const claims = this.#claimsFor(request);
    const jwt = claims === null ? null : await this.#gateway.context.signFence(claims);
    this.#connection.outbox.add({ type: 'proof', id: request.id, jwt });
  }

  /** Returns `null` if the hold is not active. */
  #claimsFor({ audience, holder, name: { kind, name } }: ProofRequest): FenceClaims | null {
    const { clock, machine, settings } = this.#gateway.context;
    // Session IDs are not secret. Only a client that knows the session's secret can attach it.
    if (this.#gateway.attachments.epochOf(holder.session, this.#sessions) === null) {
      throw new ProtocolError('FENCED', `session ${holder.session} is not attached to this connection`);
    }
    const hold = machine.describeHold(holder);
    if (hold === null) return null;
    const lock = `${kind}:${decodeName(name)}`;
    const claim = hold.claims.find((held) => held.name.kind === kind && compareBytes(held.name.name, name) === 0);
    if (claim === undefined) throw new ProtocolError('INVALID_ARGUMENT', `${lock} is not one of the held locks`);
    const { principal } = this.#connection.access;
    const iat = Math.floor(clock.wallMs() / 1_000);
    return {
      iss: originalClusterId(settings.clusterId),
      aud: audience,
      ...(principal === null ? {} : { sub: principal }),
      lock,
      mode: claim.mode,
      fence: hold.fence,
      iat,
      exp: iat + bounds.proofLifetimeSeconds,
    };
  }
}

/** Replacing invalid bytes would give different locks the same claim. */
function decodeName(name: Uint8Array): string {
  try {
    return decodeUtf8(name);
  } catch {
    throw new ProtocolError('INVALID_ARGUMENT', 'a proof requires a lock whose name is valid UTF-8');
  }
}
