import { compareBytes, toExactText } from '@conclave/formats';
import { missingForMessage, originalClusterId, type ProofRequest, ProtocolError } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import { copyViews } from '../copy-views.ts';
import type { FenceClaims } from '../environment.ts';
import { bounds } from '../settings.ts';
import type { Reply } from './calls.ts';
import type { Job } from './job.ts';
import type { Request } from './request.ts';
import { closedError, type ServiceClient } from './service-client.ts';

/** Serves the requests for signed fences (docs/guides/fencing.md). */
export class ProofRequests {
  readonly #context: MemberContext;
  /** A client has one signature in progress at a time, so clients take turns. Its pending requests bound the queue. */
  readonly #last = new WeakMap<ServiceClient, Promise<unknown>>();

  constructor(context: MemberContext) {
    this.#context = context;
  }

  /** The job waits for a current state. The hold is checked when it is the request's turn to be signed. */
  sign(request: Request, message: ProofRequest): Job {
    const { client } = request;
    const call = copyViews(message);
    const execute = (): void => {
      const sign = async (): Promise<Reply> => this.#sign(client, call);
      const reply = Promise.resolve(this.#last.get(client)).then(sign, sign);
      this.#last.set(client, reply);
      request.completeWhen(reply);
    };
    return { request, consistency: 'linearizable', execute };
  }

  async #sign(client: ServiceClient, call: ProofRequest): Promise<Reply> {
    const refusal = client.isClosed ? closedError : client.caller.recheck(missingForMessage, call);
    if (refusal !== null) throw refusal;
    const claims = this.#claimsFor(client, call);
    return { type: 'proof', id: call.id, jwt: claims === null ? null : await this.#context.signFence(claims) };
  }

  /** Returns `null` if the hold is not active. */
  #claimsFor(client: ServiceClient, { audience, holder, name: { kind, name } }: ProofRequest): FenceClaims | null {
    const { clock, machine, settings } = this.#context;
    // Session IDs are not secret. Only a client that knows the session's secret can attach it.
    if (!client.sessions.has(holder.session)) {
      throw new ProtocolError('FENCED', `session ${holder.session} is not attached to this connection`);
    }
    const hold = machine.describeHold(holder);
    if (hold === null) return null;
    const lock = `${kind}:${decodeName(name)}`;
    const claim = hold.claims.find((held) => held.name.kind === kind && compareBytes(held.name.name, name) === 0);
    if (claim === undefined) throw new ProtocolError('INVALID_ARGUMENT', `${lock} is not one of the held locks`);
    const { principal } = client.caller;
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
  const text = toExactText(name);
  if (text !== null) return text;
  throw new ProtocolError('INVALID_ARGUMENT', 'a proof requires a lock whose name is valid UTF-8');
}
