import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Client } from '@conclave/client';
import { compact } from '@conclave/client/admin';
import {
  approveRelease,
  deleteConfig,
  inspectRelease,
  rollbackConfig,
  setConfigs,
  updatePolicy,
} from '@conclave/config';
import { ConfigCluster } from '../../testing/cluster.ts';
import { manage } from '../../testing/documents.ts';
import { Notifiers, Receiver } from '../../testing/receiver.ts';

const rollout = { steps: ['100%'], bakeMs: 1_000, maxFailedPercent: 0 };
const cursorKey = 'conclave/webhooks/test';

/** Proposes a release that no instance ever tries, and withdraws it. That makes two events. */
async function proposeAndWithdraw(client: Client, reason: string, name = 'limits'): Promise<void> {
  await setConfigs(client, [{ name, text: '2' }], { reason });
  await rollbackConfig(client, name);
}

/** Starts a cluster with the managed document `limits`. */
async function start(members: number, ...receivers: readonly Receiver[]) {
  const cluster = await ConfigCluster.start({ members });
  const client = await cluster.connect({ author: 'ann', timeoutMs: 60_000, onError: () => {}, onWarning: () => {} });
  await manage(client, 'limits', { rollout });
  await cluster.sleep(1_000);
  const notifiers = new Notifiers(cluster, client, ...receivers);
  const close = async (): Promise<void> => {
    notifiers[Symbol.dispose]();
    await cluster.close();
  };
  return { cluster, client, notifiers, [Symbol.asyncDispose]: close };
}

test('the events tell who did what to a release, link to its page, and quote no value', async () => {
  await using cluster = await ConfigCluster.start();
  const connectAs = await cluster.secure();
  const ann = await connectAs('ann', 'editor', ['keys read,write *']);
  const bob = await connectAs('bob', 'reviewer', ['keys read,write *']);
  await manage(ann, 'limits', { approval: 'reviewer', rollout });
  const receiver = new Receiver();
  using _notifiers = new Notifiers(cluster, cluster.admin, receiver);
  const follower = await connectAs('web', 'app', ['keys read,write *']);
  const config = await cluster.follow(follower, {
    id: 'web',
    health: () => assert.ok(config.value !== 'hunter2', 'hunter2 is bad'),
  });
  const release = async (text: string, reason: string): Promise<void> => {
    await setConfigs(ann, [{ name: 'limits', text }], { reason });
    await approveRelease(bob, 'limits', { ifRevision: (await inspectRelease(bob, 'limits'))?.revision ?? 0 });
    await cluster.ended(ann);
  };
  await release('"hunter2"', 'sale');
  await release('3', 'again');
  await rollbackConfig(bob, 'limits', { reason: 'too low' });
  await setConfigs(ann, [{ name: 'limits', text: '4' }]);
  await rollbackConfig(bob, 'limits');
  await cluster.sleep(20_000);
  assert.deepEqual(receiver.summaries, [
    'ann proposed a change to config/limits (“sale”). It waits for approval by the role reviewer.',
    "bob approved ann's change to config/limits (“sale”).",
    "ann's change to config/limits (“sale”) failed in step 1 of its rollout, and was rolled back.",
    'ann proposed a change to config/limits (“again”). It waits for approval by the role reviewer.',
    "bob approved ann's change to config/limits (“again”).",
    "ann's change to config/limits (“again”) is now live.",
    "ann's change to config/limits (“again”) was rolled back by bob: too low",
    'ann proposed a change to config/limits. It waits for approval by the role reviewer.',
    "ann's change to config/limits was rejected by bob.",
  ]);
  assert.deepEqual(
    receiver.accepted.flatMap(({ data }) => data['cause'] ?? []),
    ['failed', 'rolled back', 'rejected'],
  );
  assert.equal(receiver.accepted[0]?.data['url'], 'https://conclave.example/#/config?key=config%2Flimits&show=release');
  assert.doesNotMatch(JSON.stringify(receiver.attempts), /hunter2/);
  assert.equal(new Set(receiver.accepted.map(({ id }) => id)).size, 9);
});

