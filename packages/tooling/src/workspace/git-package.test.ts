import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { deriveRootManifest } from './git-package.ts';
import { root } from './packages.ts';

test("the root's package.json matches the manifests of the SDK and the command line", () => {
  const committed: unknown = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  // The order of conditions in `exports` matters, and deepEqual would ignore it.
  const isCurrent = JSON.stringify(committed) === JSON.stringify(deriveRootManifest());
  assert.ok(isCurrent, 'package.json must be regenerated: run npm run reference');
});
