import { connect } from '@conclave/client';

await using client = await connect();
await using lock = await client.lock('deploy'); // Waits its turn.

const { ok } = await client.txn({
  if: [lock.guard()], // Fails if this process has lost the lock.
  then: [{ put: 'release', value: '1.0.7' }],
});
console.log(`release written: ${ok}, fence ${lock.fence}`);
