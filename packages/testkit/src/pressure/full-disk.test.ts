import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Client, ConclaveError, connect } from '@conclave/client';
import type { Child } from '../processes/child.ts';
import { requires } from '../processes/requires.ts';
import { mountDisks } from '../processes/small-disk.ts';
import { temporaryDirectory } from '../processes/temporary-directory.ts';
import { TestCluster, waitTimeoutMs } from '../processes/test-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';

/** What `conclave server` exits with when its disk is full. */
const unavailableCode = 3;
const writers = 4;
const value = 'x'.repeat(2_000);

test('a member whose disk is full to the last byte says so and exits with 3, lives on its reserve for a while, and has all that it acknowledged when there is room', {
  timeout: 120_000,
  skip: requires('linux', 'root'),
}, async (context) => {
  using folder = temporaryDirectory();
  using disks = mountDisks(folder.path, 1);
  if (disks.reason !== null) return context.skip(disks.reason);
  // Alone: what it has acknowledged, nobody else has.
  await using cluster = await TestCluster.start({ members: 1, directoryOf: (id) => disks.directoryOf(id) });
  await using client = await connect({ endpoints: cluster.endpoints, identity: 'idempotency-key' });
  const load = new Load(client);
  const fill = (): void => disks.byMember.get(1)?.fill();

  const first = load.untilEnded(cluster.member(1));
  await waitFor(
    () => load.acknowledged.size > 100,
    waitTimeoutMs,
    () => cluster.output(),
  );
  fill();
  assertSaidWhy(await first, cluster.member(1));

  // As whatever supervises it does at once.
  const onReserve = cluster.run(1);
  await cluster.ready(1);
  await assertKept(cluster, load.acknowledged);
  fill();
  assertSaidWhy(await load.untilEnded(onReserve), onReserve);

  disks.byMember.get(1)?.free();
  cluster.run(1);
  await client.put('after', 'there is room');
  await assertKept(cluster, load.acknowledged);
});

function assertSaidWhy(code: number | null, member: Child): void {
  assert.equal(code, unavailableCode, member.output());
  const why = /^conclave server: .*No space left on device\. Free some space and start the member again/;
  assert.equal(
    member.lines.some(({ text }) => why.test(text)),
    true,
    member.output(),
  );
}

async function assertKept(cluster: TestCluster, acknowledged: ReadonlyMap<string, string | null>): Promise<void> {
  // One that was there before would wait for the revisions that it knows.
  await using client = await cluster.connect();
  const keys = [...acknowledged.keys()];
  const found = await Promise.all(keys.map(async (key) => (await client.get(key))?.text() ?? null));
  const lost = keys.filter((key, at) => found[at] !== acknowledged.get(key));
  assert.deepEqual(lost, [], `of ${keys.length} acknowledged writes`);
}

/** Puts and deletes keys without pause, and remembers what was acknowledged. */
class Load {
  /** Null: deleted. Of keys that are missing here nobody knows. */
  readonly acknowledged = new Map<string, string | null>();
  readonly #client: Client;
  readonly #written: string[] = [];
  #next = 0;

  constructor(client: Client) {
    this.#client = client;
  }

  /** What the member exits with. */
  async untilEnded(member: Child): Promise<number | null> {
    const over = new AbortController();
    const load = [this.#delete(over.signal), ...Array.from({ length: writers }, async () => this.#put(over.signal))];
    const { code } = await member.waitForExit(waitTimeoutMs).finally(() => over.abort());
    await Promise.all(load);
    return code;
  }

  async #put(over: AbortSignal): Promise<void> {
    while (!over.aborted) {
      const key = `k/${this.#next++}`;
      if (!(await isDone(this.#client.put(key, value, { signal: over })))) continue;
      this.acknowledged.set(key, value);
      this.#written.push(key);
    }
  }

  /** Deletions are taken on a low disk, too: until nothing fits any more. */
  async #delete(over: AbortSignal): Promise<void> {
    while (!over.aborted) {
      const key = this.#written.shift() ?? 'nothing';
      this.acknowledged.delete(key);
      if (await isDone(this.#client.delete(key, { signal: over }))) this.acknowledged.set(key, null);
    }
  }
}

async function isDone(write: Promise<unknown>): Promise<boolean> {
  try {
    await write;
    return true;
  } catch (error) {
    if (ConclaveError.is(error) || (error as Error).name === 'AbortError') return false;
    throw error;
  }
}
