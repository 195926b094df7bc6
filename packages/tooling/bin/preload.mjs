// Preloaded into each test process, and into the programs that inherit its flags. Only a process that runs from source
// pays for tsx (see bundled-tests.mjs).
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';

const bundles = process.env.CONCLAVE_TEST_BUNDLES;

if (bundles !== undefined && process.argv[1]?.startsWith(bundles)) {
  await import(pathToFileURL(join(bundles, import.meta.dirname, 'end-of-file.mjs.mjs')).href);
} else {
  await import('tsx');
  await import('./end-of-file.mjs');
}
