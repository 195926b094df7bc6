import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { pathToFileURL } from 'node:url';
import { type Client, connect } from '@conclave/client';
import { Child } from '@conclave/harness/processes/child';
import { conclave, conclaveArguments, conclaveScript, readOutput } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { WebhookReceiver } from '@conclave/harness/processes/webhook-receiver';
import { root } from '@conclave/tooling/workspace';
import { shellBlocks } from '../operations/shell-blocks.ts';

const waitTimeoutMs = 30_000;
const timeout = 120_000;

/** A running `conclave dev --json`. Each of its members has its own process group. */
class Dev implements AsyncDisposable {
  readonly child: Child;
  readonly endpoints: readonly string[];

  private constructor(child: Child, endpoints: readonly string[]) {
    this.child = child;
    this.endpoints = endpoints;
  }

  static async start(data: string, launch: (flags: readonly string[]) => Child = launchDev): Promise<Dev> {
    const child = launch(['--json', '--port', '0', '--data', data]);
    try {
      const { endpoints, event } = JSON.parse(await child.line(/"event"/, waitTimeoutMs)) as {
        readonly event: string;
        readonly endpoints: string[];
      };
      assert.equal(event, 'ready');
      return new Dev(child, endpoints);
    } catch (error) {
      await child[Symbol.asyncDispose]();
      throw error;
    }
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.child[Symbol.asyncDispose]();
  }
}

async function waitForAllToExit(child: Child): Promise<void> {
  await waitFor(
    () => child.runningPids.length === 0,
    waitTimeoutMs,
    () => `still running: ${child.runningPids.join(', ')}\n${child.output()}`,
  );
}

/** Kills the leader as soon as there is one, and returns its ID. */
async function killLeader(client: Client): Promise<number> {
  const findLeader = async (): Promise<{ id: number; pid: number } | null> => {
    const { leader, members } = await client.status();
    const pid = members.find(({ id }) => id === leader)?.pid ?? null;
    return leader === null || pid === null ? null : { id: leader, pid };
  };
  const { id, pid } = await waitFor(findLeader, waitTimeoutMs, () => 'no leader has reported its pid');
  process.kill(pid, 'SIGKILL');
  return id;
}

function launchDev(flags: readonly string[]): Child {
  return conclave(['dev', ...flags]);
}

/** Returns a launcher for the root `start` script without its build step, run by npm in a separate folder. */
function launchNpm(folder: string): (flags: readonly string[]) => Child {
  const { scripts } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    readonly scripts: { readonly start: string };
  };
  const program = 'node packages/cli/bin/conclave.js';
  const [, exec = ''] = scripts.start.split(' && ');
  assert.equal(exec, `exec ${program} dev`);
  const quoted = conclaveArguments([]).map((part) => `'${part}'`);
  mkdirSync(folder);
  const start = exec.replace(program, ['node', ...quoted].join(' '));
  writeFileSync(join(folder, 'package.json'), JSON.stringify({ private: true, scripts: { start } }));
  const quiet = { npm_config_update_notifier: 'false', npm_config_logs_max: '0' };
  return (flags) => new Child(['start', '--', ...flags], { program: 'npm', cwd: folder, env: quiet });
}

test('conclave dev prints one ready line, keeps its data, and leaves no process after TERM, INT or KILL', {
  timeout,
}, async () => {
  using parent = temporaryDirectory();
  const data = join(parent.path, 'with a space');
  {
    await using dev = await Dev.start(data);
    assert.equal(dev.endpoints.length, 3);
    await write(dev);
    await assertAllowsOnlyLocalPages(dev);
    assert.ok(dev.child.runningPids.length > 3, 'the members must be among the tracked processes');
    dev.child.signal('SIGTERM');
    assert.deepEqual(await dev.child.waitForExit(waitTimeoutMs), { code: 0, signal: null });
    await waitForAllToExit(dev.child);
    assert.equal(readOutput(dev.child, 'stdout').split('\n').length, 1);
  }
  {
    await using dev = await Dev.start(data);
    await assertDataKept(dev);
    dev.child.signal('SIGINT');
    assert.deepEqual(await dev.child.waitForExit(waitTimeoutMs), { code: 0, signal: null });
    await waitForAllToExit(dev.child);
  }
  await using dev = await Dev.start(data);
  await assertDataKept(dev);
  assert.deepEqual(readdirSync(data).toSorted(), ['.gitignore', 'founding.secret', 'member-1', 'member-2', 'member-3']);
  process.kill(dev.child.pid, 'SIGKILL');
  await waitForAllToExit(dev.child);
});

