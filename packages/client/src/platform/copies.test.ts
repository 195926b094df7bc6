import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { test } from 'node:test';
import { compileFunction } from 'node:vm';
import { ConclaveError, sdkVersion } from '@conclave/formats';
import { type asConclaveError, ProtocolError } from '@conclave/protocol';
import { build } from 'esbuild';
import { Harness } from '../../testing/harness.ts';
import type * as admin from '../admin.ts';
import type * as index from '../index.ts';
import type * as internal from '../internal.ts';
import * as jobs from '../jobs.ts';

const contents = `${['admin', 'index', 'internal', 'jobs'].map((name) => `export * from '../${name}.ts';`).join('')}
  export { asConclaveError } from '@conclave/protocol';`;
const { outputFiles } = await build({
  stdin: { contents, resolveDir: import.meta.dirname },
  bundle: true,
  format: 'cjs',
  target: 'es2022',
  conditions: ['conclave-source'],
  write: false,
});

type Sdk = typeof admin & typeof index & typeof internal & typeof jobs & { asConclaveError: typeof asConclaveError };

function loadCopy(version = sdkVersion): Sdk {
  const module = { exports: {} };
  const code = outputFiles[0]?.text.replace(`"${sdkVersion}"`, `"${version}"`) ?? '';
  compileFunction(code, ['module', 'require'])(module, createRequire(import.meta.url));
  return module.exports as Sdk;
}

test('the SDK knows the version of its package', () => {
  const manifest = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
    version: string;
  };
  assert.equal(sdkVersion, manifest.version);
});

test('a copy of the same version works with the client, its sessions and its locks', async (context) => {
  const copy = loadCopy();
  const { client } = await (await Harness.start(context)).client();
  const session = await client.session();
  const held = await client.lock('outer', { session });
  const { root } = copy.unwrap(client);
  await root.put('k', '1', { session });
  await root.lock('inner', { session, heldLocks: [held] });
  assert.equal((await copy.listKeyHistory(client, 'k')).revisions.length, 1);
  await copy.listMembers(client);
  let runs = 0;
  for (const sdk of [copy, jobs]) await sdk.once(client, 'job', () => ++runs);
  assert.equal(runs, 1);
});

test('copies share the reentrant locks of an owner', async (context) => {
  const { client } = await (await Harness.start(context)).client();
  const clients = [client, loadCopy().unwrap(client).root];
  const owner = {};
  const [first, second] = await Promise.all(clients.map((each) => each.lock('a', { owner, timeoutMs: 1_000 })));
  assert.equal(first?.fence, second?.fence);
});

test('instanceof recognizes the errors of a copy, and still tells classes apart', () => {
  const copy = loadCopy();
  class Subclass extends ConclaveError {}
  const classes = [ConclaveError, Subclass];
  const matches = (error: unknown): boolean[] => classes.map((each) => error instanceof each);
  assert.deepEqual(matches(new copy.ConclaveError('INTERNAL', '')), [true, false]);
  assert.deepEqual(matches(new Subclass('INTERNAL', '')), [true, true]);
  assert.deepEqual(matches(null), [false, false]);
  assert.equal(copy.asConclaveError(new ProtocolError('TOO_LARGE', '')).code, 'TOO_LARGE');
});

test('another version refuses a client, a session and a lock, and names both versions', async (context) => {
  const copy = loadCopy('0.1.0');
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  await using other = await copy.createClient(network.environment, { endpoints: harness.cluster.endpoints });
  const error = { code: 'INVALID_ARGUMENT', message: new RegExp(`client ${sdkVersion}, but .* 0\\.1\\.0`) };
  await assert.rejects(copy.inspectOnce(client, 'job'), error);
  await assert.rejects(other.put('k', '1', { session: await client.session() }), error);
  await assert.rejects(other.lock('b', { heldLocks: [await client.lock('a')] }), error);
});
