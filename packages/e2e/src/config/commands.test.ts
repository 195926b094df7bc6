// The `config` commands under access control. guide.test.ts covers their ordinary use.
import assert from 'node:assert/strict';
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import type { ConclaveError } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import {
  inspectConfig,
  instance,
  listInstances,
  type Policy,
  setConfigs,
  updateConfig,
  updatePolicy,
} from '@conclave/config';
import { Child } from '@conclave/harness/processes/child';
import { type CommandResult, conclaveArguments, runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { z } from 'zod';

const cwd = temporaryDirectory().path;
const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
await createNamespace(cluster.admin, 'shop/');
const shop = cluster.admin.namespace('shop/');
const environment = { ...cluster.environment, CONCLAVE_NAMESPACE: 'shop/', TMPDIR: cwd, VISUAL: undefined };
const schema = { type: 'object', properties: { n: { type: 'number' } } };

// An editor of the guide's table, and a principal that knows nothing of policies.
const asReviewer = await signIn(
  'reviewer',
  'keys read,write shop/config/',
  'keys read,write conclave/release/shop/config/',
  'keys read conclave/policy/shop/config/',
  'keys read conclave/instances/shop/config/',
);
const asApplication = await signIn('application', 'keys read,write shop/config/');

async function signIn(name: string, ...grants: string[]): Promise<Record<string, string>> {
  writeFileSync(join(cwd, name), await cluster.tokenFor(name, ...grants));
  return { CONCLAVE_TOKEN_FILE: join(cwd, name) };
}

async function run(line: string, code = 0, env: Record<string, string> = {}): Promise<CommandResult> {
  const result = await runConclave(['config', ...line.split(' ')], { cwd, env: { ...environment, ...env } });
  assert.equal(result.code, code, `${line}: ${result.stdout}\n${result.stderr}`);
  return result;
}

async function json(line: string, env: Record<string, string> = {}): Promise<Record<string, unknown>> {
  return JSON.parse((await run(`${line} --json`, 0, env)).stdout) as Record<string, unknown>;
}

/** Runs a command on a terminal, and types the answers. */
async function runOnTerminal(line: string, answers: string, env: Record<string, string>): Promise<string> {
  const command = [process.execPath, ...conclaveArguments(['config', ...line.split(' ')])].join(' ');
  // The pipe stays open, because `script` passes its end on as Ctrl-D.
  const script = `(printf '${answers}'; sleep 600) | (script -qec '${command}' /dev/null; echo "exit $?")`;
  await using child = new Child(['-c', script], { cwd, env: { ...environment, ...env }, program: 'sh' });
  await child.line(/exit \d+$/, waitTimeoutMs);
  return child.lines.map(({ text }) => text).join('\n');
}

async function manage(name: string, policy: Policy): Promise<number> {
  const { revision } = await shop.put(`config/${name}`, '{"n":1}');
  await updatePolicy(shop, name, () => policy);
  return revision;
}

async function valueOf(name: string): Promise<string | null> {
  return (await inspectConfig(shop, name)).text;
}

test('a value that violates the schema is refused through the SDK, a transaction, the CLI and HTTP', async () => {
  await manage('strict', { schema });
  const [key, bad] = ['shop/config/strict', '{"n":"secret"}'];
  const details = { key, rule: 'schema', path: '/n' };
  for (const write of [
    async () => shop.put('config/strict', bad),
    async () => updateConfig(shop, 'strict', (document) => void (document['n'] = 'secret')),
    async () =>
      shop.txn({
        then: [
          { put: 'other', value: '1' },
          { put: 'config/strict', value: bad },
        ],
      }),
  ]) {
    await assert.rejects(write, (error: ConclaveError) => {
      assert.deepEqual(
        [error.code, error.outcome, { ...error.details, ...details }],
        ['POLICY_VIOLATION', 'not-applied', error.details],
      );
      return true;
    });
  }
  for (const line of [`set strict ${bad}`, `set strict ${bad} --force`])
    assert.match((await run(line, 1)).stderr, /^(?!.*secret).* at \/n: expected type "number" \(POLICY_VIOLATION\)$/);
  assert.equal((await runConclave(['put', 'config/strict', bad], { env: environment })).code, 1);
  const put = async (body: object) =>
    cluster.request(`/v1/keys/${key}`, { method: 'PUT', token: cluster.adminToken, json: body });
  const response = await put({ value: bad });
  assert.deepEqual([response.status, JSON.parse(response.body).details], [422, details]);
  assert.equal((await put({ value: bad, ttlMs: 654_321 })).status, 422);
  const { leases } = await perform(cluster.admin, { type: 'leases', after: 0, limit: 100 });
  assert.ok(!leases.some(({ ttlMs }) => ttlMs === 654_321), 'the refused write has left its lease behind');
  assert.deepEqual([await valueOf('strict'), await shop.get('other')], ['{"n":1}', null]);
});

test('schema and policy change only their own settings, and the last --clear removes the policy', async () => {
  await shop.put('config/settings', '{"n":1}');
  writeFileSync(join(cwd, 'schema.json'), JSON.stringify(schema));
  writeFileSync(join(cwd, 'list.json'), '{"type":"array"}');
  assert.match((await run('schema settings list.json', 1)).stderr, /the stored value of shop\/config\/settings/);
  writeFileSync(join(cwd, 'document.json'), '{"flags":{}}');
  assert.match((await run('schema settings document.json', 1)).stderr, /is not a supported keyword/);
  await run('schema settings schema.json');
  assert.match((await run('policy settings --bake 5ms', 2)).stderr, /--steps is required/);
  assert.match((await run('policy settings --steps 5%', 1)).stderr, /\/rollout\/steps: must end with 100%/);
  await run('policy settings --steps 5%,100% --approval reviewer');
  await run('policy settings --bake 5ms');
  const rollout = { steps: ['5%', '100%'], bakeMs: 5, maxFailedPercent: 5 };
  assert.deepEqual((await json('policy settings'))['policy'], { schema, approval: 'reviewer', rollout });
  await run('policy settings --clear');
  assert.deepEqual(JSON.parse((await run('schema settings')).stdout), schema);
  await run('schema settings --clear');
  assert.match((await run('policy settings', 1)).stderr, /settings has no policy/);
});

test('an approval is tied to the proposal that was read, and needs a second principal', async () => {
  await manage('approved', { approval: 'reviewer' });
  const first = await json('set approved {"n":2}');
  assert.equal(first['proposed'], true);
  assert.match((await run('set approved {"n":3}', 1)).stderr, /has an open release/);
  await run('rollback approved', 0, asReviewer);
  const { revision } = await json('set approved {"n":3}');
  assert.match(
    (await run(`approve approved --if-revision ${Number(first['revision'])}`, 1, asReviewer)).stderr,
    /nothing was/,
  );
  const exact = `approve approved --if-revision ${Number(revision)} --namespace shop/`;
  assert.ok((await run('approve approved', 2, asReviewer)).stderr.endsWith(`\`conclave config ${exact}\``), exact);
  assert.match((await run(exact, 1)).stderr, /root is its author/);
  await run(exact, 0, asReviewer);
  await run('status approved --wait', 0, asReviewer);
  assert.equal(await valueOf('approved'), '{"n":3}');
  // The first release is still known by its revision.
  await run(`status approved --wait --revision ${Number(first['revision'])}`, 1);
  assert.equal((await json('rollback approved', asReviewer))['previous'], 'completed');
  assert.match((await run('rollback approved', 1)).stderr, /has already ended \(rolled back by .*\)\. Pass --to/);
  assert.equal(await valueOf('approved'), '{"n":1}');
});

test('on a terminal, approve shows every document of the release and asks', { skip: requires('script') }, async () => {
  for (const name of ['blue', 'green']) await manage(name, { approval: 'reviewer' });
  await setConfigs(shop, [
    { name: 'blue', text: '{"n":2}' },
    { name: 'green', text: '{"n":3}' },
  ]);
  assert.match(await runOnTerminal('approve blue', 'n\\n', asReviewer), /blue\n.*1 → 2[^]*green\n.*1 → 3[^]*exit 2$/);
  assert.match(await runOnTerminal('approve blue', 'y\\n', asReviewer), /approved .*blue, .*green[^]*exit 0$/);
});

test('rollback --to proposes, and --force needs an owner and ends the open release', async () => {
  const old = await manage('urgent', { approval: 'reviewer' });
  await run('set urgent {"n":2} --force', 7, asReviewer);
  await run('set urgent {"n":2} --force');
  assert.equal((await json(`rollback urgent --to ${old}`))['proposed'], true);
  assert.match((await run('delete urgent', 1)).stderr, /has an open release/);
  assert.equal(await valueOf('urgent'), '{"n":2}');
  await run(`rollback urgent --to ${old} --force`);
  const { release, text } = await inspectConfig(shop, 'urgent');
  assert.deepEqual([text, release?.state], ['{"n":1}', 'rolled-back']);
  assert.match((await run('list')).stdout, /^urgent +\d+ +approval +rolled-back$/m);
  assert.match((await run('delete urgent')).stdout, /Its policy stays/);
  await run('delete urgent', 1);
  assert.match((await run('list')).stdout, /^urgent .*approval/m);
  assert.match((await run('set urgent {"n":3}', 1, asReviewer)).stderr, /An owner can restore it/);
  await run('export deleted');
  await run('apply deleted');
  writeFileSync(join(cwd, 'deleted/documents/urgent.json'), '{"n":3}');
  assert.match((await run('apply deleted', 1)).stderr, /^urgent: it was deleted/m);
  await run('policy urgent --clear');
  assert.deepEqual((await inspectConfig(shop, 'urgent')).revisions, { text: 0, policy: 0, release: 0 });
});

test('a command that cannot have its effect says so', async () => {
  await manage('lonely', { approval: 'reviewer', rollout: { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 } });
  const warning = /no running instance takes part in the rollouts of lonely/;
  assert.match((await run('set lonely {"n":2}')).stderr, warning);
  const { revisions } = await inspectConfig(shop, 'lonely');
  assert.match((await run(`approve lonely --if-revision ${revisions.release}`, 0, asReviewer)).stderr, warning);
  await run('rollback lonely');
  assert.equal((await run('schema lonely --clear')).stdout, 'lonely has no schema');
});

test('a principal without grants under conclave/ can use documents that require no release', async () => {
  await manage('own', { schema });
  await run('set own {"n":2}', 0, asApplication);
  await run('rollback own', 0, asApplication);
  assert.equal(await valueOf('own'), '{"n":1}');
  assert.match((await run('list', 0, asApplication)).stdout, /^own +\d+ +- +-$/m);
  await shop.put('config/own', '{"n":3}');
  await updatePolicy(shop, 'own', () => ({ approval: 'reviewer' }));
  assert.match((await run('rollback own', 7, asApplication)).stderr, /lacks the permission keys read on "conclave\//);
});

test('a dry run needs only the grants to read the documents in the directory', async () => {
  await manage('planned', { schema, approval: 'reviewer' });
  mkdirSync(join(cwd, 'plan/documents'), { recursive: true });
  writeFileSync(join(cwd, 'plan/documents/planned.json'), '{"n":2}');
  const grants = ['', 'conclave/policy/', 'conclave/release/'].map(
    (prefix) => `keys read ${prefix}shop/config/planned`,
  );
  const { stdout } = await run('apply plan --dry-run', 0, await signIn('planner', ...grants));
  assert.equal(stdout, 'propose planned\n  ~ /n  1 → 2\nwould propose 1 document');
});

test('status escapes what instances report, and lists those that reject the stable value', async (context) => {
  await manage('hostile', { rollout: { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 } });
  const attack = '\u001B]0;owned\u0007\n\u009B2J\u202E';
  const rollout = instance({ id: `id${attack}` });
  // The SDK warns of the invalid document.
  context.mock.method(console, 'warn', () => {});
  await using _config = await shop.config('hostile', z.object({ n: z.literal(1, attack) }), { rollout });
  await setConfigs(shop, [{ name: 'hostile', text: '{"n":0}' }], { force: true });
  await waitFor(
    async () => (await listInstances(shop, 'hostile'))[0]?.error,
    waitTimeoutMs,
    () => 'no rejection',
  );
  await setConfigs(shop, [{ name: 'hostile', text: '{"n":2}' }]);
  const { stderr, stdout } = await run('status hostile --wait', 1);
  assert.match(stdout, /^ {2}failed {2}id\\u001b.*owned.*\n {2}rejects the stable value {2}id\\u001b.*owned/m);
  for (const text of [stdout, stderr, (await run('status hostile --json')).stdout])
    assert.doesNotMatch(text.replaceAll('\n', ''), /[\p{Cc}\p{Bidi_Control}]/u);
});

test('edit keeps a change that is refused, and never overwrites a concurrent one', async () => {
  await manage('edited', { schema });
  const kept = async (editor: string, code: number): Promise<string> => {
    const { stderr } = await run('edit edited --yes', code, { EDITOR: editor });
    return readFileSync(/your edit is kept.* < (\S+)/.exec(stderr)?.[1] ?? stderr, 'utf8');
  };
  assert.equal(await kept(`printf '{"n":"two"}' >`, 1), '{"n":"two"}');
  assert.equal(await kept(`printf '{"n":' >`, 2), '{"n":');
  assert.equal(await kept(`f() { printf 7 > "$1"; false; }; f`, 1), '7');
  const concurrent = [process.execPath, ...conclaveArguments(['put', 'config/edited', '{}'])].join(' ');
  assert.equal(await kept(`${concurrent}; printf '{"n":5}' >`, 1), '{"n":5}');
  for (const editor of ['echo >>', ': >'])
    assert.equal((await run('edit edited --yes', 0, { EDITOR: editor })).stdout, 'no changes');
  assert.equal(await valueOf('edited'), '{}');
});

test('on a terminal, edit reopens a refused change, and removes the file after saving it', {
  skip: requires('script'),
}, async () => {
  await manage('retried', { schema });
  // Each run of the editor makes one step from 1 to "two" to 2.
  const editor = `sed -i -e 's/"two"/2/' -e 's/1/"two"/'`;
  const output = await runOnTerminal('edit retried', 'y\\ny\\ny\\n', { EDITOR: editor });
  assert.match(output, /1 → "two"[^]*expected type "number"[^]*Edit again\?[^]*1 → 2[^]*wrote retried[^]*exit 0$/);
  assert.equal(existsSync(/editing retried in (\S+)/.exec(output)?.[1] ?? cwd), false);
});

test('the history shows the policy, and a rollback says if it leaves a changed policy', async () => {
  await manage('whole', { schema });
  await run('set whole {"n":5}');
  await run('policy whole --approval reviewer');
  assert.match((await run('history whole')).stdout, /\(policy\) \+ \/approval +"reviewer"/);
  await run('delete whole');
  assert.equal((await run('rollback whole')).stderr, '');
  assert.deepEqual((await inspectConfig(shop, 'whole')).policy, { schema, approval: 'reviewer' });
  await run('set whole {"n":6} --force');
  const { revision } = await shop.put('marker', '');
  await run('policy whole --clear');
  await run('set whole {"n":7}');
  assert.match((await run(`rollback whole --to ${revision}`)).stderr, /policy of whole has changed .* not rolled back/);
});