test("conclave dev hides its data from Git, but not the user's files", { timeout, skip: requires('git') }, async () => {
  using project = temporaryDirectory();
  const git = (...args: string[]): string =>
    execFileSync('git', args, { cwd: project.path, encoding: 'utf8', stdio: 'pipe' });
  git('init');
  for (const name of ['.gitignore', 'main.ts', 'ignored']) writeFileSync(join(project.path, name), 'ignored');
  for (const [data = '', ...more] of [['.conclave', '--secure'], ['.conclave'], ['.']]) {
    await using _dev = await Dev.start(join(project.path, data), (flags) =>
      launchDev([...flags, ...more, '--members=1']),
    );
    assert.equal(git('status', '--porcelain'), '?? .gitignore\n?? main.ts\n');
  }
});

// Each line reaches the cluster in a different way.
for (const line of ['get a', 'get a --timeout 3s', 'status --timeout 3s', 'check --timeout 3s', 'lock a -- true']) {
  test(`without a cluster, \`conclave ${line}\` suggests conclave dev`, {
    timeout,
    skip: requires('namespaces'),
  }, async () => {
    // On this machine's own network, a cluster may be running.
    const isolated = ['--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh', process.execPath];
    await using command = new Child([...isolated, ...conclaveArguments(line.split(' '))], { program: 'unshare' });
    assert.notEqual((await command.waitForExit(waitTimeoutMs)).code, 0);
    assert.equal(command.output().match(/`conclave dev`/g)?.length, 1, command.output());
  });
}

test('conclave dev announces the successor of a killed leader', { timeout }, async () => {
  using data = temporaryDirectory();
  await using dev = launchDev(['--port', '0', '--data', data.path]);
  await dev.line(/The 3-member cluster is ready/, waitTimeoutMs);
  const endpoints = /ws:\S+/.exec(await dev.line(/member 1 +ws:/, waitTimeoutMs)) ?? [];
  await using client = await connect({ endpoints });
  const leader = await killLeader(client);
  await dev.line(new RegExp(`^Member [^${leader}] is now the leader`), waitTimeoutMs);
});

test('conclave dev sends events to a receiver on localhost, as the docs show', { timeout }, async () => {
  using folder = temporaryDirectory();
  await using receiver = await WebhookReceiver.start();
  const [start = '', change = ''] = shellBlocks('notifications.md', 'Try it on your machine');
  const script = start
    .replace('http://localhost:3000/events', receiver.url.replace('127.0.0.1', 'localhost'))
    .replace('"urlFile"', `"secretFile":${JSON.stringify(receiver.webhook.secretFile)},$&`);
  const launch = (flags: readonly string[]): Child =>
    conclaveScript(`${script.trimEnd()} --members 1 ${flags.join(' ')}`, { cwd: folder.path });
  await using dev = await Dev.start('data', launch);
  await using shell = conclaveScript(change, { env: { CONCLAVE_ENDPOINTS: dev.endpoints.join() } });
  assert.equal((await shell.waitForExit(waitTimeoutMs)).code, 0, shell.output());
  assert.deepEqual((await receiver.next('policy.changed')).data['documents'], ['config/limits']);
});

test('npm start keeps its data, and leaves no process after Ctrl-C or after TERM or KILL of npm', {
  timeout,
  skip: requires('npm'),
}, async () => {
  using parent = temporaryDirectory();
  const launch = launchNpm(join(parent.path, 'workspace'));
  const data = join(parent.path, 'data');
  const shutdowns: readonly ((dev: Dev) => void)[] = [
    (dev) => process.kill(dev.child.pid, 'SIGTERM'),
    // Ctrl-C signals the whole process group.
    (dev) => dev.child.signal('SIGINT'),
    (dev) => process.kill(dev.child.pid, 'SIGKILL'),
  ];
  for (const [index, shutDown] of shutdowns.entries()) {
    await using dev = await Dev.start(data, (flags) => launch([...flags, '--members', '1']));
    await (index === 0 ? write(dev) : assertDataKept(dev));
    shutDown(dev);
    await waitForAllToExit(dev.child);
  }
});

