import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import { Harness, until } from '../../testing/harness.ts';
import { compact } from '../admin.ts';
import type { SnapshotBatch } from './batch.ts';
import { type StreamOptions, type StreamWire, WatchStream } from './watch-stream.ts';

test('a watch has no gaps or duplicates while members die and connections are cut', async (context) => {
  const harness = await Harness.start(context);
  const { client: writer } = await harness.client();
  const { client: reader, network } = await harness.client();
  const count = 300;
  const seen: number[] = [];
  const values: string[] = [];
  const watcher = await reader.watch({ prefix: 'k/' }, { from: 1 });
  const reading = (async () => {
    for await (const batch of watcher) {
      if (batch.type !== 'events') continue;
      seen.push(batch.revision);
      for (const event of batch.events) if (event.type === 'put') values.push(event.entry.text());
      if (values.length >= count * 2) return;
    }
  })();
  const written: number[] = [];
  for (let n = 0; n < count; n++) {
    const { revision } = await writer.txn({
      then: [
        { put: `k/${n % 5}`, value: `${n}a` },
        { put: `k/x${n % 3}`, value: `${n}b` },
        { put: 'other', value: 'x' },
      ],
    });
    written.push(revision);
    if (n % 37 === 20) network.current?.cut();
    if (n === 150) {
      await until(() => network.current !== undefined);
      await network.kill(network.current?.memberId ?? 0);
    }
    if (n === 200) for (const id of network.down) await network.restart(id);
  }
  await reading;
  assert.deepEqual(seen, written);
  assert.deepEqual(values, Array.from({ length: count }, (_, n) => [`${n}a`, `${n}b`]).flat());
});

test('a slow reader has a bounded buffer and misses nothing', async (context) => {
  const harness = await Harness.start(context);
  const { client: writer } = await harness.client();
  const { client: reader } = await harness.client();
  const maxBufferedBytes = 16_384;
  const valueBytes = 2_000;
  const watcher = await reader.watch({ prefix: 'k' }, { from: 1, maxBufferedBytes });
  const count = 100;
  for (let n = 0; n < count; n++) await writer.put('k', new Uint8Array(valueBytes).fill(n));
  await until(() => watcher.bufferedBytes >= maxBufferedBytes);
  // The member may exceed the credit by one revision.
  const bound = maxBufferedBytes + valueBytes + 200;
  const seen: number[] = [];
  for await (const batch of watcher) {
    assert.equal(watcher.bufferedBytes <= bound, true, `${watcher.bufferedBytes} bytes`);
    if (batch.type === 'events')
      for (const event of batch.events) if (event.type === 'put') seen.push(event.entry.value[0] ?? -1);
    if (seen.length === count) break;
  }
  assert.deepEqual(
    seen,
    Array.from({ length: count }, (_, n) => n),
  );
});

test('a watch delivers the complete snapshot first, even an empty one, and then events', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const empty = await client.watch({ prefix: 'nothing/' }, { initial: 'snapshot' });
  const { value: nothing } = await empty.next();
  assert.deepEqual(nothing?.type === 'snapshot' && [nothing.entries.length, nothing.first, nothing.last], [
    0,
    true,
    true,
  ]);
  await empty.close();
  await Promise.all(Array.from({ length: 50 }, (_, n) => client.put(`k/${`${n}`.padStart(2, '0')}`, `${n}`)));
  const watcher = await client.watch([{ prefix: 'k/0' }, 'k/42'], {
    initial: 'snapshot',
    previous: true,
    events: 'delete',
  });
  const { value: snapshot } = await watcher.next();
  assert.equal(snapshot?.type, 'snapshot');
  assert.equal(snapshot?.type === 'snapshot' && snapshot.entries.length, 11);
  await client.put('k/42', 'not asked for');
  await client.delete('k/42');
  const { value: batch } = await watcher.next();
  const event = batch?.type === 'events' ? batch.events[0] : undefined;
  assert.equal(event?.type, 'delete');
  assert.deepEqual([event?.key, event?.previous?.text()], ['k/42', 'not asked for']);
});

