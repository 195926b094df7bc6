import assert from 'node:assert/strict';
import { test } from 'node:test';
import { listAuditEntries, setQuota } from '@conclave/client/admin';
import {
  approveRelease,
  inspectConfig,
  listConfigHistory,
  type Policy,
  rollbackConfig,
  setConfigs,
  switchOffFlag,
} from '@conclave/config';
import { findRevivedFlags, readFlags } from '@conclave/config/internal';
import { ConfigCluster } from '../testing/cluster.ts';
import { manage, refused } from '../testing/documents.ts';
import { Notifiers, Receiver } from '../testing/receiver.ts';

const key = 'shop/config/flags';
const record = `conclave/release/${key}`;
const rollout = { steps: ['100%'], bakeMs: 10_000, maxFailedPercent: 0 };

/** Returns a document whose flags `a` and `b` have these variants. */
function flags(a: 'on' | 'off', b: 'on' | 'off'): string {
  const flag = (defaultVariant: string) => ({ state: 'ENABLED', variants: { on: true, off: false }, defaultVariant });
  return JSON.stringify({ flags: { a: flag(a), b: flag(b) } });
}

/** Ann proposes, Bo approves, and Cy is on call. All work in a namespace, and none is an admin. */
async function start(policy: Policy = {}) {
  const cluster = await ConfigCluster.start();
  const connect = await cluster.secure();
  const grants = [
    'keys read,write shop/config/*',
    'keys read,write conclave/release/shop/config/*',
    'keys read conclave/policy/shop/config/*',
  ];
  const root = await connect('cy', 'editor', grants);
  const ann = (await connect('ann', 'editor', grants)).namespace('shop/');
  const bo = (await connect('bo', 'reviewer', grants)).namespace('shop/');
  for (const name of ['flags', 'other'])
    await manage(
      cluster.admin.namespace('shop/'),
      name,
      { schema: 'flagd', approval: 'reviewer', ...policy },
      flags('off', 'on'),
    );
  const read = async () => inspectConfig(ann, 'flags');
  return {
    cluster,
    root,
    ann,
    bo,
    cy: root.namespace('shop/'),
    read,
    approve: async () => approveRelease(bo, 'flags', { ifRevision: (await read()).revisions.release }),
    [Symbol.asyncDispose]: async () => cluster.close(),
  };
}

test('a waiting proposal survives a kill switch, and neither it nor its rollback switches the flag on', async () => {
  await using world = await start();
  const { ann, approve, bo, cluster, cy, read } = world;
  const receiver = new Receiver({ events: ['flag.switched-off', 'release.approved'] });
  using _notifiers = new Notifiers(cluster, cluster.admin, receiver);
  await cluster.sleep(1_000);
  await setConfigs(
    ann,
    ['other', 'flags'].map((name) => ({ name, text: flags('on', 'on') })),
  );
  const ifRevision = (await read()).revisions.release;
  const { revision, ...result } = await switchOffFlag(cy, 'flags', 'b', { reason: 'outage' });
  assert.deepEqual([result, (await read()).text], [{ changed: true, amended: true, ended: [] }, flags('off', 'off')]);
  assert.deepEqual(await switchOffFlag(cy, 'flags', 'b'), { revision, changed: false, amended: false, ended: [] });

  const [latest] = (await listConfigHistory(cy, 'flags')).revisions;
  assert.deepEqual([latest?.author, latest?.reason, latest?.emergency], ['cy', 'outage', 'kill-switch']);
  const entries = await listAuditEntries(cluster.admin, { subject: 'flags' });
  assert.deepEqual(
    entries.map(({ details, principal, reason }) => [principal, reason, ...details]),
    [['cy', 'outage', `switch off flag "b" in "${key}"`]],
  );
  await cluster.sleep(5_000);
  assert.deepEqual(receiver.summaries, [
    `cy switched off the flag b in ${key} (“outage”). The open release now has it off too.`,
  ]);

  assert.deepEqual(await approveRelease(bo, 'flags', { ifRevision }), { ok: false });
  await approve();
  await cluster.sleep(1_000);
  assert.deepEqual(
    [(await read()).text, (await inspectConfig(ann, 'other')).text],
    [flags('on', 'off'), flags('on', 'on')],
  );
  await rollbackConfig(ann, 'flags');
  assert.equal((await read()).text, flags('off', 'off'));
});

