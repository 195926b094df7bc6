// Each connection costs a member a file descriptor, but costs the attacker almost nothing.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Attacker } from '@conclave/harness/attacks/attacker';
import { findAttack } from '@conclave/harness/attacks/catalog';
import { OrdinaryClient } from '@conclave/harness/attacks/ordinary-client';
import { attackDuring } from '@conclave/harness/attacks/trial';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';

/** Well below the 500 to 1,000 connections that the attacks open to each member. */
const maxOpenFiles = 256;
const seconds = 2;

test(`with a limit of ${maxOpenFiles} open files, members serve others while a client occupies all connections it can get`, {
  skip: requires('linux'),
  timeout: 120_000,
}, async (t) => {
  await using cluster = await ProcessCluster.start({ heartbeatMs: 100, electionMs: 3_000, maxOpenFiles });
  using attacker = await Attacker.start();
  for (const attack of ['silent-clients', 'silent-peers', 'idle-clients', 'half-sent-headers']) {
    await t.test(`a client ${findAttack(attack).summary}`, async () => {
      const { counts, elections, ended, result } = await attackDuring(cluster, attacker, { attack }, async () =>
        OrdinaryClient.visit(cluster.endpoints, seconds),
      );
      assert.deepEqual({ failures: result.failures, elections, ended }, { failures: [], elections: 0, ended: [] });
      assert.ok((counts['connections'] ?? 0) > maxOpenFiles, `the attack was too weak: ${JSON.stringify(counts)}`);
    });
  }
});
