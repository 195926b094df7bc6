import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Alarm, limits } from '@conclave/protocol';
import { ConfigCluster } from '../../testing/cluster.ts';
import { Notifiers, Receiver } from '../../testing/receiver.ts';

const raisedAndCleared = ['alarm.raised', 'alarm.cleared'];
/** Exceeds the longest pause between two attempts. */
const retryMs = 400_000;

async function start(members: number) {
  const cluster = await ConfigCluster.start({ members, limitMs: 3_600_000 });
  const client = await cluster.connect({ timeoutMs: 60_000, onError: () => {}, onWarning: () => {} });
  const receiver = new Receiver({ events: ['alarm.raised', 'alarm.cleared'] });
  const notifiers = new Notifiers(cluster, client, receiver);
  await cluster.sleep(10_000);
  const raise = (alarm: Partial<Alarm> = {}): void => {
    const sinceMs = cluster.hosts.world.clock.wallMs();
    notifiers.alarms = [
      { kind: 'diskLow', severity: 'warning', member: 2, sinceMs, detail: '90 MiB are free', ...alarm },
    ];
  };
  const clearFor = async (ms: number): Promise<void> => {
    notifiers.alarms = [];
    await cluster.sleep(ms);
  };
  const pulse = async (raisedMs: number, clearMs: number, alarm: Partial<Alarm> = {}): Promise<void> => {
    raise(alarm);
    await cluster.sleep(raisedMs);
    await clearFor(clearMs);
  };
  const recover = async (): Promise<void> => {
    receiver.respond = () => 200;
    await cluster.sleep(retryMs);
  };
  const close = async (): Promise<void> => {
    notifiers[Symbol.dispose]();
    await cluster.close();
  };
  return { clearFor, client, cluster, notifiers, pulse, raise, receiver, recover, [Symbol.asyncDispose]: close };
}

test('a lasting alarm is announced once across leaders, and a brief one never', async () => {
  await using world = await start(3);
  const { clearFor, cluster, notifiers, pulse, raise, receiver } = world;
  await pulse(20_000, 5_000);
  raise();
  await cluster.sleep(20_000);
  assert.deepEqual(receiver.types, []);
  await cluster.sleep(20_000);
  await notifiers.replaceLeader();
  await clearFor(15_000);
  await pulse(40_000, 40_000);
  raise();
  await cluster.sleep(40_000);
  assert.deepEqual(receiver.types, [...raisedAndCleared, 'alarm.raised']);
  assert.equal(new Set(receiver.accepted.map(({ id }) => id)).size, 3);
  assert.match(receiver.summaries[0] ?? '', /^Disk nearly full \(member 2\): 90 MiB are free\. /);
  assert.equal(receiver.summaries[1], 'Resolved: Disk nearly full (member 2).');
});

test('an alarm of a newer release is announced once across leaders, and cleared', async () => {
  await using world = await start(3);
  const { clearFor, cluster, notifiers, raise, receiver } = world;
  raise({ kind: 'sunspots', severity: 'note' });
  await cluster.sleep(40_000);
  await notifiers.replaceLeader();
  await cluster.sleep(40_000);
  await clearFor(40_000);
  assert.deepEqual(receiver.types, raisedAndCleared);
  assert.equal(receiver.summaries[1], 'Resolved: Alarm sunspots (member 2).');
});

test('alarms that clear while the receiver is down arrive later, in order, even from another leader', async () => {
  await using world = await start(3);
  const { notifiers, pulse, receiver, recover } = world;
  receiver.respond = () => 503;
  await pulse(40_000, 10_000, { kind: 'memoryHigh' });
  await pulse(10_000, 40_000);
  await pulse(40_000, 40_000);
  await notifiers.replaceLeader();
  await pulse(40_000, 40_000);
  await recover();
  await notifiers.replaceLeader();
  await recover();
  assert.deepEqual(
    receiver.accepted.map(({ data, type }) => `${type} ${String(data['kind'])}`),
    ['memoryHigh', 'diskLow', 'diskLow'].flatMap((kind) => raisedAndCleared.map((type) => `${type} ${kind}`)),
  );
});

test('an alarm that returns with its old start is announced again', async () => {
  await using world = await start(1);
  const { cluster, pulse, receiver, recover } = world;
  const sinceMs = cluster.hosts.world.clock.wallMs();
  await pulse(40_000, 40_000, { sinceMs });
  receiver.respond = () => 503;
  await pulse(40_000, 40_000, { sinceMs });
  await recover();
  assert.deepEqual(receiver.types, [...raisedAndCleared, ...raisedAndCleared]);
});

