// Preloaded into each test process, and into the programs that inherit its flags.
import { pathToFileURL } from 'node:url';
import { isMainThread } from 'node:worker_threads';

const program = process.argv[1] ?? '';

// The SDK reports each long outage, and many tests cause one on purpose.
const printError = console.error.bind(console);
console.error = (...values) => {
  if (values[0] !== 'conclave: reconnecting:') printError(...values);
};

// Only a process that runs from source pays for tsx (see bundled-tests.mjs).
const bundles = process.env.CONCLAVE_TEST_BUNDLES;
if (bundles === undefined || !program.startsWith(bundles)) await import('tsx');

// node:test ends the process as soon as the tests that it knows have finished. It would silently miss those that follow
// a top-level await, so a first test waits until the file has loaded.
if (isMainThread && process.env.NODE_TEST_CONTEXT !== undefined && /\.test\.m?[jt]s(\.mjs)?$/.test(program)) {
  const { test } = await import('node:test');
  const loaded = Promise.withResolvers();
  void test('the file loads', () => loaded.promise);
  await import(pathToFileURL(program).href).then(loaded.resolve, loaded.reject);
}
