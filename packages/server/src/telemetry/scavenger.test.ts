import assert from 'node:assert/strict';
import { test } from 'node:test';
import { scavengeBuffers } from './scavenger.ts';

const mib = 2 ** 20;

test('growing buffers cause one scavenge for each 16 MiB, also after an idle time', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let [bytes, scavenges] = [0, 0];
  using _scavenger = scavengeBuffers({ bufferBytes: () => bytes, scavenge: () => scavenges++ });
  for (let second = 0; second < 5; second++) t.mock.timers.tick(1_000);
  assert.equal(scavenges, 0);
  while (bytes < 40 * mib) {
    bytes += mib;
    t.mock.timers.tick(100);
  }
  assert.equal(scavenges, 2);
});

test('slow growth and its collections leave the samples a second apart', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  let bytes = 0;
  const bufferBytes = t.mock.fn(() => bytes);
  using _scavenger = scavengeBuffers({ bufferBytes, scavenge: () => (bytes = 0) });
  // This is what the heartbeats of an idle member do on Node.js 26.
  for (let ms = 0; ms < 60_000; ms += 20) {
    bytes += 65_536;
    t.mock.timers.tick(20);
  }
  assert.ok(bufferBytes.mock.callCount() < 80, `${bufferBytes.mock.callCount()} samples in a minute`);
});
