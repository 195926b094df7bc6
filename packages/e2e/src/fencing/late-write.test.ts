// End-to-end test of each recipe: a holder is paused with SIGSTOP, a real cluster grants its lock to another client,
// and the holder then resumes and writes.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { Child } from '@conclave/harness/processes/child';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { scriptArguments } from '@conclave/harness/processes/script';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import { StaleFence } from '../../../../docs/examples/fencing/stale-fence.ts';
import { type Account, type Kind, kinds, openAccount } from './accounts.ts';
import { type Store, skipReason, startStore } from './stores.ts';

const ttlMs = 1_000;

let cluster: ProcessCluster;
let client: Client;
before(async () => {
  cluster = await ProcessCluster.start({ members: 1 });
  client = await cluster.connect();
});
after(async () => {
  await client[Symbol.asyncDispose]();
  await cluster[Symbol.asyncDispose]();
});

interface Scenario extends AsyncDisposable {
  readonly store: Store;
  readonly account: Account;
  /** The paused holder. */
  readonly late: Child;
}

async function startPausedHolder(
  kind: Kind,
  fencing: 'fenced' | 'unfenced',
  place: 'before' | 'between',
): Promise<Scenario> {
  const store = await startStore(kind);
  const account = await openAccount(kind, store.location);
  const file = join(import.meta.dirname, 'writer.process.ts');
  const args = [...scriptArguments(file), kind, store.location, `${ttlMs}`, fencing, place];
  const late = new Child(args, { cwd: root, env: cluster.environment });
  const dispose = async (): Promise<void> => {
    await late[Symbol.asyncDispose]();
    await account[Symbol.asyncDispose]();
    await store[Symbol.asyncDispose]();
  };
  try {
    await late.line(/^stops$/, waitTimeoutMs);
    return { store, account, late, [Symbol.asyncDispose]: dispose };
  } catch (error) {
    await dispose();
    throw error;
  }
}

/** Resumes the paused holder and returns its last line of output. */
async function resumeHolder(late: Child): Promise<string> {
  late.resume();
  assert.equal((await late.waitForExit(waitTimeoutMs)).code, 0, late.output());
  return late.lines.at(-1)?.text ?? '';
}

for (const kind of kinds) {
  test(`${kind}: a paused holder's late write is rejected, and the new holder continues`, {
    skip: skipReason(kind),
  }, async () => {
    await using scenario = await startPausedHolder(kind, 'fenced', 'before');
    await using lock = await client.lock('account');
    await scenario.account.write(lock, 'in time');
    assert.equal(await resumeHolder(scenario.late), 'rejected');
    assert.equal(await scenario.account.read(), 'in time');
    await scenario.account.write(lock, 'continued');
    assert.equal(await scenario.account.read(), 'continued');
  });

  test(`${kind}: without fencing, the late write overwrites the new holder's value`, {
    skip: skipReason(kind),
  }, async () => {
    await using scenario = await startPausedHolder(kind, 'unfenced', 'before');
    await using lock = await client.lock('account');
    await scenario.account.write(lock, 'in time');
    assert.equal(await resumeHolder(scenario.late), 'written');
    assert.equal(await scenario.account.read(), 'late');
  });
}

for (const kind of ['redis', 'object-store'] as const) {
  test(`${kind}: a holder that pauses between its read and its write is rejected`, {
    skip: skipReason(kind),
  }, async () => {
    await using scenario = await startPausedHolder(kind, 'fenced', 'between');
    await using lock = await client.lock('account');
    await scenario.account.write(lock, 'in time');
    assert.equal(await resumeHolder(scenario.late), 'rejected');
    assert.equal(await scenario.account.read(), 'in time');
  });
}

test('postgres: a holder that pauses in its transaction loses it to the next holder', {
  skip: skipReason('postgres'),
  timeout: 60_000,
}, async () => {
  await using scenario = await startPausedHolder('postgres', 'fenced', 'between');
  await using lock = await client.lock('account');
  await scenario.account.write(lock, 'in time');
  assert.match(
    await resumeHolder(scenario.late),
    /^failed: error: terminating connection due to administrator command/,
  );
  assert.equal(await scenario.account.read(), 'in time');
});

test('sqlite: a holder that pauses in its transaction blocks the database and commits first', async () => {
  await using scenario = await startPausedHolder('sqlite', 'fenced', 'between');
  await using lock = await client.lock('account');
  await assert.rejects(scenario.account.write(lock, 'in time'), /database is locked/);
  assert.equal(await resumeHolder(scenario.late), 'written');
  const written = await waitFor(
    async () => scenario.account.write(lock, 'in time').then(() => true),
    waitTimeoutMs,
    () => 'the database is still locked',
  );
  assert.equal(written, true);
  assert.equal(await scenario.account.read(), 'in time');
});

test('a lockAll holder is fenced only if it uses the individual lock name', async () => {
  await using store = await startStore('sqlite');
  await using account = await openAccount('sqlite', store.location);
  const both = await client.lockAll(['account', 'other']);
  const earlier = { name: 'account', fence: both.fence };
  await account.write(earlier, 'both');
  await both.release();
  await using alone = await client.lock('account');
  await account.write(alone, 'alone');
  await assert.rejects(account.write(earlier, 'late'), StaleFence);
  assert.equal(both.name, 'account, other');
  await account.write(both, 'late but accepted');
});