async function write(dev: Dev): Promise<void> {
  await using client = await connect({ endpoints: dev.endpoints });
  await client.put('greeting', 'hello');
}

async function assertDataKept(dev: Dev): Promise<void> {
  await using client = await connect({ endpoints: dev.endpoints });
  assert.equal((await client.get('greeting'))?.text(), 'hello');
}

/** Returns an environment in which member 1 waits for the promise `expression` before it starts. */
function delayMember1(folder: string, expression: string): Record<string, string> {
  const preload = join(folder, 'delay-member-1.mjs');
  writeFileSync(preload, `if (process.argv.join().includes('--id,1')) await ${expression};`);
  return { NODE_OPTIONS: `--import=${pathToFileURL(preload).href}` };
}

test('a member stops cleanly if conclave dev is killed while the member starts', { timeout }, async () => {
  using data = temporaryDirectory();
  const untilOrphaned = "new Promise((go) => { process.once('disconnect', go); console.error('waiting'); })";
  const env = delayMember1(data.path, untilOrphaned);
  await using dev = conclave(['dev', '--members', '1', '--port', '0', '--data', data.path], { env });
  await dev.line(/^waiting$/, waitTimeoutMs);
  process.kill(dev.pid, 'SIGKILL');
  await waitForAllToExit(dev);
  assert.doesNotMatch(dev.output(), /Unhandled 'error' event/);
});

test('conclave dev is not ready until its slowest member listens', { timeout }, async () => {
  using data = temporaryDirectory();
  const env = delayMember1(data.path, 'new Promise((go) => setTimeout(go, 4000))');
  await using dev = await Dev.start(data.path, (flags) => conclave(['dev', ...flags], { env }));
  const response = await fetch(`${dev.endpoints[0]?.replace(/^ws/, 'http')}/metrics`);
  assert.equal(response.status, 200, await response.text());
});

test('conclave dev prints a command that restarts a dead member', { timeout }, async () => {
  using parent = temporaryDirectory();
  await using dev = await Dev.start(join(parent.path, 'with a space'));
  await using client = await connect({ endpoints: dev.endpoints });
  const leader = await killLeader(client);
  const command = await dev.child.line(/^ {2}npx conclave server /, waitTimeoutMs);
  const args = command.match(/'[^']*'|\S+/g)?.map((word) => word.replaceAll("'", '')) ?? [];
  await using restarted = conclave(args.slice(2));
  await client.put('while', 'it comes back');
  const { commit } = await waitFor(
    async () => {
      const { members } = await client.status();
      return members.find(({ id, pid }) => id === leader && pid === restarted.pid);
    },
    waitTimeoutMs,
    () => `member ${leader} did not come back\n${restarted.output()}`,
  );
  assert.notEqual(commit, null);
  await using pinned = await connect({ endpoints: [dev.endpoints[leader - 1] ?? ''] });
  assert.equal((await pinned.get('while'))?.text(), 'it comes back');
});

async function assertAllowsOnlyLocalPages({ endpoints: [endpoint = ''] }: Dev): Promise<void> {
  const statusFor = async (origin: string): Promise<number> => {
    const response = await fetch(`${endpoint.replace(/^ws/, 'http')}/v1/fence-keys`, { headers: { origin } });
    await response.text();
    return response.status;
  };
  const hasKeys = async (): Promise<boolean> => (await statusFor('http://localhost')) !== 503;
  await waitFor(hasKeys, waitTimeoutMs, () => 'the member has no fence keys');
  for (const origin of ['http://localhost:5173', 'https://localhost', 'http://127.0.0.1:3000', 'http://[::1]:8080'])
    assert.equal(await statusFor(origin), 200, origin);
  for (const origin of ['https://example.com', 'http://localhost.example.com:5173', 'null'])
    assert.equal(await statusFor(origin), 403, origin);
}
