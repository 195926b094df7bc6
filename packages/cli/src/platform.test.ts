import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeMemberLimits } from './platform.ts';

test('outside Linux, a member says that a power loss can cost acknowledged writes', () => {
  assert.equal(describeMemberLimits('linux'), null);
  for (const [platform, name] of [
    ['darwin', 'macOS'],
    ['win32', 'Windows'],
    ['freebsd', 'freebsd'],
  ] as const)
    assert.match(describeMemberLimits(platform) ?? '', new RegExp(`must run on Linux. On ${name}, .*power loss`));
});
