// A member's real memory backs the estimate (docs/internals/overload.md#the-memory-controller).
import assert from 'node:assert/strict';
import { connect as connectTcp } from 'node:net';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { Attacker } from '@conclave/harness/attacks/attacker';
import { attackDuring, hostileAddress, listPorts } from '@conclave/harness/attacks/trial';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { scriptArguments } from '@conclave/harness/processes/script';
import { waitFor } from '@conclave/harness/processes/wait-for';

const program = scriptArguments(join(import.meta.dirname, 'underestimating-member.process.ts'));
const timeoutMs = 300_000;

test('with an estimate that is twenty times too low, no member dies, and a small one says what it needs', {
  skip: requires('linux'),
  timeout: 2 * timeoutMs,
}, async () => {
  // V8 chooses 256 MiB in the smallest container. Half of that fills sooner.
  let heapMib = process.env['CONCLAVE_TEST_SOAK'] ? 256 : 128;
  const launch = (args: readonly string[]): Child =>
    new Child([`--max-old-space-size=${heapMib}`, ...program, ...args, '--memory-budget=512MiB']);
  await using cluster = await ProcessCluster.start({ electionMs: 3_000, launch });
  using attacker = await Attacker.start();
  await using bystander = await connect({ endpoints: cluster.endpoints });
  const lock = await bystander.lock('kept');

  const { elections, ended } = await attackDuring(cluster, attacker, { attack: 'hoarded-locks' }, async () => {
    const isOver = (): boolean =>
      'lock requests refused: NO_SPACE' in attacker.counts || cluster.ids.some((id) => cluster.member(id).end);
    await waitFor(isOver, timeoutMs, () => `the attack was not stopped: ${JSON.stringify(attacker.counts)}`);
    await cluster.member(await cluster.leader()).line(/"alarm":"memoryHigh"/, waitTimeoutMs);
    await bystander.get('kept');
  });
  assert.deepEqual({ elections, ended, isLost: lock.signal.aborted }, { elections: 0, ended: [], isLost: false });
  await lock.release();

  const leader = await cluster.leader();
  const follower = cluster.ids.find((id) => id !== leader)!;
  await cluster.kill(follower);
  heapMib = 64;
  // The young generation can hold this whole heap, until one collection moves it all.
  const small = cluster.run(follower);
  assert.equal((await small.waitForExit(timeoutMs)).code, 2, small.output());
  const advice = await small.line(/does not fit into this member's 512 MiB of memory, with a heap of 64 MiB/, 0);
  heapMib = Number(/It needs about \d+ MiB, with a heap of (\d+) MiB/.exec(advice)?.[1]);
  cluster.run(follower);
  await cluster.ready(follower);
});

test('a member survives a flood of connections that each leak 256 KiB', {
  skip: requires('linux'),
  timeout: timeoutMs,
}, async (context) => {
  const leak = `
    import { subscribe } from 'node:diagnostics_channel';
    subscribe('net.server.socket', ({ socket }) => (socket.kept = Array(32_768).fill(0.5)));`;
  const flags = ['--max-old-space-size=256', `--import=data:text/javascript,${encodeURIComponent(leak)}`];
  const launch = (args: readonly string[]): Child =>
    new Child([...flags, ...conclaveArguments([...args, '--memory-budget=512MiB'])]);
  await using cluster = await ProcessCluster.start({ members: 1, electionMs: 3_000, launch });
  await using bystander = await connect({ endpoints: cluster.endpoints });
  const lock = await bystander.lock('kept');

  const port = (await listPorts(cluster))[0]!.clientPort;
  // Together they would take four times the heap.
  for (let i = 0; i < 4_000; i++) {
    const socket = connectTcp({ host: '127.0.0.1', port, localAddress: hostileAddress }).on('error', () => {});
    context.after(() => socket.destroy());
    socket.write('GET /livez HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n');
    await new Promise((resolve) => socket.once('data', resolve).once('close', resolve));
  }
  await cluster.member(1).line(/closed connections to free memory/, 0);
  await using newcomer = await connect({ endpoints: cluster.endpoints });
  await newcomer.get('kept');
  assert.equal(lock.signal.aborted, false);
});
