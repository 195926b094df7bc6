// Preloaded into each test process. Exits after the last test, even if a server or a pipe is still open.
//
// Node.js 20.20 offers no safe alternative. Its `forceExit` drops results that a busy runner has not read yet, and a
// process left to exit naturally sometimes spins forever on a handle that never closes.
import { AsyncResource } from 'node:async_hooks';
import { isMainThread } from 'node:worker_threads';

/** Interval at which the output buffer is polled. */
const quietMs = 25;

// Worker threads and programs that a test starts may inherit the flag that loads this.
const isTestFile = isMainThread && /\.test\.m?ts(\.mjs)?$/.test(process.argv[1] ?? '');
if (isTestFile && process.env.NODE_TEST_CONTEXT !== undefined) {
  const { familyOfTestFile, startFamily } = await import('@conclave/harness/processes/family');
  // Lets the runner attribute a leftover process to this file.
  startFamily(familyOfTestFile(process.argv[1]));
  const { after } = await import('node:test');
  // Hooks run in registration order, and the test file registers its hooks after ours. To run last, our hook registers
  // a second one. It is bound to this context because it would otherwise belong to the first hook.
  const append = AsyncResource.bind(() => after(() => exitWhenRead(false)));
  after(() => append());
}

/** Exits once the output buffer is empty on two consecutive polls. Results are written in bursts. */
function exitWhenRead(wasQuiet) {
  setTimeout(() => {
    const isQuiet = process.stdout.writableLength === 0;
    if (wasQuiet && isQuiet) process.exit();
    exitWhenRead(isQuiet);
  }, quietMs);
}
