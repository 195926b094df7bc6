// Fences across a restore: the cluster comes back from a backup that is older than what the stores have seen.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { StaleFence } from '../../../../docs/examples/fencing/stale-fence.ts';
import { type Account, kinds, openAccount } from './accounts.ts';
import { skipReason, startStore } from './stores.ts';

/** Waits for the member to start. Returns the fence that it used. */
async function writeUnderLock(endpoint: string, accounts: readonly Account[], text: string): Promise<number> {
  await using client = await connect({ endpoints: [endpoint], timeoutMs: 30_000 });
  await using lock = await client.lock('account');
  for (const account of accounts) await account.write(lock, text);
  return lock.fence;
}

/** Opens an account in each kind of store. */
async function openAll(): Promise<AsyncDisposable & { readonly accounts: readonly Account[] }> {
  const accounts: Account[] = [];
  const opened: AsyncDisposable[] = [];
  const dispose = async (): Promise<void> => {
    for (const resource of opened.toReversed()) await resource[Symbol.asyncDispose]();
  };
  try {
    for (const kind of kinds) {
      const store = await startStore(kind);
      opened.push(store);
      const account = await openAccount(kind, store.location);
      opened.push(account);
      accounts.push(account);
    }
    return { accounts, [Symbol.asyncDispose]: dispose };
  } catch (error) {
    await dispose();
    throw error;
  }
}

async function command(...args: string[]): Promise<void> {
  const { code, stderr } = await runConclave(args);
  assert.equal(code, 0, stderr);
}

test('after a restore from an old backup, every store accepts the new holder and rejects earlier ones', {
  skip: skipReason('postgres') || skipReason('redis'),
}, async () => {
  await using everything = await openAll();
  const { accounts } = everything;
  using directory = temporaryDirectory();
  const [clientPort, peerPort] = await stablePorts(2);
  const endpoint = `ws://127.0.0.1:${clientPort}`;
  const identity = ['--id', '1', '--cluster', 'orders', '--member', `1=${endpoint},ws://127.0.0.1:${peerPort}`];
  const serverOf = (data: string): string[] => ['server', '--data', data, ...identity, '--log-level', 'warn'];
  const backup = join(directory.path, 'orders.snapshot');
  const restored = join(directory.path, 'restored');

  let afterBackup: number;
  {
    await using server = conclave(serverOf(join(directory.path, 'first')));
    await writeUnderLock(endpoint, accounts, 'before the backup');
    await command('snapshot', 'save', backup, '--endpoints', endpoint);
    afterBackup = await writeUnderLock(endpoint, accounts, 'after the backup');
    await server.kill();
  }

  await command('snapshot', 'restore', backup, '--incarnation=2', '--keep-tokens', '--data', restored, ...identity);
  await using again = conclave(serverOf(restored));
  const afterRestore = await writeUnderLock(endpoint, accounts, 'after the restore');
  assert.ok(afterRestore > afterBackup, `${afterRestore} after ${afterBackup}`);
  for (const account of accounts) {
    await assert.rejects(account.write({ name: 'account', fence: afterBackup }, 'late'), StaleFence);
    assert.equal(await account.read(), 'after the restore');
  }
  await again.kill();
});