test('a large snapshot arrives in several batches when maxBufferedBytes is small', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const value = new Uint8Array(20_000);
  await Promise.all(Array.from({ length: 100 }, (_, n) => client.put(`k/${`${n}`.padStart(3, '0')}`, value)));
  const watcher = await client.watch({ prefix: 'k/' }, { initial: 'snapshot', maxBufferedBytes: 65_536 });
  const keys: string[] = [];
  const firstLastFlags: string[] = [];
  for await (const batch of watcher) {
    if (batch.type !== 'snapshot') continue;
    keys.push(...batch.entries.map(({ key }) => key));
    firstLastFlags.push(`${batch.first} ${batch.last}`);
    if (batch.last) break;
  }
  assert.deepEqual(keys, keys.toSorted());
  assert.equal(new Set(keys).size, 100);
  assert.equal(firstLastFlags[0]?.startsWith('true'), true);
  assert.equal(
    firstLastFlags.length > 1 && firstLastFlags.slice(1).every((flags) => flags.startsWith('false')),
    true,
    firstLastFlags.join(),
  );
});

test('a snapshot that is overtaken by a compaction restarts without mixing in old chunks', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  const value = new Uint8Array(20_000);
  const keys = Array.from({ length: 250 }, (_, n) => `k/${`${n}`.padStart(3, '0')}`);
  await Promise.all(keys.map((key) => client.put(key, value)));
  const watcher = await client.watch({ prefix: 'k/' }, { initial: 'snapshot', maxBufferedBytes: 65_536 });
  const chunks: SnapshotBatch[] = [];
  const { value: initial } = await watcher.next();
  assert.ok(initial?.type === 'snapshot' && initial.first && !initial.last);
  // Delete keys from the first chunks, and compact the snapshot's revision.
  for (const key of keys.slice(0, 50)) await client.delete(key);
  const { revision } = await client.put('k/last', value);
  await compact(client, revision);
  for await (const batch of watcher) {
    if (batch.type !== 'snapshot') continue;
    if (batch.first) chunks.length = 0;
    chunks.push(batch);
    if (batch.last) break;
  }
  assert.equal(chunks[0]?.reason, 'compacted');
  assert.deepEqual(new Set(chunks.map((chunk) => chunk.revision)), new Set([revision]));
  assert.deepEqual(
    chunks.flatMap(({ entries }) => entries.map(({ key }) => key)),
    [...keys.slice(50), 'k/last'],
  );
});

test('a watch from a compacted revision fails or resyncs, depending on onCompacted', async (context) => {
  const harness = await Harness.start(context);
  const { client } = await harness.client();
  await client.put('k', '1');
  const { revision } = await client.put('k', '2');
  await compact(client, revision);
  const strict = await client.watch('k', { from: 1 });
  await assert.rejects(strict.next(), { code: 'COMPACTED', details: { oldest: revision, revision: 1 } });
  const lenient = await client.watch('k', { from: 1, onCompacted: 'resync' });
  const { value: batch } = await lenient.next();
  assert.equal(batch?.type, 'snapshot');
  assert.deepEqual(batch?.type === 'snapshot' && [batch.reason, batch.entries[0]?.text()], ['compacted', '2']);
});

test('leaving the loop, calling close() or aborting the signal ends the watch on the member', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const watches = (): number => harness.cluster.member(1)?.stats.counts.watches ?? -1;
  const controller = new AbortController();
  const aborted = await client.watch('k', { signal: controller.signal });
  const closed = await client.watch('k');
  const iterated = await client.watch('k', { from: 1 });
  await until(() => watches() === 3);
  await client.put('k', 'v');
  for await (const batch of iterated) if (batch.type === 'events') break;
  await closed.close();
  const next = (async () => {
    for (;;) await aborted.next();
  })();
  controller.abort('enough');
  await assert.rejects(next, (error) => ConclaveError.is(error, 'CANCELLED') && error.cause === 'enough');
  await until(() => watches() === 0);
});

test('reads are never older than what the client has seen, on any member', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  for (let n = 0; n < 20; n++) {
    await client.put('k', `${n}`);
    network.current?.cut();
    const { entries, stalenessMs } = await client.list({ key: 'k' }, { consistency: 'local' });
    assert.equal(entries[0]?.text(), `${n}`);
    assert.notEqual(stalenessMs, null);
  }
});

