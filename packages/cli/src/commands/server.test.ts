import assert from 'node:assert/strict';
import { test } from 'node:test';
import { standardError } from '@conclave/server/standard-error';
import { exitCode } from '../exit.ts';
import { guardShutdown } from './server.ts';

const never = new Promise<void>(() => {});

test('the process exits if shutdown times out or fails', async (context) => {
  context.mock.method(standardError, 'write', () => {});
  // The shutdown timer is unref'd, so keep the event loop alive.
  const alive = setInterval(() => {}, 1_000);
  const late = new Promise<number>((resolve) => {
    guardShutdown(never, resolve, 5);
  });
  assert.equal(await late, exitCode.unavailable);
  const failed = new Promise<number>((resolve) => {
    guardShutdown(Promise.reject(new Error('disk')), resolve);
  });
  assert.equal(await failed, exitCode.negative);
  clearInterval(alive);
});

test('a clean shutdown does not force an exit', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const codes: number[] = [];
  const stopped = Promise.resolve();
  guardShutdown(stopped, (code) => codes.push(code), 5);
  await stopped;
  context.mock.timers.tick(10);
  assert.deepEqual(codes, []);
});
