// A client of the Kubernetes API that retries, as Kubernetes' own clients do while the store elects a leader.
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import type { KubeApiserver } from '@conclave/harness/processes/kube-apiserver';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

const retryMs = 200;

export interface KubeObject {
  readonly metadata: { readonly name: string; readonly resourceVersion: string };
  readonly spec?: Readonly<Record<string, unknown>>;
  readonly data?: Readonly<Record<string, string>>;
}

interface KubeList {
  readonly metadata: { readonly resourceVersion: string; readonly continue?: string };
  readonly items: readonly KubeObject[];
}

interface WatchEvent {
  readonly type: string;
  readonly object: KubeObject;
}

/** Repeats `attempt` until it resolves. */
export async function eventually<T>(attempt: () => Promise<T>): Promise<T> {
  let failure: unknown;
  const succeeds = async (): Promise<[T] | null> => {
    try {
      return [await attempt()];
    } catch (error) {
      failure = error;
      return null;
    }
  };
  return (await waitFor(succeeds, waitTimeoutMs, () => String(failure), retryMs))[0];
}

export class KubeClient {
  readonly #server: KubeApiserver;

  constructor(server: KubeApiserver) {
    this.#server = server;
  }

  /** Returns the body of the response, which must have one of the `expected` statuses. Retries server errors. */
  async send(method: string, path: string, body?: object, expected: readonly number[] = [200]): Promise<string> {
    const response = await eventually(async () => {
      const attempt = await this.#server.request(method, path, body);
      assert.ok(attempt.status < 500 && attempt.status !== 429, `${method} ${path}: ${attempt.body}`);
      return attempt;
    });
    assert.ok(expected.includes(response.status), `${method} ${path}: ${response.body.slice(0, 1_000)}`);
    return response.body;
  }

  /** A conflict means that an earlier attempt took effect. */
  async create(path: string, object: object): Promise<void> {
    await this.send('POST', path, object, [201, 409]);
  }

  async get(path: string): Promise<KubeObject> {
    return JSON.parse(await this.send('GET', path)) as KubeObject;
  }

  async list(path: string): Promise<KubeList> {
    return JSON.parse(await this.send('GET', path)) as KubeList;
  }

  async listInPages(path: string, limit: number): Promise<KubeObject[]> {
    let page = await this.list(`${path}?limit=${limit}`);
    const items = [...page.items];
    while ((page.metadata.continue ?? '') !== '') {
      assert.equal(page.items.length, limit);
      page = await this.list(`${path}?limit=${limit}&continue=${page.metadata.continue}`);
      items.push(...page.items);
    }
    return items;
  }

  /** Returns a list that grows with the events since a resource version. Its last entry says if the watch ended. */
  async watch(path: string, resourceVersion: string): Promise<readonly string[]> {
    const url = `${path}?watch=true&resourceVersion=${resourceVersion}`;
    const events: string[] = [];
    createInterface(await eventually(async () => this.#server.stream(url)))
      .on('line', (line) => {
        const { object, type } = JSON.parse(line) as WatchEvent;
        events.push(type === 'ERROR' ? line : `${type} ${object.metadata.name}`);
      })
      .on('error', (error) => events.push(`the watch failed: ${error}`))
      .on('close', () => events.push('the watch ended'));
    return events;
  }
}
