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
