// Behind a tunnel, NAT or load balancer, the addresses that members advertise are silent or lead somewhere else. They
// must not keep a client from the address that works. The tests check the order of attempts, not their duration.
import assert from 'node:assert/strict';
import { subscribe, unsubscribe } from 'node:diagnostics_channel';
import type { ClientRequest } from 'node:http';
import { after, before, test } from 'node:test';
import { type Client, connect } from '@conclave/client';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { Proxy } from '@conclave/harness/processes/proxy';
import { waitFor } from '@conclave/harness/processes/wait-for';

/** A cluster whose three advertised addresses accept connections and never respond. */
let hidden: ProcessCluster;
/** A cluster that advertises the address of `local`, as a remote cluster on 127.0.0.1 can. */
let remote: ProcessCluster;
let local: ProcessCluster;

before(async () => {
  [hidden, remote, local] = await Promise.all([
    ProcessCluster.start({ proxied: 'everything' }),
    ProcessCluster.start({ members: 1 }),
    ProcessCluster.start({ members: 1, name: 'local' }),
  ]);
  for (const proxy of hidden.clientProxies.values()) proxy.cut();
  const update = ['member', 'update', '1', '--client-url', local.endpoint(1), '--endpoints', remote.endpoint(1)];
  const { code, stderr } = await runConclave(update);
  assert.equal(code, 0, stderr);
});
after(async () => Promise.all([hidden, remote, local].map(async (cluster) => cluster?.[Symbol.asyncDispose]())));

/** Records the WebSocket handshakes that this process starts, in order. */
class Attempts implements Disposable {
  readonly requests: ClientRequest[] = [];
  readonly #record = (message: unknown): void => {
    this.requests.push((message as { request: ClientRequest }).request);
  };

  constructor() {
    subscribe('http.client.request.start', this.#record);
  }

  get urls(): string[] {
    return this.requests.map((request) => `ws://${String(request.getHeader('host'))}`);
  }

  async until(condition: (urls: readonly string[]) => boolean): Promise<void> {
    await waitFor(
      () => condition(this.urls),
      waitTimeoutMs,
      () => `the client tried ${this.urls.join(', ')}`,
    );
  }

  [Symbol.dispose](): void {
    unsubscribe('http.client.request.start', this.#record);
  }
}

async function proxyTo(cluster: ProcessCluster): Promise<Proxy> {
  return Proxy.start({ targetPort: Number(new URL(cluster.endpoint(1)).port) });
}

function urlOf({ port }: Proxy): string {
  return `ws://127.0.0.1:${port}`;
}

async function connectThrough(...proxies: readonly Proxy[]): Promise<Client> {
  return connect({ endpoints: proxies.map(urlOf), timeoutMs: waitTimeoutMs });
}

test('clients configured with both internal and public addresses retry the public one first after a reset', async () => {
  await using gateway = await proxyTo(hidden);
  // Each client shuffles its endpoints, so a single one could be right by chance.
  for (let round = 0; round < 4; round++) {
    await using client = await connectThrough(gateway, ...hidden.clientProxies.values());
    using attempts = new Attempts();
    gateway.drop();
    await client.put('reset', `${round}`);
    assert.equal(attempts.urls[0], urlOf(gateway));
  }
});

test('a lock holder whose NAT mapping silently expires tries at most one advertised address first', async () => {
  await using nat = await proxyTo(hidden);
  await using client = await connectThrough(nat);
  await using lock = await client.lock('nat', { ttlMs: 60_000 });
  using attempts = new Attempts();
  nat.halfOpen('target');
  const { ok } = await client.txn({ if: [lock.guard()], then: [{ put: 'nat', value: 'guarded' }] });
  assert.equal(ok, true);
  assert.equal(attempts.urls.slice(0, 2).includes(urlOf(nat)), true, attempts.urls.join(', '));
});

test('a client whose member shuts down behind a load balancer tries at most one advertised address first', async () => {
  await using balancer = await proxyTo(hidden);
  await using client = await connectThrough(balancer);
  using attempts = new Attempts();
  hidden.member(1).signal('SIGTERM');
  await hidden.member(1).waitForExit(waitTimeoutMs);
  hidden.run(1);
  await client.put('balancer', 'restarted');
  assert.equal(attempts.urls.slice(0, 2).includes(urlOf(balancer)), true, attempts.urls.join(', '));
});

test('another cluster at an advertised address does not cancel the handshake through a slow tunnel', async () => {
  await using tunnel = await proxyTo(remote);
  await using client = await connectThrough(tunnel);
  using attempts = new Attempts();
  tunnel.cut();
  tunnel.drop();
  // The client makes its second attempt at the other cluster only after that cluster has rejected the first.
  await attempts.until((urls) => urls.filter((url) => url === local.endpoint(1)).length >= 2);
  assert.deepEqual([attempts.urls[0], attempts.requests[0]?.destroyed], [urlOf(tunnel), false]);
  tunnel.heal();
  await client.put('tunnel', 'remote');
  await using witness = await local.connect();
  assert.equal(await witness.get('tunnel'), null);
});

test('status describes the cluster behind the tunnel, not another cluster at an advertised address', async () => {
  await using tunnel = await proxyTo(remote);
  await using client = await connectThrough(tunnel);
  const { clusterId, revision } = await client.status();
  // The command prefers the higher revision among otherwise equal responses.
  await using writer = await local.connect();
  for (let count = 0; count <= revision; count++) await writer.put('ahead', `${count}`);
  const { stdout } = await runConclave(['status', '--json', '--endpoints', urlOf(tunnel)]);
  assert.equal((JSON.parse(stdout) as { clusterId: string }).clusterId, clusterId);
});
