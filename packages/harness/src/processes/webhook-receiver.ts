// An HTTP server that receives a member's webhook, and checks its signatures with the reference library.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { settingsSchema, type WebhookSettings } from '@conclave/server';
import { Webhook } from 'standardwebhooks';
import { temporaryDirectory } from './temporary-directory.ts';
import { waitFor } from './wait-for.ts';

/** A request whose signature is valid. */
export interface ReceivedEvent {
  /** The header `webhook-id`. */
  readonly id: string;
  readonly type: string;
  readonly timestamp: string;
  readonly data: { readonly url: string; readonly [field: string]: unknown };
  readonly text: string;
}

/** Long enough for an alarm to settle, on a loaded machine. */
const timeoutMs = 90_000;

export class WebhookReceiver implements AsyncDisposable {
  /** All events in the order of their arrival, including repeated ones and those that `respond` did not accept. */
  readonly events: ReceivedEvent[] = [];
  /** Answers an event. A test can replace it with one that fails, redirects or never ends the response. */
  respond: (response: ServerResponse, event: ReceivedEvent) => unknown = (response) => response.end('ok');
  /** The item of a member's setting `webhooks`. */
  readonly webhook: WebhookSettings;
  /** The secret part of the URL, which no log or error may reveal. */
  readonly path: string = `/hooks/${randomBytes(12).toString('hex')}`;
  readonly secret: string = `whsec_${randomBytes(32).toString('base64')}`;
  readonly #directory = temporaryDirectory();
  readonly #server: Server = createServer((request, response) => void this.#receive(request, response));
  readonly #returned = new Set<string>();
  readonly #violations: string[] = [];

  private constructor(settings: Partial<WebhookSettings>) {
    const [urlFile, secretFile] = ['url', 'secret'].map((name) => join(this.#directory.path, name));
    const [webhook] = settingsSchema.shape.webhooks.parse([{ name: 'test', urlFile, secretFile, ...settings }]);
    this.webhook = webhook as WebhookSettings;
  }

  static async start(
    settings: Pick<Partial<WebhookSettings>, 'name' | 'events' | 'prefix'> = {},
  ): Promise<WebhookReceiver> {
    const receiver = new WebhookReceiver(settings);
    await once(receiver.#server.listen(0, '127.0.0.1'), 'listening');
    writeFileSync(receiver.webhook.urlFile, `${receiver.url}\n`);
    writeFileSync(receiver.webhook.secretFile ?? '', `${receiver.secret}\n`);
    return receiver;
  }

  get url(): string {
    return `http://127.0.0.1:${(this.#server.address() as AddressInfo).port}${this.path}`;
  }

  /** Variables that give a member process this webhook. */
  get environment(): { readonly CONCLAVE_WEBHOOKS: string } {
    return { CONCLAVE_WEBHOOKS: JSON.stringify(this.webhook) };
  }

  /** Waits for the oldest event of a type that no earlier call has returned. */
  async next(type: string): Promise<ReceivedEvent> {
    const event = await waitFor(
      () => {
        this.#check();
        return this.events.find((item) => item.type === type && !this.#returned.has(item.id));
      },
      timeoutMs,
      () => `no ${type} among:\n${this.events.map((item) => `${item.type}: ${item.text}`).join('\n')}`,
    );
    this.#returned.add(event.id);
    return event;
  }

  /** Rejects if a request had a bad signature, or went to another path. */
  async [Symbol.asyncDispose](): Promise<void> {
    this.#server.closeAllConnections();
    await once(this.#server.close(), 'close');
    this.#directory[Symbol.dispose]();
    this.#check();
  }

  async #receive(request: IncomingMessage, response: ServerResponse): Promise<void> {
    // The member may be killed in the middle of its request.
    const body = await text(request).catch(() => null);
    if (body === null) return;
    const headers = request.headers as Record<string, string>;
    try {
      if (request.url !== this.path) throw new Error(`a request went to ${request.url}`);
      const event = {
        ...(new Webhook(this.secret).verify(body, headers) as ReceivedEvent),
        id: headers['webhook-id'] ?? '',
      };
      this.events.push(event);
      await this.respond(response, event);
    } catch (error) {
      this.#violations.push(String(error));
      response.writeHead(400).end();
    }
  }

  #check(): void {
    if (this.#violations.length > 0) throw new Error(`the webhook ${this.webhook.name}: ${this.#violations[0]}`);
  }
}