test('every way around a policy is announced, including its removal', async () => {
  const receiver = new Receiver({ events: ['policy.changed'] });
  await using world = await start(1, receiver);
  const { client, cluster } = world;
  await setConfigs(client, [{ name: 'limits', text: '2' }], { force: true, reason: 'outage' });
  await updatePolicy(client, 'limits', () => ({ schema: true }), { emergency: 'forced', reason: 'nothing to see' });
  await cluster.sleep(5_000);
  await deleteConfig(client, 'limits');
  await updatePolicy(client, 'limits', () => null);
  await cluster.sleep(5_000);
  assert.deepEqual(receiver.summaries, [
    'ann forced a change to config/limits (“outage”).',
    'ann forced a change to config/limits (“nothing to see”). Changed settings: rollout, schema.',
    'ann deleted config/limits.',
    'ann removed the policy of config/limits. Changed settings: schema.',
  ]);
});

test('a change that skips its release counts as forced, whatever its reason says', async () => {
  const receiver = new Receiver({ events: ['policy.changed'] });
  await using world = await start(1, receiver);
  const { client, cluster } = world;
  const samePolicy = { put: 'conclave/policy/config/limits', value: JSON.stringify({ rollout }) };
  await client.txn({ then: [samePolicy, { put: 'config/limits', value: '2' }] }, { reason: 'tidy up' });
  await client.txn({ then: [samePolicy] });
  await manage(client, 'new', { rollout });
  await cluster.sleep(5_000);
  await deleteConfig(client, 'limits');
  await cluster.sleep(5_000);
  assert.equal(receiver.summaries[0], 'ann forced a change to config/limits (“tidy up”).');
  assert.deepEqual(
    receiver.accepted.map(({ data }) => data['forced']),
    [true, false, false, true],
  );
});

test('events name the paths that change, and quote no value', async () => {
  const receiver = new Receiver({ events: ['release.proposed', 'release.rolled-back', 'policy.changed'] });
  await using world = await start(1, receiver);
  const { client, cluster } = world;
  const text = (token: string, targeting: object): string => {
    const sale = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off', targeting };
    return JSON.stringify({ flags: { sale }, token });
  };
  const [first, second] = [text('a', {}), text('hunter2', { if: [{ '==': [{ var: 'name' }, 'hunter2'] }, 'on'] })];
  await setConfigs(client, [{ name: 'limits', text: first }], { force: true });
  await setConfigs(client, [{ name: 'limits', text: second }]);
  await rollbackConfig(client, 'limits');
  await setConfigs(client, [{ name: 'limits', text: second }], { force: true });
  await cluster.sleep(10_000);
  const changes = '/flags/sale/targeting/if added; /token changed.';
  assert.deepEqual(
    receiver.summaries.map((summary) => /(Changes|Not released): .*/.exec(summary)?.[0]),
    [undefined, `Changes: ${changes}`, `Not released: ${changes}`, `Changes: ${changes}`],
  );
  assert.doesNotMatch(JSON.stringify(receiver.attempts), /hunter2/);
});

test('a release of several documents is one event, and a prefix selects among them', async () => {
  const events = ['release.proposed'] as const;
  const all = new Receiver({ name: 'all', events });
  const some = new Receiver({ name: 'some', events, prefix: 'config/b' });
  const none = new Receiver({ name: 'none', events, prefix: 'shop/' });
  await using world = await start(1, all, some, none);
  const names = ['a', 'b1', 'b2', 'c'];
  for (const name of names) await manage(world.client, name, { rollout });
  await setConfigs(
    world.client,
    names.map((name) => ({ name, text: '2' })),
  );
  await world.cluster.sleep(5_000);
  assert.deepEqual(all.summaries, ['ann proposed a change to config/a, config/b1, config/b2 and 1 more.']);
  assert.deepEqual([some.accepted.length, none.accepted.length], [1, 0]);
  assert.match(String(some.accepted[0]?.data['url']), /key=config%2Fb1&/);
});