for (const [flag, stable, released] of [
  ['a', flags('off', 'on'), flags('off', 'on')],
  ['b', flags('off', 'off'), flags('on', 'off')],
] as const) {
  test(`a canary loses flag ${flag} at once, and the rollout starts again with its approval`, async () => {
    await using world = await start({ rollout });
    const { ann, approve, cluster, cy, read } = world;
    const config = await cluster.follow(cluster.admin.namespace('shop/'), { id: 'web' }, 'flags');
    await setConfigs(ann, [{ name: 'flags', text: flags('on', 'on') }]);
    await approve();
    await cluster.sleep(8_000);
    assert.equal(JSON.stringify(config.value), flags('on', 'on'));
    const seen: string[] = [];
    config.on('change', ({ value }) => void seen.push(JSON.stringify(value)));
    await switchOffFlag(cy, 'flags', flag);
    await cluster.sleep(100);
    assert.equal(seen[0], stable);
    await cluster.sleep(8_000);
    assert.equal((await read()).release?.state, 'rolling');
    await cluster.sleep(5_000);
    assert.deepEqual([(await read()).release?.state, (await read()).text], ['completed', released]);
    assert.deepEqual(new Set(seen), new Set([stable, released]));
  });
}

test('a kill switch works beyond a quota, and only an approved release switches the flag on again', async () => {
  await using world = await start();
  const { cluster, cy, read, root } = world;
  await setQuota(cluster.admin, { prefix: '', keys: 1, bytes: 1 });
  await assert.rejects(switchOffFlag(cy, 'flags', 'c'), { code: 'NOT_FOUND' });
  assert.equal((await switchOffFlag(cy, 'flags', 'b')).amended, false);
  await assert.rejects(rollbackConfig(cy, 'flags'), { code: 'NOT_FOUND', message: /kill switch/ });
  const { release, text } = await read();
  const undone = { put: record, value: JSON.stringify({ ...release, state: 'rolled-back', outcome: 'no', text }) };
  await refused(root.txn({ then: [undone, { put: key, value: flags('off', 'on') }] }), 'transition', /kill switch/);
});

test('a proposal that disables the flag cannot hand it back to the default in the code', async () => {
  await using world = await start();
  const { ann, approve, cluster, cy, read } = world;
  await setConfigs(ann, [{ name: 'flags', text: flags('off', 'on').replaceAll('ENABLED', 'DISABLED') }]);
  await switchOffFlag(cy, 'flags', 'b');
  await approve();
  await cluster.sleep(1_000);
  assert.equal((await read()).text, flags('off', 'off').replace('ENABLED', 'DISABLED'));
});

test('a rollback to a revision before a kill switch leaves that flag off, until someone switches it on', async () => {
  await using world = await start();
  const { ann, approve, cluster, cy, read } = world;
  const complete = async (): Promise<string | null> => {
    await approve();
    await cluster.sleep(1_000);
    return (await read()).text;
  };
  const release = async (text: string): Promise<void> => {
    await setConfigs(ann, [{ name: 'flags', text }]);
    await complete();
  };
  const rollBack = async (to: number): Promise<unknown> => {
    const result = await rollbackConfig(ann, 'flags', { to });
    return result.ok && [result.changed, result.keptOff];
  };
  const first = (await read()).revisions.text;
  await switchOffFlag(cy, 'flags', 'b');
  assert.deepEqual(await rollBack(first), [false, ['b']]);
  await release(flags('on', 'off'));
  assert.deepEqual(await rollBack(first), [true, ['b']]);
  // That is the value before the live release, so it needs no approval.
  assert.equal((await read()).text, flags('off', 'off'));

  await release(flags('on', 'on'));
  const second = (await read()).revisions.text;
  assert.deepEqual(await rollBack(first), [true, []]);
  assert.equal(await complete(), flags('off', 'on'));
  await release(flags('off', 'off'));
  assert.deepEqual(await rollBack(second), [true, []]);
  assert.equal(await complete(), flags('on', 'on'));
});

