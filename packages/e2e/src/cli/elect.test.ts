import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { perform } from '@conclave/client/internal';
import type { Child } from '@conclave/harness/processes/child';
import { conclave as start } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

const timeoutMs = 20_000;

let cluster: ProcessCluster;
before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
});
after(async () => cluster[Symbol.asyncDispose]());

function conclave(...args: readonly string[]): Child {
  return start(args, { env: cluster.environment });
}

function readLines(child: Child, stream: 'stdout' | 'stderr'): string[] {
  return child.lines.filter((line) => line.stream === stream).map(({ text }) => text);
}

const printEnvironment = ['sh', '-c', 'echo "$CONCLAVE_ELECTION $CONCLAVE_FENCE"; exit 7'];

test('elect runs a command while it leads, with the election and the fence in its environment', async () => {
  await using child = conclave('elect', 'job', 'host-a', '--json', '--', ...printEnvironment);
  assert.equal((await child.waitForExit(timeoutMs)).code, 7, "the child's exit code");
  const grant = JSON.parse(readLines(child, 'stderr')[0] ?? '') as { readonly name: string; readonly fence: number };
  assert.equal(grant.name, 'job');
  assert.deepEqual(readLines(child, 'stdout'), [`job ${grant.fence}`]);
});

test('elect --hold leads until it is interrupted; the next candidate has a larger fence', async () => {
  await using first = conclave('elect', 'scheduler', 'host-a', '--hold', '--json');
  const firstGrant = JSON.parse(await first.line(/^\{/, timeoutMs)) as {
    readonly name: string;
    readonly fence: number;
  };
  assert.deepEqual(Object.keys(firstGrant), ['name', 'fence']);
  await using client = await cluster.connect();
  const election = client.election('scheduler');
  assert.deepEqual([(await election.leader())?.text(), (await election.leader())?.fence], ['host-a', firstGrant.fence]);

  await using second = conclave('elect', 'scheduler', 'host-b', '--hold');
  await waitFor(
    async () => (await perform(client, { type: 'lock', name: electionName('scheduler') })).lock.queue.length === 1,
    timeoutMs,
    () => second.output(),
  );
  first.signal('SIGINT');
  assert.equal((await first.waitForExit(timeoutMs)).code, 0);
  const line = await second.line(/^acquired scheduler, fence \d+$/, timeoutMs);
  assert.ok(Number(/\d+$/.exec(line)?.[0]) > firstGrant.fence);
  assert.equal((await election.leader())?.text(), 'host-b');
  second.signal('SIGTERM');
  assert.equal((await second.waitForExit(timeoutMs)).code, 0);
  assert.equal(await election.leader(), null);
});

test('elect exits with 1 when --max-wait expires and with 2 on a usage error', async () => {
  await using client = await cluster.connect();
  await using leadership = await client.election('taken').campaign('host-b');
  await using waiting = conclave('elect', 'taken', 'host-a', '--hold', '--max-wait', '50ms');
  await using wrong = conclave('elect', 'taken');
  assert.equal((await waiting.waitForExit(timeoutMs)).code, 1);
  assert.match(readLines(waiting, 'stderr').join(), /taken was not acquired/);
  assert.equal((await wrong.waitForExit(timeoutMs)).code, 2);
  assert.match(readLines(wrong, 'stderr').join(), /usage: conclave elect NAME VALUE/);
  leadership.assertHeld();
});

function electionName(name: string): { readonly kind: 'election'; readonly name: Uint8Array } {
  return { kind: 'election', name: new TextEncoder().encode(name) };
}
