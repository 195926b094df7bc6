// Regression tests for watch and revision bugs that were found in etcd.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { startMembers } from '@conclave/member/testing/cluster.ts';
import { RawClient } from '@conclave/member/testing/raw-client.ts';
import { key, WatchWorld } from '@conclave/member/testing/watching.ts';
import { decodeEvents, type WatchStart } from '@conclave/protocol';
import { command, MachineMember } from '@conclave/state-machine/testing/member.ts';
import { compact, one, put, remove, txn } from '@conclave/state-machine/testing/operations.ts';
import { plainEvents } from '@conclave/state-machine/testing/plain.ts';

const from = (revision: number): { readonly from: WatchStart } => ({ from: { at: 'revision', revision } });

test('etcd #13766: a crash during a checkpoint does not change the revision or the history', () => {
  const log = Array.from({ length: 40 }, (_, n) => {
    const operation = n % 7 === 3 ? remove(one('k0')) : txn([put('k0', `${n}`), put(`k${(n % 3) + 1}`, `${n}`)]);
    return { term: 1, command: command(operation, { wallTimeMs: n }) };
  });
  const steady = new MachineMember();
  for (const entry of log) steady.apply(entry);
  const expected = plainEvents(steady.machine.history(1, 1e9).revisions);
  for (let crash = 1; crash < log.length; crash++) {
    const member = new MachineMember();
    for (const [i, entry] of log.slice(0, crash).entries()) {
      member.apply(entry);
      if (i % 5 === 0) member.checkpoint();
    }
    // This checkpoint never becomes durable.
    member.beginCheckpoint();
    const applied = member.restart();
    for (const entry of log.slice(applied)) member.apply(entry);
    assert.equal(member.machine.revision, steady.machine.revision);
    assert.deepEqual(plainEvents(member.machine.history(1, 1e9).revisions), expected);
  }
});

test('etcd #15220: requested progress is sent after the events that it covers', () => {
  const world = new WatchWorld();
  for (const value of ['1', '2', '3']) world.do(put('a', value));
  const client = world.client();
  client.watch(1, { ...from(1), creditBytes: 1 });
  client.watch(2);
  client.client.handle({ type: 'progressRequest', watches: [1, 2], revision: 0 });
  world.do(put('a', '4'));
  world.advance(200);
  assert.deepEqual([client.transcript(1), client.transcript(2)], [['2: a=1'], ['progress 4', '5: a=4']]);
  client.client.handle({ type: 'watchCredit', watch: 1, bytes: 10_000 });
  world.advance(200);
  assert.deepEqual(client.transcript(1), ['2: a=1', '3: a=2', '4: a=3', '5: a=4', 'progress 5']);
});

test('etcd #15271: installing a snapshot does not move a watch backward', async (context) => {
  const cluster = await startMembers(3, undefined, { tuning: { raft: { keptLogEntries: 5, keptLogBytes: 1_000 } } });
  context.after(() => cluster.stop());
  const turn = async (): Promise<void> => new Promise((resolve) => setImmediate(resolve));
  while (cluster.leader === null) await turn();
  const leader = cluster.leader;
  const cut = cluster.ids.find((id) => id !== leader) ?? 0;
  const writer = new RawClient(cluster.member(leader)!);
  await writer.wait('welcome');
  const watching = async (revision: number): Promise<RawClient> => {
    const client = new RawClient(cluster.member(cut)!);
    await client.wait('welcome');
    client.send({
      type: 'watchCreate',
      isPacked: null,
      watch: 1,
      selectors: [one('k')],
      ...from(revision),
      keysOnly: false,
      previous: false,
      events: 'all',
      progressMs: null,
      onCompaction: 'error',
      creditBytes: 1_000_000,
    });
    return client;
  };
  const revisionsOf = ({ received }: RawClient): number[] =>
    received.flatMap((message) => (message.type === 'watchEvents' ? [decodeEvents(message.bytes).revision] : []));
  const first = await watching(1);
  for (let n = 1; n <= 10; n++) await writer.call(put('k', `${n}`));
  while (revisionsOf(first).length < 10) await turn();
  cluster.isolate(cut);
  const count = 400;
  for (let n = 11; n <= count; n++) await writer.call(put('k', `${n}`));
  // Wait until the leader has truncated its log, so that it must send a snapshot.
  const has = cluster.member(cut)!.raft.lastIndex;
  while (cluster.member(leader)!.raft.base.index <= has) await turn();
  cluster.rejoin(cut);
  // The member disconnects the client before it replaces its state, and the client resumes the watch.
  await first.wait('goodbye');
  while ((cluster.member(cut)?.status.revision ?? 0) <= count || cluster.member(cut)?.unready !== null) await turn();
  const seen = revisionsOf(first);
  const second = await watching((seen.at(-1) ?? 0) + 1);
  while (seen.length + revisionsOf(second).length < count) await turn();
  const all = [...seen, ...revisionsOf(second)];
  assert.deepEqual(
    all,
    Array.from({ length: count }, (_, n) => n + 2),
  );
});

