// `config promote`, as an editor of staging and production.
import assert from 'node:assert/strict';
import { after, test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import { createToken } from '@conclave/client/admin';
import { inspectConfig, setConfigs, updatePolicy } from '@conclave/config';
import { encryptSecret } from '@conclave/config/internal';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { generateIdentity, identityToRecipient } from 'age-encryption';

const cluster = await SecureCluster.start();
after(async () => cluster[Symbol.asyncDispose]());
const { admin } = cluster;
for (const prefix of ['staging/', 'prod/']) await createNamespace(admin, prefix);
const prod = admin.namespace('prod/');
const { token } = await createToken(admin, 'ann', { roles: ['staging-editor', 'prod-editor'] });
const env = { ...cluster.environment, CONCLAVE_TOKEN: token, CONCLAVE_TOKEN_FILE: '', CONCLAVE_NAMESPACE: 'prod/' };

async function promote(line: string, expectedCode = 0): Promise<string> {
  const { code, stderr, stdout } = await runConclave(`config promote ${line} --source staging/`.split(' '), { env });
  assert.equal(code, expectedCode, stderr);
  return stderr + stdout;
}

async function manage(name: string, initialText: string): Promise<void> {
  const options = { initialText, timeoutMs: waitTimeoutMs };
  await updatePolicy(prod, name, () => ({ approval: 'prod-reviewer' }), options);
}

test('a promotion proposes the exact text, and records its source', async () => {
  const exact = '{ "id": 9007199254740993 }\n';
  await manage('ids', '{"id":9007199254740992}');
  const { revision } = await admin.put('staging/config/ids', exact);
  assert.match(await promote('ids'), /^proposed ids/);
  const { release } = await inspectConfig(prod, 'ids');
  assert.deepEqual([release?.text, release?.reason], [exact, `promoted from staging/ at revision ${revision}`]);
  assert.match(await promote('ids --namespace staging/', 2), /must differ/);
});

test('a promotion says which settings of the policy it leaves behind', async () => {
  await updatePolicy(admin.namespace('staging/'), 'typed', () => ({ schema: true }), { initialText: '1' });
  assert.match(await promote('typed'), /the policy is not copied, so prod\/config\/typed has no schema/);
});

test('only --reapply undoes a forced change', async () => {
  await manage('sale', 'true');
  await admin.put('staging/config/sale', 'true');
  assert.equal(await promote('sale'), 'no changes');
  await setConfigs(prod, [{ name: 'sale', text: 'false' }], { force: true });
  assert.match(await promote('sale', 1), /pass --reapply/);
  await promote('sale --reapply');
  assert.equal((await inspectConfig(prod, 'sale')).release?.text, 'true');
});

test('a promotion neither copies nor removes a secret', async () => {
  const recipient = await identityToRecipient(await generateIdentity());
  const keys = ['staging/config/db', 'prod/config/db'];
  for (const key of keys) {
    const password = await encryptSecret({ key, path: '/password' }, 'hunter2', [recipient]);
    for (const each of keys) await admin.put(each, JSON.stringify(each === key ? { password } : {}));
    assert.match(await promote('db', 1), /\/password is a secret/);
  }
});
