// Every release must work with what earlier ones stored and sent. See docs/reference/stability.md.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { listCommands } from '@conclave/cli/src/command-line/command.ts';
import { loadProgram } from '@conclave/cli/src/commands.ts';
import { listCronRuns, once } from '@conclave/client/jobs';
import { createDecrypt, decryptSecrets } from '@conclave/config/internal';
import { hashFiles } from '@conclave/harness/processes/fingerprint';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { WebhookReceiver } from '@conclave/harness/processes/webhook-receiver';
import { negotiateVersion } from '@conclave/protocol';
import { fromJson } from '@conclave/protocol/testing/golden.ts';
import { exportData, migrateData, verifyData } from '@conclave/server';
import { root } from '@conclave/tooling/workspace';
import { assertContains } from './assert-contains.ts';
import { runJson } from './cluster-access.ts';
import { codecs } from './frames.ts';
import { approve, password } from './frozen-contents.ts';
import { FrozenRelease, listFrozenReleases, rc3, readLines } from './frozen-release.ts';
import { LoneMember } from './lone-member.ts';
import { listPublicNames } from './public-names.ts';

const temporary = temporaryDirectory();
after(() => temporary[Symbol.dispose]());

/** Freezing the working tree tests the tool, so that it works on the day of a release. */
const current = new FrozenRelease('the working tree', join(temporary.path, 'frozen'));
const freeze = ['--import', 'tsx', '--conditions=conclave-source', 'packages/e2e/src/compatibility/freeze.ts'];
execFileSync(process.execPath, [...freeze, current.folder], { cwd: root, stdio: 'pipe', timeout: 180_000 });

const releases = [...listFrozenReleases(), current];

test('no frozen file has changed', () => {
  for (const release of releases) assert.deepEqual(release.computeChecksums(), readLines(release.checksumFile));
});

test('experimental calls and experimental JSON are not frozen', async () => {
  assert.ok(current.names.includes('api: @conclave/client grantLease'), 'plain leases are frozen');
  assert.deepEqual(
    current.names.filter((name) => name.includes('@conclave/client/admin')),
    [],
  );
  const experimental = listCommands(await loadProgram())
    .filter(({ node }) => node.isJsonExperimental)
    .map(({ path }) => path.join(' '));
  assert.deepEqual(experimental.toSorted(), ['locks inspect', 'locks top', 'timeline']);
  const recorded = Object.keys(current.expected.started);
  assert.deepEqual(
    recorded.filter((line) => experimental.some((name) => line.startsWith(name))),
    [],
  );
});

for (const release of releases) {
  const { expected, version } = release;
  const { admin, reviewer } = expected.credentials;

  test(`${version}: its locks, access rules, jobs, secrets, releases and webhooks carry on`, async () => {
    using directory = temporaryDirectory();
    release.copyData(directory.path);
    await migrateData([directory.path]);
    await using receiver = await WebhookReceiver.start();
    await using member = await LoneMember.start(directory.path, [receiver.webhook]);
    await using client = await member.connect(admin);
    await using approver = await member.connect(reviewer);

    for (const name of ['checkpointed/lock', 'logged/lock']) assert.equal(await client.tryLock(name), null, name);
    await using lock = await client.lock('new');
    assert.ok(lock.fence > expected.verified.contents.revision, 'fences keep growing');
    await assert.rejects(approver.put('key', ''), { code: 'PERMISSION_DENIED' });
    await assert.rejects(client.put('config/limits', '5'), { code: 'POLICY_VIOLATION' });

    assert.equal(await once(client, 'migrate', () => 'again'), 'migrated');
    assertContains((await listCronRuns(client, 'report'))[0], { state: 'done' }, 'cron');

    const decrypt = await createDecrypt(readFileSync(release.identityFile, 'utf8'));
    const stored = (await client.get('config/db'))?.text() ?? '';
    assert.deepEqual(JSON.parse(await decryptSecrets('config/db', stored, decrypt)), { password });

    await approve(approver);
    assert.equal((await client.get('config/limits'))?.text(), '4');
    const isCompleted = (): boolean =>
      receiver.events.some(({ data, type }) => type === 'release.completed' && data['reason'] === 'waits');
    await waitFor(isCompleted, waitTimeoutMs, () => 'the webhook has not received the completion');
    const events = receiver.events.filter(({ data }) => String(data['documents']) === 'config/limits');
    assert.ok(
      events.every(({ data }) => data['reason'] === 'waits'),
      'the webhook gets no earlier release again',
    );
    assert.ok(
      events.every(({ type }) => type !== 'release.proposed'),
      'nor the proposal that it had received',
    );
  });
}

