import assert from 'node:assert/strict';
import { chmodSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { outlastTtl } from '@conclave/harness/processes/outlast-ttl';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { Proxy } from '@conclave/harness/processes/proxy';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { followSetup } from './documented-setup.ts';
import { leaderTtlMs, type PatroniNode, startPatroni } from './patroni-node.ts';

const skip = requires('patroni', 'postgres');
const failoverTimeoutMs = 60_000;
const probeIntervalMs = 200;

interface Observation {
  readonly node: string;
  /** When the query started. A frozen server may respond much later. */
  readonly startMs: number;
}

/** Keeps writing to every node that claims to be the primary. */
class Writers implements AsyncDisposable {
  /** The times at which a node was not in recovery. */
  readonly claims: Observation[] = [];
  readonly acknowledged: (Observation & { readonly id: number })[] = [];
  readonly #loops: Promise<void>[];
  #nextId = 1;
  #isStopped = false;

  constructor(nodes: readonly PatroniNode[]) {
    this.#loops = nodes.map(async (node) => this.#run(node));
  }

  async #run(server: PatroniNode): Promise<void> {
    for (const node = server.name; !this.#isStopped; await delay(probeIntervalMs)) {
      const askedMs = performance.now();
      if ((await server.query('select 1 where not pg_is_in_recovery()'))?.length !== 1) continue;
      this.claims.push({ node, startMs: askedMs });
      const write = { node, startMs: performance.now(), id: this.#nextId++ };
      if ((await server.query(`insert into writes values (${write.id})`)) !== null) this.acknowledged.push(write);
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#loops);
  }
}

/** Returns the nodes in the order in which they took turns. Two primaries at once would alternate. */
function turns(observations: readonly Observation[]): string[] {
  const nodes = observations.toSorted((a, b) => a.startMs - b.startMs).map(({ node }) => node);
  return nodes.filter((node, i) => node !== nodes[i - 1]);
}

async function until(condition: () => unknown, ...nodes: readonly PatroniNode[]): Promise<void> {
  const describe = (): string => nodes.map(({ name, patroni }) => `\n${name}:\n${patroni.output()}`).join('');
  await waitFor(condition, failoverTimeoutMs, describe, probeIntervalMs);
}

test('Patroni fails over with Conclave as its store, and never has two primaries', { skip }, async (context) => {
  await using cluster = await ProcessCluster.start({ etcd: true });
  await using client = await cluster.connect();
  const ports = cluster.endpoints.map((url) => Number(new URL(url).port));
  const proxies = await Promise.all(ports.map(async (targetPort) => Proxy.start({ targetPort })));
  context.after(async () => Promise.all(proxies.map(async (proxy) => proxy[Symbol.asyncDispose]())));

  // Node a reaches Conclave through the proxies. Node b knows only the leader, and discovers the other members.
  const hosts = proxies.map(({ port }) => `127.0.0.1:${port}`);
  await using a = await startPatroni('a', { scope: 'orders', etcd3: { hosts, use_proxies: true } });
  await until(async () => a.query('create table if not exists writes (id int)'), a);
  const leader = await cluster.leader();
  await using b = await startPatroni('b', { scope: 'orders', etcd3: { host: new URL(cluster.endpoint(leader)).host } });
  await using writers = new Writers([a, b]);

  const isStandby =
    ({ name }: PatroniNode) =>
    async () =>
      (await client.get('/service/orders/sync'))?.text().includes(`"sync_standby":"${name}"`);
  const acceptsWrite = ({ name }: PatroniNode): (() => boolean) => {
    const sinceMs = performance.now();
    return () => writers.acknowledged.some(({ node, startMs }) => node === name && startMs > sinceMs);
  };
  await until(isStandby(b), a, b);

  await context.test("the primary stays when Conclave's leader is killed", async () => {
    const before = await client.get('/service/orders/leader');
    await cluster.kill(leader);
    await cluster.leader(leader);
    await outlastTtl(client, leaderTtlMs + 1_000);
    assert.deepEqual(await client.get('/service/orders/leader'), before);
    await until(acceptsWrite(a), a, b);
    cluster.run(leader);
  });

  await context.test('a primary that is cut off from Conclave steps down before its standby takes over', async () => {
    for (const proxy of proxies) proxy.cut();
    await until(acceptsWrite(b), a, b);
    // The requests that were held back arrive now, and must not bring the old leader key back.
    for (const proxy of proxies) proxy.heal();
    await until(isStandby(a), a, b);
    assert.deepEqual(turns(writers.claims), ['a', 'b']);
  });

  // Patroni stays frozen, because version 3.0.2 can overwrite the new leader's key when it wakes up (patroni#2689).
  using frozen = b.freeze();
  await context.test('a frozen primary is replaced, and acknowledges no write when it wakes up', async () => {
    await until(acceptsWrite(a), a, b);
    const wokeMs = performance.now();
    frozen.wakePostgres();
    // A write is attempted between two claims.
    await until(() => writers.claims.filter(({ node, startMs }) => node === 'b' && startMs > wokeMs).length >= 2, a, b);
    assert.deepEqual(turns(writers.acknowledged), ['a', 'b', 'a']);
  });

  await context.test('the last primary has every acknowledged write', async () => {
    const ids = writers.acknowledged.map(({ id }) => id);
    const missing = `select unnest(array[${ids.join()}]) except select id from writes`;
    assert.deepEqual(await a.query(missing), []);
  });
});

test('Patroni elects a primary with the documented role, token and TLS settings', { skip }, async () => {
  await using cluster = await SecureCluster.start({ member: { etcd: true } });
  // Patroni runs as another user, and reads the CA's certificate from this directory.
  chmodSync(cluster.directory.path, 0o711);
  await using node = await startPatroni('a', await followSetup('Patroni', cluster));
  await until(async () => (await cluster.admin.get('/service/orders/leader'))?.text() === 'a', node);
});
