import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { until } from './until.ts';

/** The number of the order that a request pays for, or `settlement`. */
type Subject = number | 'settlement';

/** The payment provider that the shop calls. It normally responds within a tenth of a second. */
export class Bank {
  /** The firings of the job `settle`, as they have arrived. */
  readonly settlements: string[] = [];
  /** The number of receipts that it has accepted and refused. */
  readonly receipts = { accepted: 0, refused: 0 };
  refusesReceipts = false;
  readonly #server = createServer((request, response) => {
    this.#serve(request, response).catch(() => response.destroy());
  });
  readonly #interceptors = new Map<Subject, (response: ServerResponse) => void>();

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  async open(): Promise<void> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
  }

  /** Waits for the next request about `subject`, and leaves the response to the caller. */
  async intercept(subject: Subject): Promise<ServerResponse> {
    let intercepted: ServerResponse | undefined;
    this.#interceptors.set(subject, (response) => {
      this.#interceptors.delete(subject);
      intercepted = response;
    });
    return until(`the bank gets a request about ${subject}`, () => intercepted);
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  async #serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const body = (await json(request)) as { id: string; order?: number; currency?: string; fraudCheck?: boolean };
    if (request.url === '/receipts') {
      this.receipts[this.refusesReceipts ? 'refused' : 'accepted']++;
      return void response.writeHead(this.refusesReceipts ? 401 : 204).end();
    }
    if (body.order === undefined) this.settlements.push(body.id);
    const interceptor = this.#interceptors.get(body.order ?? 'settlement');
    if (interceptor !== undefined) return interceptor(response);
    await sleep(randomInt(10, 50) + (body.fraudCheck === true ? 50 : 0));
    response.writeHead(['USD', 'EUR', undefined].includes(body.currency) ? 204 : 400).end();
  }
}
