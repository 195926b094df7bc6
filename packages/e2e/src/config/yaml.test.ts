// Configuration in git as YAML, and what the command line makes of files and documents that cannot work.
import assert from 'node:assert/strict';
import { mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { inspectConfig, instance } from '@conclave/config';
import { conclaveScript, readOutput } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { z } from 'zod';

const cluster = await ProcessCluster.start({ members: 1 });
const client = await cluster.connect();
after(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

const cwd = join(cluster.directory.path, 'work');
const read = (name: string): string => readFileSync(join(cwd, name), 'utf8');

function write(name: string, content: string): void {
  mkdirSync(dirname(join(cwd, name)), { recursive: true });
  writeFileSync(join(cwd, name), content);
}

/** Runs a script, and returns all its output. */
async function sh(script: string, expectedCode = 0): Promise<string> {
  await using child = conclaveScript(script, { cwd, env: cluster.environment });
  const { code } = await child.waitForExit(4 * waitTimeoutMs);
  assert.equal(code, expectedCode, `${script}\n${child.output()}`);
  return readOutput(child, 'stdout') + readOutput(child, 'stderr');
}

test('YAML is checked, released and rolled back, and an export keeps its comments', async () => {
  const limits = (rate: number): string =>
    `# Per region\neu: &eu\n  rate: ${rate} # A second\nus:\n  <<: *eu\n  vat: no\n`;
  write('git/documents/limits.yaml', limits(1));
  write('git/documents/ids.yml', '\ufeff- 1234567890123456789\r\n');
  write('git/policies/limits.yaml', 'rollout:\n  steps: [100%]\n  bakeMs: 0\n');
  write('git/policies/ids.yaml', 'schema:\n  items: {enum: [1234567890123456789]}\n');
  await sh('conclave config apply git');
  assert.deepEqual((await inspectConfig(client, 'limits')).policy, {
    rollout: { steps: ['100%'], bakeMs: 0, maxFailedPercent: 5 },
  });
  const Limits = z.object({ us: z.object({ rate: z.number(), vat: z.literal('no') }) });
  await using config = await client.config('limits', Limits, { rollout: instance({ id: 'a', ttlMs: 3_000 }) });

  write('git/documents/limits.yaml', limits(2));
  write('git/documents/ids.yml', '- 1234567890123456800');
  assert.match(await sh('conclave config apply git --dry-run', 1), /ids: .*expected enum \[1234567890123456789\]/);
  rmSync(join(cwd, 'git/documents/ids.yml'));
  write('git/documents/ids.json', '[1234567890123456789]');
  assert.match(await sh('conclave config apply git --wait'), /proposed 1 document/);
  assert.equal(await sh('conclave config set limits - < git/documents/limits.yaml'), 'no changes');
  assert.equal(config.value.us.rate, 2);

  await sh('conclave config rollback limits; conclave config export git');
  assert.equal(read('git/documents/limits.yaml'), limits(1));
  assert.equal(read('git/policies/limits.yaml'), 'rollout:\n  steps: [100%]\n  bakeMs: 0\n');
  assert.deepEqual(readdirSync(join(cwd, 'git/documents')), ['ids.json', 'limits.yaml']);
  assert.equal(await sh('conclave config apply git'), 'no changes');
});

test('a secret goes into a YAML file, and reaches the program', async () => {
  const identity = await generateIdentity();
  write('app.key', identity);
  write('vault/documents/db.yaml', 'host: db1 # The primary\n');
  const schema = 'schema:\n  properties:\n    password: {type: string, writeOnly: true}\n';
  write('vault/policies/db.yml', `${schema}recipients: [${await identityToRecipient(identity)}]\n`);
  await sh(`
    echo hunter2 | conclave config secret db /password --dir vault
    conclave config apply vault
    conclave config render db db.json --once --identity app.key`);
  assert.match(read('vault/documents/db.yaml'), /^host: db1 # The primary\npassword: "age:v1:.*"\n$/);
  assert.deepEqual(JSON.parse(read('db.json')), { host: 'db1', password: 'hunter2' });
});

test('apply names each file that cannot work, and writes nothing', async () => {
  const files = {
    'documents/twice.json': '1',
    'documents/twice.yaml': '1',
    'documents/repeated.yaml': 'a: 1\na: 2\n',
    'documents/large.json': JSON.stringify(Array.from({ length: 60_000 }, () => ({}))),
    'documents/open.yaml': '1',
    'policies/Open.yaml': 'schema: true',
    'policies/rounded.yaml': 'schema: {maximum: 0.12345678901234567890}',
    'policies/later.yaml': 'schema: true',
  };
  for (const [name, content] of Object.entries(files)) write(`bad/${name}`, content);
  const output = await sh('conclave config apply bad', 1);
  for (const expected of [
    /twice\.json and .*twice\.yaml have the same name/,
    /repeated\.yaml: line 2 has the field "a" a second time/,
    /large: .* more than 50000 objects/,
    /^Open: .*Open\.yaml is for the document Open.*Did you mean open\?/m,
    /rounded\.yaml: the number at \/schema\/maximum would be stored as 0\.12345678901234568/,
    /warning: .*later\.yaml is for the document later/,
  ])
    assert.match(output, expected);
  assert.equal(await client.get('config/open'), null);
});

test('stdin and a schema may be YAML, but a typo in JSON is not taken for it', async () => {
  write('schema.yaml', 'required: [a]\n');
  await sh("echo 'a: 1' | conclave config set piped -; conclave config schema piped schema.yaml");
  assert.match(await sh("echo 'b: 1' | conclave config set piped -", 1), /lacks the required field \/a/);
  for (const text of ['{a:1}', '"a": 1,', 'Error: connection refused'])
    assert.match(await sh(`echo '${text}' | conclave config set piped -`, 2), /not valid JSON/);
});

test('check and status name a document that an application refuses, until it changes', async () => {
  const shop = client.namespace('shop/');
  const { revision } = await shop.put('config/prices', '{"n":"1"}');
  await assert.rejects(shop.config('prices', z.object({ n: z.number() })));
  assert.match(
    await sh('conclave check', 1),
    new RegExp(`refuses the document shop/config/prices at revision ${revision}: n: `),
  );
  assert.match(
    await sh('conclave config status prices --namespace shop/'),
    new RegExp(`refuses prices at revision ${revision}: n: `),
  );
  await shop.put('config/prices', '{"n":1}');
  // On a busy machine, a slow disk is a problem too.
  assert.doesNotMatch(await sh('conclave check || [ $? = 1 ]'), /refuses/);
});
