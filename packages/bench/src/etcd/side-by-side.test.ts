import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { CannotRunError } from '../harness/machine.ts';
import { checkPackages, compareWithEtcd, selectWorkloads } from './side-by-side.ts';
import { sizeComparisons } from './sizes.ts';

test('a quick run opens with the random locks, and adds only the idle members and the sizes', () => {
  const opening = ['locks at 10/s', 'locks at 100/s', 'locks at 400/s', 'idle'];
  assert.deepEqual(selectWorkloads({ quick: true, only: '' }), [...opening, ...sizeComparisons]);
  assert.deepEqual(selectWorkloads({ quick: false, only: 'idle|locks' }), opening);
});

test('an unknown --only value is rejected up front with the valid names', async () => {
  const progress = (text: string): void => assert.fail(`unexpected progress: ${text}`);
  await assert.rejects(
    compareWithEtcd({ quick: true, only: 'nothing', etcd: 'etcd', directory: tmpdir(), progress }),
    (error) =>
      error instanceof CannotRunError &&
      /--only nothing matches none of: locks at 10\/s; .*; large state$/.test(error.message),
  );
});

test('the error lists missing packages and the install command', () => {
  assert.throws(
    () => checkPackages('/opt/etcd', (file) => file === '/opt/etcd'),
    (error) =>
      error instanceof CannotRunError &&
      error.message ===
        'missing Debian packages: golang-go, golang-etcd-server-dev (apt-get install golang-go golang-etcd-server-dev)',
  );
  assert.throws(() => checkPackages('/opt/etcd', () => false), /\/opt\/etcd does not exist: .* --etcd/);
  checkPackages('/opt/etcd', () => true);
});
