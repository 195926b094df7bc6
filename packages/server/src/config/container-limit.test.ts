import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findContainerLimit } from './memory-budget.ts';

const mib = 2 ** 20;

function limitMib(reportedMib: number, cgroups: string, files: Readonly<Record<string, number | 'max'>>): number {
  const read = (path: string): string => {
    const value = files[path.replace('/sys/fs/cgroup/', '')] ?? '';
    return path === '/proc/self/cgroup' ? cgroups : `${typeof value === 'number' ? value * mib : value}\n`;
  };
  return findContainerLimit(reportedMib * mib, read) / mib;
}

test('a reservation in cgroup v1 is no limit', () => {
  for (const folder of ['memory/docker/a', 'memory']) {
    const files = { [`${folder}/memory.soft_limit_in_bytes`]: 256, [`${folder}/memory.limit_in_bytes`]: 2_048 };
    assert.equal(limitMib(256, '5:cpu:/\n4:memory:/docker/a\n0::/\n', files), 2_048);
  }
});

test('memory.high of cgroup v2 counts, but never keeps a member from starting', () => {
  for (const [high, max, expected] of [
    [256, 'max', 512],
    [460, 512, 512],
    [1_024, 2_048, 1_024],
    [200, 256, 256],
  ] as const)
    assert.equal(
      limitMib(high, '0::/a.service\n', { 'a.service/memory.high': high, 'a.service/memory.max': max }),
      expected,
    );
});

test('any other limit is as Node.js reports it', () => {
  assert.equal(limitMib(256, '0::/\n', { '/memory.high': 'max', '/memory.max': 256 }), 256);
  assert.equal(limitMib(0, '', {}), 0);
});
