// Clients that share an address also share their turns, so only fairness among connections protects the ordinary one.
import { after, test } from 'node:test';
import { findAttack } from '@conclave/harness/attacks/catalog';
import { requires } from '@conclave/harness/processes/requires';
import { AttackedCluster } from './attacked-cluster.ts';

const options = { skip: requires('linux'), timeout: 120_000 };
const cluster = new AttackedCluster();
after(async () => cluster[Symbol.asyncDispose]());

for (const attack of ['small-writes', 'large-writes', 'keepalives', 'unread-lists', 'watch-churn']) {
  test(`others are served while a client at their address ${findAttack(attack).summary}`, options, async () => {
    await cluster.assertServesOthers({ attack, localAddress: '127.0.0.1' });
  });
}
