// A whole number never arrives with other digits, whichever way it takes.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { ConfigCache } from '@conclave/client';
import { once } from '@conclave/client/jobs';
import { inspectConfig, setConfigs, updatePolicy } from '@conclave/config';
import { secretConfig } from '@conclave/config/secrets';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { generateIdentity } from 'age-encryption';
import { z } from 'zod';

const cluster = await ProcessCluster.start({ members: 1 });
const client = await cluster.connect();
after(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

const account = 9007199254740993n;
await client.put('config/billing', `{"account":${account},"retries":3}`);
const exact = z.object({ account: z.coerce.bigint() });

test('an application gets the exact number or an error that names the field, unless it does not use it', async () => {
  const identity = await generateIdentity();
  const readers = [
    async (schema: z.ZodType) => (await client.config('billing', schema)).value,
    async (schema: z.ZodType) => (await secretConfig(client, 'billing', schema, { identity })).value,
  ];
  for (const read of readers) {
    assert.deepEqual(await read(exact), { account });
    assert.deepEqual(await read(z.unknown()), { account, retries: 3 });
    assert.deepEqual(await read(z.object({ retries: z.number() })), { retries: 3 });
    for (const rounding of [z.number(), z.coerce.number()])
      await assert.rejects(read(z.object({ account: rounding })), { code: 'INVALID_ARGUMENT', message: /account: / });
  }
  assert.deepEqual((await client.get('config/billing'))?.json(), { account, retries: 3 });
});

test('the cache keeps the digits', async () => {
  let saved: string | null = null;
  const cache: ConfigCache = { load: async () => saved, save: async (text) => void (saved = text) };
  await client.put('config/cached', `{"account":${account}}`);
  await (await client.config('cached', exact, { cache })).close();
  await client.put('config/cached', 'invalid');
  await using config = await client.config('cached', exact, { cache });
  assert.deepEqual([config.fromCache, config.value], [true, { account }]);
});

test("a job's result comes back as the job returned it, and a stored one keeps its digits", async () => {
  for (const run of [() => [2 ** 60], () => []]) assert.deepEqual(await once(client, 'large', run), [2 ** 60]);
  const record = (await client.get('jobs/once/large'))?.text() ?? '';
  await client.put('jobs/once/large', record.replace(String(2 ** 60), String(account)));
  assert.deepEqual(await once<unknown>(client, 'large', () => []), [account]);
});

test('a schema keeps its digits through policy changes, forced writes, export, apply and --json', async () => {
  using directory = temporaryDirectory();
  const run = async (line: string): Promise<string> => {
    const words = ['config', ...line.split(' '), '--namespace', 'ids/'];
    const { code, stderr, stdout } = await runConclave(words, { cwd: directory.path, env: cluster.environment });
    assert.equal(code, 0, stderr);
    return stdout;
  };
  const [ids, schema] = [client.namespace('ids/'), { type: 'integer', maximum: 2n ** 63n - 1n }];
  await updatePolicy(ids, 'id', () => ({ schema }), { initialText: '1' });
  await run('policy id --steps 100%');
  await setConfigs(ids, [{ name: 'id', text: '2' }], { force: true });
  assert.deepEqual((await inspectConfig(ids, 'id')).policy?.schema, schema);
  await run('export out');
  const policyFile = readFileSync(join(directory.path, 'out/policies/id.json'), 'utf8');
  for (const text of [policyFile, await run('schema id'), await run('policy id --json')])
    assert.match(text, /"maximum": ?9223372036854775807/);
  assert.equal(await run('apply out'), 'no changes');
});
