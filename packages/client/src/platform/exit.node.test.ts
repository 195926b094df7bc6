import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { test } from 'node:test';
import { promisify } from 'node:util';

const source = new URL('./exit.node.ts', import.meta.url).href;

test("copies of the SDK do not fight over the last place, and all stay behind the application's listeners", async () => {
  const program = `
    const application = () => console.log('application');
    process.on('exit', application);
    for (const copy of [1, 2, 3]) (await import('${source}?' + copy)).onExit(() => (console.log('copy'), null));
    for (let round = 0; round < 2; round++) {
      await new Promise(setImmediate);
      process.off('exit', application).on('exit', application);
    }`;
  // A process that is stuck in microtasks handles no other signal.
  const options = { timeout: 30_000, killSignal: 'SIGKILL' } as const;
  const { stdout } = await promisify(execFile)(process.execPath, ['--input-type=module', '--eval', program], options);
  assert.equal(stdout, 'application\ncopy\ncopy\ncopy\n');
});
