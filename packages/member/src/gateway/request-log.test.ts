import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Member } from '@conclave/member';
import { encodeOperation } from '@conclave/protocol';
import { TestCluster } from '../../testing/cluster.ts';
import { get, put, RawClient } from '../../testing/raw-client.ts';
import { bounds } from '../settings.ts';
import { RequestLog } from './request-log.ts';

test('a request that took long or was refused is named in the log by what its client names it by, and not by what is in it', async (context) => {
  const cluster = await TestCluster.start(1);
  context.after(() => cluster.stop());
  const client = new RawClient(cluster.member(1) as Member);
  const { revision } = await client.wait('welcome');
  const session = await client.openSession(60_000);
  await assert.rejects(client.ask(put('secret', 'secret'), { session: session + 1, sequence: 7 }), /FENCED/);
  const goOn = cluster.stallDisk(1);
  const asked = client.ask(put('secret', 'secret'), { session, sequence: 1 });
  const operation = encodeOperation(get('secret'));
  const read = { type: 'query', id: 99, consistency: 'local', minRevision: revision + 1, deadlineMs: null } as const;
  client.send({ ...read, operation });
  await new Promise((resolve) => setTimeout(resolve, bounds.slowRequestMs + 10));
  goOn();
  await asked;
  await client.answer('result', 99);
  const said = cluster.said.filter(({ facts }) => 'request' in facts);
  assert.deepEqual(
    said.map(({ facts: { author, code, operation: type, request, sequence, session: by }, message }) => {
      return [message, author, request, by, sequence, type ?? code];
    }),
    [
      ['refused a request', 'test', 2, session + 1, 7, 'FENCED'],
      ['a slow request', 'test', 3, session, 1, 'put'],
      ['a slow request', 'test', 99, undefined, undefined, 'range'],
    ],
  );
  assert.equal(Number(said[1]?.facts['tookMs']) >= bounds.slowRequestMs, true);
  assert.doesNotMatch(JSON.stringify(said), /secret/);
});

test('a storm of refusals is some lines in a second, and how many there were beside them', () => {
  let nowMs = 0;
  const lines: Readonly<Record<string, unknown>>[] = [];
  const warn = (facts: Readonly<Record<string, unknown>>): void => void lines.push(facts);
  const log = new RequestLog({ nowMs: () => nowMs, wallMs: () => 0 }, { info: warn, warn, error: warn });
  const refuse = (request: number): void => log.refused({ request, author: null, address: undefined }, 'OVERLOADED');
  for (let request = 1; request <= 1_000; request++) refuse(request);
  assert.equal(lines.length, bounds.maxRequestsLogged);
  nowMs = 1_000;
  refuse(1_001);
  refuse(1_002);
  assert.deepEqual(
    lines.slice(-2).map(({ leftOut, request }) => [request, leftOut]),
    [
      [1_001, 1_000 - bounds.maxRequestsLogged],
      [1_002, undefined],
    ],
  );
});
