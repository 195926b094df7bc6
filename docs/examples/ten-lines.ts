import { connect } from '@conclave/client';

await using client = await connect(); // Uses $CONCLAVE_ENDPOINTS, or else the local cluster.

await using lock = await client.lock('deploy', { ttlMs: 10_000 }); // Waits until the lock is free.

// The guard rejects the write if this process was paused and has lost the lock.
const { ok } = await client.txn({ if: [lock.guard()], then: [{ put: 'release', value: '1.0.7' }] });
console.log(`release written: ${ok}, fence ${lock.fence}`);
