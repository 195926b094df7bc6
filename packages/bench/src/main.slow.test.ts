import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { test } from 'node:test';
import { scriptArguments } from '@conclave/harness/processes/script';

const main = scriptArguments(join(import.meta.dirname, 'main.process.ts'));

for (const args of [[], ['scale'], ['scaling', 'twice'], ['scaling', '--seconds', '0'], ['etcd', '--fast']]) {
  test(`bench ${args.join(' ')}: prints the usage and exits with 2`, () => {
    const { status, stderr, stdout } = spawnSync(process.execPath, [...main, ...args], { encoding: 'utf8' });
    assert.equal(status, 2);
    assert.match(stderr, /usage: npm run bench -- compaction/);
    assert.equal(stdout, '');
  });
}

test('bench --help prints the usage and exits with 0', () => {
  const { status, stderr, stdout } = spawnSync(process.execPath, [...main, '--help'], { encoding: 'utf8' });
  assert.deepEqual({ status, stderr }, { status: 0, stderr: '' });
  assert.match(stdout, /^usage: npm run bench -- compaction/);
});
