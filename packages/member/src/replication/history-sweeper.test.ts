import assert from 'node:assert/strict';
import { test } from 'node:test';
import { stubContext } from '../../testing/stubs.ts';
import { HistorySweeper } from './history-sweeper.ts';

test('sweeping keeps up with 10,000 changes per turn, even if checkpoints are slow', () => {
  let swept = 0;
  const machine = {
    compacted: 1,
    versionsWritten: 0,
    sweep: (maxVersions: number) => {
      const removed = Math.min(maxVersions, machine.versionsWritten - swept);
      swept += removed;
      return { removed, done: removed < maxVersions };
    },
  };
  const due: (() => void)[] = [];
  const context = stubContext({ machine });
  const timers = { ...context.timers, soon: (run: () => void) => void due.push(run) };
  const sweeper = new HistorySweeper(
    { ...context, timers },
    () => {},
    () => {},
  );
  for (let turn = 1; turn <= 200; turn++) {
    machine.versionsWritten += 10_000;
    due.shift()?.();
    if (turn % 10 === 0) sweeper.checkpointed();
    assert.ok(machine.versionsWritten - swept <= 100_000, `only ${swept} versions were swept in ${turn} turns`);
  }
});

test('a large delete does not make the next turn of sweeping long', () => {
  let nowMs = 0;
  const sweep = (maxVersions: number) => {
    nowMs += maxVersions / 100;
    return { removed: maxVersions, done: false };
  };
  const machine = { compacted: 1, versionsWritten: 0, sweep };
  const due: (() => void)[] = [];
  const context = stubContext({ machine });
  const timers = { ...context.timers, soon: (run: () => void) => void due.push(run) };
  const sweeper = new HistorySweeper(
    { ...context, clock: { ...context.clock, nowMs: () => nowMs }, timers },
    () => {},
    () => {},
  );
  sweeper.checkpointed();
  machine.versionsWritten += 100_000;
  due.shift()?.();
  assert.ok(nowMs < 100, `the turn took ${nowMs} ms of virtual time`);
});
