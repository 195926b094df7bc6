// Keys and watches through Conclave's HTTP API.
import { once } from 'node:events';
import { get, type IncomingMessage } from 'node:http';
import type { KeyStore, Version } from '../workers/key-store.ts';
import { Failover } from './failover.ts';
import type { Change, Delivery } from './moving-watch.ts';

/** A request that a fault has hit. */
class OutageError extends Error {
  readonly isNotApplied: boolean;

  constructor(message: string, isNotApplied: boolean) {
    super(message);
    this.isNotApplied = isNotApplied;
  }
}

/** The fields of all responses that this client reads. */
interface Body extends Version {
  readonly error?: string;
  readonly outcome?: string;
  readonly revision: number;
  readonly deleted: number;
  readonly current: Version | null;
}

export function httpStore(endpoints: readonly string[]): KeyStore {
  const members = new Failover(endpoints.map((endpoint) => new URL(endpoint).host));
  const send = async (method: string, path: string, timeoutMs: number, body?: object): Promise<Body> =>
    members.call(async (host) => request(method, `http://${host}/v1/keys/${path}`, timeoutMs, body));
  return {
    async get(key, timeoutMs) {
      const entry = await send('GET', key, timeoutMs);
      return { value: entry.error === 'NOT_FOUND' ? null : entry.value };
    },

    async peek(key, timeoutMs) {
      const entry = await send('GET', `${key}?consistency=local`, timeoutMs);
      return entry.error === 'NOT_FOUND' ? null : entry;
    },

    async put(key, value, timeoutMs) {
      return { rev: (await send('PUT', key, timeoutMs, { value })).revision };
    },

    async swap(key, expected, value, timeoutMs) {
      const result = await send('PUT', key, timeoutMs, { value, ifRevision: expected?.modRevision ?? 0 });
      if (result.error === 'CHANGED') return { swapped: false, value: result.current?.value ?? null };
      return { swapped: true, rev: result.revision, value };
    },

    async delete(key, timeoutMs) {
      const { deleted, revision } = await send('DELETE', key, timeoutMs);
      return { existed: deleted > 0, rev: revision };
    },

    isNotApplied(error) {
      if (error instanceof OutageError) return error.isNotApplied;
      throw error;
    },

    close: async () => {},
  };
}

async function request(method: string, url: string, timeoutMs: number, content?: object): Promise<Body> {
  const headers = { 'content-type': 'application/json' };
  const init = { method, headers, body: JSON.stringify(content), signal: AbortSignal.timeout(timeoutMs) };
  const { status, text } = await fetch(url, init)
    .then(async (response) => ({ status: response.status, text: await response.text() }))
    .catch((error: unknown) => {
      throw new OutageError(String(error), false);
    });
  if (status === 200 || status === 404 || status === 412) return JSON.parse(text) as Body;
  const problem = `${method} ${url} failed with status ${status}: ${text}`;
  if (!isOutage(status)) throw new Error(problem);
  throw new OutageError(problem, text.includes('"outcome":"not-applied"'));
}

/** Status 500 reports a bug. */
function isOutage(status: number): boolean {
  return status === 429 || status > 500;
}

interface EventData {
  readonly revision: number;
  readonly changes?: readonly Omit<Change, 'rev'>[];
}

export async function* openEventStream(
  endpoint: string,
  prefix: string,
  afterRevision: number,
  signal: AbortSignal,
): AsyncGenerator<Delivery> {
  const url = `http://${new URL(endpoint).host}/v1/watch?prefix=${prefix}`;
  let unread = '';
  for await (const text of readUntilFault(url, afterRevision, signal)) {
    const events = (unread + text).split('\n\n');
    unread = events.pop() ?? '';
    for (const event of events) {
      const field = (name: string): string | undefined => new RegExp(`^${name}: (.*)$`, 'm').exec(event)?.[1];
      if (field('event') === 'failure') return;
      const { changes = [], revision } = JSON.parse(field('data') ?? '') as EventData;
      // The watch resumes after the ID, as an `EventSource` does.
      yield {
        revision: Number(field('id')),
        changes: changes.map(({ key, type, value = null }) => ({ rev: revision, key, type, value })),
      };
    }
  }
}

async function* readUntilFault(url: string, lastEventId: number, signal: AbortSignal): AsyncGenerator<string> {
  const call = get(url, { headers: { 'last-event-id': `${lastEventId}` }, agent: false, signal });
  try {
    const [response] = (await once(
      call.on('error', () => {}),
      'response',
    )) as [IncomingMessage];
    const { statusCode = 0 } = response;
    if (statusCode === 200) yield* response.setEncoding('utf8');
    else if (!isOutage(statusCode)) throw new Error(`GET ${url} failed with status ${statusCode}`);
  } catch (error) {
    // Network errors and aborts have a code.
    if (!(error instanceof Error && 'code' in error)) throw error;
  } finally {
    call.destroy();
  }
}
