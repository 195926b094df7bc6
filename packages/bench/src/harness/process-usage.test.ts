import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseSyncCount } from './process-usage.ts';

test('sync calls are summed from strace rows with and without errors', () => {
  const summary = [
    '% time     seconds  usecs/call     calls    errors syscall',
    '------ ----------- ----------- --------- --------- ----------------',
    ' 94.37    2.822758         521      5412       250 fsync',
    '  1.09    0.032492          57       570           fdatasync',
    '------ ----------- ----------- --------- --------- ----------------',
    '100.00    2.855250         477      5982       250 total',
  ].join('\n');
  assert.equal(parseSyncCount(summary), 5_982);
});

test('the count is null if strace cannot attach', () => {
  assert.equal(parseSyncCount('strace: attach: ptrace(PTRACE_SEIZE, 1): Operation not permitted\n'), null);
});
