import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Flow } from '@conclave/protocol';
import { AdmissionWorld } from '../../testing/event-loop.ts';
import { admissionLimits } from './limits.ts';
import type { Task, TaskKind } from './scheduler.ts';

const { connectShare, maxOvertimeMs, quantumMs, smallBytes, turnMs } = admissionLimits;
const stepMs = quantumMs / 4;
const largeBytes = smallBytes + 1;

/** A task that has `neededMs` of work. By default it never finishes. */
class Work {
  readonly task: Task;
  doneMs = 0;

  constructor(world: AdmissionWorld, flow: Flow, kind: TaskKind, neededMs = Number.POSITIVE_INFINITY) {
    this.task = world.admission.scheduler.task(flow, kind, () => {
      if (this.doneMs >= neededMs) return false;
      world.work(stepMs);
      this.doneMs += stepMs;
      return this.doneMs < neededMs;
    });
  }
}

function flood(world: AdmissionWorld, client: string, kind: TaskKind = 'input', bytes: number = largeBytes): Work {
  const work = new Work(world, world.flow(client), kind);
  work.task.wake(bytes);
  return work;
}

function assertNear(actual: number, expected: number): void {
  assert.ok(Math.abs(actual - expected) <= expected / 10, `expected about ${expected}, got ${actual}`);
}

test('a task runs inline until the turn has no time left, and continues in the next turns', () => {
  const world = new AdmissionWorld();
  const long = new Work(world, world.flow(), 'input', 3 * turnMs);
  const late = new Work(world, world.flow(), 'input', stepMs);
  long.task.run(largeBytes);
  late.task.run(1);
  assert.deepEqual([long.doneMs, late.doneMs], [turnMs, 0]);
  world.settle();
  assert.deepEqual([long.doneMs, late.doneMs], [3 * turnMs, stepMs]);
});

test('no task runs during a pause, and all continue afterward', () => {
  const world = new AdmissionWorld();
  const [queued, inline] = [
    new Work(world, world.flow(), 'background', stepMs),
    new Work(world, world.flow(), 'input', stepMs),
  ];
  queued.task.wake();
  world.admission.scheduler.pause(100);
  inline.task.run(1);
  world.advance(99);
  assert.deepEqual([queued.doneMs, inline.doneMs], [0, 0]);
  world.advance(2);
  assert.deepEqual([queued.doneMs, inline.doneMs], [stepMs, stepMs]);
});

test('a canceled task leaves the queue, even if its client has another name by then', () => {
  const world = new AdmissionWorld();
  const flow = { ...world.flow('an address') };
  const [canceled, other] = [new Work(world, flow, 'connect', stepMs), new Work(world, flow, 'connect', stepMs)];
  for (const { task } of [canceled, other]) task.wake();
  flow.client = 'a principal';
  canceled.task.cancel();
  world.settle();
  assert.deepEqual([canceled.doneMs, other.doneMs], [0, stepMs]);
});

test('a turn ends on time, and serves a small task ahead of the backlogs of the same client', () => {
  const world = new AdmissionWorld();
  const floods = Array.from({ length: 24 }, () => flood(world, 'a'));
  for (let turn = 0; turn < 10; turn++) {
    const small = new Work(world, world.flow('a'), 'input', stepMs);
    small.task.wake(1);
    const startedMs = world.nowMs;
    world.turn();
    assert.equal(small.doneMs, stepMs);
    assert.ok(world.nowMs - startedMs <= turnMs + quantumMs, `the turn took ${world.nowMs - startedMs} ms`);
  }
  assert.ok(floods.every(({ doneMs }) => doneMs > 0));
});

test('after a long turn of the event loop, only interactive tasks get as much time, up to a limit', () => {
  for (const [elsewhereMs, expectedMs] of [
    [maxOvertimeMs / 2, maxOvertimeMs / 2],
    [10 * maxOvertimeMs, maxOvertimeMs],
  ] as const) {
    const world = new AdmissionWorld();
    const [small, large] = [flood(world, 'a', 'input', 1), flood(world, 'a')];
    world.turn();
    world.work(elsewhereMs);
    world.turn();
    assertNear(small.doneMs, expectedMs);
    assert.ok(large.doneMs <= 2 * turnMs, `the large task got ${large.doneMs} ms`);
  }
});

test('a client with a thousand connections gets no more time than a client with one', () => {
  const world = new AdmissionWorld();
  for (let i = 0; i < 1_000; i++) flood(world, 'a');
  const other = flood(world, 'b');
  world.advance(100);
  assertNear(other.doneMs, 50);
});

test('classes get equal time, however many clients each has', () => {
  const world = new AdmissionWorld();
  for (let i = 0; i < 100; i++) flood(world, `small ${i}`, 'input', 1);
  const others = (['input', 'requests', 'background'] as const).map((kind) => flood(world, kind, kind));
  world.advance(400);
  for (const { doneMs } of others) assertNear(doneMs, 100);
});

test('a class gets no credit for the time that it was idle', () => {
  const world = new AdmissionWorld();
  flood(world, 'a', 'input');
  world.advance(1_000);
  const late = flood(world, 'b', 'requests');
  world.advance(100);
  assertNear(late.doneMs, 50);
});

test('new connections on each port keep to their share, even on an idle member', () => {
  const world = new AdmissionWorld();
  const [clients, peers] = [flood(world, 'a', 'connect'), flood(world, 'a', 'peerConnect')];
  world.advance(2_000);
  assertNear(clients.doneMs, 2_000 * connectShare);
  assertNear(peers.doneMs, (2_000 * connectShare) / 2);
});

test('a task that is started from its own step runs again afterward, and never within itself', () => {
  const world = new AdmissionWorld();
  const calls: string[] = [];
  const task: Task = world.admission.scheduler.task(world.flow(), 'input', () => {
    if (calls.push('begin') === 1) task.run(1);
    calls.push('end');
    return false;
  });
  task.run(1);
  world.settle();
  assert.deepEqual(calls, ['begin', 'end', 'begin', 'end']);
});

test('inTurn settles with the result or the exception of its work', async () => {
  const world = new AdmissionWorld();
  const { scheduler } = world.admission;
  const failing = scheduler.inTurn(world.flow(), 1, () => JSON.parse('{'));
  const working = scheduler.inTurn(world.flow(), 1, () => 7);
  world.settle();
  await assert.rejects(failing, SyntaxError);
  assert.equal(await working, 7);
});

test('a busy client gets all the time that a light neighbor leaves', () => {
  const world = new AdmissionWorld();
  const busy = flood(world, 'a');
  for (let i = 0; i < 40; i++) {
    const neighbor = new Work(world, world.flow('b'), 'input', stepMs);
    neighbor.task.run(1);
    world.advance(50);
    assert.equal(neighbor.doneMs, stepMs);
  }
  assert.ok(busy.doneMs > 0.99 * world.nowMs, `it got ${busy.doneMs} of ${world.nowMs} ms`);
});
