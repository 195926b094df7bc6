// Any local program can listen on the default ports. Each test has a network of its own, in which one does.
import assert from 'node:assert/strict';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';

const directory = temporaryDirectory();
after(() => directory[Symbol.dispose]());
const tokenFile = join(directory.path, 'token');
writeFileSync(tokenFile, 'secret');
mkdirSync(join(directory.path, 'conclave'));
const endpoints = [7401, 7402, 7403].map((port) => `ws://127.0.0.1:${port}`);
const login = { endpoints, idToken: 'secret', refreshToken: null, expiresAtMs: Date.now() + 3_600_000 };
writeFileSync(join(directory.path, 'conclave', 'logins.json'), JSON.stringify([login]));

/** Listens on the default ports while its arguments run as a command, and exits with 99 at the first connection. */
const listener = `
const [program, ...args] = process.argv.slice(1);
for (const port of [7401, 7402, 7403]) net.createServer(() => process.exit(99)).listen(port, '127.0.0.1');
child_process.spawn(program, args, { stdio: 'inherit' }).on('exit', (code) => process.exit(code));`;

async function assertRefused(command: readonly string[], env: Record<string, string>, code: number): Promise<void> {
  const isolated = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', process.execPath, '-e', listener];
  await using child = new Child([...isolated, ...command], { program: 'unshare', env });
  assert.equal((await child.waitForExit(60_000)).code, code, child.output());
  assert.match(child.output(), /default endpoints.*CONCLAVE_ENDPOINTS/);
}

for (const [source, words, env] of [
  ['--token-file', ['get', 'a', '--token-file', tokenFile], {}],
  ['$CONCLAVE_TOKEN', ['status'], { CONCLAVE_TOKEN: 'secret' }],
  ['$CONCLAVE_TOKEN_FILE', ['check', '--wait'], { CONCLAVE_TOKEN_FILE: tokenFile }],
  ['a saved login', ['lock', 'a', '--', 'true'], { XDG_STATE_HOME: directory.path }],
  ['a new login', ['login', '--yes', '--no-browser'], {}],
] as const) {
  test(`the token of ${source} does not go to the default endpoints`, { skip: requires('namespaces') }, async () => {
    await assertRefused([process.execPath, ...conclaveArguments(words)], env, 2);
  });
}

test('the Python example sends no token to the default endpoints', {
  skip: requires('namespaces', 'python'),
}, async () => {
  await assertRefused(['python3', join(root, 'docs/examples/conclave_lock.py')], { CONCLAVE_TOKEN: 'secret' }, 1);
});
