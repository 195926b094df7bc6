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

test('every member throttles a flood that another client competes with', options, async () => {
  await using cluster = await startTarget();
  using attacker = await Attacker.start();
  const throttledSeconds = async (endpoint: string): Promise<number> => {
    const metrics = await (await fetch(`${endpoint.replace('ws:', 'http:')}/metrics`)).text();
    return Number(/^conclave_throttled_seconds_total\S* (\S+)/m.exec(metrics)?.[1] ?? 0);
  };
  await using client = await OrdinaryClient.connect(cluster.endpoints);
  await attackDuring(cluster, attacker, { attack: 'small-writes' }, async () => {
    for (const endpoint of cluster.endpoints) {
      const earlier = await throttledSeconds(endpoint);
      while ((await throttledSeconds(endpoint)) === earlier) await client.work(0.2);
    }
  });
});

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
