import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Harness, until } from '../../testing/harness.ts';
import type { Entry } from '../entries/entry.ts';

for (const bytes of [10, 300_000]) {
  test(`each receiver of a value of ${bytes} bytes gets a buffer of its own`, async (context) => {
    const { client } = await (await Harness.start(context, 1)).client();
    const watchers = [await client.watch('k'), await client.watch('k')];
    const mirrors = [await client.mirror('k'), await client.mirror('k')];
    const value = new Uint8Array(bytes).fill(7);
    await client.put('k', value);
    await until(() => mirrors.every(({ size }) => size > 0));

    const entries: (Entry | null | undefined)[] = mirrors.map((mirror) => mirror.get('k'));
    for (const watcher of watchers) {
      const batch = (await watcher.next()).value;
      const event = batch?.type === 'events' ? batch.events[0] : undefined;
      entries.push(event?.type === 'put' ? event.entry : null);
    }
    entries.push(await client.get('k'), (await client.list('k')).entries[0]);
    entries.push((await client.put('k', '', { previous: true })).previous);

    for (const entry of entries) {
      const buffer = entry?.value.buffer as ArrayBuffer;
      assert.deepEqual(new Uint8Array(structuredClone(buffer, { transfer: [buffer] })), value);
    }
  });
}
