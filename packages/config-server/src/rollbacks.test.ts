// `rollbackConfig` and the history functions of `@conclave/config`, against members that review.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { compact } from '@conclave/client/admin';
import {
  diffConfig,
  inspectConfig,
  listConfigHistory,
  type Policy,
  rollbackConfig,
  setConfigs,
  updateConfig,
  updatePolicy,
} from '@conclave/config';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage } from '../testing/documents.ts';
import type { Validate } from './review.ts';
import { validate } from './validate.ts';

const cluster = await ConfigCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const client = await cluster.connect({ author: 'ann' });

const rollout = { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 };
const notFound = { code: 'NOT_FOUND' };

async function stored(name: string): Promise<string | undefined> {
  return (await client.get(`config/${name}`))?.text();
}

/** Writes the values in turn, and returns the revision of the first. */
async function write(name: string, first: string | Uint8Array, ...others: (string | Uint8Array)[]): Promise<number> {
  const { revision } = await client.put(`config/${name}`, first);
  for (const value of others) await client.put(`config/${name}`, value);
  return revision;
}

const policies: Readonly<Record<string, Policy | null>> = {
  none: null,
  schema: { schema: true },
  rollout: { rollout },
};

for (const [kind, policy] of Object.entries(policies)) {
  for (const order of ['before', 'after']) {
    test(`a change is undone once, if the policy "${kind}" is set ${order} it`, async () => {
      const name = `${kind}-${order}`;
      await write(name, '"older"', '"good"');
      await cluster.follow(client, { id: name }, name);
      if (order === 'before') await updatePolicy(client, name, () => policy);
      await setConfigs(client, [{ name, text: '"bad"' }]);
      await cluster.until(async () => (await stored(name)) === '"bad"');
      await updatePolicy(client, name, () => policy);
      const result = await rollbackConfig(client, name);
      assert.equal(result.ok && result.proposed, kind === 'rollout' && order === 'after');
      await cluster.until(async () => (await stored(name)) === '"good"');
      await assert.rejects(rollbackConfig(client, name), notFound);
    });
  }
}

test('a second rollback does not withdraw the proposal of the first, but one to the stable value does', async () => {
  await write('twice', '"good"');
  const bad = await write('twice', '"bad"');
  await manage(client, 'twice', { rollout });
  await rollbackConfig(client, 'twice');
  await assert.rejects(rollbackConfig(client, 'twice'), {
    ...notFound,
    message: /already proposed/,
  });
  assert.equal((await inspectConfig(client, 'twice')).release?.text, '"good"');
  await rollbackConfig(client, 'twice', { to: bad });
  assert.equal((await inspectConfig(client, 'twice')).release?.state, 'rolled-back');
  // The field alone does not protect a release.
  await setConfigs(client, [{ name: 'twice', text: '"worse"' }], { emergency: 'rollback' });
  assert.equal((await rollbackConfig(client, 'twice')).ok, true);
});

test('a reason is only words', async () => {
  await write('worded', '1');
  for (const reason of ['forced: by legal', 'rollback']) {
    await setConfigs(client, [{ name: 'worded', text: '2' }], { reason });
    await rollbackConfig(client, 'worded');
    assert.equal(await stored('worded'), '1');
  }
});

test('a forced change is undone only by naming a revision', async () => {
  const to = await write('forced', '1');
  await manage(client, 'forced', { rollout });
  await setConfigs(client, [{ name: 'forced', text: '2' }], { force: true });
  await assert.rejects(rollbackConfig(client, 'forced'), { ...notFound, message: /was forced/ });
  await assert.rejects(rollbackConfig(client, 'forced', { force: true }), { code: 'INVALID_ARGUMENT' });
  await rollbackConfig(client, 'forced', { to, force: true });
  assert.equal(await stored('forced'), '1');
});

test('a release is not undone if another of its documents has changed since', async () => {
  const names = ['left', 'right'];
  for (const name of names) {
    await manage(client, name, { rollout });
    await cluster.follow(client, { id: name }, name);
  }
  await setConfigs(
    client,
    names.map((name) => ({ name, text: '2' })),
  );
  await cluster.ended(client, 'left');
  await setConfigs(client, [{ name: 'right', text: '3' }], { force: true });
  await assert.rejects(rollbackConfig(client, 'left'), { ...notFound, message: /config\/right has changed since/ });
});

test('restoring the value before a release undoes all its documents, and ends their open releases', async () => {
  const names = ['front', 'back'];
  for (const name of names) {
    await manage(client, name, { rollout });
    await cluster.follow(client, { id: name }, name);
  }
  const to = (await inspectConfig(client, 'front')).revision;
  await setConfigs(
    client,
    names.map((name) => ({ name, text: '2' })),
  );
  await cluster.ended(client, 'front');
  // Nothing follows this document, so the release stays open.
  await manage(client, 'side', { rollout });
  await setConfigs(
    client,
    ['back', 'side'].map((name) => ({ name, text: '3' })),
  );
  const result = await rollbackConfig(client, 'front', { to });
  assert.deepEqual(result.ok && result.ended, ['config/back', 'config/side']);
  assert.deepEqual([await stored('front'), await stored('back')], ['1', '1']);
});

