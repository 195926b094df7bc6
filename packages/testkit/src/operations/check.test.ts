import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/client';
import { runConclave } from '../processes/conclave-program.ts';
import { TestCluster } from '../processes/test-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';

interface Report {
  readonly ok: boolean;
  readonly findings: readonly { readonly severity: string; readonly what: string; readonly runbook?: string }[];
}

test('a whole cluster has nothing wrong; of one that lacks a member it is said which, and what to do', {
  timeout: 60_000,
}, async () => {
  await using cluster = await TestCluster.start();
  const check = async (): Promise<Report & { readonly code: number | null }> => {
    const { code, stdout } = await runConclave(['check', '--json'], { env: cluster.environment });
    return { ...(JSON.parse(stdout) as Report), code };
  };
  // Members take a second to hear of each other.
  const whole = await waitFor(
    async () => {
      const report = await check();
      return report.ok ? report : null;
    },
    20_000,
    () => cluster.output(),
  );
  assert.deepEqual(whole, { code: 0, ok: true, findings: [] });
  const [lost = 0] = await cluster.followers();
  await cluster.kill(lost);
  const wanting = await waitFor(
    async () => {
      const report = await check();
      return report.ok ? null : report;
    },
    20_000,
    () => cluster.output(),
  );
  assert.equal(wanting.code, 1);
  assert.deepEqual([wanting.findings.length, wanting.findings[0]?.runbook], [1, 'member-down']);
  assert.match(wanting.findings[0]?.what ?? '', new RegExp(`[Mm]ember ${lost}\\b`));
});

test('a member that is cut off from the others does not speak for the cluster, even if it is the only endpoint', {
  timeout: 90_000,
}, async () => {
  await using cluster = await TestCluster.start({ proxied: 'peers' });
  const [alone = 0, other = 0] = await cluster.followers();
  const leader = await cluster.leader();
  const silence = { forward: { cut: true }, backward: { cut: true } };
  cluster.peerProxies.get(alone)?.cut();
  for (const id of [leader, other]) cluster.peerProxies.get(id)?.setFor(`${alone}`, silence);
  await using client = await cluster.connect();
  const endpoints = ['--endpoints', cluster.endpoint(alone)];
  const told = await waitFor(
    async () => {
      const { stdout } = await runConclave(['status', '--json', ...endpoints]);
      const status = JSON.parse(stdout) as Status;
      return status.answers.find(({ member }) => member === alone)?.leader === null ? status : null;
    },
    20_000,
    () => cluster.output(),
  );
  assert.equal(told.leader, leader);
  assert.deepEqual(
    told.answers.map((answer) => [answer.member, answer.leader]),
    cluster.ids.map((id) => [id, id === alone ? null : leader]),
  );
  const plain = await runConclave(['status', ...endpoints]);
  assert.match(plain.stdout, new RegExp(`leader ${leader}$`, 'm'));
  assert.match(plain.stdout, new RegExp(`^member ${alone} .* knows no leader: it is cut off`, 'm'));
  const { code, stdout } = await runConclave(['check', '--json', ...endpoints]);
  const { findings } = JSON.parse(stdout) as Report;
  assert.equal(code, 1);
  assert.deepEqual(
    findings.filter(({ runbook }) => runbook === 'no-leader'),
    [],
  );
  assert.match(findings.map(({ what }) => what).join('\n'), new RegExp(`Member ${alone} .* knows no leader`));
  // The cluster works all the while.
  assert.equal((await client.put('k', 'v')).ok, true);
});

interface Status {
  readonly leader: number | null;
  readonly answers: readonly { readonly member: number; readonly leader: number | null }[];
}

test('leaders that handed over as they were asked to are nothing wrong: a rolling restart goes on', {
  timeout: 60_000,
}, async () => {
  await using cluster = await TestCluster.start();
  await using client = await cluster.connect();
  // A cluster of five is restarted with so many, at worst.
  for (let time = 0; time < 5; time++) {
    await waitFor(
      async () =>
        client.transferLeader().then(
          () => true,
          // It hands over to nobody of whom it has not heard since it leads.
          (error: unknown) => (ConclaveError.is(error, 'UNAVAILABLE') ? null : Promise.reject(error)),
        ),
      20_000,
      () => cluster.output(),
    );
  }
  const found = await waitFor(
    async () => {
      const { stdout } = await runConclave(['check', '--json'], { env: cluster.environment });
      const { findings } = JSON.parse(stdout) as Report;
      // Members take a second to hear of each other.
      return findings.some(({ runbook }) => runbook === 'member-down') ? null : findings;
    },
    20_000,
    () => cluster.output(),
  );
  assert.deepEqual(
    found.filter(({ runbook }) => runbook === 'leader-changes'),
    [],
  );
});

test('bash completes commands, their actions and their options, and nothing of what stands behind --', async () => {
  const { stdout: completion } = await runConclave(['completion', 'bash']);
  const complete = (...words: string[]): string[] => {
    const script = `${completion}\nCOMP_WORDS=("$@"); COMP_CWORD=$(($# - 1)); _conclave; echo "\${COMPREPLY[@]}"`;
    const { stdout } = spawnSync('bash', ['-c', script, 'bash', 'conclave', ...words], { encoding: 'utf8' });
    return stdout.trim().split(' ');
  };
  assert.deepEqual(complete('sna'), ['snapshot']);
  assert.deepEqual(complete('snapshot', 'in'), ['inspect']);
  assert.deepEqual(complete('lock', 'x', '--kill'), ['--kill-after-ms']);
  assert.deepEqual(complete('lock', 'x', '--', '--kill'), ['']);
});