test('an alarm of a member whose clock is ahead arrives', async () => {
  await using world = await start(1);
  const { cluster, pulse, receiver, recover } = world;
  receiver.respond = () => 503;
  await pulse(40_000, 40_000, { sinceMs: cluster.hosts.world.clock.wallMs() + 3_600_000 });
  await recover();
  assert.deepEqual(receiver.types, raisedAndCleared);
});

test('a gap stands for an unsent alarm that later ones have pushed out, and only for such a one', async () => {
  await using world = await start(1);
  const { notifiers, pulse, receiver, recover } = world;
  const flap = async (): Promise<void> => {
    for (let i = 0; i <= limits.maxIncidentsPerKind; i++) await pulse(2_000, 2_000, { member: 3 });
  };
  await flap();
  assert.deepEqual([receiver.attempts, notifiers.problem], [[], null]);
  receiver.respond = () => 503;
  await pulse(40_000, 2_000);
  await flap();
  await recover();
  assert.deepEqual(
    receiver.accepted.map(({ data, type }) => [type, data['cause']]),
    [['webhook.gap', 'alarms']],
  );
});

test('one gap stands for all alarms that cleared more than a day ago', async () => {
  await using world = await start(1);
  const { notifiers, pulse, receiver, recover } = world;
  receiver.respond = () => 503;
  for (const kind of ['diskLow', 'memoryHigh']) await pulse(40_000, 40_000, { kind });
  notifiers.aheadMs = 86_400_000;
  await recover();
  assert.deepEqual(receiver.types, ['webhook.gap']);
});

test('an alarm arrives while all disks are too full for the cursor', async () => {
  await using world = await start(3);
  const { cluster, pulse, receiver } = world;
  for (const id of cluster.members) cluster.hosts.setDiskLow(id, true);
  await cluster.until(() => cluster.hosts.member(cluster.leader ?? 0)?.isOutOfSpace === true);
  await pulse(40_000, 40_000);
  assert.deepEqual(receiver.types, raisedAndCleared);
});

test('an alarm arrives while the leader can record nothing', async (context) => {
  await using world = await start(1);
  const { cluster, raise, receiver } = world;
  context.mock.method(cluster.hosts.member(1)!.service.writes.proposer, 'proposeInternal', () => {});
  raise({ kind: 'diskStalled' });
  await cluster.sleep(40_000);
  assert.deepEqual(receiver.types, ['alarm.raised']);
});

test('a long outage is announced once there is a leader again', async () => {
  await using world = await start(3);
  const { cluster, receiver } = world;
  const others = cluster.members.filter((id) => id !== cluster.leader);
  for (const id of others) cluster.hosts.isolate(id);
  await cluster.sleep(60_000);
  for (const id of others) cluster.hosts.rejoin(id);
  await cluster.sleep(60_000);
  assert.deepEqual(receiver.types, raisedAndCleared);
  assert.equal(receiver.accepted[0]?.data['kind'], 'noLeader');
});

test('a repair is announced, and cleared after a day', async () => {
  await using world = await start(1);
  const { cluster, notifiers, receiver } = world;
  const atMs = Math.floor(cluster.hosts.world.clock.wallMs());
  const repair = { kind: 'repair', severity: 'warning', member: 4, document: null, detail: 'bad log' } as const;
  const incident = { ...repair, sinceMs: atMs, untilMs: atMs };
  cluster.hosts.member(1)!.service.writes.proposer.proposeInternal(() => ({ type: 'incidentSet', incident }));
  await cluster.sleep(40_000);
  notifiers.aheadMs = 86_400_000;
  await cluster.sleep(5_000);
  assert.deepEqual(receiver.types, raisedAndCleared);
  assert.equal(receiver.accepted[0]?.data['kind'], 'memberRepaired');
});

test('a cursor of rc.4 repeats no alarm, and gets those that it has missed', async () => {
  await using world = await start(3);
  const { client, cluster, notifiers, pulse, raise, receiver, recover } = world;
  await pulse(40_000, 40_000, { kind: 'clockSkew' });
  raise();
  await cluster.sleep(40_000);
  receiver.respond = () => 503;
  const key = 'conclave/webhooks/test';
  const { alarms, position, serial } = (await client.get(key))!.json() as Record<string, unknown>;
  await notifiers.putAsLeader(key, JSON.stringify({ position, alarms, serial }));
  await pulse(40_000, 40_000, { kind: 'memoryHigh' });
  await notifiers.replaceLeader();
  await recover();
  assert.deepEqual(
    receiver.accepted.slice(3).map(({ data, type }) => `${type} ${String(data['kind'])}`),
    ['alarm.raised memoryHigh', 'alarm.cleared diskLow', 'alarm.cleared memoryHigh'],
  );
});