// rc3.test.ts has the other tests of that release.
for (const release of releases.filter(({ version }) => version !== rc3.version)) {
  const { expected, version } = release;
  const { admin } = expected.credentials;

  test(`${version}: its data directory has the same digest, and inspecting it changes nothing`, async () => {
    using directory = temporaryDirectory();
    using scratch = temporaryDirectory();
    release.copyData(directory.path);
    const before = hashFiles(directory.path);
    assertContains(await verifyData(directory.path), expected.verified, 'verified');
    const { head } = await exportData(directory.path, join(scratch.path, 'export'));
    assert.equal(head.digest.toHex(), expected.digest);
    assert.deepEqual(hashFiles(directory.path), before);
  });

  test(`${version}: a member starts on its data directory, and commands print the same JSON`, async () => {
    using directory = temporaryDirectory();
    release.copyData(directory.path);
    await using member = await LoneMember.start(directory.path);
    assertContains(await member.answer(admin, Object.keys(expected.started)), expected.started, 'answers');
  });

  test(`${version}: its plain and encrypted backups are intact, and a restore has the same contents`, async () => {
    using directory = temporaryDirectory();
    assertContains(await runJson(['snapshot', 'inspect', release.backup]), expected.backup, 'backup');
    await using member = await LoneMember.restore(release, join(directory.path, 'restored'), admin);
    assertContains(await member.answer(admin, Object.keys(expected.restored)), expected.restored, 'answers');
  });

  test(`${version}: its client and peer frames decode to the same values`, () => {
    for (const { hex, kind, name, value } of release.frames) {
      const decoded = codecs[kind]?.decode(Uint8Array.fromHex(hex));
      assertContains(decoded, fromJson(value), `${kind}: ${name}`);
    }
  });

  test(`${version}: its protocol version is still spoken, with requests of the same bytes`, () => {
    const requests = release.frames.filter(({ kind }) =>
      ['client-frames', 'operations', 'stats-queries'].includes(kind),
    );
    for (const { hex, kind, name, value } of requests)
      assert.equal(codecs[kind]!.encode(fromJson(value) as never).toHex(), hex, `${kind}: ${name}`);
    assert.equal(negotiateVersion(1, 1), 1);
  });

  test(`${version}: all of its public names still exist`, async () => {
    using directory = temporaryDirectory();
    await using member = await LoneMember.start(join(directory.path, 'member'));
    const names = new Set(await listPublicNames(member.endpoint));
    assert.deepEqual(
      release.names.filter((name) => !names.has(name)),
      [],
    );
  });
}

test('a directory of a newer level is rejected and left unmodified', async () => {
  using directory = temporaryDirectory();
  using scratch = temporaryDirectory();
  current.copyData(directory.path);
  const path = join(directory.path, 'member.json');
  writeFileSync(path, readFileSync(path, 'utf8').replace(/"level": \d+/, '"level": 99'));
  const before = hashFiles(directory.path);
  const expectedError = {
    code: 'unknown-format',
    message: /is at level 99, but this release supports up to level \d+\. Run the release that wrote it/,
  };
  await assert.rejects(LoneMember.start(directory.path), expectedError);
  await assert.rejects(verifyData(directory.path), expectedError);
  await assert.rejects(exportData(directory.path, join(scratch.path, 'export')), expectedError);
  assert.deepEqual(hashFiles(directory.path), before);
});
