// The demo loads this into each instance, so that the service needs no code for incidents.
import { readSync } from 'node:fs';

// Windows cannot send SIGTERM, and neither can a demo that was killed.
function terminate(): void {
  if (!process.emit('SIGTERM', 'SIGTERM')) process.exit();
}
if (!process.connected) terminate();
process.once('disconnect', terminate);
process.channel?.unref();

// On the bank's cue, the process stalls just before its write, until it gets input. SIGSTOP could instead catch it
// inside a transaction, where it would lock the other instances out of SQLite.
const realFetch = globalThis.fetch;
globalThis.fetch = async (...args) => {
  const response = await realFetch(...args);
  if (response.headers.has('stall')) readSync(0, Buffer.alloc(1));
  return response;
};
