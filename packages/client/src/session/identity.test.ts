import assert from 'node:assert/strict';
import { test } from 'node:test';
import { until } from '../../testing/harness.ts';
import { startSecured } from '../../testing/secured.ts';
import { setRole } from '../admin.ts';

test('a lock is denied, and not invalid, if its permission arrives just after its session was denied', async (context) => {
  const { admin, harness, issue } = await startSecured(context, ['wss://m1:1']);
  await setRole(admin, 'app', ['keys read *']);
  const { client, network } = await harness.client({ credentials: (await issue()).token });
  const deliver = network.holdBack();
  const denied = assert.rejects(client.lock('job'), { code: 'PERMISSION_DENIED' });
  await until(() => network.framesSent.flat().some(({ type }) => type === 'sessionOpen'));
  await harness.sleep(100);
  await setRole(admin, 'app', ['locks hold *']);
  deliver();
  await denied;
  await client.lock('job');
});
