import assert from 'node:assert/strict';
import { test } from 'node:test';
import { channelOf } from '../../bin/release/channel.mjs';

test('a prerelease is latest only until the first stable release', () => {
  assert.equal(channelOf('1.0.0-rc.1', []), 'latest');
  assert.equal(channelOf('1.0.0-rc.10', ['1.0.0-rc.9', 'latest', 'sha256-0f']), 'latest');
  assert.equal(channelOf('1.0.0', ['1.0.0-rc.10']), 'latest');
  assert.equal(channelOf('1.1.0-rc.0', ['1.0.0-rc.10', '1.0.0']), 'next');
  assert.equal(channelOf('1.10.0', ['1.9.0', '1.10.0-rc.0', '1.10.0']), 'latest');
});

test('rerunning an old release cannot move a tag backward', () => {
  assert.throws(() => channelOf('1.0.0-rc.2', ['1.0.0']), /1\.0\.0-rc\.2 is older than 1\.0\.0, which is already/);
  assert.throws(() => channelOf('1.9.0', ['1.9.0', '1.10.0']), /older than 1\.10\.0/);
});
