import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { Child } from '@conclave/harness/processes/child';
import { conclave, conclaveArguments, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';

const timeout = 120_000;

let cluster: ProcessCluster;
let client: Client;
let endpoints: readonly string[] = [];

before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
  client = await cluster.connect();
  endpoints = ['--endpoints', cluster.endpoints.join(',')];
});

after(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
});

function file(name: string): string {
  return join(cluster.directory.path, name);
}

async function json<T>(...args: readonly string[]): Promise<T> {
  const { code, stderr, stdout } = await runConclave([...args, '--json', ...endpoints]);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout) as T;
}

/** Runs the command as "$@" in a shell script. */
async function runInShell(script: string, ...args: readonly string[]): Promise<Child> {
  const command = [process.execPath, ...conclaveArguments([...args, ...endpoints])];
  const child = new Child(['-c', script, 'sh', ...command], { program: 'sh' });
  await child.waitForExit(waitTimeoutMs);
  return child;
}

test('get returns exactly the bytes that put stored', { timeout }, async () => {
  for (const value of [Uint8Array.of(1, 2, 255), Buffer.from('text'), Buffer.from('line\n'), new Uint8Array(0)]) {
    writeFileSync(file('in'), value);
    await using stored = await runInShell(`"$@" <'${file('in')}'`, 'put', 'exact', '-');
    await using read = await runInShell(`"$@" >'${file('out')}'`, 'get', 'exact');
    assert.deepEqual(readFileSync(file('out')), Buffer.from(value), `${stored.output()}${read.output()}`);
  }
});

test('get escapes control characters when it prints to a terminal', {
  timeout,
  skip: requires('script'),
}, async () => {
  await client.put('shown', 'red: \u001B[31m');
  const command = [process.execPath, ...conclaveArguments(['get', 'shown', ...endpoints])];
  const quoted = command.map((part) => `'${part}'`).join(' ');
  await using child = new Child(['-qec', quoted, '/dev/null'], { program: 'script' });
  await child.waitForExit(waitTimeoutMs);
  assert.match(child.output(), /red: \\u001b\[31m/);
});

test('non-UTF-8 keys and lock names are printed as base64, which every command accepts', {
  timeout,
}, async () => {
  const keys = [Uint8Array.of(0x62, 0xff), Uint8Array.of(0x62, 0xfe)];
  const encoded = keys.map((key) => Buffer.from(key).toString('base64'));
  const [first = '', second = ''] = encoded;
  const { lease } = await perform(client, { type: 'leaseGrant', ttlMs: 300_000 });
  await client.put(keys[0] ?? '', 'one', { lease });
  assert.equal((await runConclave(['put', second, 'two', '--base64', ...endpoints])).code, 0);
  assert.equal((await runConclave(['get', second, '--base64', ...endpoints])).stdout, 'two');

  type Keys = readonly { readonly key: string; readonly keyEncoding?: string }[];
  const toPairs = (found: Keys): unknown => found.map(({ key, keyEncoding }) => [key, keyEncoding]);
  const both = [
    [second, 'base64'],
    [first, 'base64'],
  ];
  assert.deepEqual(toPairs((await json<{ entries: Keys }>('list', 'b')).entries), both);
  assert.deepEqual(toPairs((await json<{ entries: Keys }>('list', 'b', '--keys-only')).entries), both);
  const text = (await runConclave(['list', 'b', ...endpoints])).stdout;
  assert.equal(text, `base64:${second}\ttwo\nbase64:${first}\tone`);
  assert.deepEqual(toPairs((await json<{ attached: Keys }>('lease', 'inspect', `${lease}`)).attached), [
    [first, 'base64'],
  ]);
  await using watch = conclave(['watch', '--all', '--snapshot', '--json', ...endpoints]);
  await watch.line(new RegExp(`"key":"${second}","keyEncoding":"base64"`), waitTimeoutMs);

  await using held = await client.lock(keys[0] ?? '');
  await using other = await client.lock(keys[1] ?? '');
  const { locks } = await json<{ locks: readonly { name: string; nameEncoding?: string }[] }>('locks', 'list');
  assert.deepEqual(
    locks.map(({ name, nameEncoding }) => [name, nameEncoding]),
    both,
  );
  const inspected = await json<{ holders: readonly { fence: number }[] }>('locks', 'inspect', first, '--base64');
  assert.equal(inspected.holders[0]?.fence, held.fence);
  assert.notEqual(other.fence, held.fence);
  assert.equal((await runConclave(['lock', second, '--base64', '--max-wait=0', ...endpoints, '--', 'true'])).code, 1);

  await json('delete', first, '--base64');
  assert.deepEqual(toPairs((await json<{ entries: Keys }>('list', 'b')).entries), [[second, 'base64']]);
});

test('deleting every key requires --all', { timeout }, async () => {
  await client.put('kept/1', '');
  const { count } = await client.list({ all: true }, { countOnly: true });
  const rejected = await runConclave(['delete', '--prefix', '', ...endpoints]);
  assert.deepEqual([rejected.code, (await client.list({ all: true }, { countOnly: true })).count], [2, count]);
  assert.equal((await json<{ deleted: number }>('delete', '--all')).deleted, count);
});
