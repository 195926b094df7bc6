import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

/** A quarter of the growth at which V8 starts a full collection. */
const maxGrowthBytes = 16 * 2 ** 20;
const growthPerSampleBytes = maxGrowthBytes / 4;
const sampleMs = { min: 1, busy: 100, idle: 1_000 };
/** Samples slow down gradually, because a load often resumes after a pause. */
const maxSlowdown = 1.25;

interface Heap {
  bufferBytes(): number;
  scavenge(): void;
}

function v8Heap(): Heap {
  setFlagsFromString('--expose-gc');
  const collect = runInNewContext('gc') as (options: { readonly type: 'minor' }) => void;
  return { bufferBytes: () => getHeapStatistics().external_memory, scavenge: () => collect({ type: 'minor' }) };
}

/**
 * Collects the young generation whenever buffers have grown by `maxGrowthBytes`.
 *
 * V8 schedules a scavenge by the size of young objects, and a buffer of any length is a small object. Under a load of
 * large values, Node.js 26 would free dead buffers only in full collections, which take many times as long.
 */
export function scavengeBuffers(heap: Heap = v8Heap()): Disposable {
  let previousBytes = heap.bufferBytes();
  let lowestBytes = previousBytes;
  let timer: NodeJS.Timeout;
  const sampleAfter = (delayMs: number): void => {
    timer = setTimeout(() => {
      const bytes = heap.bufferBytes();
      // V8 frees buffers in the background, so a later sample finds the result of a scavenge.
      lowestBytes = Math.min(lowestBytes, bytes);
      if (bytes - lowestBytes >= maxGrowthBytes) {
        heap.scavenge();
        lowestBytes = bytes;
      }
      sampleAfter(nextDelayMs(delayMs, bytes - previousBytes));
      previousBytes = bytes;
    }, delayMs).unref();
  };
  sampleAfter(sampleMs.busy);
  return { [Symbol.dispose]: () => clearTimeout(timer) };
}

function nextDelayMs(delayMs: number, grownBytes: number): number {
  const factor = Math.min(maxSlowdown, growthPerSampleBytes / Math.max(1, grownBytes));
  // A load may have begun just before the sample.
  const maxMs = factor < 1 ? sampleMs.busy : sampleMs.idle;
  return Math.max(sampleMs.min, Math.min(delayMs * factor, maxMs));
}