test('etcd #17247: a transaction is delivered once while its checkpoint is in flight', () => {
  const world = new WatchWorld();
  const transcript: string[][] = [];
  const replayFromStart = (): void => {
    const client = world.client();
    client.watch(1, from(1));
    world.settle();
    transcript.push(client.transcript(1));
  };
  world.do(txn([put('a', '1'), put('b', '1')]));
  replayFromStart();
  world.state.beginCheckpoint();
  replayFromStart();
  world.do(txn([put('a', '2'), remove(one('b'))]));
  replayFromStart();
  world.state.finishCheckpoint();
  replayFromStart();
  const [first, second] = ['2: a=1 b=1', '3: a=2 -b'];
  assert.deepEqual(transcript, [[first], [first], [first, second], [first, second]]);
});

test('etcd #17529: hundreds of watches on a slow connection neither starve nor silently lose events', () => {
  const world = new WatchWorld();
  const client = world.client();
  const count = 800;
  const ids = Array.from({ length: count }, (_, i) => i + 1);
  for (const id of ids) client.watch(id, { previous: true, creditBytes: 1 });
  const revisions = 30;
  for (let n = 1; n <= revisions; n++) {
    world.do(put('a', `${n}`));
    if (n === 10) world.do(compact(6));
    world.advance(10);
    // Grant uneven credit, too little for any watch to catch up.
    for (const id of ids)
      if (id % 3 !== 0 && n % 4 === id % 4)
        client.client.handle({ type: 'watchCredit', watch: id, bytes: (id % 50) + 80 });
  }
  for (const id of ids) client.client.handle({ type: 'watchCredit', watch: id, bytes: 1_000_000 });
  world.advance(100);
  const whole = Array.from({ length: revisions }, (_, n) => `${n + 2}: a=${n + 1}`);
  let ended = 0;
  for (const id of ids) {
    const transcript = client.transcript(id).map((line) => line.replace(/\(.*\)/, ''));
    const isEnded = transcript.at(-1) === 'ended COMPACTED';
    if (isEnded) ended++;
    assert.deepEqual(
      isEnded ? transcript.slice(0, -1) : transcript,
      isEnded ? whole.slice(0, transcript.length - 1) : whole,
      `watch ${id}`,
    );
  }
  assert.equal(ended > 0 && ended < count, true, `${ended} of ${count} watches ended with COMPACTED`);
});

test('etcd #17529: watches that always lag do not starve one that is further behind', () => {
  const world = new WatchWorld();
  const client = world.client();
  const history = 400;
  const write = (): number => world.do(put('a', 'value'));
  for (let n = 1; n <= history; n++) write();
  // Each watch starts at a different revision and needs its own read. One turn cannot serve them all.
  const busy = Array.from({ length: 150 }, (_, i) => i + 1);
  for (const id of busy) client.watch(id, { ...from(history - id), creditBytes: 1 });
  world.settle();
  const eventBytes =
    client.messages.flatMap((sent) => (sent.type === 'watchEvents' ? [sent.bytes.length] : []))[0] ?? 0;
  const starving = 1_000;
  client.watch(starving, from(1));
  for (let n = 1; n <= 20; n++) {
    write();
    for (const id of busy) client.client.handle({ type: 'watchCredit', watch: id, bytes: eventBytes });
    world.turn();
  }
  assert.equal(
    client.transcript(starving).length >= history,
    true,
    `${client.transcript(starving).length} of ${history}`,
  );
  for (const id of busy) assert.equal(client.transcript(id).length < 30, true, `watch ${id} should still be behind`);
});

test('etcd #18089: a watch from the compacted revision receives a deletion at that revision', () => {
  const world = new WatchWorld();
  for (const value of ['1', '2', '3']) world.do(put('a', value));
  world.do(remove(one('a')));
  world.do(put('a', '5'));
  world.do(compact(5));
  world.state.checkpoint();
  while (!world.state.machine.sweep(100).done);
  const client = world.client();
  client.watch(1, from(5));
  world.settle();
  assert.deepEqual(client.transcript(1), ['5: -a', '6: a=5']);
});

test('etcd #19179: a watch that starts during a compaction sweep misses no deletion', () => {
  const world = new WatchWorld();
  const keys = ['a', 'b', 'c', 'd'];
  for (const name of keys) world.do(put(name, '1'));
  world.do(txn(keys.slice(0, 3).map((name) => remove(one(name)))));
  world.state.checkpoint();
  world.do(compact(6));
  const clients = [];
  for (let done = false; !done;) {
    const client = world.client();
    client.watch(1, from(6));
    client.watch(2, { ...from(6), selectors: [{ key: key('b'), end: key('d') }] });
    clients.push(client);
    world.settle();
    ({ done } = world.state.machine.sweep(1));
    world.state.checkpoint();
  }
  assert.equal(clients.length > 3, true, `${clients.length}`);
  for (const client of clients)
    assert.deepEqual([client.transcript(1), client.transcript(2)], [['6: -a -b -c'], ['6: -b -c']]);
});

test('etcd #20221: a watch from a future revision receives no earlier events and no premature progress', () => {
  const world = new WatchWorld();
  const client = world.client();
  world.do(put('a', '1'));
  client.watch(1, from(5));
  client.client.handle({ type: 'progressRequest', watches: [1], revision: 0 });
  world.advance(1_000);
  world.do(put('a', '2'));
  world.advance(1_000);
  assert.deepEqual(client.transcript(1), []);
  world.do(put('a', '3'));
  world.advance(150);
  assert.deepEqual(client.transcript(1), ['progress 4']);
  world.do(put('a', '4'));
  world.advance(150);
  assert.deepEqual(client.transcript(1), ['progress 4', '5: a=4']);
});
