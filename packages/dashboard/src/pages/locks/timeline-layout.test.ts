import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Bar, layOut, maxLanes, maxTracks } from './timeline-layout.ts';

function bar(process: string, fromMs: number, toMs: number): Bar {
  return { session: 1, owner: null, process, fromMs, grantedMs: null, toMs, end: 'gave-up' };
}

test('each process has a lane, in which only overlapping requests need another track', () => {
  const { fromMs, lanes, toMs } = layOut([bar('b', 5, 9), bar('a', 1, 4), bar('a', 4, 6), bar('a', 3, 5)]);
  const starts = lanes.map(({ tracks }) => tracks.map((track) => track.map((each) => each.fromMs)));
  assert.deepEqual({ fromMs, toMs, starts }, { fromMs: 1, toMs: 9, starts: [[[1, 4], [3]], [[5]]] });
});

test('a long queue is cut to the bounds, and the rest is counted', () => {
  const { lanes, omitted } = layOut(Array.from({ length: 1_000 }, (_, index) => bar(`web-${index % 50}`, 0, 1)));
  assert.deepEqual([lanes.length, omitted], [maxLanes, 1_000 - maxLanes * maxTracks]);
});
