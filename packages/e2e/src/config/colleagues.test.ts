// Two editors and a reviewer share a namespace. Ann uses the command line, and none of them is an admin.
import assert from 'node:assert/strict';
import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import { createToken } from '@conclave/client/admin';
import { approveRelease, inspectConfig, type Policy, rollbackConfig, setConfigs, updatePolicy } from '@conclave/config';
import { type CommandResult, runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';

const cwd = temporaryDirectory().path;
const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
await createNamespace(cluster.admin, 'shop/');
const tokenOf = async (name: string, role: string): Promise<string> =>
  (await createToken(cluster.admin, name, { roles: [role] })).token;
const cy = (await cluster.connect(await tokenOf('cy', 'shop-editor'))).namespace('shop/');
const bo = (await cluster.connect(await tokenOf('bo', 'shop-reviewer'))).namespace('shop/');
const tokenFile = join(cwd, 'ann.token');
writeFileSync(tokenFile, await tokenOf('ann', 'shop-editor'), { mode: 0o600 });

async function ann(line: string, code = 0, scope = ['--namespace', 'shop/']): Promise<CommandResult> {
  const env = { ...cluster.environment, CONCLAVE_TOKEN_FILE: tokenFile };
  const result = await runConclave(['config', ...line.split(' '), ...scope], { cwd, env });
  assert.equal(result.code, code, `${line}: ${result.stdout}\n${result.stderr}`);
  return result;
}

async function manage(name: string, initialText: string, more: Policy = {}): Promise<number> {
  const [shop, options] = [cluster.admin.namespace('shop/'), { initialText, timeoutMs: waitTimeoutMs }];
  return (await updatePolicy(shop, name, () => ({ approval: 'shop-reviewer', ...more }), options)).revision;
}

async function release(name: string, text: string): Promise<void> {
  await setConfigs(cy, [{ name, text }], { reason: 'sale' });
  const ifRevision = (await inspectConfig(bo, name)).revisions.release;
  await approveRelease(bo, name, { ifRevision, reason: 'load test passed' });
  await waitFor(
    async () => (await inspectConfig(bo, name)).text === text,
    waitTimeoutMs,
    () => `${name} is not released`,
  );
}

test("applying an export leaves a colleague's proposal open", async () => {
  await manage('waiting', '1');
  await setConfigs(cy, [{ name: 'waiting', text: '2' }]);
  await ann('export copy');
  const { stdout } = await ann('apply copy');
  assert.equal((await inspectConfig(cy, 'waiting')).release?.state, 'proposed');
  assert.match(stdout, /^the release of waiting by cy stays open.*config rollback waiting --namespace shop\/$/m);
  assert.match(stdout, /no changes$/);
});

test("a revert fails until the release of anyone's earlier apply has ended", async () => {
  await manage('reverted', '1');
  await ann('export git');
  const file = join(cwd, 'git/documents/reverted.json');
  writeFileSync(file, '2');
  await runConclave(['config', 'apply', 'git', '--namespace', 'shop/'], { cwd, env: cluster.environment });
  writeFileSync(file, '1');
  for (const [flag, code] of [
    ['--dry-run', 0],
    ['--json', 1],
  ] as const)
    assert.match(
      (await ann(`apply git ${flag}`, code)).stderr,
      /^reverted: .*config rollback reverted --namespace shop\/$/,
    );
  await ann('rollback reverted');
  await ann('apply git');
});

test('a revert that removes the file fails too, but another directory only names the release', async () => {
  await manage('added', '1');
  for (const directory of ['ours', 'theirs']) {
    mkdirSync(join(cwd, directory, 'documents'), { recursive: true });
    writeFileSync(join(cwd, directory, `documents/only-${directory}.json`), '0');
  }
  const file = join(cwd, 'ours/documents/added.json');
  writeFileSync(file, '2');
  await ann('apply ours');
  rmSync(file);
  assert.match((await ann('apply ./ours/ --wait', 1)).stderr, /^added: .*config rollback added --namespace shop\/$/);
  assert.match((await ann('apply theirs')).stderr, /^added: .*the directory ours/);
  await rollbackConfig(cy, 'added');
  await ann('apply ours');
});

test('waiting for a release fails once a rollback has taken its place', async () => {
  const to = await manage('superseded', '1');
  for (const text of ['2', '3']) await release('superseded', text);
  await setConfigs(cy, [{ name: 'superseded', text: '4' }]);
  const { revision } = await inspectConfig(cy, 'superseded');
  await rollbackConfig(cy, 'superseded', { to });
  assert.match((await ann(`status superseded --wait --revision ${revision}`, 1)).stdout, /replaced by a rollback/);
});

test('an editor undoes the live value although a proposal waits or was rejected, and is told how', async () => {
  const good = await manage('limits', '10');
  await release('limits', '900');
  await setConfigs(cy, [{ name: 'limits', text: '901' }]);
  const advice = new RegExp(`conclave config rollback limits --to ${good} --namespace shop/`);
  const { stdout } = await ann('rollback limits');
  assert.match(
    stdout,
    /^closed the proposal for shop\/config\/limits at revision \d+\. The live value has not changed/,
  );
  assert.match(stdout, advice);
  assert.match((await ann('rollback limits', 1)).stderr, advice);
  await setConfigs(cy, [{ name: 'limits', text: '902' }]);
  assert.match((await ann(`rollback limits --to ${good}`)).stdout, /^ended the open release of shop\/config\/limits/);
  assert.equal((await inspectConfig(cy, 'limits')).text, '10');
});

test("status and history show the approver's comment", async () => {
  await manage('commented', '1');
  await release('commented', '2');
  assert.match((await ann('status commented')).stdout, /^comment +load test passed$/m);
  assert.match((await ann('history commented')).stdout, /Z +cy +sale; approved by bo: load test passed/);
});

test('a refusal says who can delete a managed document, and hints at a forgotten namespace', async () => {
  await manage('kept', '1');
  assert.match((await ann('delete kept', 1)).stderr, /needs keys write on "conclave\/policy\/shop\/config\/kept"/);
  assert.match((await ann('get kept', 7, [])).stderr, /pass --namespace/);
});

test("a reader's dry run judges the files of a pull request while a release is open", async () => {
  const schema = { properties: { batch: { type: 'number' } } };
  await manage('checked', '{"batch":1}', { schema });
  await setConfigs(cy, [{ name: 'checked', text: '{"batch":2}' }]);
  const env = { ...cluster.environment, CONCLAVE_TOKEN: await tokenOf('checks', 'shop-reader') };
  const check = async (text: string, settings: object = { approval: 'shop-reviewer' }): Promise<CommandResult> => {
    for (const [folder, content] of Object.entries({
      documents: text,
      policies: JSON.stringify({ schema, ...settings }),
    })) {
      mkdirSync(join(cwd, 'pull', folder), { recursive: true });
      writeFileSync(join(cwd, 'pull', folder, 'checked.json'), content);
    }
    return runConclave(['config', 'apply', 'pull', '--dry-run', '--namespace', 'shop/'], { cwd, env });
  };
  const valid = await check('{"batch":3}');
  assert.equal(valid.code, 0, valid.stderr);
  assert.match(valid.stdout, /^propose checked\n {2}~ \/batch {2}1 → 3\n/);
  assert.match(valid.stderr, /^checked: it cannot be applied yet, because another release is open/m);
  const invalid = await check('{"batch":"three"}');
  assert.equal(invalid.code, 1);
  assert.match(invalid.stderr, /^checked: .*\/batch/m);
  const misspelled = await check('{"batch":2}', { rollout: { steps: ['100%'], bake: 1, maxFailedPercent: 0 } });
  assert.equal(misspelled.code, 1);
  assert.match(misspelled.stderr, /unknown key "bake". The valid keys are steps, bakeMs, maxFailedPercent/);
  assert.match((await check('{"batch":2}', { approval: 'shop-reveiwer' })).stderr, /shop-reveiwer.*shop-reviewer/);
});
