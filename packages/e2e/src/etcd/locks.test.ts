// The Lock and Election services through JSON and `etcdctl`. `differential.test.ts` compares their responses.
import assert from 'node:assert/strict';
import { request } from 'node:http';
import { createInterface } from 'node:readline';
import { after, before, test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { until } from '@conclave/member/testing/until.ts';
import { type Json, JsonClient } from './json-client.ts';

let cluster: ProcessCluster;
let json: JsonClient;

before(async () => {
  cluster = await ProcessCluster.start({ members: 1, etcd: true });
  json = new JsonClient(cluster.endpoint(1));
});
after(async () => cluster[Symbol.asyncDispose]());

const grant = async (TTL = 600): Promise<string> => (await json.call('lease/grant', { TTL })).ID;
const etcdctl = (...args: readonly string[]): Child =>
  new Child([`--endpoints=${json.url}`, ...args], { program: 'etcdctl' });

async function queueLength(name: string): Promise<number> {
  return Number((await json.call('kv/range', { key: btoa(`${name}/`), range_end: btoa(`${name}0`) })).count ?? 0);
}

/** Requests a lock, and resolves once the request is in the queue. */
async function contend(name: string, lease: string) {
  const length = await queueLength(name);
  const controller = new AbortController();
  const response = json.call('lock/lock', { name: btoa(name), lease }, controller.signal).catch(() => null);
  await until(async () => (await queueLength(name)) > length);
  return { response, cancel: () => controller.abort() };
}

/** Releases a lock. Returns the revision of that. */
const unlock = async ({ key }: Json): Promise<number> =>
  Number((await json.call('lock/unlock', { key })).header.revision);

test('a canceled waiter deletes its key, and the next one keeps waiting for the holder', async () => {
  const held = await json.call('lock/lock', { name: btoa('cancel'), lease: await grant() });
  const canceled = await contend('cancel', await grant());
  const next = await contend('cancel', await grant());
  canceled.cancel();
  await until(async () => (await queueLength('cancel')) === 2);
  const released = await unlock(held);
  assert.equal(Number((await next.response).header.revision), released);
});

test('a waiter whose lease ends fails, and a holder whose lease expires loses the lock (etcd#11456)', async () => {
  const held = await json.call('lock/lock', { name: btoa('expiry'), lease: await grant() });
  const [ID, lease] = [await grant(), await grant()];
  const revoked = await contend('expiry', ID);
  await json.call('lease/revoke', { ID });
  assert.equal((await revoked.response).message, 'mutex: session is expired');
  await unlock(held);
  assert.ok((await json.call('lock/lock', { name: btoa('expiry'), lease: await grant(2) })).key);
  assert.ok((await json.call('lock/lock', { name: btoa('expiry'), lease })).key);
  assert.equal(await queueLength('expiry'), 1);
});

test('the Lock service and `etcdctl lock` exclude each other', { skip: requires('etcdctl') }, async () => {
  await using first = etcdctl('lock', 'mixed');
  await first.line(/^mixed\//, waitTimeoutMs);
  const second = await contend('mixed', await grant());
  await using third = etcdctl('lock', 'mixed');
  await until(async () => (await queueLength('mixed')) === 3);
  const { header } = await json.call('kv/range', { key: btoa('mixed') });
  first.signal('SIGINT');
  const held = await second.response;
  assert.ok(Number(held.header.revision) > Number(header.revision), 'the lock was granted before its release');
  assert.deepEqual(third.lines, []);
  await unlock(held);
  await third.line(/^mixed\//, waitTimeoutMs);
});

test('observers see each leader and value, also of `etcdctl elect`', { skip: requires('etcdctl') }, async (t) => {
  const name = btoa('office');
  const values: string[] = [];
  const observer = request(`${json.url}/v3/election/observe`, { method: 'POST', agent: false }, (response) => {
    const lines = createInterface(response).on('error', () => {});
    lines.on('line', (line) => values.push(atob(JSON.parse(line).result.kv.value)));
  });
  observer.end(JSON.stringify({ name }));
  t.after(() => observer.destroy());

  const { leader } = await json.call('election/campaign', { name, lease: await grant(), value: btoa('first') });
  await until(() => values.length === 1);
  await using second = etcdctl('elect', 'office', 'second');
  await until(async () => (await queueLength('office')) === 2);
  const third = json.call('election/campaign', { name, lease: await grant(), value: btoa('third') });
  for (const value of ['a', 'b']) await json.call('election/proclaim', { leader, value: btoa(value) });
  assert.deepEqual(second.lines, []);
  await json.call('election/resign', { leader });
  await second.line(/^second$/, waitTimeoutMs);
  await until(() => values.includes('second'));
  second.signal('SIGINT');
  assert.ok((await third).leader);
  await until(() => values.includes('third'));
  assert.deepEqual(values, ['first', 'a', 'b', 'second', 'third']);
});
