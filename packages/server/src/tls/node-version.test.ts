import assert from 'node:assert/strict';
import { test } from 'node:test';
import { describeMissingTlsFixes } from './node-version.ts';

test('only versions of Node.js without the TLS fixes get a warning', () => {
  for (const old of ['20.20.2', '22.22.9', '23.30.0', '24.16.0', '25.9.0'])
    assert.match(describeMissingTlsFixes(old) ?? '', /lacks/);
  for (const fixed of ['22.23.0', '24.17.0', '27.0.0']) assert.equal(describeMissingTlsFixes(fixed), null);
});
