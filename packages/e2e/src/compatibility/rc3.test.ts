// The migration of what 1.0.0-rc.3 stored. packages/e2e/frozen/README.md describes the data.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, test } from 'node:test';
import { inspectLock, listRoles } from '@conclave/client/admin';
import { inspectCron, listCronRuns } from '@conclave/client/jobs';
import { inspectConfig, rollbackConfig, setConfigs } from '@conclave/config';
import { createDecrypt, decryptSecrets } from '@conclave/config/internal';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { hashFiles } from '@conclave/harness/processes/fingerprint';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { exportData, migrateData, verifyData } from '@conclave/server';
import { assertContains } from './assert-contains.ts';
import { runJson } from './cluster-access.ts';
import { password } from './frozen-contents.ts';
import { type Answers, rc3 } from './frozen-release.ts';
import { LoneMember } from './lone-member.ts';

const { expected } = rc3;
const { admin } = expected.credentials;
/** The first one is in the checkpoint and in the backup. The second one is only in the log. */
const namespaces = ['checkpointed/', 'logged/'];

/** Leaves out LevelDB's diagnostic logs, which it starts anew whenever a process tests its lock. */
function hashData(directory: string): [string, string][] {
  return Object.entries(hashFiles(directory)).filter(([path]) => !basename(path).startsWith('LOG'));
}

/** Every key must keep its revisions, and its value unless Conclave itself wrote that. */
function assertSameKeys(actual: Answers, before: Answers): void {
  const { entries } = before['list'] as { entries: { key: string; value: string }[] };
  const isConverted = /jobs\/(cron|runs)\/|^conclave\/|config\/db$/;
  const kept = entries.map(({ value, ...rest }) => (isConverted.test(rest.key) ? rest : { value, ...rest }));
  assertContains(actual['list'], { entries: kept }, 'list');
}

async function assertSameAnswers(member: LoneMember, before: Answers, lines: readonly string[]): Promise<void> {
  const actual = await member.answer(admin, ['list', ...lines]);
  assertSameKeys(actual, before);
  for (const line of lines) assertContains(actual[line], before[line], line);
}

async function assertConverted(member: LoneMember, namespace: string): Promise<void> {
  await using root = await member.connect(admin);
  const client = root.namespace(namespace);
  const name = namespace.slice(0, -1);

  const runs = await listCronRuns(client, 'export');
  assert.deepEqual(
    runs.map((run) => (run.state !== 'skipped' && run.isManual ? 'manual' : run.state)),
    ['failed', 'failed', 'skipped', 'manual', 'failed'],
  );
  assert.deepEqual((await inspectCron(client, 'export'))?.troubledAt, runs[0]?.endedAt);

  const roles = await listRoles(root);
  const writes = (role: string): string[] =>
    roles.find((each) => each.name === role)!.grants.filter((grant) => grant.startsWith('keys write'));
  assert.deepEqual(
    writes(`${name}-reviewer-custom`).toSorted(),
    [`keys write ${namespace}config/db`, `keys write conclave/release/${namespace}config/db`].toSorted(),
  );
  assert.ok(writes(`${name}-oncall`).includes(`keys write ${namespace}jobs/cron/`), 'on call can control jobs');
  const principals = JSON.stringify(await member.run(admin, ['principal', 'list']));
  assert.ok(principals.includes(JSON.stringify([`${name}-reviewer-custom`, `${name}-oncall`])), principals);

  const db = await inspectConfig(client, 'db');
  assert.equal(db.policy?.approval, `${name}-reviewer-custom`);
  const decrypt = await createDecrypt(readFileSync(rc3.identityFile, 'utf8'));
  const candidate = db.release?.text ?? '';
  assert.deepEqual(JSON.parse(await decryptSecrets(`${namespace}config/db`, candidate, decrypt)), {
    password,
    pool: 2,
  });
  await rollbackConfig(client, 'db');
  // A member refuses a secret that does not name its field.
  await setConfigs(client, [{ name: 'db', text: candidate.replace('"pool":2', '"pool":3') }]);

  const flags = await inspectConfig(client, 'flags');
  assert.deepEqual(Object.keys(flags.policy ?? {}), ['schema', 'approval']);
  const change = async (text: string): Promise<unknown> => setConfigs(client, [{ name: 'flags', text }]);
  await assert.rejects(change('{"flags":{"beta":{}}}'), { code: 'POLICY_VIOLATION' });
  await change(flags.text!.replace('beta', 'gamma'));
  const history = await member.run(admin, ['config', 'history', 'flags', '--namespace', namespace]);
  assert.match(JSON.stringify(history), /is broken/);
}

const lasting = ['cluster inspect', 'token list', 'issuer list', 'config status limits'];

