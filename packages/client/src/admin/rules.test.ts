import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { z } from 'zod';
import { until } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { listAuditEntries, revokeToken, setIssuer, setRole, whoami } from '../admin.ts';
import type { Client } from '../client.ts';
import { getAccessRules, watchStats } from '../internal.ts';
import { cron, once, runAsLeader, runShards } from '../jobs.ts';

/** Runs a loop until it calls its function. */
async function untilCalled(run: (work: () => Promise<void>, signal: AbortSignal) => Promise<void>): Promise<void> {
  const called = new AbortController();
  await run(async () => called.abort(), called.signal);
}

/** Keyed by the first name in each row of the table in docs/operations/security.md. */
const features: Readonly<Record<string, (client: Client) => Promise<unknown>>> = {
  get: async (client) => Promise.all([client.get('KEY'), client.mirror('KEY')]),
  put: async (client) => {
    await client.put('KEY', '1', { session: await client.session() });
    await client.delete('KEY');
  },
  ifRevision: async (client) => client.put('KEY', '1', { ifRevision: 0, previous: true }),
  announce: async (client) => (await client.announce('KEY', 'a')).update('b'),
  lock: async (client) => client.withLock('NAME', async (lock) => client.txn({ if: [lock.guard()], then: [] })),
  semaphore: async (client) => (await client.semaphore('NAME', { permits: 2 }).acquire()).release(),
  'election.campaign': async (client) => (await client.election('NAME').campaign('a')).proclaim('b'),
  'election.leader': async (client) => {
    await client.election('NAME').leader();
    await (await client.election('NAME').observe())[Symbol.asyncIterator]().next();
  },
  config: async (client) => client.config('NAME', z.number(), { default: 1 }),
  runAsLeader: async (client) => untilCalled(async (work, signal) => runAsLeader(client, 'NAME', work, { signal })),
  runShards: async (client) => untilCalled(async (work, signal) => runShards(client, 'NAME', 1, work, { signal })),
  once: async (client) => once(client, 'NAME', () => {}),
  cron: async (client) =>
    new Promise((onRun, onError) => void cron(client, 'NAME', '* * * * * *', () => {}, { onRun, onError })),
  status: async (client) => {
    await watchStats(client).next();
    await client.status();
  },
};

test('the documented grants of each feature are sufficient, and each one is necessary', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  const { token } = await issue();
  const page = readFileSync(new URL('../../../../docs/operations/security.md', import.meta.url), 'utf8');
  const rows = /\| Feature \| Grants \|\n.*\n((?:\|.*\n)+)/.exec(page)?.[1]?.trim().split('\n') ?? [];
  assert.equal(rows.length, Object.keys(features).length);
  for (const row of rows) {
    const [, [name = ''] = [], grants = []] = row
      .split('|')
      .map((cell) => cell.split('`').filter((_, i) => i % 2 === 1));
    const runWith = async (granted: readonly string[]): Promise<void> => {
      await setRole(admin, 'app', granted);
      await using client = (await harness.client({ credentials: token })).client;
      await features[name]?.(client);
    };
    for (const i of grants.keys())
      await assert.rejects(runWith(grants.toSpliced(i, 1)), { code: 'PERMISSION_DENIED' }, row);
    await runWith(grants);
  }
});

test('whoami respects the namespace, and the audit trail ignores it', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  const { client } = await harness.client({ credentials: (await issue()).token, namespace: 'shop/' });
  await setRole(admin, 'app', ['keys read shop/'], { reason: 'freeze' });
  const { allows, grants } = await whoami(client);
  assert.deepEqual(
    [grants, allows('keys read', { all: true }), allows('keys read')],
    [['keys read shop/'], true, false],
  );
  const [latest, previous] = await listAuditEntries(admin.namespace('shop/'));
  assert.deepEqual([latest?.principal, latest?.subject, latest?.reason], ['ana', 'rules', 'freeze']);
  assert.deepEqual(await listAuditEntries(admin, { before: latest?.revision ?? 0, limit: 1 }), [previous]);
});

test('a secret in the wrong argument, or a key URL without TLS, is not sent to the cluster', async (context) => {
  const { admin, issue } = await startSecured(context, ['wss://m1:1']);
  await assert.rejects(revokeToken(admin, (await issue()).token), { message: /got the whole token$/ });
  for (const source of [{}, { keys: '{"keys":[{"kty":"EC","d":"secret"}]}' }, { keysUrl: 'http://idp/keys' }]) {
    await assert.rejects(setIssuer(admin, { name: 'idp', issuer: 'idp', audience: 'conclave', rules: [], ...source }), {
      code: 'INVALID_ARGUMENT',
    });
  }
  assert.deepEqual((await getAccessRules(admin)).issuers, []);
});

test('an action that commits after its deadline still reaches the audit log', async (context) => {
  const lines: string[] = [];
  const { admin, harness } = await startSecured(context, ['wss://m1:1'], {
    audit: ({ details, event, principal }) => lines.push(`${event} ${principal}: ${details.join()}`),
  });
  const resume = harness.cluster.stallDisk(1);
  await assert.rejects(setRole(admin, 'hidden', [], { timeoutMs: 20 }), { outcome: 'unknown' });
  await until(() => harness.cluster.member(1)?.stats.counts.pending === 0);
  resume();
  await admin.put('after', '');
  assert.deepEqual(
    lines.filter((line) => line.includes('hidden')),
    ['committed ana: set role hidden to []'],
  );
});

test('watchStats survives a brief loss of its permission, and fails after a lasting one', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  await setRole(admin, 'app', ['cluster read']);
  const { client, network } = await harness.client({ credentials: (await issue()).token });
  const stalled = new AbortController();
  network.environment.timers.after(30_000, () => stalled.abort());
  const updates = watchStats(client, { signal: stalled.signal });
  const readSome = async (): Promise<void> => {
    for (let i = 0; i < 3; i++) await updates.next();
  };
  await updates.next();
  await setRole(admin, 'app', []);
  await setRole(admin, 'app', ['cluster read']);
  await readSome();
  await setRole(admin, 'app', []);
  await assert.rejects(readSome(), { code: 'PERMISSION_DENIED' });
});
