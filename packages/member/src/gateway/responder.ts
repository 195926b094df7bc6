import { encodeResult, type Identity, ProtocolError, toErrorBody } from '@conclave/protocol';
import type { Response } from '@conclave/state-machine';
import type { Gateway } from './gateway.ts';
import type { Outbox } from './outbox.ts';
import type { RequestInfo } from './request-log.ts';

/** The state machine's response, or the error with which this member failed the request. */
export type RequestResult = { readonly response: Response } | { readonly error: ProtocolError };

/** Encodes the responses of one connection, and logs its slow and rejected requests. */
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
    // An error from the state machine is a regular outcome, so it is not logged or counted as refused.
    if (result.response.type === 'error') {
      this.#gateway.context.meters.countIfOverQuota(result.response);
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
    this.#gateway.requestLog.rejected(this.#describe(id, identity), error.code);
    this.#outbox.add({ type: 'error', id, error: toErrorBody(error) });
  }

  logSlow(id: number, operationType: string, tookMs: number, identity?: Identity): void {
    this.#gateway.requestLog.slow(this.#describe(id, identity), operationType, tookMs);
  }

  #describe(request: number, identity: Identity | undefined): RequestInfo {
    return { request, identity, author: this.author, address: this.#address };
  }
}
