// A few kinds of damage run by default. CONCLAVE_TEST_DAMAGE=all runs the whole table, with the default timeouts.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { RecordedLoad } from '@conclave/harness/workers/recorded-load';
import { applyDamage, copyDirectory, type Damage, describeDamage, documentedDamage, findFile } from './damage.ts';
import { superviseUntilHealthy } from './supervisor.ts';

const selection = process.env['CONCLAVE_TEST_DAMAGE'];
const sample = ['state/N.ldb from another member', 'member.json from another member'];
const writes = 50;

const all = documentedDamage();
const selected = all.filter((damage) =>
  selection === undefined
    ? sample.includes(describeDamage(damage))
    : selection === 'all' || new RegExp(selection).test(describeDamage(damage)),
);
assert.ok(selected.length >= (selection === undefined ? sample.length : 1), 'the table lacks the selected damage');

for (const damage of selected) {
  const role = all.indexOf(damage) % 2 === 0 ? 'leader' : 'follower';
  test(`a restart repairs a ${role} with ${describeDamage(damage)}`, { timeout: 180_000 }, async (context) => {
    await using cluster = await ProcessCluster.start({ tls: true });
    await using load = await RecordedLoad.start(cluster);
    const copies = await restartAll(cluster, load, damage);
    const leader = await cluster.leader();
    const [follower = 0, other = 0] = await cluster.followers();
    const victim = role === 'leader' ? leader : follower;
    const directory = cluster.directoryOf(victim);

    await cluster.kill(victim);
    const stoppedAtMs = performance.now();
    const sources = new Map([
      ['from another member', copies.get(other)],
      ['from an older copy', copies.get(victim)],
    ]);
    applyDamage(directory, damage, sources.get(damage.kind));
    const { members } = await superviseUntilHealthy(cluster, victim);
    const isRepaired = existsSync(join(directory, 'damaged'));
    context.diagnostic(
      `${isRepaired ? 'repaired' : 'unharmed'} after ${Math.round(performance.now() - stoppedAtMs)} ms`,
    );

    // The end of a write-ahead log can be a batch that was never acknowledged.
    assert.ok(isRepaired || damage.file.endsWith('.log'), `member ${victim} was not repaired`);
    const expected = isRepaired ? [...cluster.ids.filter((id) => id !== victim), 4] : cluster.ids;
    assert.deepEqual(
      members.map(({ id }) => id),
      expected,
    );
    if (isRepaired) {
      const kept = readdirSync(join(directory, 'damaged'), { recursive: true, encoding: 'utf8' });
      assert.ok(
        ['log', 'state', 'identity.key'].every((name) => kept.some((path) => path.endsWith(name))),
        kept.join(),
      );
    }
    await load.waitForWrites(writes);
    await load.verify();
  });
}

/**
 * A restart turns the write-ahead logs into tables. Resolves to a copy of each member's directory that has such a
 * table, and is older than the next restart.
 */
async function restartAll(cluster: ProcessCluster, load: RecordedLoad, damage: Damage): Promise<Map<number, string>> {
  const copies = new Map<number, string>();
  const waitForFiles = async (): Promise<void> => {
    await load.waitForWrites(writes);
    const needsBlob = damage.file.endsWith('.blob');
    if (needsBlob) await (await cluster.connect()).put('large', randomBytes(300_000));
    const isWritten = (id: number): boolean =>
      ['roster.json', needsBlob ? damage.file : 'state/N.log'].every(
        (file) => findFile(cluster.directoryOf(id), file) !== null,
      );
    await waitFor(
      () => cluster.ids.every(isWritten),
      waitTimeoutMs,
      () => cluster.output(),
    );
  };
  for (let round = damage.kind.startsWith('from') && /\.(ldb|blob)$/.test(damage.file) ? 2 : 1; round > 0; round--) {
    await waitForFiles();
    await cluster.kill(...cluster.ids);
    for (const id of cluster.ids) {
      copies.set(id, copyDirectory(cluster.directoryOf(id), `${cluster.directoryOf(id)}-${round}`));
      cluster.run(id);
    }
  }
  await waitForFiles();
  return copies;
}
