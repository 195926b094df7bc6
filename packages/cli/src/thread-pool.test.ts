import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { cpSync, mkdirSync, mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

const countThreads = `import { readdir } from 'node:fs/promises';
console.log((await readdir('/proc/self/task')).length);
process.exit(0);`;

test('the executable enlarges the thread pool before Node.js starts it', {
  skip: process.platform !== 'linux',
}, () => {
  using copy = mkdtempDisposableSync(join(tmpdir(), 'conclave-bin-'));
  for (const name of ['bin', 'package.json'])
    cpSync(join(import.meta.dirname, '..', name), join(copy.path, name), { recursive: true });
  mkdirSync(join(copy.path, 'bundle'));
  writeFileSync(join(copy.path, 'bundle/main.js'), countThreads);
  const threadsWith = (env: NodeJS.ProcessEnv): number =>
    Number(execFileSync(process.execPath, [join(copy.path, 'bin/conclave.js')], { env, encoding: 'utf8' }));
  assert.equal(threadsWith({}) - threadsWith(Object.fromEntries([['UV_THREADPOOL_SIZE', '4']])), 4);
});
