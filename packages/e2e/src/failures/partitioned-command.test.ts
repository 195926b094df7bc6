import assert from 'node:assert/strict';
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { type Client, connect } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { callerTag } from '@conclave/harness/processes/callers';
import { conclave, readOutput } from '@conclave/harness/processes/conclave-program';
import { isRunning } from '@conclave/harness/processes/family';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { type TemporaryDirectory, temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';

const timeout = 60_000;
const ttlMs = 2_000;
const killAfterMs = 500;

let directory: TemporaryDirectory;
let cluster: ProcessCluster;
let client: Client;
before(async () => {
  directory = temporaryDirectory();
  cluster = await ProcessCluster.start({ members: 1, proxied: 'everything' });
  client = await connect({ endpoints: cluster.endpoints });
});
after(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
  directory?.[Symbol.dispose]();
});

interface Behavior {
  readonly description: string;
  /** Source of the command's SIGTERM handler. */
  readonly onTerm: string;
  readonly grandchild: boolean;
}

const behaviors: readonly Behavior[] = [
  { description: 'that obeys TERM', onTerm: 'process.exit(0)', grandchild: false },
  { description: 'that ignores TERM', onTerm: '', grandchild: false },
  { description: 'whose children ignore TERM', onTerm: 'process.exit(0)', grandchild: true },
];

/** Returns a command that writes its pid and its child's pid to `file`, and records SIGTERM in `file`.term. */
function script({ grandchild, onTerm }: Behavior, file: string): string[] {
  const ignoresTerm = 'process.on("SIGTERM", () => {}); setInterval(() => {}, 1000);';
  const source = `import { spawn } from 'node:child_process';
    import { appendFileSync } from 'node:fs';
    process.on('SIGTERM', () => { appendFileSync(${JSON.stringify(`${file}.term`)}, 'TERM'); ${onTerm} });
    const pids = [process.pid];
    if (${grandchild}) pids.push(spawn(process.execPath, ['--eval', ${JSON.stringify(ignoresTerm)}]).pid);
    appendFileSync(${JSON.stringify(file)}, pids.join(' ') + ' all');
    setInterval(() => {}, 1000);`;
  return [process.execPath, '--input-type=module', '--eval', source];
}

for (const command of ['lock', 'elect'] as const) {
  for (const [index, behavior] of behaviors.entries()) {
    test(`${command}: after a partition, a command ${behavior.description} is dead before the next grant`, {
      timeout,
    }, async () => {
      const name = `${command}-${index}`;
      const file = join(directory.path, name);
      const args = command === 'lock' ? ['lock', name] : ['elect', name, 'host-a'];
      const timingFlags = ['--ttl', `${ttlMs}ms`, '--kill-after', `${killAfterMs}ms`];
      const urls = cluster.advertisedEndpoints;
      const endpoints = ['--endpoints', urls.join(',')];
      await using holder = conclave([...args, ...timingFlags, ...endpoints, '--', ...script(behavior, file)], {
        env: { USER: callerTag(name) },
      });
      await waitFor(
        () => existsSync(file) && readFileSync(file, 'utf8').endsWith('all'),
        waitTimeoutMs,
        () => holder.output(),
      );
      const pids = readFileSync(file, 'utf8').split(' ').slice(0, -1).map(Number);
      const next = (command === 'lock' ? client.lock(name) : client.election(name).campaign('host-b')).then((held) => ({
        held,
        running: pids.filter((pid) => isRunning(pid)),
      }));
      const lockName = {
        kind: command === 'lock' ? 'lock' : 'election',
        name: new TextEncoder().encode(name),
      } as const;
      await waitFor(
        async () => (await perform(client, { type: 'lock', name: lockName })).lock.queue.length === 1,
        waitTimeoutMs,
        () => holder.output(),
      );
      assert.equal(
        pids.every((pid) => isRunning(pid)),
        true,
        'the command must run while the lock is held',
      );
      for (const proxy of cluster.clientProxies.values()) {
        proxy.setFor(name, { forward: { cut: true }, backward: { cut: true } });
      }
      const { held, running } = await next;
      assert.deepEqual(running, [], `still running at the next grant\n${holder.output()}`);
      assert.equal(readFileSync(`${file}.term`, 'utf8'), 'TERM');
      for (const proxy of cluster.clientProxies.values()) proxy.heal();
      assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 6, readOutput(holder, 'stderr'));
      await ('resign' in held ? held.resign() : held.release());
    });
  }
}
