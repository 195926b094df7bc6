import assert from 'node:assert/strict';
import { once } from 'node:events';
import { connect } from 'node:net';
import { test } from 'node:test';
import { Attacker } from '@conclave/harness/attacks/attacker';
import { OrdinaryClient } from '@conclave/harness/attacks/ordinary-client';
import { attackDuring, hostileAddress } from '@conclave/harness/attacks/trial';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { startTarget } from './attacked-cluster.ts';

const options = { skip: requires('linux'), timeout: 120_000 };

test('a client queued behind 500 connections can connect to a saturated member', options, async (context) => {
  await using cluster = await startTarget();
  using attacker = await Attacker.start();
  const joinBacklog = async (endpoint: string): Promise<void> => {
    const socket = connect({ host: '127.0.0.1', port: Number(new URL(endpoint).port), localAddress: hostileAddress });
    context.after(() => socket.destroy());
    await once(socket, 'connect');
    socket.on('error', () => {});
  };
  const { ended } = await attackDuring(cluster, attacker, { attack: 'quiet-writers' }, async () => {
    await waitFor(
      () => (attacker.counts['writes'] ?? 0) > 15_000,
      60_000,
      () => `the attack has not reached its full rate: ${JSON.stringify(attacker.counts)}`,
    );
    await Promise.all(Array.from({ length: 500 }, () => cluster.endpoints.map(joinBacklog)).flat());
    const client = await OrdinaryClient.connect(cluster.endpoints);
    await client[Symbol.asyncDispose]();
  });
  assert.deepEqual(ended, []);
});
