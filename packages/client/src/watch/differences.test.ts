import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import type { MemberMessage } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
import { largeText } from '../../testing/large-text.ts';
import type { TestNetwork } from '../../testing/network.ts';
import { compact } from '../admin.ts';
import { bounds } from '../bounds.ts';
import type { Client } from '../client.ts';
import type { Entry } from '../entries/entry.ts';
import type { Watcher } from './watcher.ts';

const document = largeText('document');

interface Setting {
  readonly writer: Client;
  readonly reader: Client;
  readonly network: TestNetwork;
  /** The form in which each revision has reached the reader. */
  readonly forms: string[];
}

async function start(context: TestContext): Promise<Setting> {
  const harness = await Harness.start(context, 1);
  const [{ client: writer }, { client: reader, network }] = [await harness.client(), await harness.client()];
  const forms: string[] = [];
  network.filters.toClient = (message) => {
    if (message.type === 'watchEvents' && !message.more) forms.push('whole');
    if (message.type === 'watchPacked') forms.push(message.bytes.length < 1_000 ? 'difference' : 'compressed');
    return true;
  };
  return { writer, reader, network, forms };
}

async function nextEntries(watcher: Watcher): Promise<Entry[]> {
  for (;;) {
    const { value: batch } = await watcher.next();
    if (batch?.type === 'events') return batch.events.flatMap((event) => (event.type === 'put' ? event.entry : []));
  }
}

/** Puts each value, and checks that the watcher gets it. */
async function assertDelivers(writer: Client, watcher: Watcher, key: string, ...values: string[]): Promise<void> {
  for (const value of values) {
    await writer.put(key, value);
    const entries = await nextEntries(watcher);
    assert.ok(entries.length === 1 && entries[0]!.text() === value, `the watcher got another value of ${key}`);
  }
}

test('a watcher gets a difference only from a large value that it has', async (context) => {
  const { forms, reader, writer } = await start(context);
  await writer.put('k', document);
  const watcher = await reader.watch('k');
  await assertDelivers(writer, watcher, 'k', `1${document}`, `2${document}`, 'small', document, largeText('other'));
  assert.deepEqual(forms, ['compressed', 'difference', 'whole', 'compressed', 'compressed']);
});

test('a snapshot provides the bases of all keys, also for a transaction and in a namespace', async (context) => {
  const { forms, reader, writer } = await start(context);
  const [a, b] = [largeText('a'), largeText('b')];
  await writer.txn({
    then: [
      { put: 'n/a', value: a },
      { put: 'n/b', value: b },
    ],
  });
  const watcher = await reader.namespace('n/').watch({ prefix: '' }, { initial: 'snapshot', previous: true });
  await assertDelivers(writer, watcher, 'n/a', `${a}1`);
  await writer.txn({
    then: [
      { put: 'n/b', value: `${b}2` },
      { put: 'n/a', value: `${a}2` },
    ],
  });
  const texts = (await nextEntries(watcher)).map((entry) => entry.text());
  assert.ok(texts.join() === `${b}2,${a}2`, 'the transaction has other values');
  assert.deepEqual(forms, ['difference', 'difference']);
});

test('an application that changes a delivered value does not affect the next one', async (context) => {
  const { forms, reader, writer } = await start(context);
  const watcher = await reader.watch('k');
  await writer.put('k', document);
  (await nextEntries(watcher))[0]!.value.fill(0);
  await assertDelivers(writer, watcher, 'k', `1${document}`);
  assert.deepEqual(forms, ['compressed', 'difference']);
});

test('after a reconnect, the first value needs no base', async (context) => {
  const { forms, network, reader, writer } = await start(context);
  const watcher = await reader.watch('k');
  await assertDelivers(writer, watcher, 'k', document);
  network.current?.cut();
  await assertDelivers(writer, watcher, 'k', `1${document}`, `2${document}`);
  assert.deepEqual(forms, ['compressed', 'compressed', 'difference']);
});

const faults: Readonly<Record<string, (message: Extract<MemberMessage, { type: 'watchPacked' }>) => object>> = {
  'another base': () => ({ bases: [Buffer.from('k/other')] }),
  'an unknown base': () => ({ bases: [Buffer.from('k/unknown')] }),
  'a damaged frame': ({ bytes }) => ({ bytes: bytes.with(bytes.length - 1, bytes.at(-1)! ^ 1) }),
  'a wrong length': ({ length }) => ({ length: length - 1 }),
};

for (const [name, damage] of Object.entries(faults)) {
  test(`a difference with ${name} is replaced by the whole value, even if earlier history is compacted`, async (context) => {
    const { network, reader, writer } = await start(context);
    const watcher = await reader.watch({ prefix: 'k/' }, { progressMs: null });
    await assertDelivers(writer, watcher, 'k/other', largeText('other'));
    await assertDelivers(writer, watcher, 'k/a', document);
    for (let i = 0; i < 3; i++) await writer.put('elsewhere', '');
    await compact(writer, (await writer.put('elsewhere', '')).revision);
    let damaged = 0;
    network.filters.replace = (sent) =>
      sent.type === 'watchPacked' && ++damaged > 0 ? { ...sent, ...damage(sent) } : sent;
    await assertDelivers(writer, watcher, 'k/a', `1${document}`, `2${document}`);
    assert.deepEqual([damaged, network.errors], [1, []]);
  });
}

test('a client keeps a bounded amount of bases, and a watch that ends frees its own', async (context) => {
  const { forms, reader, writer } = await start(context);
  const large = largeText('large', 1_000_000);
  const count = Math.ceil(bounds.maxWatchBaseBytes / large.length);
  const watcher = await reader.watch({ prefix: 'k/' });
  for (let i = 0; i < count; i++) await assertDelivers(writer, watcher, `k/${i}`, large);
  await assertDelivers(writer, watcher, `k/${count - 1}`, `1${large}`);
  assert.deepEqual(forms.splice(0).slice(count), ['difference', 'whole']);
  await assertDelivers(writer, await reader.watch('later'), 'later', large, `1${large}`);
  assert.deepEqual(forms, ['compressed', 'difference']);
});

test('a slow reader is paused by the real size of its events, and catches up with differences', async (context) => {
  const { forms, reader, writer } = await start(context);
  const maxBufferedBytes = 120_000;
  const watcher = await reader.watch('k', { maxBufferedBytes });
  for (let i = 0; i < 10; i++) await writer.put('k', `${i}${document}`);
  await until(() => watcher.bufferedBytes >= maxBufferedBytes);
  assert.equal(forms.length, 3);
  for (let i = 0; i < 10; i++) assert.ok((await nextEntries(watcher))[0]!.text() === `${i}${document}`, `value ${i}`);
  assert.deepEqual(forms, ['compressed', ...Array<string>(9).fill('difference')]);
});

test('a client asks an older member for whole values', async (context) => {
  const { forms, network, reader, writer } = await start(context);
  network.filters.replace = (sent) => (sent.type === 'welcome' ? { ...sent, version: 3, level: null } : sent);
  network.current?.cut();
  await assertDelivers(writer, await reader.watch('k'), 'k', document, `1${document}`);
  assert.deepEqual(forms, ['whole', 'whole']);
});
