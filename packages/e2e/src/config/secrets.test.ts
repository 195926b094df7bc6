// Secret fields with real members and the CLI. The tests share one cluster, and depend on running in order.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { inspectConfig, listInstances } from '@conclave/config';
import { isOpen } from '@conclave/config/internal';
import { Child } from '@conclave/harness/processes/child';
import { conclave, conclaveArguments, conclaveScript, readOutput } from '@conclave/harness/processes/conclave-program';
import { assertNoPlaintext } from '@conclave/harness/processes/plaintext-search';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { Etcd3 } from 'etcd3';

const cluster = await ProcessCluster.start({ etcd: true, logLevel: 'info' });
const client = await cluster.connect();
after(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

const cwd = join(cluster.directory.path, 'work');
mkdirSync(cwd);
const [oldKey, newKey] = [await generateIdentity(), await generateIdentity()];
writeFileSync(join(cwd, 'old.key'), `${oldKey}\n`);
writeFileSync(join(cwd, 'new.key'), `${newKey}\n`);
const secrets = {
  STORED: 'Vq3x-stored-9KzmT4wHb7',
  REFUSED: 'Jd8w-refused-2PfyN6cXs',
  HARMFUL: 'Lm5r-harmful-7GtbQ1vZk',
};
const [OLD, NEW] = [await identityToRecipient(oldKey), await identityToRecipient(newKey)];
const env = { ...cluster.environment, ...secrets, OLD, NEW, PRIVATE: oldKey };
const host = 'db1.internal.example';
const schema = { required: ['password'], properties: { password: { type: 'string', writeOnly: true } } };
writeFileSync(join(cwd, 'schema.json'), JSON.stringify(schema));

/** Everything that the commands have printed, and the responses of the HTTP and etcd APIs. */
const [printed, responses]: [string[], string[]] = [[], []];

/** Runs a script, and returns its output. */
async function sh(script: string, expectedCode = 0): Promise<string> {
  await using child = conclaveScript(script, { cwd, env });
  const { code } = await child.waitForExit(4 * waitTimeoutMs);
  const output = `${readOutput(child, 'stdout')}\n${readOutput(child, 'stderr')}`;
  printed.push(output);
  assert.equal(code, expectedCode, `${script}\n${output}`);
  return output;
}

async function http(member: number, path: string, init: RequestInit = {}): Promise<number> {
  const headers = { 'content-type': 'application/json' };
  const response = await fetch(cluster.endpoint(member).replace('ws', 'http') + path, { ...init, headers });
  responses.push(await response.text());
  return response.status;
}

const read = (file: string): string => readFileSync(join(cwd, file), 'utf8');
const rendered = (password: string): string => `{"host":"${host}","id":9007199254740993,"password":"${password}"}`;

test('a secret is set, shown only as changed, and rendered for the holder of the key', async () => {
  const output = await sh(`
    conclave config set db '${rendered('')}'
    conclave config policy db --recipient "$OLD"
    conclave config schema db schema.json --encrypt
    echo "$STORED" | conclave config secret db /password
    conclave config render db db.json --identity old.key --once`);
  assert.match(output, /^~ \/password {2}\(secret changed\)$/m);
  assert.doesNotMatch(output, /warning|age:v1/);
  assert.equal(read('db.json'), rendered(secrets.STORED));
  assert.equal(statSync(join(cwd, 'db.json')).mode & 0o777, 0o600);
  assert.match(await sh('conclave config render db no.json --once', 1), /--identity is required/);
  assert.match(await sh('conclave config render db no.json --once --identity new.key', 2), /not encrypted for this/);
  assert.equal(existsSync(join(cwd, 'no.json')), false);
});

test('render puts no secret into a file that everybody can read', async () => {
  await sh(
    'mkdir open; cd open; echo old | tee plain linked; chmod 644 plain linked; ln linked twin; ln -s plain link',
  );
  for (const file of ['plain', 'linked', 'link'])
    for (const flags of ['--once', '--once --check true', ''])
      assert.match(await sh(`conclave config render db open/${file} --identity old.key ${flags}`, 2), /chmod o-r/);
  assert.deepEqual(readdirSync(join(cwd, 'open')).toSorted(), ['link', 'linked', 'plain', 'twin']);
  assert.deepEqual([read('open/plain'), read('open/twin')], ['old\n', 'old\n']);
  await sh('chmod 640 open/plain; conclave config render db open/link --identity old.key --once');
  assert.equal(read('open/plain'), rendered(secrets.STORED));
  await sh('rm -r open');
});

test("Debian's age decrypts a stored secret", { skip: requires('age') }, async () => {
  const { password } = JSON.parse((await client.get('config/db'))?.text() ?? '') as { password: string };
  const input = Buffer.from(password.split(':')[3] ?? '', 'base64');
  const output = execFileSync('age', ['--decrypt', '--identity', 'old.key'], { cwd, input, encoding: 'utf8' });
  assert.deepEqual(JSON.parse(output), { key: 'config/db', path: '/password', value: secrets.STORED });
});

test('every API of every member refuses plaintext', async (context) => {
  const value = rendered(secrets.REFUSED);
  for (const id of cluster.ids) {
    // A linearizable read brings the member's policy up to date.
    assert.equal(await http(id, '/v1/keys/config/db'), 200);
    for (const body of [{ value }, { value: btoa(value), encoding: 'base64', ifRevision: 1 }])
      assert.equal(await http(id, '/v1/keys/config/db', { method: 'PUT', body: JSON.stringify(body) }), 422);
    const etcd = new Etcd3({ hosts: cluster.endpoint(id).replace('ws', 'http') });
    context.after(() => etcd.close());
    const put = (): ReturnType<Etcd3['put']> => etcd.put('config/db').value(value);
    for (const write of [async () => put().exec(), async () => etcd.if('a', 'Version', '==', 0).else(put()).commit()])
      await assert.rejects(write, (error) => responses.push(String(error)) > 0 && /plaintext/.test(String(error)));
  }
  await assert.rejects(client.put('config/db', value), { code: 'POLICY_VIOLATION' });
  assert.match(await sh(`conclave config set db '${value}' --force`, 1), /plaintext in the secret field \/password/);
  await sh('conclave config export draft');
  writeFileSync(join(cwd, 'draft/documents/db.json'), value);
  assert.match(await sh('conclave config apply draft', 1), /db: the value has plaintext in the secret field/);
});

test('a secret or a private key in the wrong argument is neither sent nor printed', async () => {
  assert.match(await sh('conclave config secret db "$REFUSED"', 2), /must be a secret field of db: \/password/);
  assert.match(await sh('conclave config policy db --recipient "$PRIVATE"', 2), /must be a public key/);
  assert.match(await sh('conclave config rekey db --identity "$PRIVATE"', 2), /must name a file/);
  assert.match(await sh('echo | conclave config secret db /password', 2), /must not be empty/);
});

test('a canary that quotes its secret fails the release without revealing it', async () => {
  await sh('conclave config policy db --steps 100% --bake 0ms');
  const check = 'cat "$CONCLAVE_FILE"; ! grep -q harmful "$CONCLAVE_FILE"';
  const args = ['config', 'render', 'db', 'db.json', '--identity', 'old.key', '--check', check];
  await using render = conclave(args, { cwd, env });
  await waitFor(
    async () => (await listInstances(client, 'db')).length === 1,
    waitTimeoutMs,
    () => render.output(),
  );
  await sh('echo "$HARMFUL" | conclave config secret db /password');
  await waitFor(
    async () => !isOpen((await inspectConfig(client, 'db')).release),
    waitTimeoutMs,
    () => render.output(),
  );
  assert.match(await sh('conclave config status db --wait', 1), /--check exited with 1/);
  assert.equal(read('db.json'), rendered(secrets.STORED));
  printed.push(...render.lines.map(({ text }) => text));
});

test('after a rekey that was confirmed, only the new key decrypts', async () => {
  await sh('conclave config policy db --clear --recipient "$NEW"');
  assert.match(await sh('conclave config rekey db --identity old.key', 2), new RegExp(`recipient ${NEW}\n.*--yes`));
  await sh(`
    conclave config rekey db --identity old.key --yes
    conclave config render db rekeyed.json --identity new.key --once`);
  assert.equal(read('rekeyed.json'), rendered(secrets.STORED));
  await sh('conclave config render db no.json --identity old.key --once', 2);
  assert.match(await sh('conclave config rekey db --identity old.key'), /no changes/);
});

test('a whole file can be a secret in a namespace, and starts in git', async () => {
  mkdirSync(join(cwd, 'git/policies'), { recursive: true });
  const policy = { schema: { type: 'string', writeOnly: true }, recipients: [NEW] };
  writeFileSync(join(cwd, 'git/policies/pem.json'), JSON.stringify(policy));
  await sh(`
    export CONCLAVE_NAMESPACE=shop/
    printf 'BEGIN\\n%s\\nEND\\n' "$STORED" | CONCLAVE_ENDPOINTS=ws://127.0.0.1:1 conclave config secret pem / --dir git
    conclave config apply git
    conclave config render pem key.pem --identity new.key --once`);
  assert.equal(read('key.pem'), `BEGIN\n${secrets.STORED}\nEND\n`);
});

test('a terminal does not show the secret that is typed', { skip: requires('script') }, async () => {
  const command = [process.execPath, ...conclaveArguments(['config', 'secret', 'db', '/password'])].join(' ');
  const type = `until grep -q Secret: screen 2>/dev/null; do sleep 0.1; done; printf '%s\\r' "$STORED"`;
  await using terminal = new Child(['-c', `(${type}) | script -qefc '${command}' screen`], { program: 'sh', cwd, env });
  assert.equal((await terminal.waitForExit(2 * waitTimeoutMs)).code, 0, terminal.output());
  assert.match(read('screen'), /secret changed/);
  printed.push(read('screen'));
  await sh('conclave config render db typed.json --identity new.key --once');
  assert.equal(read('typed.json'), rendered(secrets.STORED));
});

test('after all that, no disk, log, export, backup or response has plaintext', async () => {
  await sh(`
    conclave config history db
    conclave config diff db --json
    conclave config export export
    conclave snapshot save backup`);
  for (const path of ['/v1/keys?prefix=conclave/', '/v1/keys?prefix=config/', '/metrics'])
    assert.equal(await http(1, path), 200);
  // A restart turns LevelDB's log into a table.
  await cluster.kill(1);
  cluster.run(1);
  await cluster.ready(1);
  const logs = cluster.processes.flatMap(({ child }) => child.lines.map(({ text }) => text));
  const disks = cluster.ids.map((id) => [`member ${id}`, { path: cluster.directoryOf(id), control: host }]);
  const hidden = [...Object.values(secrets), oldKey.slice('AGE-SECRET-KEY-1'.length)];
  await assertNoPlaintext(hidden, {
    ...Object.fromEntries(disks),
    logs: { texts: logs, control: 'plaintext in the secret field' },
    export: { path: join(cwd, 'export'), control: host },
    backup: { path: join(cwd, 'backup'), control: host },
    output: { texts: printed, control: host },
    responses: { texts: responses, control: host },
  });
});

test('the same search finds a value that only the review has refused', async () => {
  await assert.rejects(client.put('config/db', `{"pasword":"${secrets.REFUSED}"}`), {
    details: { rule: 'schema', key: 'config/db', path: '/password' },
  });
  const disks = { path: cluster.directoryOf(await cluster.leader()), control: host };
  await assert.rejects(assertNoPlaintext([secrets.REFUSED], { disks }), /disks: found/);
});
