import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/client';
import { transferLeadership } from '@conclave/client/admin';
import { type CommandResult, runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

interface Report {
  readonly ok: boolean;
  readonly findings: readonly { readonly severity: string; readonly message: string; readonly runbook?: string }[];
}

test('check passes on a healthy cluster, and names the member and the runbook when one is down', {
  timeout: 60_000,
}, async () => {
  await using cluster = await ProcessCluster.start();
  const check = async (): Promise<Report & { readonly code: number | null }> => {
    const { code, stdout } = await runConclave(['check', '--json'], { env: cluster.environment });
    return { ...(JSON.parse(stdout) as Report), code };
  };
  // Members need about a second to exchange their status.
  const healthy = await waitFor(
    async () => {
      const report = await check();
      return report.ok ? report : null;
    },
    20_000,
    () => cluster.output(),
  );
  assert.deepEqual(healthy, { code: 0, ok: true, findings: [] });
  const [killed = 0] = await cluster.followers();
  await cluster.kill(killed);
  const degraded = await waitFor(
    async () => {
      const report = await check();
      return report.ok ? null : report;
    },
    20_000,
    () => cluster.output(),
  );
  assert.equal(degraded.code, 1);
  assert.deepEqual([degraded.findings.length, degraded.findings[0]?.runbook], [1, 'member-down']);
  assert.match(degraded.findings[0]?.message ?? '', new RegExp(`[Mm]ember ${killed}\\b`));
});

test('check --wait fails at its timeout while a member is down, and passes once the member is back', {
  timeout: 90_000,
}, async () => {
  await using cluster = await ProcessCluster.start();
  const check = async (...flags: string[]): Promise<number | null> =>
    (await runConclave(['check', ...flags], { env: cluster.environment })).code;
  const [killed = 0] = await cluster.followers();
  await cluster.kill(killed);
  await waitFor(
    async () => (await check()) === 1,
    20_000,
    () => cluster.output(),
  );
  assert.equal(await check('--wait', '--timeout=2s'), 1);
  const waiting = check('--wait');
  cluster.run(killed);
  assert.equal(await waiting, 0);
});

test('check --wait does not wait for a refusal to pass', { timeout: 120_000 }, async () => {
  await using cluster = await SecureCluster.start();
  for (const [overrides, expectedCode, message] of [
    [{ CONCLAVE_CA: undefined }, 2, /Trust the cluster's certificate authority/],
    [{ CONCLAVE_ENDPOINTS: cluster.endpoints.join().replace('wss:', 'ws:') }, 2, /requires TLS/],
    [{ CONCLAVE_TOKEN: 'wrong' }, 7, /UNAUTHENTICATED/],
    [{ CONCLAVE_TOKEN: await cluster.tokenFor('app', 'keys read *') }, 7, /PERMISSION_DENIED/],
  ] as const) {
    const { code, stderr } = await runConclave(['check', '--wait'], { env: { ...cluster.environment, ...overrides } });
    assert.equal(code, expectedCode, stderr);
    assert.match(stderr, message);
  }
});

test('status and check report the real leader even if their only endpoint is partitioned', {
  timeout: 90_000,
}, async () => {
  await using cluster = await ProcessCluster.start({ proxied: 'peers' });
  const [isolated = 0] = await cluster.followers();
  const cut = { forward: { cut: true }, backward: { cut: true } };
  cluster.peerProxies.get(isolated)?.cut();
  for (const id of cluster.ids) cluster.peerProxies.get(id)?.setFor(`${isolated}`, cut);
  await using client = await cluster.connect();
  const endpoints = ['--endpoints', cluster.endpoint(isolated)];
  /** Repeats the command until its report passes, because a brief stall of either other member causes an election. */
  const expectReport = async (
    args: string[],
    verify: (result: CommandResult, leader: number) => void,
  ): Promise<void> => {
    let failure: unknown;
    const passes = async (): Promise<boolean> => {
      const result = await runConclave([...args, ...endpoints]);
      try {
        verify(result, await cluster.leader(isolated));
        return true;
      } catch (error) {
        failure = error;
        return false;
      }
    };
    await waitFor(passes, 20_000, () => `${String(failure)}\n${cluster.output()}`);
  };
  await expectReport(['status', '--json'], ({ stdout }, leader) => {
    const status = JSON.parse(stdout) as Status;
    assert.equal(status.leader, leader);
    assert.deepEqual(
      status.views.map((view) => [view.member, view.leader]),
      cluster.ids.map((id) => [id, id === isolated ? null : leader]),
    );
  });
  await expectReport(['status'], ({ stdout }, leader) => {
    assert.match(stdout, new RegExp(`leader ${leader}$`, 'm'));
    assert.match(stdout, new RegExp(`^member ${isolated} .* has no leader: it is partitioned`, 'm'));
  });
  await expectReport(['check', '--json'], ({ code, stdout }) => {
    const { findings } = JSON.parse(stdout) as Report;
    assert.equal(code, 1);
    assert.deepEqual(
      findings.filter(({ runbook }) => runbook === 'no-leader'),
      [],
    );
    assert.match(findings.map(({ message }) => message).join('\n'), new RegExp(`Member ${isolated} .* has no leader`));
  });
  assert.equal((await client.put('k', 'v')).ok, true);
});

interface Status {
  readonly leader: number | null;
  readonly views: readonly { readonly member: number; readonly leader: number | null }[];
}

test('check does not report requested leadership transfers, so it cannot block a rolling restart', {
  timeout: 60_000,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using client = await cluster.connect();
  // A rolling restart of five members takes up to five transfers.
  for (let transfer = 0; transfer < 5; transfer++) {
    await waitFor(
      async () =>
        transferLeadership(client).then(
          () => true,
          // A new leader only transfers to a follower that has responded in its term.
          (error: unknown) => (ConclaveError.is(error, 'UNAVAILABLE') ? null : Promise.reject(error)),
        ),
      20_000,
      () => cluster.output(),
    );
  }
  const settledFindings = await waitFor(
    async () => {
      const { stdout } = await runConclave(['check', '--json'], { env: cluster.environment });
      const { findings } = JSON.parse(stdout) as Report;
      // Members need about a second to exchange their status.
      return findings.some(({ runbook }) => runbook === 'member-down') ? null : findings;
    },
    20_000,
    () => cluster.output(),
  );
  assert.deepEqual(
    settledFindings.filter(({ runbook }) => runbook === 'leader-changes'),
    [],
  );
});
