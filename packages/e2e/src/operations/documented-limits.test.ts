// Takes each limit from the docs. Its API must accept that much, and refuse one more with an error that names it.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { after, test } from 'node:test';
import { connect } from '@conclave/client';
import { setQuota } from '@conclave/client/admin';
import {
  type ClientMessage,
  decodeMemberFrame,
  encodeClientFrame,
  encodeOperation,
  subprotocol,
} from '@conclave/protocol';
import { WebSocket } from 'ws';
import { JsonClient } from '../etcd/json-client.ts';
import { startSingleMember } from '../http/single-member.ts';

const mib = 1_048_576;
const member = await startSingleMember({ etcd: true });
await member.ready();
const endpoint = member.origin.replace('http', 'ws');
const client = await connect({ endpoints: [endpoint] });
after(async () => {
  await client.close();
  await member[Symbol.asyncDispose]();
});

/** Returns the number that follows `words` on a page. */
function documented(page: string, words: string): number {
  const text = readFileSync(new URL(`../../../../docs/${page}.md`, import.meta.url), 'utf8').replaceAll('\n', ' ');
  const [, digits, unit] = /^ ([\d,.]*\d)( MiB)?/.exec(text.split(words)[1] ?? '') ?? [];
  assert.ok(digits !== undefined, `${page}.md has no number after "${words}"`);
  return Number(digits.replaceAll(',', '')) * (unit === undefined ? 1 : mib);
}

/** Bypasses the SDK, which checks the size itself. */
async function rawPut(bytes: number): Promise<void> {
  const socket = new WebSocket(endpoint, subprotocol);
  const send = (message: ClientMessage): void => socket.send(encodeClientFrame([message]));
  const operation = encodeOperation({
    type: 'put',
    key: Buffer.from('k'),
    value: Buffer.alloc(bytes),
    lease: null,
    returnPrevious: false,
  });
  await once(socket, 'open');
  send({ type: 'hello', minVersion: 1, maxVersion: 1, author: null, clusterId: null, credentials: null, sessions: [] });
  await once(socket, 'message');
  send({ type: 'mutate', id: 1, identity: { by: 'none' }, reason: null, emergency: null, deadlineMs: null, operation });
  await new Promise<void>((resolve, reject) => {
    socket.on('message', (frame: Buffer) => {
      const reply = decodeMemberFrame(frame).find((message) => 'id' in message);
      if (reply?.type === 'error') reject(new Error(reply.error.message));
      else if (reply !== undefined) resolve();
    });
  }).finally(() => socket.close());
}

async function httpPut(key: string, fields: object, bodyBytes = 0): Promise<void> {
  const [headers, body] = [{ 'content-type': 'application/json' }, JSON.stringify(fields).padEnd(bodyBytes)];
  const response = await fetch(`${member.origin}/v1/keys/${key}`, { method: 'PUT', headers, body });
  const text = await response.text();
  if (!response.ok) throw new Error(text);
}

async function etcd(name: string, request: object): Promise<void> {
  const { message } = await new JsonClient(endpoint).call(`kv/${name}`, request);
  if (message !== undefined) throw new Error(message);
}

const filled = (bytes: number): string => 'x'.repeat(bytes);
const base64 = (bytes: number): string => Buffer.alloc(bytes, 'x').toString('base64');
const keys = (length: number): string[] => Array.from({ length }, (_, i) => `${i}`);

type Attempt = (size: number) => Promise<unknown>;
const [sdk, http] = ['reference/sdk', 'guides/http'];
const rows: Readonly<Record<string, readonly [page: string, words: string, attempt: Attempt]>> = {
  'an SDK key': [sdk, '`maxKeyBytes` |', async (n) => client.put(filled(n), '')],
  'an SDK value': [sdk, '`maxValueBytes` |', async (n) => client.put('k', filled(n))],
  'an SDK lock name': [sdk, '`maxLockNameBytes` |', async (n) => (await client.lock(filled(n))).release()],
  'an SDK transaction': [
    sdk,
    '`maxTxnOperations` |',
    async (n) => client.txn({ then: keys(n).map((key) => ({ delete: key })) }),
  ],
  'a WebSocket value': ['operations/quotas', 'stay at', rawPut],
  'an HTTP key': [http, 'A key has at most', async (n) => httpPut(filled(n), { value: '' })],
  'an HTTP value': [http, 'bytes, a value', async (n) => httpPut('k', { value: base64(n), encoding: 'base64' })],
  'an HTTP body': [http, 'and a body', async (n) => httpPut('k', { value: '' }, n)],
  'an etcd key': ['etcd', 'Keys have at most', async (n) => etcd('put', { key: base64(n) })],
  'an etcd transaction': [
    'etcd',
    'each list of a transaction',
    async (n) => etcd('txn', { success: keys(n).map((key) => ({ request_put: { key: btoa(key) } })) }),
  ],
};

for (const requestBytes of [null, 3 * mib]) {
  const quota = `--request-bytes ${requestBytes ?? 'default'}`;
  for (const [name, [page, words, attempt]] of Object.entries(rows)) {
    test(`${name} has its documented limit with ${quota}`, async () => {
      await setQuota(client, { cluster: true, requestBytes });
      const limit = documented(page, words);
      await attempt(limit);
      await assert.rejects(attempt(limit + 1), new RegExp(`^(?!.*--request-bytes).*\\b${limit}\\b`));
    });
  }

  test(`an etcd value follows ${quota}`, async () => {
    await setQuota(client, { cluster: true, requestBytes });
    const limit = requestBytes ?? documented('etcd', 'A value has at most');
    await etcd('put', { key: base64(1), value: base64(limit) });
    // Kubernetes compares the whole text, so this error cannot name the limit.
    await assert.rejects(etcd('put', { key: base64(1), value: base64(limit + 1) }), /request is too large$/);
  });
}
