import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ConclaveError } from '@conclave/formats';
import { Harness, until } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';
import { revokeLock, revokeSession } from '../admin.ts';
import type { Client } from '../client.ts';
import type { Lock } from '../lock/handle.ts';

interface Scene {
  readonly harness: Harness;
  readonly network: TestNetwork;
  readonly client: Client;
  readonly lock: Lock;
}

const losses: readonly (readonly [event: string, cause: string, words: RegExp, lose: (scene: Scene) => unknown])[] = [
  [
    'a blocked event loop',
    'event-loop-blocked',
    /blocked for (199\d\d|20000) ms/,
    ({ network }) => (network.skippedMs += 20_000),
  ],
  [
    'a harmless block and a partition',
    'unreachable',
    /no member/,
    async ({ harness, lock, network }) => {
      network.skippedMs += 0.6 * lock.remainingMs();
      await harness.sleep(1_000);
      network.cutOff();
    },
  ],
  ['a partition', 'unreachable', /no member responded$/, ({ network }) => network.cutOff()],
  [
    'three dead members',
    'unreachable',
    /no member responded$/,
    ({ network }) => Promise.all([1, 2, 3].map((id) => network.kill(id))),
  ],
  ['two dead members', 'no-quorum', /no quorum/, ({ network }) => Promise.all([1, 2].map((id) => network.kill(id)))],
  [
    'isolated members',
    'no-quorum',
    /no quorum/,
    ({ harness }) => {
      for (const id of [1, 2]) harness.cluster.isolate(id);
    },
  ],
  ['a revocation', 'revoked', /revoked/, ({ client, lock: { fence } }) => revokeLock(client, 'a', { fence })],
  ['a revoked session', 'revoked', /revoked/, ({ client, lock }) => revokeSession(client, lock.guard().holder.session)],
  ['a closed client', 'closed', /closed/, ({ client }) => client.close()],
];

test('a lock whose member has a quorum, but confirms no renewal, has the cause overloaded', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const lock = await client.lock('a');
  network.filters.delay = ({ type }) => (type === 'keepaliveResponse' ? 20_000 : 0);
  await until(() => lock.signal.aborted);
  assert.equal((lock.signal.reason as ConclaveError).details['cause'], 'overloaded');
});

for (const ttlMs of [2_000, 15_000]) {
  for (const [event, cause, words, lose] of losses) {
    test(`after ${event}, a lock with a TTL of ${ttlMs} ms has the cause ${cause}`, async (context) => {
      const harness = await Harness.start(context);
      const { client, network } = await harness.client();
      const lock = await client.lock('a', { ttlMs });
      await harness.sleep(1_000);
      await lose({ harness, network, client, lock });
      await until(() => lock.signal.aborted);
      const { details, message } = lock.signal.reason as ConclaveError;
      assert.equal(details['cause'], cause, message);
      assert.match(message, words);
    });
  }
}
