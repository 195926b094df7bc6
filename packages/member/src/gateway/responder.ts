import { encodeResult, type Identity, ProtocolError, toErrorBody } from '@conclave/protocol';
import type { Response } from '@conclave/state-machine';
import type { ClientServices } from '../client/client-services.ts';
import type { Outbox } from './outbox.ts';
import type { Settled } from './writes/mutation.ts';

/** How the requests of one connection end. Those that end badly are named in the log, by what their client knows them by. */
export class Replies {
  readonly #services: Pick<ClientServices, 'meters' | 'stats'>;
  readonly #outbox: Outbox;
  readonly #address: string | undefined;
  /** Known since the hello. */
  author: string | null = null;

  constructor(services: Pick<ClientServices, 'meters' | 'stats'>, outbox: Outbox, address: string | undefined) {
    this.#services = services;
    this.#outbox = outbox;
    this.#address = address;
  }

  /** `identity`: of a mutation. */
  answer(
    id: number,
    answer: Settled | { readonly response: Response },
    stalenessMs: number | null,
    identity?: Identity,
  ): void {
    if ('error' in answer) {
      this.#services.meters.refuse(answer.error.code);
      return this.refuse(id, answer.error, identity);
    }
    // The state's own word: nothing went wrong here.
    if (answer.response.type === 'error') return this.#outbox.add({ type: 'error', id, error: answer.response });
    try {
      const result = encodeResult(answer.response);
      this.#outbox.add({ type: 'result', id, stalenessMs, result });
    } catch (error) {
      this.refuse(id, error, identity);
    }
  }

  refuse(request: number, error: unknown, identity?: Identity): void {
    if (!(error instanceof ProtocolError)) throw error;
    const { author } = this;
    this.#services.stats.requests.refused({ request, identity, author, address: this.#address }, error.code);
    this.#outbox.add({ type: 'error', id: request, error: toErrorBody(error) });
  }

  /** `operation`: its type. */
  slow(request: number, operation: string, tookMs: number, identity?: Identity): void {
    const { author } = this;
    this.#services.stats.requests.slow({ request, identity, author, address: this.#address }, operation, tookMs);
  }
}
