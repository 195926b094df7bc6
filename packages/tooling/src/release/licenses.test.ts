import assert from 'node:assert/strict';
import { test } from 'node:test';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { writeLicenses } from '../../bin/bundler/libraries.mjs';

test('a bundled library without a license, or without its text, fails the build', () => {
  using directory = temporaryDirectory();
  const library = { name: 'left-pad', version: '1.0.0', license: 'MIT', texts: ['Copyright'] };
  const write = (change: object) => () => writeLicenses(directory.path, [{ ...library, ...change }]);
  assert.doesNotThrow(write({}));
  assert.throws(write({ license: undefined }), /left-pad 1\.0\.0 declares no license/);
  for (const texts of [[], ['']]) assert.throws(write({ texts }), /left-pad 1\.0\.0 has no license text/);
});