test('a rollback yields to a concurrent write, and follows a policy that appears during the call', async () => {
  let meanwhile: (() => Promise<unknown>) | null = null;
  const validator: Validate = async (validation) => {
    const run = meanwhile;
    meanwhile = null;
    await run?.();
    return validate(validation);
  };
  await using own = await ConfigCluster.start({ validator });
  const [ana, bo] = [await own.connect(), await own.connect()];
  await manage(ana, 'a', {});
  await ana.put('config/a', '2');
  meanwhile = async () => bo.put('config/a', '3');
  assert.deepEqual(await rollbackConfig(ana, 'a'), { ok: false });
  meanwhile = async () => manage(bo, 'a', { rollout });
  await rollbackConfig(ana, 'a');
  const { release, text } = await inspectConfig(ana, 'a');
  assert.deepEqual([text, release?.text], ['3', '2']);
});

test('an application needs no grants under conclave/ to update and roll back a document with a schema', async () => {
  await using own = await ConfigCluster.start();
  const app = await (await own.secure())('app', 'app', ['keys read,write config/a']);
  await manage(own.admin, 'a', { schema: { type: 'array' } }, '[]');
  await updateConfig<number[]>(app, 'a', (list) => void list.push(1));
  await rollbackConfig(app, 'a');
  const { revisions } = await listConfigHistory(app, 'a');
  assert.equal(revisions.map(({ entry }) => entry?.text()).join(' '), '[] [1] []');
});

test('a rollback skips writes that changed nothing, undoes a deletion, and records its reason', async () => {
  const first = await write('plain', '1', '2', '2');
  assert.deepEqual(await rollbackConfig(client, 'plain', { ifRevision: first }), { ok: false });
  const result = await rollbackConfig(client, 'plain', { reason: 'slow' });
  const [latest] = (await listConfigHistory(client, 'plain')).revisions;
  assert.deepEqual([latest?.author, latest?.reason, latest?.emergency], ['ann', 'slow', 'rollback']);
  const expected = { ok: true, revision: latest?.revision, documents: ['config/plain'], restored: first };
  assert.deepEqual(result, { ...expected, changed: true, proposed: false, ended: [], previous: null });
  assert.deepEqual(await rollbackConfig(client, 'plain', { to: first }), { ...result, changed: false });
  await client.delete('config/plain');
  await rollbackConfig(client, 'plain');
  assert.equal(await stored('plain'), '1');
  await assert.rejects(rollbackConfig(client, 'plain', { to: first - 1 }), notFound);
  await assert.rejects(rollbackConfig(client, 'missing'), notFound);
  await assert.rejects(rollbackConfig(client, 'plain', { to: undefined as never }), { code: 'INVALID_ARGUMENT' });
});

test('a rollback restores the exact bytes, whether they are JSON or not', async () => {
  for (const value of ['\ufeff{ "a" : 1e400 }\n', 'no JSON', '', Uint8Array.of(0xff, 0)]) {
    await rollbackConfig(client, 'bytes', { to: await write('bytes', value, Uint8Array.of(0xfe, 0)) });
    assert.deepEqual(Buffer.from((await client.get('config/bytes'))?.value ?? []), Buffer.from(value as string));
  }
});

test('a document stays attached to its session after an update and a rollback', async () => {
  await using session = await client.session();
  await client.put('config/leased', '[]', { session });
  await updateConfig<number[]>(client, 'leased', (list) => void list.push(1));
  await rollbackConfig(client, 'leased');
  const entry = await client.get('config/leased');
  assert.deepEqual([entry?.text(), entry?.version, entry?.lease], ['[]', 3, session.id]);
});

test('a diff is exact, also for long numbers and for bytes that are not text', async () => {
  await assert.rejects(diffConfig(client, 'diff'), notFound);
  const from = await write('diff', '\ufeff{"n": 9007199254740993}\r\n');
  assert.equal((await diffConfig(client, 'diff')).from, null);
  const to = await write('diff', '{"n":9007199254740992}');
  const change = { op: 'replace', path: '/n', previous: 2n ** 53n + 1n, value: 2 ** 53 };
  const differences = [{ ...change, previousText: '9007199254740993', valueText: '9007199254740992' }];
  assert.deepEqual(await diffConfig(client, 'diff'), { from, to, differences });
  await write('diff', Uint8Array.of(0x22, 0xfe, 0x22), Uint8Array.of(0x22, 0xff, 0x22));
  assert.match(JSON.stringify(await diffConfig(client, 'diff')), /"data:;base64,Iv4i".*"data:;base64,Iv8i"/);
  await assert.rejects(diffConfig(client, 'diff', { from: undefined as never }), { code: 'INVALID_ARGUMENT' });
});

test('the value at the compaction point can be restored, but no older one', async () => {
  const to = await write('compacted', '1', '2');
  await compact(client, await write('other', '0'));
  await write('compacted', '3');
  await assert.rejects(rollbackConfig(client, 'compacted', { to }), { code: 'COMPACTED' });
  await rollbackConfig(client, 'compacted');
  assert.equal(await stored('compacted'), '2');
});

test('a rollback to the stable value succeeds at every moment of a release, although the leader advances it', async () => {
  await using local = await ConfigCluster.start({ members: 3 });
  const ann = await local.connect();
  for (let delayMs = 0; delayMs < 200; delayMs += 10) {
    const name = `moment-${delayMs}`;
    const { revision } = await ann.put(`config/${name}`, '"good"');
    await updatePolicy(ann, name, () => ({ rollout: { ...rollout, steps: ['50%', '100%'] } }));
    await using _config = await local.follow(ann, { id: name }, name);
    await setConfigs(ann, [{ name, text: '"bad"' }]);
    await local.sleep(delayMs);
    assert.equal((await rollbackConfig(ann, name, { to: revision })).ok, true, `after ${delayMs} ms`);
    assert.equal((await local.ended(ann, name)).release.state, 'rolled-back');
    assert.equal((await ann.get(`config/${name}`))?.text(), '"good"');
  }
});
