import { type ErrorCode, encodeResult, type Identity, ProtocolError, toErrorBody } from '@conclave/protocol';
import type { Response } from '@conclave/state-machine';
import type { Gateway } from './gateway.ts';
import type { Outbox } from './outbox.ts';

/** The state machine's response, or the error with which this member failed the request. */
export type RequestResult = { readonly response: Response } | { readonly error: ProtocolError };

/** Errors from the state machine that an operator may have to act on. The others are regular outcomes. */
const loggedOutcomes: ReadonlySet<ErrorCode> = new Set(['LIMIT_EXCEEDED', 'TOO_LARGE']);

/** Encodes the responses of one connection, and logs what goes wrong on it. */
export class Responder {
  /** The principal, or without credentials the name that the client gave in its hello. */
  author: string | null = null;
  readonly #gateway: Gateway;
  readonly #outbox: Outbox;
  readonly #address: string | undefined;

  constructor(gateway: Gateway, outbox: Outbox, address: string | undefined) {
    this.#gateway = gateway;
    this.#outbox = outbox;
    this.#address = address;
  }

  respond(id: number, result: RequestResult, stalenessMs: number | null, identity?: Identity): void {
    if ('error' in result) {
      this.#gateway.context.meters.countRejection(result.error.code);
      return this.reject(id, result.error, identity);
    }
    if (result.response.type === 'error') {
      this.#gateway.context.meters.countIfOverQuota(result.response);
      if (loggedOutcomes.has(result.response.code)) this.logRejection(id, result.response, identity);
      return this.#outbox.add({ type: 'error', id, error: result.response });
    }
    try {
      this.#outbox.add({ type: 'result', id, stalenessMs, result: encodeResult(result.response) });
    } catch (error) {
      this.reject(id, error, identity);
    }
  }

  /** Sends a `ProtocolError` to the client. Any other error is a bug and is rethrown. */
  reject(id: number, error: unknown, identity?: Identity): void {
    if (!(error instanceof ProtocolError)) throw error;
    this.logRejection(id, error, identity);
    this.#outbox.add({ type: 'error', id, error: toErrorBody(error) });
  }

  logRejection(id: number, { code, message }: Pick<ProtocolError, 'code' | 'message'>, identity?: Identity): void {
    this.#gateway.context.log.warn({ ...this.#describe(id, identity), code, reason: message }, 'rejected a request');
  }

  logClosing(reason: string, code?: ErrorCode): void {
    const fields = { author: this.author, address: this.#address, code, reason };
    this.#gateway.context.log.warn(fields, 'closing a client connection');
  }

  logSlow(id: number, operation: string, tookMs: number, identity?: Identity): void {
    const fields = { ...this.#describe(id, identity), operation, tookMs: Math.round(tookMs) };
    this.#gateway.context.log.warn(fields, 'slow request');
  }

  /** Returns identifiers that the client also knows, so that the logs of both can be correlated. */
  #describe(request: number, identity: Identity | undefined): Readonly<Record<string, unknown>> {
    const session = identity?.by === 'session' ? { session: identity.session, sequence: identity.sequence } : {};
    return { ...session, author: this.author, address: this.#address, request };
  }
}
