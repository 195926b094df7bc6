// `conclave status` describes the whole cluster, regardless of the role or health of the first endpoint.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';

interface Status {
  readonly leader: number | null;
  readonly views: readonly { readonly member: number }[];
  readonly unreachable: readonly { readonly url: string }[];
}

let cluster: ProcessCluster;
let leader: number;
let followers: readonly number[];

before(async () => {
  cluster = await ProcessCluster.start();
  leader = await cluster.leader();
  followers = await cluster.followers();
});
after(async () => cluster?.[Symbol.asyncDispose]());

async function fetchStatus(...endpoints: readonly string[]): Promise<Status> {
  const { code, stderr, stdout } = await runConclave(['status', '--json', '--endpoints', endpoints.join(',')]);
  assert.equal(code, 0, stderr);
  return JSON.parse(stdout) as Status;
}

test('one follower as the only endpoint is enough to see the leader and all members', async () => {
  const { views, leader: seen, unreachable } = await fetchStatus(cluster.endpoint(followers[0] ?? 0));
  assert.deepEqual([seen, views.map(({ member }) => member), unreachable], [leader, cluster.ids, []]);
});

test('status reports a dead endpoint and still finds the leader', async () => {
  const [port] = await stablePorts(1);
  const deadEndpoint = `ws://127.0.0.1:${port}`;
  const { leader: seen, unreachable } = await fetchStatus(deadEndpoint, cluster.endpoint(leader));
  assert.deepEqual([seen, unreachable.map(({ url }) => url)], [leader, [deadEndpoint]]);
});

test('status reports a frozen first endpoint and still finds the leader', async () => {
  const [frozen = 0, other = 0] = followers;
  using _paused = cluster.pause(frozen);
  const { leader: seen, unreachable } = await fetchStatus(cluster.endpoint(frozen), cluster.endpoint(other));
  assert.deepEqual([seen, unreachable.map(({ url }) => url)], [leader, [cluster.endpoint(frozen)]]);
});
