// Idempotency keys and lock waiters live in tables that all clients share. An attacker at the operator's address adds
// entries until it is rejected. The operator and other clients must still be served.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { perform } from '@conclave/client/internal';
import { Attacker } from '@conclave/harness/attacks/attacker';
import { findAttack } from '@conclave/harness/attacks/catalog';
import { OrdinaryClient } from '@conclave/harness/attacks/ordinary-client';
import { attackDuring } from '@conclave/harness/attacks/trial';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

/** Long enough to fill a table on a busy machine. */
const waitTimeoutMs = 120_000;
const operatorAddress = '127.0.0.1';

/** Commands that must work at any time. */
const commands = [
  ['put', 'operator', 'value'],
  ['lock', 'operator', '--', 'true'],
  ['member', 'list'],
  ['cluster', 'set', '--lease-reads', 'off'],
];

for (const attack of ['idempotency-keys', 'lock-requests']) {
  test(`an operator on the same machine is served while a client ${findAttack(attack).summary}`, {
    timeout: 2 * waitTimeoutMs,
  }, async () => {
    // One member fills its tables sooner than three do.
    await using cluster = await ProcessCluster.start({ members: 1 });
    using attacker = await Attacker.start();
    const options = { attack, localAddress: operatorAddress };
    const { result } = await attackDuring(cluster, attacker, options, async () => {
      await waitFor(
        () => Object.keys(attacker.counts).some((label) => label.includes('refused: ')),
        waitTimeoutMs,
        () => JSON.stringify(attacker.counts),
      );
      const failed = [];
      for (const command of commands) {
        const { code, stderr } = await runConclave(command, { env: cluster.environment });
        if (code !== 0) failed.push(`${command.join(' ')}: exit code ${code}: ${stderr}`);
      }
      const { failures } = await OrdinaryClient.visit(cluster.endpoints, 1);
      const lockFailures = await passLock(cluster).catch((error: unknown) => [`lock that is held: ${String(error)}`]);
      return [...failed, ...failures, ...lockFailures];
    });
    assert.deepEqual(result, []);
  });
}

/** Passes a contended lock from one client to another. Only a waiting request needs an entry in the table. */
async function passLock(cluster: ProcessCluster): Promise<string[]> {
  await using holder = await cluster.connect();
  await using waiter = await cluster.connect();
  const held = await holder.lock('contended');
  const next = waiter.lock('contended', { timeoutMs: waitTimeoutMs });
  const name = { kind: 'lock', name: Buffer.from('contended') } as const;
  const isQueued = waitFor(
    async () => (await perform(holder, { type: 'lock', name })).lock.waiting > 0,
    waitTimeoutMs,
    () => 'the request is not queued',
  );
  await Promise.race([next, isQueued]);
  await held.release();
  await (await next).release();
  return [];
}
