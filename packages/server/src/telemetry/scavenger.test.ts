import assert from 'node:assert/strict';
import { constants, type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { scavengeBuffers } from './scavenger.ts';

function isForcedScavenge(entry: PerformanceEntry): boolean {
  const { flags, kind } = (entry as PerformanceEntry & { readonly detail: { flags: number; kind: number } }).detail;
  return kind === constants.NODE_PERFORMANCE_GC_MINOR && (flags & constants.NODE_PERFORMANCE_GC_FLAGS_FORCED) !== 0;
}

test('growing buffers cause a scavenge, at most one for each 16 MiB', async () => {
  using _scavenger = scavengeBuffers();
  let scavenges = 0;
  const observer = new PerformanceObserver((list) => (scavenges += list.getEntries().filter(isForcedScavenge).length));
  observer.observe({ entryTypes: ['gc'] });
  const buffers: Buffer[] = [];
  while (buffers.length < 40) buffers.push(await sleep(10, Buffer.allocUnsafeSlow(2 ** 20)));
  observer.disconnect();
  assert.ok(scavenges === 1 || scavenges === 2, `40 MiB of buffers caused ${scavenges} scavenges`);
});
