// Imitates macOS on Linux: its platform name, `ps`, temporary folder, limits and single loopback address, and no /proc.
// The kernel, the file system, the native libraries and all other programs remain those of Linux.
import assert from 'node:assert/strict';
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { conclaveArguments, readOutput } from '@conclave/harness/processes/conclave-program';
import { isRunning } from '@conclave/harness/processes/family';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { isSlow } from '@conclave/tooling/test-groups';
import { root, workspacePackages } from '@conclave/tooling/workspace';

const skip = requires('linux', 'namespaces', 'ps');
const fastTestsTimeoutMs = 540_000;
/** That of macOS has 48 bytes, and Linux allows 4 more in the path of a socket. */
const temporaryFolderBytes = 52;

const directory = temporaryDirectory();
const temporaryFolder = join(directory.path, 'T').padEnd(temporaryFolderBytes, 'T');
const imitation = join(import.meta.dirname, 'macos');
const env = {
  TMPDIR: `${temporaryFolder}/`,
  PATH: `${imitation}:${process.env['PATH']}`,
  NODE_OPTIONS: `--require "${join(imitation, 'preload.cjs')}"`,
  // The runner that a test starts must not inherit the settings of this run.
  NODE_TEST_CONTEXT: undefined,
  CONCLAVE_TEST_REQUIRE: undefined,
  CONCLAVE_TEST_SOAK: undefined,
};

let network: Child;

before(async () => {
  if (skip) return;
  mkdirSync(join(directory.path, 'private'));
  symlinkSync('private', temporaryFolder);
  const script = `ip link set lo up
    ip address delete 127.0.0.1/8 dev lo
    ip address add 127.0.0.1/32 dev lo
    echo 128 >/proc/sys/net/core/somaxconn
    echo ready
    exec sleep infinity`;
  network = new Child(['--net', 'sh', '-ec', script], { program: 'unshare' });
  await network.line(/^ready$/, waitTimeoutMs);
});

after(async () => {
  await network?.[Symbol.asyncDispose]();
  directory[Symbol.dispose]();
});

function startNode(args: readonly string[]): Child {
  const command = ['prlimit', '--nofile=256:10240', process.execPath, ...args];
  return new Child([`--target=${network.pid}`, '--net', ...command], { program: 'nsenter', env, cwd: root });
}

function conclave(...args: readonly string[]): Child {
  return startNode(conclaveArguments(args));
}

async function succeed(started: Child, timeoutMs = waitTimeoutMs): Promise<string> {
  await using child = started;
  assert.equal((await child.waitForExit(timeoutMs)).code, 0, child.lines.map(({ text }) => text).join('\n'));
  return readOutput(child, 'stdout');
}

const endings: Record<string, (holder: Child, name: string) => unknown> = {
  'a revocation': async (_, name) => succeed(conclave('locks', 'revoke', name, '--now')),
  'a parent that dies of SIGTERM': (holder) => holder.signal('SIGTERM'),
  'a killed lock process': (holder) => holder.signal('SIGKILL'),
};

test('the imitation is in effect', { skip }, async () => {
  const script = `net.createServer().listen(0, '127.0.0.2').on('error', ({ code }) => {
    console.log([process.platform, fs.existsSync('/proc/self'), code].join());
  })`;
  assert.equal(await succeed(startNode(['--eval', script])), 'darwin,false,EADDRNOTAVAIL');
});

test('conclave dev serves commands', { skip }, async (context) => {
  const data = join(temporaryFolder, 'a data folder whose path is too long for a socket');
  await using dev = conclave('dev', '--json', '--data', data);
  await dev.line(/"ready"/, waitTimeoutMs);

  await context.test('a value is written over TCP and read through the admin socket', async () => {
    await succeed(conclave('put', 'greeting', 'hello'));
    assert.match(await succeed(conclave('get', 'greeting', '--data', join(data, 'member-1'))), /hello/);
  });

  for (const [name, end] of Object.entries(endings)) {
    await context.test(`a job in its own process group does not outlive ${name}`, async () => {
      // Each `timeout` moves to a new group.
      const job = 'trap "" TERM; trap "echo HUP" HUP; echo $$; while :; do sleep 0.05; done';
      const script = `trap : HUP; timeout 600 timeout 600 sh -c '${job}' & wait; wait`;
      await using holder = conclave('lock', name, '--', 'sh', '-c', script);
      const pid = Number(await holder.line(/^\d+$/, waitTimeoutMs));
      if (name === 'a killed lock process') {
        // The watchdog knows of the command once a signal is forwarded.
        holder.signal('SIGHUP');
        await holder.line(/^HUP$/, waitTimeoutMs);
      }
      await end(holder, name);
      await waitFor(
        () => !isRunning(pid),
        waitTimeoutMs,
        () => `${pid} is still running`,
      );
      await holder.waitForExit(waitTimeoutMs);
      assert.doesNotMatch(holder.output(), /EPERM/);
    });
  }

  dev.signal('SIGINT');
  await succeed(dev);
});

test('the fast tests that use processes, special files or other loopback addresses pass', { skip }, async () => {
  const usesSystem = /'node:child_process'|\/(proc|sys|dev)\/|\b127\.(?!0\.0\.1\b)/;
  const paths = workspacePackages()
    .flatMap(({ files }) => files)
    .filter(({ path, text }) => path.endsWith('.test.ts') && !isSlow(path) && usesSystem.test(text))
    .map(({ path }) => path);
  const runner = startNode(['--conditions=conclave-source', 'packages/tooling/bin/run-tests.mjs', ...paths]);
  await succeed(runner, fastTestsTimeoutMs);
});
