// Stands between a page and the members, to count the page's messages and to hold back its writes.
import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { waitFor } from '@conclave/harness/processes/wait-for';
import {
  ClientFrameReader,
  type ClientMessage,
  decodeMemberFrame,
  decodeResult,
  encodeClientFrame,
  type MemberMessage,
} from '@conclave/protocol';
import type { Page } from 'playwright-core';
import { WebSocket, WebSocketServer } from 'ws';
import { waitTimeoutMs } from '../team.ts';

export type Write = Extract<ClientMessage, { readonly type: 'mutate' | 'transferLeadership' }>;

export class Gate {
  /** Messages that the page has sent. */
  sent = 0;
  /** Writes that the cluster has carried out. */
  applied = 0;
  /** The writes that wait for `deliver`, oldest first. `null` lets writes pass. */
  held: Write[] | null = [];
  readonly #unanswered = new Map<ClientMessage, WebSocket | undefined>();
  #member: WebSocket | undefined;

  /** Playwright's `routeWebSocket` would pass each frame through the browser three times, which is too slow. */
  static async install(page: Page): Promise<Gate> {
    const gate = new Gate();
    const server = new WebSocketServer({ host: '127.0.0.1', port: 0 });
    await once(server, 'listening');
    server.on('connection', (socket, { url = '' }) => gate.#connect(socket, url.slice(1)));
    page.once('close', () => server.close());
    const content = `WebSocket = class extends WebSocket {
      constructor(url, protocols) {
        super('ws://127.0.0.1:${(server.address() as AddressInfo).port}/' + new URL(url).port, protocols);
      }
    };`;
    await page.addInitScript({ content });
    return gate;
  }

  get isIdle(): boolean {
    return this.#unanswered.size === 0;
  }

  /** Sends a held write, and waits for the response. */
  async deliver(write: Write): Promise<void> {
    this.held?.splice(this.held.indexOf(write), 1);
    this.#unanswered.set(write, this.#member);
    this.#member?.send(encodeClientFrame([write]));
    await this.drain();
  }

  /** Waits for the responses to the requests that are under way now. */
  async drain(): Promise<void> {
    const requests = [...this.#unanswered.keys()];
    const open = (): ClientMessage[] => requests.filter((request) => this.#unanswered.has(request));
    await waitFor(
      () => open().length === 0,
      waitTimeoutMs,
      () =>
        `no response to ${open()
          .map(({ type }) => type)
          .join()}`,
      1,
    );
  }

  #connect(page: WebSocket, port: string): void {
    const member = new WebSocket(`ws://127.0.0.1:${port}`, page.protocol);
    page.pause();
    member.once('open', () => page.resume());
    page.on('message', (frame: Buffer) => {
      const reader = new ClientFrameReader(frame);
      const messages = Array.from({ length: reader.length }, () => reader.next() as ClientMessage);
      const passed = messages.filter((message) => this.#admit(message, member));
      if (passed.length > 0) member.send(encodeClientFrame(passed));
    });
    member.on('message', (frame: Buffer) => {
      page.send(frame);
      for (const message of decodeMemberFrame(frame)) this.#receive(message);
    });
    const close = (): void => {
      for (const [request, socket] of this.#unanswered) if (socket === member) this.#unanswered.delete(request);
      for (const socket of [page, member]) socket.terminate();
    };
    for (const socket of [page, member]) socket.on('error', close).on('close', close);
  }

  #admit(message: ClientMessage, member: WebSocket): boolean {
    this.sent++;
    if (isWrite(message) && this.held !== null) {
      this.#member = member;
      this.held.push(message);
      return false;
    }
    if ('id' in message || message.type === 'watchCreate') this.#unanswered.set(message, member);
    else if (message.type === 'watchCancel') this.#receive({ type: 'watchEnded', watch: message.watch, error: null });
    return true;
  }

  #receive(response: MemberMessage): void {
    for (const request of this.#unanswered.keys()) {
      if (!answers(response, request)) continue;
      this.#unanswered.delete(request);
      if (isWrite(request) && hadEffect(response)) this.applied++;
    }
  }
}

function isWrite(message: ClientMessage): message is Write {
  return message.type === 'mutate' || message.type === 'transferLeadership';
}

function answers(response: MemberMessage, request: ClientMessage): boolean {
  if (request.type === 'watchCreate') return 'watch' in response && response.watch === request.watch;
  return 'id' in request && 'id' in response && request.id === response.id;
}

function hadEffect(response: MemberMessage): boolean {
  if (response.type !== 'result') return response.type !== 'error';
  const result = new Map<string, unknown>(Object.entries(decodeResult(response.result)));
  return ['succeeded', 'revoked', 'existed', 'changed'].every((flag) => result.get(flag) !== false);
}
