// Piped CLI output contains exactly the requested data.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { after, before, test } from 'node:test';
import { conclaveArguments, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';

let cluster: ProcessCluster;

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
});
after(async () => cluster?.[Symbol.asyncDispose]());

function runPiped(...args: readonly string[]): Buffer {
  const env = { ...process.env, ...cluster.environment };
  return execFileSync(process.execPath, conclaveArguments(args), { env, maxBuffer: 2 ** 22 });
}

test('get writes the exact bytes to a pipe, for empty, binary and maximum-size values', async () => {
  await using client = await cluster.connect();
  for (const value of [Buffer.alloc(0), Buffer.from('\ufeffa\r\nb\0\n\n'), randomBytes(1_572_864)]) {
    await client.put('k', value);
    assert.deepEqual(runPiped('get', 'k'), value);
  }
});

test('list escapes newlines, so each key takes one line', async () => {
  await using client = await cluster.connect();
  await client.put('lines/a\nb', 'c\nd');
  assert.equal(runPiped('list', 'lines/').toString(), 'lines/a\\nb\tc\\nd\n');
  assert.equal(runPiped('list', 'lines/', '--keys-only').toString(), 'lines/a\\nb\n');
});

test('list --json shows non-UTF-8 keys in base64, which get accepts', async () => {
  await using client = await cluster.connect();
  for (const last of [0xfe, 0xff]) await client.put(Uint8Array.of(0x7a, last), `${last}`);
  const { entries } = JSON.parse(runPiped('list', 'z', '--json').toString()) as {
    readonly entries: readonly { readonly key: string; readonly keyEncoding: string }[];
  };
  assert.deepEqual(
    entries.map(({ key, keyEncoding }) => [keyEncoding, runPiped('get', '--base64', key).toString()]),
    [
      ['base64', '254'],
      ['base64', '255'],
    ],
  );
});

test('destructive commands reject an empty argument', async () => {
  for (const args of [
    ['delete', '--prefix', ''],
    ['locks', 'revoke', 'k', '--fence', ''],
    ['config', 'rollback', 'd', '--to', ''],
  ]) {
    const { code } = await runConclave(args, { env: cluster.environment });
    assert.equal(code, 2, args.join(' '));
  }
});
