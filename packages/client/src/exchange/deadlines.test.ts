import assert from 'node:assert/strict';
import { test } from 'node:test';
import { realEnvironment } from '../connect.ts';
import { Deadlines } from './deadlines.ts';
import { Lane } from './lane.ts';
import { Request } from './request.ts';

/** A clock with one timer at a time, set by hand. */
class Hand {
  nowMs = 0;
  set = 0;
  timer: { readonly atMs: number; readonly run: () => void } | null = null;
  readonly deadlines = new Deadlines({
    ...realEnvironment,
    clock: { nowMs: () => this.nowMs, wallMs: () => 0 },
    timers: {
      after: (delayMs, run) => {
        assert.equal(this.timer, null, 'one timer is enough');
        this.set++;
        this.timer = { atMs: this.nowMs + delayMs, run };
        return () => {
          this.timer = null;
        };
      },
      soon: (run) => run(),
    },
  });

  ask(what: string, deadlineMs: number, failed: string[] = []): Request {
    const message = (id: number) => ({ type: 'keepalive', id, leases: [], holds: [] }) as const;
    const spec = { what, lane: new Lane(), changes: false, repeatable: true, bytes: 1, message };
    const request = new Request(
      spec,
      deadlineMs,
      () => {},
      () => failed.push(what),
      this.deadlines,
    );
    this.deadlines.add(request);
    return request;
  }

  /** The timer that is set rings. */
  ring(): void {
    const { timer } = this;
    assert.ok(timer !== null);
    this.timer = null;
    this.nowMs = timer.atMs;
    timer.run();
  }
}

test('each request fails at its own deadline, whatever the order in which they came', () => {
  const hand = new Hand();
  const failed: string[] = [];
  for (const [what, deadlineMs] of Object.entries({ late: 300, soon: 100, same: 100, between: 200 })) {
    hand.ask(what, deadlineMs, failed);
  }
  hand.ask('for ever', Number.POSITIVE_INFINITY, failed);
  const seen: [number, string][] = [];
  while (hand.timer !== null) {
    hand.ring();
    seen.push([hand.nowMs, failed.splice(0).join()]);
  }
  assert.deepEqual(seen, [
    [100, 'soon,same'],
    [200, 'between'],
    [300, 'late'],
  ]);
});

test('a thousand requests at a time set one timer, and none is left when all are answered', () => {
  const hand = new Hand();
  const requests = Array.from({ length: 1_000 }, (_, at) => hand.ask('one', 30_000 + at));
  assert.equal(hand.set, 1);
  for (const request of requests) request.fail(new Error('done'));
  assert.equal(hand.timer, null);
});

test('whoever is answered leaves all others their deadlines, in whatever order they go', () => {
  const hand = new Hand();
  const failed: string[] = [];
  const [first, , third] = ['first', 'second', 'third', 'fourth'].map((what) => hand.ask(what, 100, failed));
  first?.fail(new Error('done'));
  third?.fail(new Error('done'));
  hand.ring();
  assert.deepEqual(failed.toSorted(), ['first', 'fourth', 'second', 'third']);
  assert.equal(hand.timer, null);
});

test('when the last one is answered no timer is left, whoever came first', () => {
  const hand = new Hand();
  const [first, second, third] = ['first', 'second', 'third'].map((what) => hand.ask(what, 100));
  for (const one of [first, third, second]) one?.fail(new Error('done'));
  assert.equal(hand.timer, null);
});
