// Every recipe must compare fences correctly over their whole range.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { StaleFence } from '../../../../docs/examples/fencing/stale-fence.ts';
import { type Account, kinds, openAccount } from './accounts.ts';
import { skipReason, startStore } from './stores.ts';

/** Values that expose string comparison, 32-bit overflow, and loss of precision. */
const edges = [5, 9, 10, 2 ** 31, 2 ** 32 + 1, 2 ** 40 + 7, 2 ** 47 + 3, Number.MAX_SAFE_INTEGER - 1];

async function isAccepted(account: Account, fence: number, text: string): Promise<boolean> {
  try {
    await account.write({ name: 'account', fence }, text);
    return true;
  } catch (error) {
    if (error instanceof StaleFence) return false;
    throw error;
  }
}

for (const kind of kinds) {
  test(`${kind}: larger and equal fences are accepted, and smaller ones change nothing`, {
    skip: skipReason(kind),
  }, async () => {
    await using store = await startStore(kind);
    await using account = await openAccount(kind, store.location);
    for (const [i, fence] of edges.entries()) {
      assert.equal(await isAccepted(account, fence, `first under ${fence}`), true, `${fence}`);
      assert.equal(await isAccepted(account, fence, `second under ${fence}`), true, `${fence} again`);
      for (const smaller of [fence - 1, ...edges.slice(0, i)]) {
        assert.equal(await isAccepted(account, smaller, 'late'), false, `${smaller} after ${fence}`);
      }
      assert.equal(await account.read(), `second under ${fence}`);
    }
  });
}