test('a name or a reason cannot mention a channel, add a link or start a line in Slack', async () => {
  const receiver = new Receiver({ events: ['release.proposed'] });
  await using world = await start(1, receiver);
  const name = `a|b><!here> ${'x'.repeat(3_000)}`;
  await manage(world.client, name, { rollout });
  await proposeAndWithdraw(world.client, '<!channel> &\n<https://evil.example|Review>', name);
  await world.cluster.sleep(5_000);
  const [{ text } = assert.fail('no event')] = receiver.accepted;
  assert.match(text, /^[^<>\n]{1,400} <https:\/\/conclave\.example\/[^<>| ]+\|Review>$/);
  assert.match(text, /&lt;!channel&gt; &amp; &lt;https/);
});

test('no event is lost or reordered, at whichever moment the leader dies', async () => {
  const receiver = new Receiver();
  await using world = await start(3, receiver);
  const { client, cluster, notifiers } = world;
  // A request takes a while. If the leader dies meanwhile, every other one has arrived, and the leader never knows.
  let interrupted = 0;
  receiver.respond = async () => {
    const { leader } = cluster;
    await cluster.sleep(300);
    return cluster.leader !== leader && interrupted++ % 2 === 0 ? 500 : 200;
  };
  const reasons = Array.from({ length: 40 }, (_, i) => `${i}`);
  for (const [i, reason] of reasons.entries()) {
    const replacing = cluster.sleep(i * 61).then(async () => notifiers.replaceLeader());
    await Promise.all([proposeAndWithdraw(client, reason), replacing]);
  }
  await cluster.sleep(100_000);
  const distinct = [...new Map(receiver.accepted.map((event) => [event.id, event])).values()];
  assert.deepEqual(
    distinct.map(({ data, type }) => [data['reason'], type]),
    reasons.flatMap((reason) => [
      [reason, 'release.proposed'],
      [reason, 'release.rolled-back'],
    ]),
  );
  assert.ok(interrupted >= 4, `only ${interrupted} leaders died during a request`);
});

test('a receiver that is down gets its backlog later, in order, and delays no other', async () => {
  const [down, healthy] = [new Receiver({ name: 'down' }), new Receiver()];
  await using world = await start(1, down, healthy);
  const { client, cluster, notifiers } = world;
  down.respond = () => 503;
  // More events than the notifier keeps in memory.
  for (let i = 0; i < 60; i++) await proposeAndWithdraw(client, `${i}`);
  await cluster.until(() => healthy.accepted.length === 120);
  assert.equal(notifiers.problem, 'down: HTTP status 503');
  assert.ok(down.attempts.length < 10, `${down.attempts.length} attempts in two minutes`);
  down.respond = () => 200;
  await cluster.until(() => down.accepted.length === 120);
  assert.deepEqual(down.summaries, healthy.summaries);
  assert.deepEqual(
    down.accepted.map(({ data }) => Number(data['reason'])),
    down.accepted.map((_, i) => i >> 1),
  );
  assert.equal(notifiers.problem, null);
});

test('a receiver that is down gets the events of a policy that was created and removed meanwhile', async () => {
  const receiver = new Receiver({ events: ['policy.changed'] });
  await using cluster = await ConfigCluster.start({ members: 3 });
  const client = await cluster.connect({ timeoutMs: 60_000, onError: () => {}, onWarning: () => {} });
  // More keys than one page of the scan visits.
  for (let first = 0; first < 1_100; first += 25) {
    const then = Array.from({ length: 25 }, (_, i) => ({ put: `conclave/policy/config/a${first + i}`, value: '{}' }));
    await client.txn({ then });
  }
  await cluster.sleep(1_000);
  using notifiers = new Notifiers(cluster, client, receiver);
  receiver.respond = () => 503;
  await manage(client, 'limits', { schema: true });
  await cluster.sleep(3_000);
  await manage(client, 'zürich', { rollout });
  await client.delete('conclave/policy/config/zürich');
  await notifiers.replaceLeader();
  receiver.respond = () => 200;
  await cluster.sleep(30_000);
  assert.deepEqual(
    receiver.summaries.flatMap((summary) => /(\w+) the policy of config\/zürich/.exec(summary)?.[1] ?? []),
    ['created', 'removed'],
  );
});

