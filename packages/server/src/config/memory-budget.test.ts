import assert from 'node:assert/strict';
import { test } from 'node:test';
import { memoryBudgets } from '@conclave/member';
import { memoryBudget, memoryBudgetsMib, memoryLimits, stateCapacity } from './memory-budget.ts';

const mib = 2 ** 20;
const machineBytes = 4 * memoryBudgets.max;

test("the budget is the container's limit, within the supported range", () => {
  for (const [containerBytes, expected] of [
    [512 * mib, 512 * mib],
    [1_000_000_000, 1_000_000_000],
    [2 * memoryBudgets.max, memoryBudgets.max],
  ])
    assert.equal(memoryBudget({}, { machineBytes, containerBytes }), expected);
});

test('a container that is smaller than the least budget is refused, but a small machine is not', () => {
  assert.throws(() => memoryBudget({}, { machineBytes, containerBytes: 512_000_000 }), {
    message: 'the memory limit of this container or service is 488 MiB, but a member needs 512 MiB',
  });
  assert.equal(memoryBudget({}, { machineBytes: 470 * mib, containerBytes: 0 }), memoryBudgets.min);
});

test('every way of reporting no limit gives the default, or the memory of a smaller machine', () => {
  // libuv pull request 3753: cgroup v2 gives the largest unsigned number, and v1 the largest signed one in whole pages.
  for (const containerBytes of [undefined, 0, 2 ** 64, 2 ** 63 - 4_096, 2 * machineBytes]) {
    assert.equal(memoryBudget({}, { machineBytes, containerBytes }), memoryBudgets.default);
    assert.equal(memoryBudget({}, { machineBytes: 512 * mib, containerBytes }), 512 * mib);
  }
});

test('this process gets a budget in the supported range', () => {
  const bytes = memoryBudget({});
  assert.ok(bytes >= memoryBudgets.min && bytes <= memoryBudgets.max, `${bytes}`);
});

test("the state's memory follows the container, the budget, the machine and the heap", () => {
  for (const [memoryBudgetMib, containerMib, heapMib, expectedMib] of [
    [undefined, 512, 352, 48],
    [undefined, 2_048, 1_120, 624],
    [undefined, 8_192, 8_000, 2_928],
    [undefined, 0, 4_000, 2_400],
    [1_024, 0, 4_000, 240],
    [memoryBudgetsMib.max, 0, 16_000, 6_000],
  ] as const) {
    const memory = { machineBytes, containerBytes: containerMib * mib };
    const heap = { limitBytes: heapMib * mib, nodeOptions: `--max-old-space-size=${heapMib}` };
    assert.equal(stateCapacity(memoryLimits({ memoryBudgetMib }, memory, heap)), expectedMib * mib);
  }
});

test("the heap's limit leaves out the young generation, which V8 includes", () => {
  const heapMib = (containerMib: number, nodeOptions: string): number =>
    memoryLimits({}, { machineBytes, containerBytes: containerMib * mib }, { limitBytes: 448 * mib, nodeOptions })
      .heapBytes / mib;
  assert.equal(heapMib(512, ''), 256);
  assert.equal(heapMib(0, '--max-old-space-size=4000 --max_old_space_size=300'), 300);
});

test("a configured budget replaces the container's limit", () => {
  for (const memoryBudgetMib of [memoryBudgetsMib.min, memoryBudgetsMib.max])
    assert.equal(memoryBudget({ memoryBudgetMib }, { machineBytes, containerBytes: 512 * mib }), memoryBudgetMib * mib);
});

test('the error for an invalid budget names the value and the range', () => {
  const { max, min } = memoryBudgetsMib;
  for (const memoryBudgetMib of [0, min - 1, max + 1, min + 0.5, Number.NaN]) {
    const message = `the memory budget must be a whole number of MiB from ${min} to ${max}, got ${memoryBudgetMib}`;
    assert.throws(() => memoryBudget({ memoryBudgetMib }), { message });
  }
});

test('a soft limit lowers the heap, as it does for V8, but not below the least that V8 takes', () => {
  const heapMib = (softMib: number): number => {
    const heap = { limitBytes: 4_096 * mib, constrainedBytes: softMib * mib, nodeOptions: '' };
    return memoryLimits({}, { machineBytes, containerBytes: 4_096 * mib }, heap).heapBytes / mib;
  };
  assert.deepEqual([64, 1_024, 4_096].map(heapMib), [256, 512, 2_048]);
});

test('the limit of the process is the lower of its budget and its container', () => {
  const processMib = (containerMib: number): number =>
    memoryLimits({ memoryBudgetMib: 1_024 }, { machineBytes, containerBytes: containerMib * mib }).processBytes / mib;
  assert.deepEqual([0, 768, 2_048].map(processMib), [1_024, 768, 1_024]);
});