for (const reason of ['initial', 'compacted'] as const) {
  test(`a snapshot (${reason}) is never older than what the client has seen, and it leaves a member that lags`, async (context) => {
    const harness = await Harness.start(context);
    const { cluster } = harness;
    const { client, network } = await harness.client();
    await client.put('k', 'old');
    await harness.settled();
    const lagging = cluster.ids.find((id) => id !== cluster.leader && id !== network.current?.memberId)!;
    cluster.isolate(lagging);
    // The watching client learns of this revision only from its snapshot.
    const { client: writer } = await harness.client({ endpoints: [`ws://m${cluster.leader}:1`] });
    const { revision } = await writer.put('k', 'new');
    await compact(writer, revision);
    await until(() =>
      cluster.ids.every(
        (id) => id === lagging || cluster.member(id)?.applied === cluster.member(cluster.leader!)?.applied,
      ),
    );

    // The first snapshot never ends.
    let hasBegun = false;
    network.filters.replace = (message) => {
      if (message.type !== 'watchSynced' || hasBegun) return message;
      hasBegun = true;
      return { ...message, watch: 0xffff };
    };
    const opened = client.watch(
      'k',
      reason === 'initial' ? { initial: 'snapshot' } : { from: 1, onCompacted: 'resync' },
    );
    await until(() => hasBegun);
    await harness.sleep(10);
    for (const id of cluster.ids) if (id !== lagging) network.down.add(id);
    network.filters.toClient = ({ type }) => {
      if (type === 'watchCreated') network.down.clear();
      return true;
    };
    network.current?.cut();
    const batch = (await (await opened).next()).value as SnapshotBatch;
    assert.deepEqual([batch.reason, batch.entries[0]?.text()], [reason, 'new']);
  });
}

test('a new watch does not resync from a member that lags', async (context) => {
  const harness = await Harness.start(context);
  const { cluster } = harness;
  const { client, network } = await harness.client();
  await client.put('k', 'older');
  await compact(client, (await client.put('k', 'old')).revision);
  await harness.settled();
  const lagging = cluster.ids.find((id) => id !== cluster.leader && id !== network.current?.memberId)!;
  cluster.isolate(lagging);
  await client.put('k', 'new');
  for (const id of cluster.ids) if (id !== lagging) network.down.add(id);
  network.current?.cut();

  network.filters.toClient = ({ type }) => {
    if (type === 'watchSynced') cluster.rejoin(lagging);
    return true;
  };
  const watcher = await client.watch('k', { from: 1, onCompacted: 'resync' });
  const batch = (await watcher.next()).value as SnapshotBatch;
  assert.equal(batch.entries[0]?.text(), 'new');
});

test('a watch that waits for its snapshot allows a move, and accepts an older member after a restore', () => {
  const exchange = { revision: 9, observeRevision: () => {} };
  const wire = { exchange, nowMs: () => 0 } as Partial<StreamWire> as StreamWire;
  const stream = new WatchStream(wire, { start: { at: 'snapshot' } } as StreamOptions);
  assert.deepEqual([stream.isAheadOf(8), stream.canMove], [true, true]);
  exchange.revision = 0;
  assert.equal(stream.isAheadOf(8), false);
});

test('a watch from a future revision delivers no earlier events or progress', async (context) => {
  const harness = await Harness.start(context, 1);
  const { client } = await harness.client();
  const { revision } = await client.put('k', '1');
  const later = await client.watch('k', { from: revision + 3, progressMs: 100 });
  const now = await client.watch('k', { progressMs: 100 });
  // Both watches have the same interval, so progress on one shows that it was due on the other.
  for (const value of ['2', '3']) {
    await client.put('k', value);
    for (let reports = 0; reports < 2;) if ((await now.next()).value?.type === 'progress') reports++;
  }
  await client.put('k', '4');
  const { value: first } = await later.next();
  assert.deepEqual([first?.type, first?.revision], ['events', revision + 3]);
  later.requestProgress();
  const { value: second } = await later.next();
  assert.deepEqual([second?.type, second?.revision], ['progress', revision + 3]);
});
