import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/formats';
import type { ErrorBody } from '@conclave/protocol';
import { realEnvironment } from '../platform/real-environment.ts';
import { DeadlineTimer, OutgoingRequest, RequestQueue, type RequestSpec } from './request.ts';

function createRequest(
  overrides: Partial<RequestSpec>,
  atMs = Number.POSITIVE_INFINITY,
  timer = new DeadlineTimer(realEnvironment),
): OutgoingRequest {
  const spec: RequestSpec = {
    label: 'put',
    queue: new RequestQueue(),
    bytes: 1,
    mutates: true,
    retry: true,
    resultType: 'put',
    toMessage: () => assert.fail('these tests send nothing'),
    ...overrides,
  };
  const request = new OutgoingRequest(spec, { atMs }, timer);
  request.promise.catch(() => {});
  return request;
}

/** Returns the error of a write that was sent `attempts` times and got a response only to the last attempt. */
async function errorAfter(attempts: number, code: ErrorBody['code']): Promise<unknown> {
  const request = createRequest({});
  for (let id = 1; id <= attempts; id++) request.markSent(id, 0);
  request.reject({ code, message: 'rejected', outcome: 'not-applied', details: {} });
  return request.promise.catch((error: unknown) => error);
}

test('LIMIT_EXCEEDED has an unknown outcome if an earlier attempt got no response', async () => {
  const once = await errorAfter(1, 'LIMIT_EXCEEDED');
  assert.ok(ConclaveError.is(once, 'LIMIT_EXCEEDED'), String(once));
  assert.equal(once.outcome, 'not-applied');
  const twice = await errorAfter(2, 'LIMIT_EXCEEDED');
  assert.ok(ConclaveError.is(twice, 'LIMIT_EXCEEDED'), String(twice));
  assert.equal(twice.outcome, 'unknown');
});

test('an error recorded by the state machine covers all attempts', async () => {
  const error = await errorAfter(2, 'NOT_FOUND');
  assert.ok(ConclaveError.is(error, 'NOT_FOUND'), String(error));
  assert.equal(error.outcome, 'not-applied');
});

test('resends go first and are not blocked by a full session window', () => {
  const queue = new RequestQueue(({ isResend }) => isResend);
  const fresh = createRequest({ queue, label: 'fresh' });
  const rejected = createRequest({ queue, label: 'rejected' });
  const lost = createRequest({ queue, label: 'lost' });
  rejected.markSent(1, 0);
  lost.markSent(2, 0);
  for (const request of [fresh, rejected]) queue.add(request);
  queue.prepend([lost]);
  assert.deepEqual([queue.length, queue.bytes], [3, 3]);
  assert.deepEqual(
    queue.toArray().map(({ spec }) => spec.label),
    ['lost', 'rejected', 'fresh'],
  );
  for (const expected of [lost, rejected]) {
    assert.equal(queue.next, expected);
    queue.remove(expected);
  }
  assert.equal(queue.next, null);
  queue.remove(fresh);
  assert.deepEqual([queue.length, queue.bytes], [0, 0]);
});

/** A manual clock that allows one timer at a time. */
class ManualClock {
  nowMs = 0;
  timersStarted = 0;
  timer: { readonly atMs: number; readonly run: () => void } | null = null;
  readonly deadlines = new DeadlineTimer({
    ...realEnvironment,
    clock: { nowMs: () => this.nowMs, wallMs: () => 0 },
    timers: {
      after: (delayMs, run) => {
        assert.equal(this.timer, null, 'one timer is enough');
        this.timersStarted++;
        this.timer = { atMs: this.nowMs + delayMs, run };
        return () => {
          this.timer = null;
        };
      },
      soon: (run) => run(),
    },
  });

  add(label: string, atMs: number, settled: string[] = []): OutgoingRequest {
    const request = createRequest({ label }, atMs, this.deadlines);
    request.onSettled = () => void settled.push(label);
    return request;
  }

  /** Advances the clock to the timer and runs it. */
  fire(): void {
    const { timer } = this;
    assert.ok(timer !== null);
    this.timer = null;
    this.nowMs = timer.atMs;
    timer.run();
  }
}

test('each request times out at its own deadline, regardless of submission order', () => {
  const clock = new ManualClock();
  const failed: string[] = [];
  for (const [label, deadlineMs] of Object.entries({ late: 300, soon: 100, same: 100, between: 200 })) {
    clock.add(label, deadlineMs, failed);
  }
  clock.add('unlimited', Number.POSITIVE_INFINITY, failed);
  const seen: [number, string][] = [];
  while (clock.timer !== null) {
    clock.fire();
    seen.push([clock.nowMs, failed.splice(0).join()]);
  }
  assert.deepEqual(seen, [
    [100, 'soon,same'],
    [200, 'between'],
    [300, 'late'],
  ]);
});

test('1,000 concurrent requests share one timer, which stops when all have settled', () => {
  const clock = new ManualClock();
  const requests = Array.from({ length: 1_000 }, (_, i) => clock.add('one', 30_000 + i));
  assert.equal(clock.timersStarted, 1);
  for (const request of requests) request.fail(new Error('done'));
  assert.equal(clock.timer, null);
});

test('settling a request does not affect the deadlines of the others', () => {
  const clock = new ManualClock();
  const failed: string[] = [];
  const [first, , third] = ['first', 'second', 'third', 'fourth'].map((label) => clock.add(label, 100, failed));
  first?.fail(new Error('done'));
  third?.fail(new Error('done'));
  clock.fire();
  assert.deepEqual(failed.toSorted(), ['first', 'fourth', 'second', 'third']);
  assert.equal(clock.timer, null);
});

test('the timer stops when requests settle out of order', () => {
  const clock = new ManualClock();
  const [first, second, third] = ['first', 'second', 'third'].map((label) => clock.add(label, 100));
  for (const pending of [first, third, second]) pending?.fail(new Error('done'));
  assert.equal(clock.timer, null);
});
