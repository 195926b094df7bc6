import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, ConclaveError, connect } from '@conclave/client';
import type { Child } from '@conclave/harness/processes/child';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { mountDisks } from '@conclave/harness/processes/small-disk';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';

/** Exit code of `conclave server` when its disk is full. */
const unavailableCode = 3;
const writers = 4;
const value = 'x'.repeat(2_000);

test('a member with a full disk exits with 3, restarts on its reserve, and loses no acknowledged write', {
  timeout: 120_000,
  skip: requires('linux', 'root'),
}, async (context) => {
  using folder = temporaryDirectory();
  using disks = mountDisks(folder.path, 1);
  if (disks.reason !== null) return context.skip(disks.reason);
  // With a single member, no replica can hide a lost write.
  await using cluster = await ProcessCluster.start({ members: 1, directoryOf: (id) => disks.directoryOf(id) });
  await using client = await connect({ endpoints: cluster.endpoints, identity: 'idempotency-key' });
  const load = new Load(client);
  const fill = (): void => disks.byMember.get(1)?.fill();

  const first = load.runUntilExit(cluster.member(1));
  await waitFor(
    () => load.acknowledged.size > 100,
    waitTimeoutMs,
    () => cluster.output(),
  );
  fill();
  assertDiskFullExit(await first, cluster.member(1));

  // Restart immediately, as a supervisor would.
  const onReserve = cluster.run(1);
  await cluster.ready(1);
  await assertKept(cluster, load.acknowledged);
  fill();
  assertDiskFullExit(await load.runUntilExit(onReserve), onReserve);

  disks.byMember.get(1)?.free();
  cluster.run(1);
  await client.put('after', 'there is room');
  await assertKept(cluster, load.acknowledged);
});

function assertDiskFullExit(code: number | null, member: Child): void {
  assert.equal(code, unavailableCode, member.output());
  const message = /^conclave server: .*No space left on device\. Free disk space\. .*restart the member/;
  assert.equal(
    member.lines.some(({ text }) => message.test(text)),
    true,
    member.output(),
  );
}

async function assertKept(cluster: ProcessCluster, acknowledged: ReadonlyMap<string, string | null>): Promise<void> {
  // Use a new client. The old one would wait for the revisions that it has seen instead of revealing a loss.
  await using client = await cluster.connect();
  const keys = [...acknowledged.keys()];
  const found = await Promise.all(keys.map(async (key) => (await client.get(key))?.text() ?? null));
  const lost = keys.filter((key, index) => found[index] !== acknowledged.get(key));
  assert.deepEqual(lost, [], `lost ${lost.length} of ${keys.length} acknowledged writes`);
}

/** Continuously puts and deletes keys and tracks the acknowledged state. */
class Load {
  /** Expected value of each key, or `null` if deleted. Keys with an unknown outcome are absent. */
  readonly acknowledged = new Map<string, string | null>();
  readonly #client: Client;
  readonly #written: string[] = [];
  #next = 0;

  constructor(client: Client) {
    this.#client = client;
  }

  /** Writes until the member exits, and returns its exit code. */
  async runUntilExit(member: Child): Promise<number | null> {
    const stopping = new AbortController();
    const load = [
      this.#delete(stopping.signal),
      ...Array.from({ length: writers }, async () => this.#put(stopping.signal)),
    ];
    const { code } = await member.waitForExit(waitTimeoutMs).finally(() => stopping.abort());
    await Promise.all(load);
    return code;
  }

  async #put(stopping: AbortSignal): Promise<void> {
    while (!stopping.aborted) {
      const key = `k/${this.#next++}`;
      if (!(await succeeds(this.#client.put(key, value, { signal: stopping })))) continue;
      this.acknowledged.set(key, value);
      this.#written.push(key);
    }
  }

  /** A member that is low on space still accepts deletes, so these are what finally hits ENOSPC. */
  async #delete(stopping: AbortSignal): Promise<void> {
    while (!stopping.aborted) {
      const key = this.#written.shift() ?? 'nothing';
      this.acknowledged.delete(key);
      if (await succeeds(this.#client.delete(key, { signal: stopping }))) this.acknowledged.set(key, null);
    }
  }
}

async function succeeds(write: Promise<unknown>): Promise<boolean> {
  try {
    await write;
    return true;
  } catch (error) {
    if (ConclaveError.is(error) || (error as Error).name === 'AbortError') return false;
    throw error;
  }
}
