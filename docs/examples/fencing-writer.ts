// A writer for fencing-demo.ts. It acquires the lock, checks that it holds it, and writes. With `stops`, the process
// pauses between the check and the write, as it might in a long garbage collection or on a suspended machine.
//
//   fencing-writer.ts NAME STORE_URL TTL_MS [stops]
import { connect } from '@conclave/client';

const [name = '', store = '', ttlMs = '', stops] = process.argv.slice(2);

await using client = await connect({ author: name });
await using lock = await client.lock('account', { ttlMs: Number(ttlMs) });
console.log(`${name} holds the lock, with fence ${lock.fence}`);
lock.assertHeld();
if (stops === 'stops') process.kill(process.pid, 'SIGSTOP');
const { status } = await fetch(store, { method: 'PUT', body: JSON.stringify({ writer: name, fence: lock.fence }) });
console.log(`${name} writes under fence ${lock.fence}: ${status === 204 ? 'accepted' : 'rejected'}`);
