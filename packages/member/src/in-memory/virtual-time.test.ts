import assert from 'node:assert/strict';
import { test } from 'node:test';
import { VirtualTime } from './virtual-time.ts';

const host = {
  clock: { nowMs: () => performance.now(), wallMs: () => Date.now() },
  timers: { soon: (run: () => void) => void setImmediate(run), after: () => assert.fail('virtual time sets no timer') },
};

test('virtual time fails when it reaches limitMs', async () => {
  const error = await new Promise<Error>((fail) => {
    const virtualTime = new VirtualTime({
      host,
      seed: 1,
      time: 'virtual',
      tick: null,
      limitMs: 1_000,
      wallMs: 0,
      fail,
    });
    const reschedule = (): void => void virtualTime.scheduler.after(100, reschedule);
    reschedule();
  });
  assert.match(error.message, /has run for 1000 ms of virtual time \(limitMs\)/);
});
