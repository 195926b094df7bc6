import assert from 'node:assert/strict';
import { tmpdir } from 'node:os';
import { test } from 'node:test';
import { CannotRunError } from '../harness/machine.ts';
import { checkPackages, compareWithEtcd } from './side-by-side.ts';

test('an unknown --only value is rejected up front with the valid names', async () => {
  const progress = (text: string): void => assert.fail(`unexpected progress: ${text}`);
  await assert.rejects(
    compareWithEtcd({ quick: true, only: 'large state', etcd: 'etcd', directory: tmpdir(), progress }),
    (error) =>
      error instanceof CannotRunError &&
      /--only large state matches none of: put, 1 outstanding; .*; failover$/.test(error.message),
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
