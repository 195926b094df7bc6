import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { inspectLease, inspectLock, listLeases } from '@conclave/client/admin';
import { Child } from '@conclave/harness/processes/child';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import type { Proxy } from '@conclave/harness/processes/proxy';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import { readNamedSamples } from '../packaging/samples.ts';
import { fromSource, waitForOutput } from './program.ts';

test('the handler in servers.md reuses its connection, and survives a freeze that outlasts its session', async () => {
  using project = temporaryDirectory();
  mkdirSync(join(project.path, 'node_modules'));
  symlinkSync(join(root, 'packages'), join(project.path, 'node_modules/@conclave'));
  const handler = join(project.path, 'handler.mts');
  writeFileSync(handler, readNamedSamples('docs/guides/servers.md')['handler.ts'] ?? '');

  await using cluster = await ProcessCluster.start({ members: 1, proxied: 'everything' });
  await using client = await cluster.connect();
  const proxy = cluster.clientProxies.get(1) as Proxy;
  await using host = new Child([...fromSource, join(import.meta.dirname, 'function-host.process.ts'), handler], {
    cwd: root,
    env: { CONCLAVE_ENDPOINTS: cluster.advertisedEndpoints.join() },
  });
  const url = await waitForOutput(host, /listening at (\S+)/);
  const invoke = async (): Promise<unknown> => {
    host.resume();
    const response = await fetch(url, { method: 'POST', body: '{"account":"ada","amount":5}' });
    const result: unknown = await response.json();
    host.pause();
    assert.equal((await inspectLock(client, 'accounts/ada')).holding, 0);
    return result;
  };
  assert.deepEqual(await invoke(), { balance: 5 });
  const { accepted } = proxy;
  assert.deepEqual(await invoke(), { balance: 10 });
  assert.equal(proxy.accepted, accepted);

  // A NAT gateway forgets an idle connection without telling the client (brianc/node-postgres#2243).
  proxy.halfOpen('target');
  const { value: session } = await listLeases(client).next();
  const hasExpired = async (): Promise<boolean> => (await inspectLease(client, session?.id ?? 0)) === null;
  await waitFor(hasExpired, waitTimeoutMs, () => 'the session is still open', 500);
  assert.deepEqual(await invoke(), { balance: 15 });
  assert.ok(proxy.accepted > accepted, 'it did not reconnect');
  assert.equal(host.lines.length, 1, host.output());
});