test('a data directory of rc.3 keeps its keys, history, sessions, rules, documents and jobs', async () => {
  using directory = temporaryDirectory();
  rc3.copyData(directory.path);
  const { contents, notes } = await migrateData([directory.path]);
  assertContains(contents, { ...expected.verified.contents, applied: expected.verified.log.last + 1 }, 'contents');
  assert.match(notes.join(), /the role logged-reviewer had been changed, so it is now logged-reviewer-custom/);
  assert.deepEqual((await migrateData([directory.path])).migrated, []);
  await using member = await LoneMember.start(directory.path);
  const history = 'config history banner --namespace logged/';
  await assertSameAnswers(member, expected.started, [...lasting, history, 'session list', 'lease list']);
  const audit = JSON.stringify(await member.run(admin, ['audit', 'list']));
  assert.match(audit, /switch off flag \\"beta\\" in \\"checkpointed\/config\/flags/);
  for (const namespace of namespaces) await assertConverted(member, namespace);
});

test('the plain and encrypted backups of rc.3 are intact, and a restore has their contents', async () => {
  using directory = temporaryDirectory();
  assertContains(await runJson(['snapshot', 'inspect', rc3.backup]), expected.backup, 'backup');
  await using member = await LoneMember.restore(rc3, join(directory.path, 'restored'), admin);
  await assertSameAnswers(member, expected.restored, lasting);
  await assertConverted(member, namespaces[0]!);
});

test('a member names the migration, changes no data and starts no repair', async () => {
  using directory = temporaryDirectory();
  rc3.copyData(directory.path, join(rc3.folder, 'cluster/member-1'));
  const before = hashData(directory.path);
  const members = [1, 2, 3].flatMap((id) => ['--member', `${id}=ws://127.0.0.1:${id},ws://127.0.0.1:1${id}`]);
  const flags = ['--data', directory.path, '--id', '1', '--cluster', 'test', ...members];
  const { code, stderr } = await runConclave(['server', ...flags]);
  assert.equal(code, 3);
  assert.match(stderr, /has the format of 1\.0\.0-rc\.3\. The data is intact\..*`conclave data migrate`/);
  assert.match((await verifyData(directory.path)).notes.join(), /run `conclave data migrate`/);
  assert.deepEqual(hashData(directory.path), before);
});

test('a damaged backup of rc.3 is refused, and migrates no directory', async () => {
  using directory = temporaryDirectory();
  const [data, file] = [join(directory.path, 'data'), join(directory.path, 'backup')];
  rc3.copyData(data);
  writeFileSync(file, readFileSync(rc3.backup).subarray(0, -100));
  const before = hashFiles(data);
  await assert.rejects(migrateData([data], file), { code: 'bad-snapshot' });
  const migrate = ['data', 'migrate', data, '--export', rc3.encryptedBackup];
  assert.match((await runConclave(migrate)).stderr, /is encrypted: pass its private key/);
  assert.match((await runConclave([...migrate, '--identity', rc3.identityFile])).stderr, /has newer log entries than/);
  assert.deepEqual(hashFiles(data), before);
});

describe('three members of rc.3', () => {
  function copyMembers(folder: string): [string, string, string] {
    const copy = (name: string): string => {
      rc3.copyData(join(folder, name), join(rc3.folder, 'cluster', name));
      return join(folder, name);
    };
    return [copy('member-1'), copy('member-2'), copy('member-3')];
  }

  async function assertCarriesOn(directories: readonly string[]): Promise<void> {
    await using cluster = await ProcessCluster.start({ directoryOf: (id) => directories[id - 1]! });
    await using client = await cluster.connect();
    assert.equal((await client.get('shop/counter'))?.text(), '20');
    assert.equal((await client.get('leased'))?.text(), 'x');
    assert.equal((await inspectLock(client, 'held')).holders.length, 1);
    // The member that lacked the last writes is now needed for the majority.
    await cluster.kill(3);
    await client.put('shop/counter', '21');
  }

  test('on one machine, they all get the newest state, also after an interruption', async () => {
    using directory = temporaryDirectory();
    const directories = copyMembers(directory.path);
    await assert.rejects(migrateData(directories.slice(0, 2)), /the cluster also has member 3/);
    await migrateData(directories);
    rc3.copyData(join(directory.path, 'again'), join(rc3.folder, 'cluster/member-1'));
    directories[0] = join(directory.path, 'again');
    assert.deepEqual((await migrateData(directories)).migrated, [directories[0]]);
    await assertCarriesOn(directories);
  });

  test('on three machines, they refuse an export that lacks their writes', async () => {
    using directory = temporaryDirectory();
    const directories = copyMembers(directory.path);
    const file = join(directory.path, 'export');
    await exportData(directories[0], file);
    await migrateData([directories[0]], file);
    await assert.rejects(migrateData([directories[1]], file), /has newer log entries than/);
    await exportData(directories[1], file);
    for (const each of directories) await runJson(['data', 'migrate', each, '--export', file]);
    await assertCarriesOn(directories);
  });

  test('a directory that is named twice changes nothing', async () => {
    using directory = temporaryDirectory();
    const directories = copyMembers(directory.path);
    await assert.rejects(migrateData([...directories, directories[0]]), /second directory of member 1/);
  });

  test('they refuse the export of another cluster', async () => {
    using directory = temporaryDirectory();
    await assert.rejects(migrateData(copyMembers(directory.path), rc3.backup), /are of different clusters/);
  });
});
