import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { LockInfo } from '@conclave/client/admin';
import { buildWaitGraph } from './wait-graph.ts';

function lock(
  name: string,
  holders: readonly number[],
  queue: readonly number[],
  delayMs: number | null = null,
): LockInfo {
  const request = {
    sequence: 1,
    owner: null,
    process: null,
    mode: 'exclusive',
    count: 1,
    priority: 0,
    since: new Date(0),
  } as const;
  return {
    kind: 'lock',
    name,
    nameBytes: new TextEncoder().encode(name),
    permits: null,
    holding: holders.length,
    holders: holders.map((session) => ({ ...request, session, fence: 1, delayMs })),
    waiting: queue.length,
    queue: queue.map((session) => ({ ...request, session })),
    past: [],
  };
}

test('sessions are placed after their blockers and sorted by how many they block', () => {
  const { edges, nodes } = buildWaitGraph([lock('a', [1], [2, 3]), lock('b', [2], [4]), lock('c', [1], [2])]);
  assert.deepEqual(nodes, [
    { session: 1, column: 0, row: 0, blocks: 3, isInCycle: false },
    { session: 2, column: 1, row: 0, blocks: 1, isInCycle: false },
    { session: 3, column: 1, row: 1, blocks: 0, isInCycle: false },
    { session: 4, column: 2, row: 0, blocks: 0, isInCycle: false },
  ]);
  assert.deepEqual(edges, [
    { from: 2, to: 1, locks: ['a', 'c'] },
    { from: 3, to: 1, locks: ['a'] },
    { from: 4, to: 2, locks: ['b'] },
  ]);
});

test('a session that waits on a cycle is not part of it', () => {
  const { nodes } = buildWaitGraph([lock('a', [1], [2]), lock('b', [2], [1, 3])]);
  const cycle = nodes.filter(({ isInCycle }) => isInCycle).map(({ session }) => session);
  assert.deepEqual(cycle, [1, 2]);
  const outside = nodes.find(({ session }) => session === 3);
  assert.deepEqual([outside?.blocks, outside?.column], [0, 1]);
});

test('uncontended locks and delayed releases add no edges', () => {
  assert.deepEqual(buildWaitGraph([lock('a', [1], []), lock('b', [1], [2], 5_000)]), { nodes: [], edges: [] });
});