test('a member refuses a kill switch that does anything else', async () => {
  await using world = await start();
  const { ann, read, root } = world;
  const off = flags('off', 'off');
  const send = async (value: string | null, fields: object | null): Promise<unknown> => {
    const then = [
      ...(value === null ? [] : [{ put: key, value }]),
      ...(fields === null ? [] : [{ put: record, value: JSON.stringify(fields) }]),
    ];
    return root.txn({ then }, { emergency: 'kill-switch' });
  };
  const origin = { documents: [key], author: 'cy', reason: null, emergency: 'kill-switch', switchedOff: 'b' };
  const completed = { ...origin, state: 'completed', text: flags('off', 'on') };
  await refused(send(off, null), 'kill-switch');
  await refused(send(flags('on', 'off'), completed), 'kill-switch');
  await refused(send(off, { ...completed, switchedOff: 'a' }), 'kill-switch');
  await refused(send(flags('off', 'on'), { ...completed, switchedOff: 'c' }), 'kill-switch');
  await refused(send(off, { ...completed, author: 'bo' }), 'transition');
  await refused(send(off, { ...completed, text: flags('on', 'on') }), 'transition');

  await setConfigs(ann, [{ name: 'flags', text: flags('on', 'on') }]);
  const amended = { ...(await read()).release, text: flags('on', 'off'), switchedOff: 'b' };
  await refused(send(off, { ...amended, text: flags('on', 'on') }), 'kill-switch');
  await refused(send(off, { ...amended, text: off }), 'kill-switch');
  await refused(send(off, { ...amended, approver: 'bo' }), 'transition');
  await refused(send(off, { ...amended, state: 'completed' }), 'transition');
  await refused(send(null, amended), 'transition');
  await send(off, amended);
});

test('a policy can forbid the kill switch, and only flags have one', async () => {
  for (const policy of [{ killSwitch: false }, { schema: true }]) {
    await using world = await start(policy);
    await refused(switchOffFlag(world.cy, 'flags', 'b'), 'kill-switch');
    const origin = { documents: [key], author: 'cy', reason: null, emergency: 'kill-switch', switchedOff: 'b' };
    const value = JSON.stringify({ ...origin, state: 'completed', text: flags('off', 'on') });
    const then = [
      { put: key, value: flags('off', 'off') },
      { put: record, value },
    ];
    await refused(world.root.txn({ then }, { emergency: 'kill-switch' }), 'kill-switch', /forbids|not flagd/);
  }
});

test('the kill switch of a flag that is already off outlasts rollbacks and later releases', async () => {
  await using world = await start();
  const { ann, approve, cluster, cy, read, root } = world;
  const release = async (text: string): Promise<void> => {
    await setConfigs(ann, [{ name: 'flags', text }]);
    await approve();
    await cluster.ended(ann, 'flags');
  };
  const to = (await read()).revisions.text;
  await release(flags('off', 'off'));
  const { changed, revision } = await switchOffFlag(cy, 'flags', 'b');
  assert.deepEqual([changed, (await switchOffFlag(cy, 'flags', 'b')).changed], [true, false]);
  await assert.rejects(rollbackConfig(ann, 'flags'), /kill switch/);
  await release(flags('on', 'off'));
  const result = await rollbackConfig(ann, 'flags', { to });
  assert.deepEqual([result.ok && result.keptOff, (await read()).text], [['b'], flags('off', 'off')]);
  const revived = await findRevivedFlags(root, key, flags('off', 'off'), flags('on', 'on'), {});
  assert.deepEqual(revived, [{ flag: 'b', author: 'cy', reason: null, revision }]);
});

test('a rollback to a revision without the flag keeps it off, and a second rollback does not undo that', async () => {
  await using world = await start();
  const { ann, approve, cluster, cy, read } = world;
  const complete = async (): Promise<unknown> => approve().then(async () => cluster.ended(ann, 'flags'));
  const to = (await read()).revisions.text;
  await setConfigs(ann, [{ name: 'flags', text: flags('on', 'on').replace('"a"', '"new"') }]);
  await complete();
  await switchOffFlag(cy, 'flags', 'new');
  await rollbackConfig(ann, 'flags', { to });
  await complete();
  const states = readFlags((await read()).text ?? '').map(({ name, state }) => `${name} ${state}`);
  assert.deepEqual(states, ['a off', 'b on', 'new off']);
  await assert.rejects(rollbackConfig(ann, 'flags'), /already rolled back/);
});

test('after a kill switch, the rollback of another document of the release names the way out', async () => {
  await using world = await start();
  const { ann, approve, cluster, cy, read } = world;
  const to = (await read()).revision;
  await setConfigs(
    ann,
    ['other', 'flags'].map((name) => ({ name, text: flags('off', 'off') })),
  );
  await approve();
  await cluster.ended(ann, 'flags');
  await switchOffFlag(cy, 'flags', 'a');
  await assert.rejects(rollbackConfig(cy, 'other'), /flags has had a kill switch since: restore an earlier revision/);
  const result = await rollbackConfig(cy, 'other', { to });
  assert.equal(result.ok && result.proposed, true);
});
