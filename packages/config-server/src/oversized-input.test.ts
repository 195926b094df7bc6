// The SDK refuses input past a limit before it copies all of it.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { type Policy, setConfigs, updateConfig, updatePolicy } from '@conclave/config';
import { ConfigCluster } from '../testing/cluster.ts';

const cluster = await ConfigCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const client = await cluster.connect();

const tooLarge = { code: 'TOO_LARGE' };
const mebibyte = 'x'.repeat(2 ** 20);

test('a string that is too long is not encoded', async (context) => {
  const huge = mebibyte.repeat(8);
  const encode = context.mock.method(TextEncoder.prototype, 'encode');
  await assert.rejects(client.put('k', huge), tooLarge);
  await assert.rejects(client.get(huge), tooLarge);
  await assert.rejects(setConfigs(client, [{ name: 'd', text: huge }]), tooLarge);
  assert.equal(encode.mock.calls.filter((call) => call.arguments[0] === huge).length, 0);
});

test('bytes that are too many are not copied', async () => {
  // Copying this array would fail with another error, because its buffer is detached.
  const bytes = new Uint8Array(1);
  structuredClone(bytes, { transfer: [bytes.buffer] });
  Object.defineProperty(bytes, 'length', { value: 2 ** 30 });
  await assert.rejects(client.put('k', bytes), tooLarge);
  await assert.rejects(client.get(bytes), tooLarge);
});

test('a request stops converting its values once it is full', async (context) => {
  const names = Array.from({ length: 100 }, (_, index) => `${index}`);
  const encode = context.mock.method(TextEncoder.prototype, 'encode');
  await assert.rejects(client.txn({ then: names.map((put) => ({ put, value: mebibyte })) }), tooLarge);
  await assert.rejects(
    setConfigs(
      client,
      names.map((name) => ({ name, text: mebibyte })),
    ),
    tooLarge,
  );
  assert.equal(encode.mock.calls.filter((call) => call.arguments[0] === mebibyte).length, 4);
});

test('an object that is too large or too deep is not turned into JSON', async () => {
  let [deep, wide]: [object, object] = [{}, {}];
  for (let level = 0; level < 100_000; level++) deep = { items: deep };
  // As JSON, this would take terabytes.
  for (let level = 0; level < 40; level++) wide = { anyOf: [wide, wide] };
  const refusals = [
    [deep, { code: 'INVALID_ARGUMENT', message: /more than 100 levels/ }],
    [wide, tooLarge],
    [{ enum: Array<string>(1_000).fill(mebibyte) }, tooLarge],
  ] as const;
  for (const [schema, refusal] of refusals) {
    await assert.rejects(
      updatePolicy(client, 'd', () => ({ schema }) as Policy),
      refusal,
    );
    await assert.rejects(
      updateConfig(client, 'd', () => {}, { default: schema }),
      refusal,
    );
  }
});
