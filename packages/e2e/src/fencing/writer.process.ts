// Acquires the lock `account`, then pauses itself with SIGSTOP before or during its write.
//
//   writer.process.ts KIND LOCATION TTL_MS fenced|unfenced before|between
import { connect } from '@conclave/client';
import { StaleFence } from '../../../../docs/examples/fencing/stale-fence.ts';
import { type Kind, openAccount } from './accounts.ts';

const [kind = '', location = '', ttlMs = '', fencing, pausePoint] = process.argv.slice(2);
const stop = (): void => {
  console.log('stops');
  process.kill(process.pid, 'SIGSTOP');
};

await using account = await openAccount(kind as Kind, location);
await using client = await connect({ endpoints: (process.env['CONCLAVE_ENDPOINTS'] ?? '').split(',') });
const lock = await client.lock('account', { ttlMs: Number(ttlMs) });
lock.assertHeld();
if (pausePoint === 'before') stop();
try {
  if (fencing === 'fenced') await account.write(lock, 'late', pausePoint === 'between' ? stop : undefined);
  else await account.overwrite('late');
  console.log('written');
} catch (error) {
  console.log(error instanceof StaleFence ? 'rejected' : `failed: ${String(error)}`);
}
