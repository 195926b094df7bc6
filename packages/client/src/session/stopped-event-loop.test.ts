// A thread pool or a serverless platform can stop the event loop as soon as the application's last call has settled.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { decodeOperation, type Operation } from '@conclave/protocol';
import { Harness } from '../../testing/harness.ts';
import type { TestNetwork } from '../../testing/network.ts';
import type { CallOptions } from '../call/call.ts';
import type { Client } from '../client.ts';
import { runAsLeader } from '../jobs.ts';

function lastMutation({ framesSent }: TestNetwork): Operation['type'] | undefined {
  const message = framesSent.flat().findLast(({ type }) => type === 'mutate');
  return message?.type === 'mutate' ? decodeOperation(message.operation).type : undefined;
}

test('a call that gives up has sent its cleanup by the time it settles', async (context) => {
  const harness = await Harness.start(context);
  const { client: other } = await harness.client();
  await other.lock('l', { mode: 'shared' });
  await other.semaphore('s', { permits: 1 }).acquire();
  await other.election('e').campaign('');

  const check = async (
    name: string,
    cleanup: Operation['type'],
    call: (client: Client, signal: AbortSignal, network: TestNetwork) => Promise<unknown>,
  ): Promise<void> =>
    context.test(name, async () => {
      const { client, network } = await harness.client();
      const controller = new AbortController();
      void harness.sleep(500).then(() => controller.abort());
      await call(client, controller.signal, network).catch(() => {});
      const sent = lastMutation(network);
      await client.close();
      assert.equal(sent, cleanup);
    });
  const aborted: CallOptions = { signal: AbortSignal.abort() };

  await check('lock, timed out', 'lockCancel', (client) => client.lock('l', { timeoutMs: 300 }));
  await check('lock', 'lockCancel', (client, signal) => client.lock('l', { signal }));
  await check('lockAll', 'lockCancel', (client, signal) => client.lockAll(['l', 'm'], { signal }));
  await check('acquire', 'lockCancel', (client, signal) => client.semaphore('s', { permits: 1 }).acquire({ signal }));
  await check('campaign', 'lockCancel', (client, signal) => client.election('e').campaign('', { signal }));
  await check('runAsLeader', 'lockCancel', (client, signal) => runAsLeader(client, 'e', async () => {}, { signal }));
  await check('release', 'lockRelease', async (client) => (await client.lock('m')).release(aborted));
  await check('resign', 'lockRelease', async (client) => (await client.election('f').campaign('')).resign(aborted));
  await check('downgrade', 'lockConvert', async (client) => (await client.lock('m')).downgrade(aborted));
  await check('upgrade', 'lockConvert', async (client, signal, network) => {
    const lock = await client.lock('l', { mode: 'shared' });
    signal.addEventListener('abort', () => network.framesSent.splice(0));
    await lock.upgrade({ signal });
  });
  await check('announce', 'sessionClose', (client, signal, network) => {
    network.filters.delay = ({ type }) => (type === 'result' && lastMutation(network) === 'txn' ? 1_000 : 0);
    return client.announce('a', '', { signal });
  });
});
