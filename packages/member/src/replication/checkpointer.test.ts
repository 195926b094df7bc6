import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Configuration, Index } from '@conclave/core';
import { MachineMember } from '@conclave/state-machine/testing/member.ts';
import { compact, put } from '@conclave/state-machine/testing/operations.ts';
import { idleDriver, stub, stubContext } from '../../testing/stubs.ts';
import { Checkpointer } from './checkpointer.ts';
import type { DiskMonitor } from './disk-monitor.ts';

test('no sweep reads the state store while a snapshot replaces it', async ({ mock }) => {
  const member = new MachineMember();
  member.do(compact(member.do(put('key', 'value')).revision));
  const sweep = mock.method(member.machine, 'sweep');
  const turns: (() => void)[] = [];
  const position = { index: 0 as Index };
  const context = stubContext({
    machine: member.machine,
    raft: { configurationAt: () => stub<Configuration>({}) },
    store: { state: { checkpointed: { position }, checkpoint: async () => void position.index++ } },
    timers: { after: () => () => {}, soon: (run) => turns.push(run) },
  });
  const checkpointer = new Checkpointer(context, idleDriver, stub<DiskMonitor>({}));

  await checkpointer.flushUpTo(1 as Index);
  await checkpointer.suspend();
  turns.shift()!();
  assert.equal(sweep.mock.callCount(), 0);

  checkpointer.resume();
  await checkpointer.flushUpTo(2 as Index);
  turns.shift()!();
  assert.equal(sweep.mock.callCount(), 1);
});
