import assert from 'node:assert/strict';
import { test } from 'node:test';
import { Mutation, Writer } from '../mutation.ts';
import { bounds } from '../settings.ts';
import { WriteWindow } from './write-window.ts';

const megabyte = new Uint8Array(1_000_000);

function write(writer: Writer, bytes: number, steps = 0): Mutation {
  const operation = megabyte.subarray(0, bytes);
  const intent = { identity: { by: 'none' }, author: null, reason: null, client: null, operation } as const;
  return new Mutation(intent, { from: 'client', writer, settle: () => {} }, Number.POSITIVE_INFINITY, steps);
}

/** Submits 2,000 writes, and returns those that went ahead. */
function flood(window: WriteWindow, writer: Writer, bytes: number, steps = 0): Mutation[] {
  return Array.from({ length: 2_000 }, () => write(writer, bytes, steps)).filter((one) => window.enter(writer, one));
}

test('the window holds many small writes, but few large values and few long transactions', () => {
  const admitted = (bytes: number, steps = 0): number => flood(new WriteWindow(), new Writer(), bytes, steps).length;
  assert.deepEqual([admitted(100), admitted(1_000_000), admitted(20_000, 1_000)], [964, 3, 3]);
});

test('a small write of another connection does not wait for a flood, and a large one waits for one turn', () => {
  const [window, flooding, other] = [new WriteWindow(), new Writer(), new Writer()];
  const inFlight = flood(window, flooding, 1_000_000);
  for (let at = 0; at < 2 * bounds.maxExpressWrites; at++) {
    const small = write(other, 100);
    assert.equal(window.enter(other, small), true);
    window.leave(other, small);
  }
  const large = write(other, 100_000);
  assert.deepEqual([window.enter(other, large), window.canAdmit], [false, false]);
  for (const one of inFlight) window.leave(flooding, one);
  assert.equal(window.admit().includes(large), true);
});

test('express places are limited, however many connections write', () => {
  const window = new WriteWindow();
  flood(window, new Writer(), 1_000_000);
  const writers = Array.from({ length: 10_000 }, () => new Writer());
  assert.equal(writers.filter((one) => window.enter(one, write(one, 100))).length, bounds.maxExpressWrites);
});
