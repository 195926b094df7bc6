import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Cost, type Costs, findSteep } from './growth.ts';

const usual: Cost = { membersMs: 10, clientMs: 10, requests: 10, wallMs: 10 };
const grownTo = (large: Partial<Cost>): Costs => [usual, { ...usual, ...large }];

test('a cost may grow as much as its work', () => {
  assert.deepEqual(findSteep(10, [grownTo({ membersMs: 140, clientMs: 100, requests: 100 })]), []);
  assert.deepEqual(findSteep(10, [grownTo({ membersMs: 160 })]), ['membersMs']);
});

test('each resource is judged on its own, and wall time is not', () => {
  assert.deepEqual(findSteep(1, [grownTo({ clientMs: 20, requests: 100, wallMs: 900 })]), ['clientMs', 'requests']);
});

test('growth below the floor is not named', () => {
  const tiny: Cost = { membersMs: 0.1, clientMs: 0, requests: 0, wallMs: 1 };
  assert.deepEqual(findSteep(1, [[tiny, { membersMs: 0.9, clientMs: 0.5, requests: 1, wallMs: 1 }]]), []);
  assert.deepEqual(findSteep(1, [grownTo({ membersMs: 40, wallMs: 1_000 })]), []);
});

test('growth is named only if it repeats', () => {
  const first = grownTo({ membersMs: 30, clientMs: 30 });
  assert.deepEqual(findSteep(1, [first, grownTo({ clientMs: 30, requests: 30 })]), ['clientMs']);
});
