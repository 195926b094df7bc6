import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Client, connect } from '@conclave/client';
import { conclaveScript } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { Pace } from '@conclave/harness/workers/pace';
import { type FoundingOptions, type RunningMember, startMember } from '@conclave/server';
import { shellBlocks } from './shell-blocks.ts';

const ids = [1, 2, 3];
const pace = new Pace(100);

/** Holds a lock, and writes, reads and takes other locks. Disposal fails if any of that failed. */
async function startLoad(client: Client, name: string): Promise<AsyncDisposable> {
  const held = await client.lock(`payments/${name}`);
  const stop = new AbortController();
  const work = async (key: string): Promise<void> => {
    for (let version = 1; !stop.signal.aborted; version++) {
      await client.withLock(key, async () => client.put(key, 'value'));
      assert.equal((await client.get(key))?.version, version);
      await pace.pause();
    }
  };
  const results = Promise.allSettled([1, 2, 3, 4].map(async (worker) => work(`payments/${name}/${worker}`)));
  return {
    [Symbol.asyncDispose]: async () => {
      if (stop.signal.aborted) return;
      stop.abort();
      const failures = (await results).filter(({ status }) => status === 'rejected');
      const lost: unknown = held.signal.reason;
      await client.close();
      assert.deepEqual({ failures, lost }, { failures: [], lost: undefined });
    },
  };
}

test('docs/operations/securing-a-running-cluster.md fails no request and loses no lock', {
  skip: requires('linux'),
  timeout: 240_000,
}, async () => {
  using directory = temporaryDirectory();
  const path = (name: string): string => join(directory.path, name);
  const ports = await stablePorts(6);
  const address = (id: number): string => `127.0.0.${id}:${ports[id - 1]}`;
  const endpoints = (scheme: string): string[] => ids.map((id) => `${scheme}://${address(id)}`);
  const tls = (id: number) => ({ tlsCert: path(`certs/127.0.0.${id}.crt`), tlsKey: path(`certs/127.0.0.${id}.key`) });

  const running = new Map<number, RunningMember>();
  await using _members = {
    [Symbol.asyncDispose]: async () =>
      void (await Promise.all([...running.values()].map(async (member) => member.stop()))),
  };
  const restart = async (id: number, scheme: string, options: Partial<FoundingOptions>): Promise<void> => {
    await pace.atFullSpeed(async () => running.get(id)?.retire());
    const members = endpoints(scheme).map((clientUrl, i) => ({
      id: i + 1,
      clientUrl,
      peerUrl: `ws://127.0.0.1:${ports[3 + i]}`,
    }));
    // Listening on all interfaces makes the rules for exposed members apply.
    const own = { id, directory: path(`member-${id}`), listen: `0.0.0.0:${ports[id - 1]}` };
    const started = await startMember({ cluster: 'securing', members, logLevel: 'error', ...own, ...options });
    running.set(id, started);
    const { member } = started;
    const isReady = (): boolean =>
      running.size < ids.length || (member.raft.leader !== null && member.unready === null);
    await waitFor(isReady, waitTimeoutMs, () => `member ${id} is not ready`);
  };

  const blocks = shellBlocks('securing-a-running-cluster.md');
  const prelude: string[] = [];
  const runNextBlock = async (): Promise<void> => {
    const block = (blocks.shift() ?? 'false')
      .replaceAll(/10\.0\.0\.(\d):7400/g, (_, id) => address(Number(id)))
      .replaceAll('10.0.0.', '127.0.0.')
      .replace('/var/lib/conclave/member', 'member-1')
      .replace('auth enforce', 'auth enforce --yes');
    await using shell = conclaveScript([...prelude, block].join('\n'), { cwd: directory.path });
    assert.equal((await shell.waitForExit(2 * waitTimeoutMs)).code, 0, shell.output());
    prelude.push(...block.split('\n').filter((line) => line.startsWith('export ')));
  };

  for (const id of ids) await restart(id, 'ws', { insecure: true });
  await using oldApplication = await startLoad(await connect({ endpoints: endpoints('ws') }), 'old');

  await runNextBlock();
  for (const id of ids) await restart(id, 'ws', { ...tls(id), plaintext: true, insecure: true });
  await runNextBlock();
  await runNextBlock();

  const secure = { endpoints: endpoints('wss'), ca: readFileSync(path('certs/ca.crt')) };
  const credentials = readFileSync(path('billing.token'), 'utf8').trim();
  await using _newApplication = await startLoad(await connect({ ...secure, credentials }), 'new');
  await runNextBlock();
  await oldApplication[Symbol.asyncDispose]();

  await runNextBlock();
  for (const id of ids) await restart(id, 'wss', tls(id));

  assert.deepEqual(blocks, []);
  await assert.rejects(connect(secure), { code: 'UNAUTHENTICATED' });
  await assert.rejects(connect({ endpoints: endpoints('ws') }), /requires TLS/);
  assert.deepEqual(
    running.get(1)?.member.members.map(({ clientUrl }) => clientUrl),
    secure.endpoints,
  );
});
