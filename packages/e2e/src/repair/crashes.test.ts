import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { conclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { RecordedLoad } from '@conclave/harness/workers/recorded-load';
import { applyDamage, findFile, hashFiles } from './damage.ts';
import { leadingServer, superviseUntilHealthy } from './supervisor.ts';

const stopAtSteps = { NODE_OPTIONS: `--import=${join(import.meta.dirname, 'stop-at-steps.mjs')}` };
const isFullRun = process.env['CONCLAVE_TEST_DAMAGE'] !== undefined;

/** The steps on the member's disk, and the leader's log lines between them. */
const steps = [
  /stopped after saving member\.json\.repairing/,
  /granting the repair/,
  /stopped after saving roster\.json/,
  /stopped after keeping state/,
  /stopped after keeping log/,
  /stopped after keeping anchor/,
  /stopped after keeping identity\.key/,
  /stopped after keeping member\.json/,
  /stopped after removing the marker/,
  /stopped after saving member\.json$/,
  /stopped after saving identity\.key/,
  /recording the key of a member/,
  /stopped after saving roster\.json/,
];

/** The process prints its step before it stops, and would miss a signal in between. */
async function resume(member: ReturnType<ProcessCluster['member']>): Promise<void> {
  const state = (): string => execFileSync('ps', ['-o', 'stat=', '-p', `${member.pid}`], { encoding: 'utf8' }).trim();
  await waitFor(() => state().startsWith('T'), waitTimeoutMs, state, 5);
  member.resume();
}

for (const target of ['member', 'leader'] as const) {
  test(`a repair survives the death of the ${target} at each step`, { timeout: 300_000 }, async () => {
    let stopsAt: string | null = null;
    await using cluster = await ProcessCluster.start({
      tls: true,
      logLevel: 'info',
      launch: (args) => conclave(args, { env: stopsAt !== null && args.includes(stopsAt) ? stopAtSteps : {} }),
    });
    await using load = await RecordedLoad.start(cluster);
    await using client = await cluster.connect();
    const [victim = 0] = await cluster.followers();
    const directory = cluster.directoryOf(victim);
    await load.waitForWrites(50);
    await waitFor(
      () => findFile(directory, 'roster.json') !== null,
      waitTimeoutMs,
      () => cluster.output(),
    );
    await cluster.kill(victim);
    applyDamage(directory, { file: 'log/CURRENT', kind: 'flipped' });
    const { 'roster.json': _, ...damaged } = hashFiles(directory);

    const countLines = (step: RegExp): number =>
      cluster.processes.flatMap(({ child }) => child.lines).filter(({ text }) => step.test(text)).length;
    const earlier = new Map(steps.map((step) => [step.source, countLines(step)]));
    stopsAt = directory;
    cluster.run(victim);
    for (const [index, step] of steps.entries()) {
      const count = (earlier.get(step.source) ?? 0) + 1;
      earlier.set(step.source, count);
      await waitFor(
        () => countLines(step) >= count,
        waitTimeoutMs,
        () => `no ${step}\n${cluster.output()}`,
        5,
      );
      const isStopped = step.source.startsWith('stopped');
      // The leader notices nothing of the steps that only move files.
      if (target === 'leader' && (isFullRun || index < 3 || index > 9)) {
        const leader = await leadingServer(cluster, client);
        await cluster.kill(leader);
        cluster.run(leader);
      } else if (target === 'member' && (isStopped || !hasStopped(steps[index + 1]))) {
        await cluster.kill(victim);
        cluster.run(victim);
      }
      if (isStopped && target === 'leader') await resume(cluster.member(victim));
    }
    function hasStopped(next: RegExp | undefined): boolean {
      return next !== undefined && countLines(next) > (earlier.get(next.source) ?? 0);
    }

    stopsAt = null;
    await cluster.kill(victim);
    const { members } = await superviseUntilHealthy(cluster, victim);
    assert.deepEqual(
      members.map(({ id }) => id),
      [...cluster.ids.filter((id) => id !== victim), 4],
    );
    const copies = readdirSync(join(directory, 'damaged'));
    assert.deepEqual(
      copies.map((copy) => hashFiles(join(directory, 'damaged', copy))),
      [damaged],
    );
    await load.waitForWrites(50);
    await load.verify();
  });
}
