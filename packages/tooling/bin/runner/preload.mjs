// Preloaded into each test process, and into the programs that inherit its flags. Only a process that runs from source
// pays for tsx (see bundled-tests.mjs).
import { constants, getPriority, setPriority } from 'node:os';
import { join, relative } from 'node:path';
import { pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';
import { root } from '../repository.mjs';
import { reportCpuTimeOnExit } from './cpu-time.mjs';
import { hasLowPriority } from './stages.mjs';

const bundles = process.env.CONCLAVE_TEST_BUNDLES;
const file = process.argv[1] ?? '';
const isBundled = bundles !== undefined && file.startsWith(bundles);

if (isMainThread && file.includes('.test.')) {
  reportCpuTimeOnExit();
  const source = isBundled ? file.slice(bundles.length, -'.mjs'.length) : file;
  if (hasLowPriority(relative(root, source)))
    setPriority(Math.max(getPriority(), constants.priority.PRIORITY_BELOW_NORMAL));
}

if (isBundled) {
  await import(pathToFileURL(join(bundles, import.meta.dirname, 'end-of-file.mjs.mjs')).href);
} else {
  await import('tsx');
  await import('./end-of-file.mjs');
}
