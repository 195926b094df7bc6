import assert from 'node:assert/strict';
import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { superviseUntilHealthy } from '../repair/supervisor.ts';

const timeout = 120_000;
const withBug = { NODE_OPTIONS: `--import ${pathToFileURL(join(import.meta.dirname, 'wrong-write.mjs')).href}` };

const cases = [
  { name: 'a follower of a quiet cluster', writers: 0, hitsLeader: false },
  { name: 'the leader of a busy cluster', writers: 32, hitsLeader: true },
];

for (const { hitsLeader, name, writers } of cases) {
  test(`${name} applies a write differently, stops although the key is overwritten, and is repaired`, {
    timeout,
  }, async (context) => {
    let env: Record<string, string> = withBug;
    await using cluster = await ProcessCluster.start({ launch: (args) => conclave(args, { env, mayDiverge: true }) });
    const wrong = hitsLeader ? await cluster.leader() : ((await cluster.followers())[0] as number);
    await using client = await cluster.connect();
    const child = cluster.member(wrong);
    child.expectExit();
    const load = Array.from({ length: writers }, async (_, writer) => {
      while (child.end === undefined) await client.put(`load/${writer}`, 'value');
    });
    await client.put(`wrong/${wrong}`, 'value');
    const writtenMs = performance.now();
    await client.delete(`wrong/${wrong}`);
    await child.line(/state differs from that of a majority of the voters at log index \d+/, waitTimeoutMs);
    context.diagnostic(`detected after ${Math.round(performance.now() - writtenMs)} ms`);
    assert.equal((await child.waitForExit(waitTimeoutMs)).code, 3, child.output());
    await Promise.all(load);

    await client.put('after', 'value');
    const options = { env: cluster.environment, mayDiverge: true };
    const verified = await runConclave(['data', 'verify', cluster.directoryOf(wrong)], options);
    assert.equal(verified.code, 1);
    assert.match(verified.stdout + verified.stderr, /is quarantined \(member\.json\.diverged\)/);
    const check = async (): Promise<string> => (await runConclave(['check'], options)).stdout;
    await waitFor(
      async () => (await check()).includes(`State diverged (member ${wrong})`),
      waitTimeoutMs,
      () => cluster.output(),
    );

    env = {};
    const { members } = await superviseUntilHealthy(cluster, wrong);
    assert.equal(members.at(-1)?.id, 4);
    const kept = readdirSync(join(cluster.directoryOf(wrong), 'damaged'), { recursive: true, encoding: 'utf8' });
    assert.match(kept.join(), /member\.json\.diverged/);
  });
}
