import assert from 'node:assert/strict';
import { constants, type NodeGCPerformanceDetail, PerformanceObserver } from 'node:perf_hooks';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { scavengeBuffers } from './scavenger.ts';

test('short-lived buffers are freed by scavenges, although the heap hardly grows', async () => {
  using _scavenger = scavengeBuffers();
  let scavenges = 0;
  const observer = new PerformanceObserver((list) => {
    for (const { detail } of list.getEntries())
      if ((detail as NodeGCPerformanceDetail).kind === constants.NODE_PERFORMANCE_GC_MINOR) scavenges++;
  });
  observer.observe({ entryTypes: ['gc'] });
  for (let mib = 0; mib < 128; mib++) await sleep(5, Buffer.allocUnsafeSlow(2 ** 20));
  observer.disconnect();
  assert.ok(scavenges >= 4, `128 MiB of buffers caused ${scavenges} scavenges`);
});
