import assert from 'node:assert/strict';
import { stat } from 'node:fs/promises';
import { test } from 'node:test';
import { setImmediate } from 'node:timers/promises';
import { connect } from '../connect.ts';
import { explainFakeTimers } from './process.node.ts';
import { realEnvironment } from './real-environment.ts';

test('a client keeps real time under fake timers', async (context) => {
  const before = realEnvironment.clock.nowMs();
  context.mock.timers.enable();
  context.mock.method(performance, 'now', () => 0);
  const connecting = connect({ endpoints: ['ws://127.0.0.1:1'], timeoutMs: 50 });
  await assert.rejects(connecting, { code: 'DEADLINE_EXCEEDED' });
  assert.ok(realEnvironment.clock.nowMs() > before, 'the clock has advanced');
});

test('a fake process.nextTick, as from Sinon, is named', () => {
  assert.equal(explainFakeTimers(), null);
  const nextTick = Object.assign(Reflect.get(process, 'nextTick'), { clock: {} });
  const advice = explainFakeTimers();
  Reflect.deleteProperty(nextTick, 'clock');
  assert.match(advice ?? '', /process\.nextTick is fake/);
});

test('everyTurn runs between I/O and an immediate that follows it, until it is canceled', async () => {
  let turns = 0;
  const cancel = realEnvironment.timers.everyTurn?.(() => turns++);
  await stat('.');
  const before = turns;
  await setImmediate();
  cancel?.();
  await setImmediate();
  assert.equal(turns, before + 1);
});
