import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ProtocolError } from '@conclave/protocol';
import { disabledThrottle } from '../../testing/stubs.ts';
import type { Throttle } from '../admission/throttle.ts';
import type { ClientSocket, Timers } from '../environment.ts';
import { bounds } from '../settings.ts';
import { Outbox } from './outbox.ts';
import { OutboxFlusher } from './outbox-flusher.ts';
import { type Progress, RequestScheduler, type ScheduledRequest } from './request-scheduler.ts';

const stepMs = 0.5;
const megabyte = 1_048_576;

/** A virtual clock that moves while requests work. */
class World {
  nowMs = 0;
  turns = 0;
  readonly scheduler: RequestScheduler;
  readonly #throttle: Throttle;
  readonly #flusher: OutboxFlusher;
  #soon: (() => void)[] = [];
  #timers: (() => void)[] = [];
  #connections = 0;

  constructor() {
    const timers: Timers = {
      after: (_, run) => {
        this.#timers.push(run);
        return () => {};
      },
      soon: (run) => this.#soon.push(run),
    };
    const clock = { nowMs: () => this.nowMs, wallMs: () => 0 };
    this.#throttle = disabledThrottle();
    this.#flusher = new OutboxFlusher(clock, timers);
    this.scheduler = new RequestScheduler(clock, timers, this.#flusher);
  }

  /** A connection whose socket holds `unsent.bytes`. */
  outbox(unsent: { bytes: number } = { bytes: 0 }, host = 'a'): Outbox {
    const socket: ClientSocket = {
      send: () => {},
      get bufferedBytes() {
        return unsent.bytes;
      },
      pause: () => {},
      resume: () => {},
      close: () => {},
    };
    return new Outbox(
      { flusher: this.#flusher, throttle: this.#throttle },
      { socket, client: { client: host, connection: ++this.#connections }, onOverflow: () => {} },
    );
  }

  /** Runs one turn of the event loop. */
  turn(): void {
    this.turns++;
    for (const run of this.#soon.splice(0)) run();
  }

  /** Runs turns until no work is scheduled. */
  settle(): void {
    while (this.#soon.length > 0) this.turn();
  }

  fireTimers(): void {
    for (const run of this.#timers.splice(0)) run();
    this.settle();
  }
}

class Work implements ScheduledRequest {
  readonly outbox: Outbox;
  readonly deadlineMs: number;
  readonly #world: World;
  readonly #responseBytes: number;
  #steps: number;
  doneInTurn: number | null = null;
  error: ProtocolError | null = null;
  begun = false;

  constructor(world: World, outbox: Outbox, steps: number, responseBytes = megabyte, deadlineMs = 1e9) {
    this.#world = world;
    this.outbox = outbox;
    this.#steps = steps;
    this.#responseBytes = responseBytes;
    this.deadlineMs = deadlineMs;
  }

  run(hasTime: () => boolean): Progress {
    if (!this.begun && !this.outbox.hasRoom(this.#responseBytes)) return 'blocked';
    if (!this.begun) this.outbox.reserve(this.#responseBytes);
    this.begun = true;
    do {
      this.#world.nowMs += stepMs;
      if (--this.#steps > 0) continue;
      this.doneInTurn = this.#world.turns;
      return 'done';
    } while (hasTime());
    return 'unfinished';
  }

  reject(error: ProtocolError): void {
    this.error = error;
  }
}

test('a turn ends after its time slice, and the next turn serves a small request from another client', () => {
  const world = new World();
  const large = Array.from({ length: 20 }, () => new Work(world, world.outbox(), 100));
  for (const request of large) world.scheduler.submit(request, 'large');
  world.turn();
  assert.equal(world.nowMs, bounds.responseSliceMs);
  const small = new Work(world, world.outbox(), 1, 100);
  world.scheduler.submit(small, 'small');
  world.turn();
  assert.equal(small.doneInTurn, world.turns);
  world.settle();
  assert.equal(
    large.every(({ doneInTurn }) => doneInTurn !== null),
    true,
  );
});

test('a client with a hundred large requests does not delay a client with a single request', () => {
  const world = new World();
  const greedy = world.outbox();
  for (let i = 0; i < 100; i++) world.scheduler.submit(new Work(world, greedy, 40, 1), 'large');
  const other = new Work(world, world.outbox(), 40);
  world.scheduler.submit(other, 'large');
  world.settle();
  const alone = (40 * stepMs) / bounds.responseSliceMs;
  assert.equal(other.doneInTurn !== null && other.doneInTurn <= 2 * alone, true, `in turn ${other.doneInTurn}`);
});

test('a stream of small requests does not starve a large one', () => {
  const world = new World();
  const large = new Work(world, world.outbox(), 5);
  world.scheduler.submit(large, 'large');
  const busy = world.outbox();
  for (let i = 0; i < 1_000; i++) world.scheduler.submit(new Work(world, busy, 1, 1), 'small');
  for (let i = 0; i < 5; i++) world.turn();
  assert.equal(large.doneInTurn, 5);
});

test('the requests of a client that does not read wait until it has room', () => {
  const world = new World();
  const unsent = { bytes: 2 * megabyte };
  const request = new Work(world, world.outbox(unsent), 1);
  world.scheduler.submit(request, 'large');
  world.settle();
  world.fireTimers();
  assert.equal(request.begun, false);
  unsent.bytes = 0;
  world.fireTimers();
  assert.equal(request.doneInTurn !== null, true);
});

test('unread responses are bounded across all connections, and another host still has room', () => {
  const world = new World();
  const requests = Array.from({ length: 1_000 }, () => new Work(world, world.outbox(), 1));
  for (const request of requests) world.scheduler.submit(request, 'large');
  world.settle();
  const made = requests.filter(({ begun }) => begun).length;
  assert.equal(made * megabyte <= bounds.maxUnsentBytes && made > 100, true, `${made} responses`);
  const other = new Work(world, world.outbox({ bytes: 0 }, 'b'), 1);
  const small = new Work(world, world.outbox(), 1, 1_000);
  world.scheduler.submit(other, 'large');
  world.scheduler.submit(small, 'small');
  world.settle();
  assert.equal(other.begun && small.begun, true);
});

test('large commands in flight are limited, and the next starts when one completes', () => {
  const world = new World();
  const commands = Array.from({ length: 10 }, () => new Work(world, world.outbox(), 1));
  const begun = (): number => commands.filter((command) => command.begun).length;
  for (const command of commands) world.scheduler.submit(command, 'command');
  world.settle();
  assert.equal(begun(), bounds.maxLargeCommands);
  world.scheduler.commandEnded();
  world.settle();
  assert.equal(begun(), bounds.maxLargeCommands + 1);
});

test('a request ends at its deadline, when its connection closes, or when the member stops', () => {
  const world = new World();
  const [stuck, gone] = [world.outbox({ bytes: 1e9 }), world.outbox({ bytes: 1e9 })];
  const early = new Work(world, stuck, 1, megabyte, 100);
  const late = new Work(world, stuck, 1, megabyte, 1_000);
  const left = new Work(world, gone, 1, megabyte, 100);
  for (const request of [early, late, left]) world.scheduler.submit(request, 'large');
  world.settle();
  world.scheduler.connectionClosed(gone);
  world.scheduler.sweep(100);
  assert.deepEqual([early.error?.code, late.error, left.error], ['DEADLINE_EXCEEDED', null, null]);
  world.scheduler.stop();
  assert.equal(late.error?.code, 'UNAVAILABLE');
});
