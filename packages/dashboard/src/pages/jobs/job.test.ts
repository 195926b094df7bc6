import assert from 'node:assert/strict';
import { test } from 'node:test';
import { wholeJobKey } from '@conclave/client/internal';
import { parseJobKey } from './job.ts';

test('job keys round-trip, and other keys are not taken for jobs', () => {
  const id = { namespace: 'shop/', kind: 'once', name: 'jobs/cron/100% ü' } as const;
  assert.deepEqual(parseJobKey(wholeJobKey(id)), id);
  for (const key of ['jobs/cron/', 'jobs/cron/%', 'jobs/cron/a b', 'jobs/cron/a/b', 'jobs/runs/a']) {
    assert.equal(parseJobKey(key), null, key);
  }
});

test('a name that members would refuse as a key or as a lock is no job', () => {
  const longest = 'ü/jobs/cron/'.padEnd(1_023, 'a');
  assert.equal(parseJobKey(longest)?.namespace, 'ü/');
  assert.equal(parseJobKey(`${longest}a`), null);
  assert.equal(parseJobKey('\0jobs/cron/a'), null);
});
