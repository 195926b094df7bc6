// `config export`, `config apply` and `config status --wait`, without access control.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { after, test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import { perform } from '@conclave/client/internal';
import { inspectConfig, instance, type Policy, rollbackConfig, setConfigs, updatePolicy } from '@conclave/config';
import { type CommandResult, conclave, readOutput, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { z } from 'zod';

const cwd = temporaryDirectory().path;
const cluster = await ProcessCluster.start();
const client = await cluster.connect();
after(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

// Each member that reviews a write starts a validator, so the commands use the same member as the client.
const environment = { CONCLAVE_ENDPOINTS: cluster.endpoint(await cluster.leader()) };
const rollout = { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 };

async function run(line: string, code = 0, env: Record<string, string> = environment): Promise<CommandResult> {
  const result = await runConclave(['config', ...line.split(' ')], { cwd, env });
  assert.equal(result.code, code, `${line}: ${result.stdout}\n${result.stderr}`);
  return result;
}

/** Applies the directory that has the name of its namespace. */
async function apply(name: string, code = 0, flags = ''): Promise<CommandResult> {
  await createNamespace(client, `${name}/`);
  return run(`apply ${name} --namespace ${name}/${flags}`, code);
}

function writeFiles(directory: string, files: Readonly<Record<string, string | Policy>>): void {
  for (const [name, content] of Object.entries(files)) {
    const path = join(cwd, directory, name);
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, typeof content === 'string' ? content : JSON.stringify(content));
  }
}

async function currentRevision(): Promise<number> {
  return (await client.list('any')).revision;
}

test('export, a new cluster and apply give equal documents and policies, and then no changes', async () => {
  const exact = '{\r\n "id": 9007199254740993, "__proto__": 1.50, "é": "😀"\r\n}';
  const documents = { exact, a: '1', 'a/b': '2', 'a b:c': '3', 'x.json': '4', ['__proto__']: '5' };
  const policies = {
    exact: { schema: { type: 'object' }, approval: 'admin', rollout },
    a: {},
    unborn: { schema: true },
  };
  for (const [name, text] of Object.entries(documents)) await client.put(`config/${name}`, text);
  for (const [name, policy] of Object.entries(policies)) await updatePolicy(client, name, () => policy);
  await client.put('elsewhere/config/a', '6');
  await run('export copy');
  assert.equal(readFileSync(join(cwd, 'copy/documents/exact.json'), 'utf8'), exact);

  await using second = await ProcessCluster.start({ members: 1 });
  await using other = await second.connect();
  assert.match((await run('apply copy --dry-run', 0, second.environment)).stdout, /would change 7 documents$/);
  assert.equal((await other.list({ all: true })).count, 0);
  await run('apply copy', 0, second.environment);
  const { entries, revision } = await other.list({ all: true });
  const original = [...(await client.list('conclave/policy/')).entries, ...(await client.list('config/')).entries];
  assert.deepEqual(
    entries.map((entry) => [entry.key, entry.text()]),
    original.map((entry) => [entry.key, entry.text()]),
  );
  // The order of a policy's fields does not matter.
  writeFiles('copy', { 'policies/exact.json': { rollout, approval: 'admin', schema: { type: 'object' } } });
  const { stderr, stdout } = await run('apply copy', 0, second.environment);
  assert.equal(stdout, 'no changes');
  assert.match(stderr, /^.*unborn\.json is for the document unborn, which is neither.*$/);
  assert.equal((await other.list('any')).revision, revision);
});

test('export refuses names that are unsafe as paths before it writes anything', async () => {
  for (const [i, names] of [['../../escaped'], ['folder/'], ['a', 'a.json/b'], ['Twin', 'twin']].entries()) {
    for (const name of ['0', ...names]) await client.put(`unsafe${i}/config/${name}`, '1');
    assert.match((await run(`export unsafe --namespace unsafe${i}/`, 1)).stderr, /nothing was exported: the name "/);
  }
  assert.equal(existsSync(join(cwd, 'unsafe')), false);
});

test('export and apply delete nothing, and name what only one side has', async () => {
  await client.put('sides/config/stored', '1');
  writeFiles('sides', { 'documents/filed.json': '2', 'documents/.gitkeep': '', 'documents/filed.json~': '3' });
  const { stderr, stdout } = await apply('sides', 0, ' --dry-run --json');
  assert.deepEqual(JSON.parse(stdout).missing, ['sides/documents/stored.json']);
  assert.match(stderr, /^.*filed\.json~ is ignored.*$/);
  assert.match((await run('export sides --namespace sides/')).stderr, /filed\.json is not in the cluster/);
  assert.equal(existsSync(join(cwd, 'sides/documents/filed.json')), true);
  assert.match((await run('apply sides/documents', 2)).stderr, /has no documents\/NAME\.json/);
});

test('apply refuses a directory with nothing to read, or with a file or folder that it would skip', async () => {
  writeFiles('toml', { 'documents/limits.toml': 'a = 1' });
  assert.match((await apply('toml', 2)).stderr, /limits\.toml is not named NAME\.json.*\n.*has no documents/);
  writeFiles('empty', { 'documents/.gitkeep': '' });
  await apply('empty', 2);
  const strays = ['documents/a.YAML', 'documents/b.JSON', 'policies/a.jsn', 'policy/a.json', 'polices/a.json'];
  for (const [i, stray] of strays.entries()) {
    writeFiles(`stray${i}`, { 'documents/a.json': '1', 'documents/README.md': '', 'docs/a': '', [stray]: '{}' });
    assert.match((await apply(`stray${i}`, 1)).stderr, /^.* is not (named|read).*\n.*cannot be applied.*$/, stray);
    assert.equal(await client.get(`stray${i}/config/a`), null);
  }
});

test('reformatting changes nothing, before, during and after a release', async () => {
  const schema = '{"type":"object","properties":{"n":{"maximum":100}}}';
  const policy = (text: string): string => `{"schema":${text},"rollout":${JSON.stringify(rollout)}}`;
  const write = (text: string): void => writeFiles('format', { 'documents/a.json': text });
  writeFiles('format', { 'documents/a.json': '{"n":1,"s":"é"}', 'policies/a.json': policy(schema) });
  await apply('format');
  const before = await currentRevision();
  write('{\r\n\t"s": "\\u00e9",\r\n\t"n": 1.0\r\n}\r\n');
  writeFiles('format', { 'policies/a.json': policy('{ "properties": {"n": {"maximum": 1e2}},\r\n"type": "object" }') });
  assert.equal((await apply('format')).stdout, 'no changes');
  assert.equal(await currentRevision(), before);
  write('{"o":{"a":1,"b":2}}');
  await apply('format');
  write('{ "o": { "b": 2, "a": 1 } }');
  assert.match((await apply('format')).stdout, /^already proposed: a\n[^]*no changes/);
  await setConfigs(client.namespace('format/'), [{ name: 'a', text: '{}' }], { force: true });
  write('{ "o": { "b": 2, "a": 1 }, "more": 1 }');
  assert.match((await apply('format', 1)).stderr, /^a: it undoes the change/);
});

test('apply lists the problems of all files, and then writes nothing', async () => {
  writeFiles('broken', {
    'documents/fine.json': '1',
    'documents/syntax.json': '{',
    'documents/typed.json': '{"n":"1"}',
    'policies/typed.json': { schema: { properties: { n: { type: 'number' } } } },
    'policies/misspelled.json': '{"aproval":"r"}',
    'policies/orphan.json': { rollout },
  });
  const before = await currentRevision();
  const { stderr } = await run('apply broken --namespace broken/', 1);
  assert.match(
    stderr,
    /^.*orphan\.json is for.*\nsyntax: .*syntax\.json: it is not valid JSON.*\ntyped: .* at \/n.*\nmisspelled: .*aproval.*valid keys are schema, approval, .*\norphan: /,
  );
  assert.equal(await currentRevision(), before);
});

test('a dry run refuses values that are too large, alone or together', async () => {
  const text = (length: number): string => JSON.stringify('x'.repeat(length - 2));
  for (const name of ['a', 'b']) {
    await client.put(`large/config/${name}`, '1');
    writeFiles('large', { [`documents/${name}.json`]: text(1_100_000) });
  }
  writeFiles('large', { 'documents/c.json': text(1_600_000) });
  const { stderr } = await apply('large', 1, ' --dry-run');
  assert.match(
    stderr,
    /^c: .*c\.json: it exceeds the limit of 1572864 bytes\n2200000 bytes of values change at once.*in several steps/,
  );
});

test('apply finishes its work when it runs again after a kill', async () => {
  const names = Array.from({ length: 20 }, (_, i) => `d${i}`);
  for (const name of names)
    writeFiles('killed', { [`documents/${name}.json`]: '1', [`policies/${name}.json`]: { rollout } });
  const counts = async (): Promise<number[]> => {
    const { count, revision } = await client.list('killed/config/');
    return [count, (await client.list('conclave/policy/killed/', { revision })).count];
  };
  await using first = conclave(['config', 'apply', 'killed', '--namespace', 'killed/'], {
    cwd,
    env: environment,
  });
  await waitFor(
    async () => client.get('killed/config/d0'),
    waitTimeoutMs,
    () => first.output(),
  );
  await first.kill();
  const [documents, policies] = await counts();
  assert.equal(documents, policies, 'a document was created without its policy');
  await apply('killed');
  assert.deepEqual(await counts(), [names.length, names.length]);
});

test('a schema and a value change together, unless that would skip a release', async () => {
  const version = (type: string, text: string, settings: Policy): void =>
    writeFiles('both', { 'documents/d.json': text, 'policies/d.json': { schema: { type }, ...settings } });
  version('number', '1', {});
  await apply('both');
  version('string', '"1"', { rollout });
  await apply('both');
  version('boolean', 'true', { rollout });
  assert.match((await apply('both', 1)).stderr, /Apply a schema that accepts both values first/);
  assert.equal((await client.get('both/config/d'))?.text(), '"1"');
});

test('apply proposes once, follows its release on a second run, and respects another release', async () => {
  const team = client.namespace('team/');
  const values = (text: string): void => writeFiles('team', { 'documents/a.json': text, 'documents/b.json': text });
  writeFiles('team', { 'policies/a.json': { rollout }, 'policies/b.json': { rollout } });
  values('1');
  await apply('team');
  values('2');
  assert.match((await apply('team')).stdout, /^proposed 2 documents$/m);
  assert.deepEqual((await inspectConfig(team, 'a')).release?.documents, ['team/config/a', 'team/config/b']);
  values('3');
  assert.match((await apply('team', 1)).stderr, /^a: another release is open/);
  values('2');
  await using waiting = conclave(['config', 'apply', 'team', '--namespace', 'team/', '--wait'], {
    cwd,
    env: environment,
  });
  await waiting.line(/waiting for an instance/, waitTimeoutMs);
  await rollbackConfig(team, 'b');
  assert.equal((await waiting.waitForExit(waitTimeoutMs)).code, 1);
  assert.match(readOutput(waiting, 'stdout'), /^already proposed: a\n[^]*no changes/);
  assert.match((await apply('team', 1)).stderr, /had this same value, and was rolled back/);
  // A fix in one document is enough.
  writeFiles('team', { 'documents/a.json': '4' });
  await apply('team');

  // Reverting one document fails at once, although the other still follows the release.
  writeFiles('team', { 'documents/a.json': '1' });
  assert.match((await apply('team', 1, ' --wait')).stderr, /^a: an earlier apply has proposed/);
  assert.equal((await inspectConfig(team, 'a')).release?.text, '4');
});

test('neither apply nor a second rollback undoes an emergency change (argo-cd#9570)', async () => {
  const app = client.namespace('urgent/');
  writeFiles('urgent', { 'documents/managed.json': '{"a":1}', 'policies/managed.json': { rollout } });
  for (const text of ['1', '2']) await app.put('config/plain', text);
  writeFiles('urgent', { 'documents/plain.json': '2' });
  await apply('urgent');
  await app.put('config/plain', '2');
  await run('rollback plain --namespace urgent/ --reason slow');
  assert.match((await run('rollback plain --namespace urgent/', 1)).stderr, /already rolled back/);
  assert.equal((await app.get('config/plain'))?.text(), '1');
  await setConfigs(app, [{ name: 'managed', text: '{"a":0}' }], { force: true, reason: 'incident' });
  writeFiles('urgent', { 'documents/managed.json': '{"a":1,"b":1}' });
  const { stderr } = await apply('urgent', 1);
  assert.match(stderr, /^managed: it undoes .*\(forced: incident\).*\nplain: it undoes .*\(rollback: slow\)/);
  assert.match(
    (await apply('urgent', 0, ' --reapply --dry-run')).stdout,
    /would change 1 document and would propose 1 document$/,
  );
  await perform(client, { type: 'compact', revision: (await client.put('later', '')).revision, keepExtended: true });
  assert.match((await apply('urgent', 1)).stderr, /^managed: it undoes .*\(forced: incident\)/);
});

test('apply finds a forced change after a compaction, under a prefix that is no namespace', async () => {
  writeFiles('brief', { 'documents/a.json': '1', 'policies/a.json': { rollout } });
  await run('apply brief --namespace brief:');
  await setConfigs(client.namespace('brief:'), [{ name: 'a', text: '0' }], { force: true, reason: 'incident' });
  await perform(client, { type: 'compact', revision: (await client.put('later', '')).revision, keepExtended: true });
  assert.match((await run('apply brief --namespace brief:', 1)).stderr, /^a: it undoes .*\(forced: incident\)/);
});

test('a commit message does not make a change a rollback, and a rollback to the stable value stops a release', async () => {
  const app = client.namespace('worded/');
  const { revision } = await app.put('config/a', '1');
  await updatePolicy(app, 'a', () => ({ rollout }));
  const state = async (): Promise<unknown> => (await inspectConfig(app, 'a')).release?.state;
  writeFiles('worded', { 'documents/a.json': '2' });
  await apply('worded', 0, ' --reason rollback:plan');
  await run('rollback a --namespace worded/');
  assert.equal(await state(), 'rolled-back');

  await setConfigs(app, [{ name: 'a', text: '3' }]);
  await run(`rollback a --to ${revision} --namespace worded/`);
  assert.equal(await state(), 'rolled-back');
});

test('status --wait outlasts a lost quorum, and reports its own release although a newer one has completed', async () => {
  const app = client.namespace('wait/');
  await app.put('config/d', '1');
  await updatePolicy(app, 'd', () => ({ rollout }));
  await setConfigs(app, [{ name: 'd', text: '2' }]);
  const words = ['config', 'status', 'd', '--wait', '--json', '--namespace', 'wait/'];
  await using waiting = conclave(words, { env: cluster.environment });
  await waiting.line(/waiting for an instance/, waitTimeoutMs);
  const stopped = [await cluster.leader(), ...(await cluster.followers()).slice(1)];
  await cluster.kill(...stopped);
  for (const id of stopped) cluster.run(id);
  await cluster.leader();
  {
    using _paused = waiting.pause();
    await rollbackConfig(app, 'd', { reason: 'too slow' });
    await using _config = await app.config('d', z.number(), { rollout: instance({ id: 'one' }) });
    await setConfigs(app, [{ name: 'd', text: '3' }]);
    await run('status d --wait --namespace wait/', 0, cluster.environment);
  }
  assert.equal((await waiting.waitForExit(waitTimeoutMs)).code, 1, waiting.output());
  assert.equal(JSON.parse(readOutput(waiting, 'stdout')).release.outcome, 'rolled back by test: too slow');
});
