import { after, test } from 'node:test';
import { requestAttacks } from '@conclave/harness/attacks/catalog';
import { requires } from '@conclave/harness/processes/requires';
import { AttackedCluster } from './attacked-cluster.ts';

const options = { skip: requires('linux'), timeout: 120_000 };
const cluster = new AttackedCluster();
after(async () => cluster[Symbol.asyncDispose]());

for (const { name, summary } of requestAttacks) {
  test(`others are served while a client ${summary}`, options, async () => {
    await cluster.assertServesOthers({ attack: name });
  });
}
