import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ProtocolError, toErrorBody } from '@conclave/protocol';
import { Harness, until } from '../../testing/harness.ts';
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

test('a session survives if the slow frame that opens it also ends the connection', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const error = toErrorBody(new ProtocolError('UNAVAILABLE', 'the member is stopping'));
  network.filters.replace = (message) => {
    if (message.type !== 'result') return message;
    network.filters = {};
    return [message, { type: 'goodbye', error, retryAfterMs: null }];
  };
  // The session then needs a keepalive at once, which a connection that has not claimed it must not carry.
  network.filters.delay = ({ type }) => (type === 'goodbye' ? 1_400 : 0);
  const session = await client.session({ ttlMs: 3_000 });
  await harness.sleep(10_000);
  assert.deepEqual([session.state, network.used.length > 1], ['active', true]);
});
