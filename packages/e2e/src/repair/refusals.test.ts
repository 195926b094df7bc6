import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { addMember, listMembers, removeMember } from '@conclave/client/admin';
import { conclave } from '@conclave/harness/processes/conclave-program';
import { type ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { applyDamage, copyDirectory, hashFiles } from './damage.ts';
import { checkUntil, startRepairable, superviseUntilHealthy } from './supervisor.ts';

const timeout = 180_000;
const damage = { file: 'log/CURRENT', kind: 'flipped' };

async function memberIds(cluster: ProcessCluster): Promise<number[]> {
  await using client = await cluster.connect();
  return (await listMembers(client)).map(({ id }) => id);
}

test('two damaged members of three change nothing, stay alive, and are explained', { timeout }, async () => {
  await using cluster = await startRepairable();
  await cluster.kill(2, 3);
  const intact = copyDirectory(cluster.directoryOf(3), `${cluster.directoryOf(3)}-intact`);
  for (const id of [2, 3]) applyDamage(cluster.directoryOf(id), damage);
  const hashBoth = (): unknown => [2, 3].map((id) => hashFiles(cluster.directoryOf(id)));
  const before = hashBoth();
  for (const id of [2, 3]) cluster.run(id);

  const waits = (id: number): string => `Data damaged or lost \\(member ${id}\\).*there is no leader: start the other`;
  const { code, stdout } = await checkUntil(cluster, new RegExp(`(?=.*${waits(2)})(?=.*${waits(3)})`, 's'));
  assert.equal(code, 1);
  assert.match(stdout, /CURRENT/);
  assert.doesNotMatch(stdout, /restart it/i);
  const statusOf = async (path: string): Promise<number> =>
    (await fetch(`${cluster.endpoint(2).replace('ws', 'http')}${path}`)).status;
  assert.deepEqual([await statusOf('/livez'), await statusOf('/readyz')], [200, 503]);
  assert.deepEqual(hashBoth(), before);

  // The wait has left no trace, so member 3 can start once its file is back. That lets member 2 repair itself.
  await cluster.kill(3);
  renameSync(join(intact, 'log/CURRENT'), join(cluster.directoryOf(3), 'log/CURRENT'));
  const { members } = await superviseUntilHealthy(cluster, 3);
  assert.deepEqual(
    members.map(({ id }) => id),
    [1, 3, 4],
  );
  // A note does not fail the check. The exit code depends on the machine, because a slow disk raises an alarm.
  await checkUntil(cluster, /^note +Member repaired \(member 4\).*it has replaced member 2\. .*CURRENT/m);

  // The same disk fails again.
  await cluster.kill(2);
  applyDamage(cluster.directoryOf(2), damage);
  cluster.run(2);
  await checkUntil(cluster, /\(member 4\).*it still has damaged\/\S+ from its last repair: move that away/);
});

test('nothing is repaired for a copy, a removed key, or a member with --no-repair', { timeout }, async () => {
  await using cluster = await startRepairable();
  await cluster.kill(2, 3);
  const ofOther = copyDirectory(cluster.directoryOf(2), `${cluster.directoryOf(2)}-copy`);
  const copy = copyDirectory(cluster.directoryOf(3), `${cluster.directoryOf(3)}-copy`);
  for (const directory of [ofOther, copy]) applyDamage(directory, damage);
  const before = [ofOther, copy].map(hashFiles);
  cluster.run(2);
  const commandWith = (directory: string): string[] =>
    cluster.commandOf(3).map((argument) => (argument === cluster.directoryOf(3) ? directory : argument));

  {
    await using swapped = conclave(commandWith(ofOther));
    assert.equal((await swapped.waitForExit(waitTimeoutMs)).code, 3);
    assert.match(swapped.output(), /belongs to member 2 of cluster .*, not to member 3/);
  }

  // A copy at another address waits for good, even though the original is silent.
  const { clientPort, peerPort } = await cluster.allocateAddress();
  const ports = ['--listen', `127.0.0.1:${clientPort}`, '--listen-peer', `127.0.0.1:${peerPort}`];
  await using elsewhere = conclave([...commandWith(copy), ...ports]);
  await elsewhere.line(/this member needs a repair/, waitTimeoutMs);

  applyDamage(cluster.directoryOf(3), damage);
  const original = hashFiles(cluster.directoryOf(3));
  {
    await using _ = conclave([...cluster.commandOf(3), '--no-repair']);
    await checkUntil(cluster, /\(member 3\).*it runs with --no-repair: replace it/);
  }
  assert.deepEqual(await memberIds(cluster), [1, 2, 3]);

  // The peers dial this address again for the member that takes it over.
  await using client = await cluster.connect();
  const [clientUrl, peerUrl] = cluster.urlsOf(3);
  await removeMember(client, 3);
  await addMember(client, { clientUrl, peerUrl });
  await cluster.run(3).line(/a repair was refused.*|member 4 has not joined yet/, waitTimeoutMs);
  assert.deepEqual(await memberIds(cluster), [1, 2, 3, 4]);
  assert.deepEqual([ofOther, copy, cluster.directoryOf(3)].map(hashFiles), [...before, original]);
});

test('an empty disk rejoins with the rejoin secret, and with no other', { timeout }, async () => {
  using secrets = temporaryDirectory();
  const [right = '', wrong = ''] = ['right', 'wrong'].map((name) => join(secrets.path, name));
  for (const path of [right, wrong]) writeFileSync(path, randomBytes(32).toString('hex'));
  // The member must be silent for 300 election timeouts.
  await using cluster = await startRepairable({
    electionMs: 100,
    heartbeatMs: 25,
    env: { CONCLAVE_REJOIN_SECRET: right },
  });
  {
    await using client = await cluster.connect();
    await client.put('kept', '1');
  }
  await cluster.kill(3);
  const directory = cluster.directoryOf(3);
  rmSync(directory, { recursive: true });

  {
    const withoutFounding = ['--founding-secret', join(secrets.path, 'deleted')];
    await using _ = conclave([...cluster.commandOf(3), ...withoutFounding, '--rejoin-secret', wrong]);
    await checkUntil(cluster, /member 3: it wants to rejoin, but its --rejoin-secret differs from that of member/);
    assert.ok(!existsSync(directory), 'the wrong secret has created the directory');
  }

  // On loopback, these options could also found a cluster.
  cluster.run(3);
  await checkUntil(cluster, /\(member 3\).*(?:must be silent for 30 s|asked for a repair).*directory is empty/);
  const { members } = await superviseUntilHealthy(cluster, 3);
  assert.deepEqual(
    members.map(({ id }) => id),
    [1, 2, 4],
  );
  assert.ok(!readdirSync(directory).includes('damaged'), 'there was nothing to keep');

  await cluster.kill(1, 3);
  cluster.run(3);
  await using client = await cluster.connect();
  assert.equal((await client.get('kept'))?.text(), '1');
});