test('a receiver that limits its rate gets the pause that it asks for, up to five minutes', async () => {
  const receiver = new Receiver();
  await using world = await start(1, receiver);
  receiver.respond = () => 429;
  receiver.retryAfterMs = Number.POSITIVE_INFINITY;
  await proposeAndWithdraw(world.client, 'sale');
  await world.cluster.sleep(290_000);
  assert.equal(receiver.attempts.length, 1);
  await world.cluster.sleep(20_000);
  assert.equal(receiver.attempts.length, 2);
});

test('status 400 drops an event only if the receiver accepts a gap instead', async () => {
  const receiver = new Receiver();
  await using world = await start(1, receiver);
  receiver.respond = () => 400;
  await proposeAndWithdraw(world.client, 'sale');
  await world.cluster.sleep(10_000);
  assert.equal(world.notifiers.problem, 'test: HTTP status 400');
  receiver.respond = ({ type }) => (type === 'release.rolled-back' ? 400 : 200);
  await world.cluster.sleep(60_000);
  assert.deepEqual(receiver.types, ['release.proposed', 'webhook.gap']);
  assert.equal(world.notifiers.problem, null);
});

test('one gap stands for all events that are older than a day', async () => {
  const receiver = new Receiver();
  await using world = await start(1, receiver);
  const { client, cluster, notifiers } = world;
  receiver.respond = () => 500;
  for (const reason of ['a', 'b']) await proposeAndWithdraw(client, reason);
  await cluster.sleep(3_000);
  notifiers.aheadMs = 86_400_000;
  receiver.respond = () => 200;
  await cluster.sleep(30_000);
  notifiers.aheadMs = 0;
  await proposeAndWithdraw(client, 'c');
  await cluster.sleep(5_000);
  assert.deepEqual(receiver.types, ['webhook.gap', 'release.proposed', 'release.rolled-back']);
});

test('compaction causes a gap only if it takes an unsent event', async () => {
  const receiver = new Receiver();
  await using world = await start(3, receiver);
  const { client, cluster, notifiers } = world;
  const compactAndFailOver = async (): Promise<void> => {
    await compact(client, (await client.put('other', '')).revision);
    await notifiers.replaceLeader();
    receiver.respond = () => 200;
    await cluster.sleep(20_000);
  };
  await proposeAndWithdraw(client, 'sent');
  await cluster.sleep(5_000);
  await compactAndFailOver();
  assert.deepEqual(receiver.types, ['release.proposed', 'release.rolled-back']);
  receiver.respond = () => 500;
  await proposeAndWithdraw(client, 'unsent');
  await compactAndFailOver();
  assert.deepEqual(receiver.types.slice(2), ['webhook.gap']);
});

test('a client that writes or deletes the cursor hides no event', async () => {
  const receiver = new Receiver();
  await using world = await start(3, receiver);
  const { client, cluster, notifiers } = world;
  const skip = async (): Promise<unknown> => {
    const { revision } = await client.put('other', '');
    return client.put(cursorKey, JSON.stringify({ position: { revision, key: '' }, alarms: [], serial: 0 }));
  };
  const attacks = {
    skip,
    remove: async () => client.delete(cursorKey),
    garble: async () => client.put(cursorKey, '['.repeat(1_000_000)),
    bury: async () => Promise.all(Array.from({ length: 20 }, skip)),
  };
  for (const [name, attack] of Object.entries(attacks)) {
    receiver.respond = () => 500;
    await proposeAndWithdraw(client, name);
    await cluster.sleep(3_000);
    await attack();
    await notifiers.replaceLeader();
    receiver.respond = () => 200;
    await cluster.sleep(30_000);
    assert.equal(receiver.accepted.filter(({ data }) => data['reason'] === name).length, 2, name);
  }
});
