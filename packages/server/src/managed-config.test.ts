import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { ReviewRequest } from '@conclave/member';
import { StorageError } from '@conclave/storage';
import { pino } from 'pino';
import { ManagedConfig } from './managed-config.ts';
import { clock, timers } from './system-time.ts';

test('a review passes the damage that it finds on to the member', async () => {
  const config = new ManagedConfig({
    clock,
    timers,
    log: pino({ level: 'silent' }),
    member: () => assert.fail('a review needs no member'),
    memoryBudgetBytes: 1_073_741_824,
    measureSpareBytes: () => 0,
  });
  const damage = new StorageError('corrupt', 'The state is damaged');
  const request = { stored: [], writes: [], inTurn: async () => Promise.reject(damage) };
  await assert.rejects(config.review(request as unknown as ReviewRequest), damage);
});
