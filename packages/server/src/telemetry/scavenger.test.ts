import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { GCProfiler } from 'node:v8';
import { scavengeBuffers } from './scavenger.ts';

test('short-lived buffers are freed by scavenges, although the heap hardly grows', async () => {
  using _scavenger = scavengeBuffers();
  const profiler = new GCProfiler();
  profiler.start();
  for (let mib = 0; mib < 384; mib++) await sleep(5, Buffer.allocUnsafeSlow(2 ** 20));
  const scavenges = profiler.stop().statistics.filter(({ gcType }) => gcType === 'Scavenge').length;
  // By itself, Node.js 24 would not scavenge at all. Node.js 20 would pass too.
  assert.ok(scavenges >= 8, `384 MiB of buffers caused ${scavenges} scavenges`);
});
