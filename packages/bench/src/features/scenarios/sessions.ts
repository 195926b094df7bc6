import { grantLease, revokeLease } from '@conclave/client';
import { listSessions } from '@conclave/client/admin';
import { command, drain, page, type Scenario, times } from '../scenario.ts';

const ttlMs = 300_000;
const sessionsPerClient = 20;

const services: Scenario = {
  size: 100,
  unit: 'sessions with a key, and as many leases',
  prepare: async (stage) => {
    const clients = await times(stage.size / sessionsPerClient, async () => stage.connect());
    await times(stage.size, async (i) => {
      await clients[i % clients.length]!.announce(`services/api/${i}`, '{"port":80}');
      await stage.client.put(`leased/${i}`, 'v', { lease: await grantLease(stage.client, { ttlMs }) });
    });
  },
  cases: [
    { name: 'sdk one more session', work: 1, run: async ({ client }) => (await client.session()).close() },
    {
      name: 'sdk one more announcement',
      work: 1,
      run: async ({ client }) => (await client.announce('a', 'v')).close(),
    },
    {
      name: 'sdk connect, put and close',
      work: 1,
      run: async (stage) => {
        await using client = await stage.connect();
        await client.put('a', 'v');
      },
    },
    { name: 'http put with a TTL', work: 1, run: async (stage) => stage.http('PUT', 'keys/a', { value: 'v', ttlMs }) },
    {
      name: 'etcd grant, use and revoke a lease',
      work: 1,
      run: async ({ etcd }) => {
        const lease = etcd.lease(60, { autoKeepAlive: false });
        await lease.put('a').value('v').exec();
        await lease.revoke();
      },
    },
    { name: 'sdk listSessions', work: 10, run: async ({ client }) => drain(listSessions(client)) },
    { name: 'etcd list leases', work: 10, run: async ({ etcd }) => etcd.leaseClient.leaseLeases() },
    command('session list', 10),
    command('lease list', 10),
    command('status', 1),
    command('check', 1),
    page('services', 10),
    page('clients', 1),
    {
      name: 'sdk revoke a lease with as many keys',
      work: 10,
      script: async ({ client, size }, measure) => {
        const lease = await grantLease(client, { ttlMs });
        await times(size, async (i) => client.put(`shared/${i}`, 'v', { lease }));
        await measure(async () => revokeLease(client, lease));
      },
    },
  ],
};

export const sessions: readonly Scenario[] = [services];
