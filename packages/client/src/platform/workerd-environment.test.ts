// Covers what a run on workerd does not reveal. For that run, see e2e/src/packaging/runtimes.test.ts.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { SleepDetector } from '../session/sleep-detector.ts';
import { realEnvironment as base } from './real-environment.ts';
import { realEnvironment } from './workerd-environment.ts';

test('clients do not share a sleep detector, whose timer would belong to one request', () => {
  assert.notEqual(SleepDetector.of({ ...realEnvironment }), SleepDetector.of({ ...realEnvironment }));
});

test('a timer for a fraction of a millisecond advances a clock that counts whole ones', (context) => {
  const { mock } = context.mock.method(base.timers, 'after');
  realEnvironment.timers.after(0.25, () => {})();
  assert.equal(mock.calls[0]?.arguments[0], 1);
});
