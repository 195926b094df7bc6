// Promise P6 against real members: whatever one client does, the requests of others succeed within their default
// deadlines, the leader stays leader, and the memory of members stays bounded. `npm run bench -- hostile` reports
// the latencies.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { requires } from '../processes/requires.ts';
import { TestCluster } from '../processes/test-cluster.ts';
import { Attacker } from './attacker.ts';
import { attacks, findAttack } from './attacks.ts';
import { OrdinaryClient } from './ordinary-client.ts';
import { residentMemory } from './resident-memory.ts';
import { attackDuring, fillStore, hostileAddress } from './trial.ts';

/** Resident memory that no member may exceed. At rest it takes about 130 MB. */
const maxMemberBytes = 600_000_000;
/** The 2,500 connections of `parked-frames` each hold about 160 KB of input, which no shared limit covers. */
const maxParkedBytes = 750_000_000;
const maxRestingBytes = 230_000_000;
/** How long the ordinary client runs during each attack. */
const seconds = 1.5;

const skip = requires('linux');
let cluster: TestCluster;
let attacker: Attacker;

async function startCluster(): Promise<void> {
  // The election timeout is far above the delays of a busy machine, and far below those of a successful attack.
  cluster = await TestCluster.start({ heartbeatMs: 100, electionMs: 3_000 });
  await fillStore(cluster);
}

before(async () => {
  if (skip !== false) return;
  await startCluster();
  attacker = await Attacker.start();
});

/** Processes keep freed memory for a while, and one attack must not count against the next. */
async function replaceClusterIfGrown(): Promise<void> {
  if (cluster.ids.every((id) => residentMemory(cluster.member(id).pid).bytes < maxRestingBytes)) return;
  await cluster[Symbol.asyncDispose]();
  await startCluster();
}

after(async () => {
  attacker?.[Symbol.dispose]();
  await cluster?.[Symbol.asyncDispose]();
});

/** Attacks that are repeated from the ordinary client's address, where only fair queuing protects that client. */
const fromSameAddress = ['small-writes', 'large-writes', 'keepalives', 'unread-lists', 'watch-churn'];

const trials = [
  ...attacks.map((attack) => ({ ...attack, localAddress: hostileAddress })),
  ...fromSameAddress.map((name) => ({ ...findAttack(name), localAddress: '127.0.0.1' })),
];

for (const { localAddress, name, summary } of trials) {
  test(`others are served while a client at ${localAddress} ${summary}`, { skip, timeout: 120_000 }, async () => {
    await replaceClusterIfGrown();
    const { counts, elections, ended, peakBytes, result } = await attackDuring(
      cluster,
      attacker,
      { attack: name, localAddress },
      async () => OrdinaryClient.visit(cluster.endpoints, seconds),
    );
    assert.deepEqual({ failures: result.failures, elections, ended }, { failures: [], elections: 0, ended: [] });
    const maxBytes = name === 'parked-frames' ? maxParkedBytes : maxMemberBytes;
    assert.ok(peakBytes < maxBytes, `a member took ${peakBytes} bytes, the limit is ${maxBytes}`);
    assert.ok((counts['connections'] ?? 0) > 0, `the attack did nothing: ${JSON.stringify(counts)}`);
  });
}

test('every member throttles a flood that another client competes with', { skip, timeout: 120_000 }, async () => {
  const throttledSeconds = async (endpoint: string): Promise<number> => {
    const metrics = await (await fetch(`${endpoint.replace('ws:', 'http:')}/metrics`)).text();
    return Number(/^conclave_throttled_seconds_total\S* (\S+)/m.exec(metrics)?.[1] ?? 0);
  };
  await using client = await OrdinaryClient.connect(cluster.endpoints);
  await attackDuring(cluster, attacker, { attack: 'small-writes' }, async () => {
    for (const endpoint of cluster.endpoints) {
      const earlier = await throttledSeconds(endpoint);
      while ((await throttledSeconds(endpoint)) === earlier) await client.work(0.2);
    }
  });
});
