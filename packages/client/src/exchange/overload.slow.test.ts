import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { Harness } from '../../testing/harness.ts';
import type { Client } from '../client.ts';

const loadMs = 15_000;
const targetMs = 10_000;

interface Load {
  readonly clients: number;
  readonly callsPerClient: number;
  readonly call: (client: Client, name: string) => Promise<unknown>;
}

function puts(bytes: number, timeoutMs: number): Load['call'] {
  return (client, key) => client.put(key, 'x'.repeat(bytes), { timeoutMs });
}

const loads: Readonly<Record<string, Load>> = {
  'small puts': { clients: 300, callsPerClient: 8, call: puts(256, 30_000) },
  'puts with a short timeout': { clients: 300, callsPerClient: 1, call: puts(1_000, 2_000) },
  'large puts': { clients: 30, callsPerClient: 1, call: puts(20_000, 5_000) },
  locks: {
    clients: 300,
    callsPerClient: 8,
    call: async (client, name) => (await client.lock(name, { timeoutMs: 2_000 })).release(),
  },
};

/** Resolves with the clients once the last call of the load has returned. */
async function overload(context: TestContext, { call, callsPerClient, clients: count }: Load): Promise<Client[]> {
  const harness = await Harness.start(context, 3, undefined, { heartbeatMs: 100, electionMs: 1_000 });
  const clients: Client[] = [];
  for (let i = 0; i < count; i++) {
    const endpoints = harness.cluster.endpoints;
    const { client } = await harness.client({ endpoints: [...endpoints.slice(i % 3), ...endpoints.slice(0, i % 3)] });
    await client.put(`ready/${i}`, '');
    clients.push(client);
  }
  harness.cluster.throttlePeers(20_000);
  const endMs = harness.cluster.virtualTime.nowMs + loadMs;
  const repeat = async (client: Client, name: string): Promise<void> => {
    while (harness.cluster.virtualTime.nowMs < endMs) await call(client, name).catch(() => harness.sleep(100));
  };
  await Promise.all(
    clients.flatMap((client, i) => Array.from({ length: callsPerClient }, (_, n) => repeat(client, `${i}/${n}`))),
  );
  return clients;
}

for (const [name, load] of Object.entries(loads)) {
  test(`every client can write within ten seconds after ${name} have overloaded slow peer links`, async (context) => {
    const clients = await overload(context, load);
    const writes = await Promise.allSettled(clients.map((client) => client.put('back', '', { timeoutMs: targetMs })));
    assert.equal(writes.filter(({ status }) => status === 'rejected').length, 0);
  });
}
