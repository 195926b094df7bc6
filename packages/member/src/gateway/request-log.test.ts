import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Member } from '@conclave/member';
import { encodeOperation } from '@conclave/protocol';
import { TestCluster } from '../../testing/cluster.ts';
import { get, put, RawClient } from '../../testing/raw-client.ts';
import { bounds } from '../settings.ts';
import { RequestLog } from './request-log.ts';

test('slow and rejected requests are logged with their IDs, but without keys or values', async (context) => {
  const cluster = await TestCluster.start(1);
  context.after(() => cluster.stop());
  const client = new RawClient(cluster.member(1) as Member);
  const { revision } = await client.wait('welcome');
  const session = await client.openSession(60_000);
  await assert.rejects(client.call(put('secret', 'secret'), { session: session + 1, sequence: 7 }), /FENCED/);
  const resume = cluster.stallDisk(1);
  const write = client.call(put('secret', 'secret'), { session, sequence: 1 });
  const operation = encodeOperation(get('secret'));
  const read = { type: 'query', id: 99, consistency: 'local', minRevision: revision + 1, deadlineMs: null } as const;
  client.send({ ...read, operation });
  await new Promise((resolve) => setTimeout(resolve, bounds.slowRequestMs + 10));
  resume();
  await write;
  await client.response('result', 99);
  const logs = cluster.logs.filter(({ fields }) => 'request' in fields);
  assert.deepEqual(
    logs.map(({ fields: { author, code, operation: type, request, sequence, session: by }, message }) => {
      return [message, author, request, by, sequence, type ?? code];
    }),
    [
      ['rejected a request', 'test', 2, session + 1, 7, 'FENCED'],
      ['slow request', 'test', 3, session, 1, 'put'],
      ['slow request', 'test', 99, undefined, undefined, 'range'],
    ],
  );
  assert.equal(Number(logs[1]?.fields['tookMs']) >= bounds.slowRequestMs, true);
  assert.doesNotMatch(JSON.stringify(logs), /secret/);
});

test('log lines are limited per second, and the next line reports how many were suppressed', () => {
  let nowMs = 0;
  const lines: Readonly<Record<string, unknown>>[] = [];
  const warn = (fields: Readonly<Record<string, unknown>>): void => void lines.push(fields);
  const log = new RequestLog({ nowMs: () => nowMs, wallMs: () => 0 }, { info: warn, warn, error: warn });
  const reject = (request: number): void => log.rejected({ request, author: null, address: undefined }, 'OVERLOADED');
  for (let request = 1; request <= 1_000; request++) reject(request);
  assert.equal(lines.length, bounds.maxRequestsLogged);
  nowMs = 1_000;
  reject(1_001);
  reject(1_002);
  assert.deepEqual(
    lines.slice(-2).map(({ suppressedLines, request }) => [request, suppressedLines]),
    [
      [1_001, 1_000 - bounds.maxRequestsLogged],
      [1_002, undefined],
    ],
  );
});
