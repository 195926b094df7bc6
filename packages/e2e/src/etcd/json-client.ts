// A client of etcd's JSON gateway.
import { type IncomingMessage, request } from 'node:http';
import { createInterface } from 'node:readline';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';

// oxlint-disable-next-line no-explicit-any -- the tests check the shape of each response
export type Json = any;

export class JsonClient {
  readonly url: string;

  /** `endpoint` is a client URL. */
  constructor(endpoint: string) {
    this.url = endpoint.replace(/^ws/, 'http');
  }

  async send(
    path: string,
    body: string,
    signal: AbortSignal = AbortSignal.timeout(waitTimeoutMs),
  ): Promise<{ readonly status: number; readonly body: Json }> {
    const response = await fetch(`${this.url}${path}`, { method: 'POST', body, signal });
    return { status: response.status, body: await response.json() };
  }

  /** Makes a call such as `kv/put`, and returns its response or error. */
  async call(name: string, body: object, signal?: AbortSignal): Promise<Json> {
    return (await this.send(`/v3/${name}`, JSON.stringify(body), signal)).body;
  }

  async watch(body: string): Promise<Disposable & { next(): Promise<Json> }> {
    const sent = request(`${this.url}/v3/watch`, { method: 'POST', agent: false });
    const response = await new Promise<IncomingMessage>((resolve) => sent.end(body).once('response', resolve));
    const reader = createInterface(response).on('error', () => {});
    const lines = reader[Symbol.asyncIterator]();
    return {
      next: async () => JSON.parse((await lines.next()).value ?? 'null'),
      [Symbol.dispose]: () => void sent.destroy(),
    };
  }
}
