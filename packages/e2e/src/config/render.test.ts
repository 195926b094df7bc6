import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import * as fs from 'node:fs';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { createToken, deletePrincipal, setRole } from '@conclave/client/admin';
import {
  inspectRelease,
  listInstances,
  type Release,
  rollbackConfig,
  setConfigs,
  updatePolicy,
} from '@conclave/config';
import { Child } from '@conclave/harness/processes/child';
import {
  type CommandResult,
  conclave,
  conclaveArguments,
  runConclave,
} from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { SmallDisk } from '@conclave/harness/processes/small-disk';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { until } from '@conclave/member/testing/until.ts';

const cluster = await ProcessCluster.start({ members: 1 });
const client = await cluster.connect();
after(async () => {
  await client.close();
  await cluster[Symbol.asyncDispose]();
});

const forever = 600_000;
/** Appends the file to `loaded`, which thus lists the values that the program has run with. */
const logReload = 'cat "$CONCLAVE_FILE" >> loaded';

/** A directory in which `render` keeps the file `app.conf` equal to a document of the same name as the directory. */
class Host {
  readonly name: string;
  readonly directory: string;

  constructor(name: string, directory = join(cluster.directory.path, name)) {
    this.name = name;
    this.directory = directory;
    fs.mkdirSync(directory, { recursive: true });
  }

  start(...flags: readonly string[]): Child {
    return conclave(['config', 'render', this.name, 'app.conf', ...flags], this.#options);
  }

  async once(...flags: readonly string[]): Promise<CommandResult> {
    return runConclave(['config', 'render', this.name, 'app.conf', '--once', ...flags], this.#options);
  }

  path(file = 'app.conf'): string {
    return join(this.directory, file);
  }

  read(file?: string): string | null {
    return fs.existsSync(this.path(file)) ? fs.readFileSync(this.path(file), 'utf8') : null;
  }

  async until(file: string, content: string): Promise<void> {
    await waitFor(
      () => this.read(file) === content,
      waitTimeoutMs,
      () => `${file} has ${this.read(file)}`,
    );
  }

  get hiddenFiles(): string[] {
    return fs.readdirSync(this.directory).filter((name) => name.startsWith('.'));
  }

  /** The hidden files, apart from the lock of a command that runs. */
  get leftovers(): string[] {
    return this.hiddenFiles.filter((name) => !name.endsWith('-lock'));
  }

  get #options(): { readonly cwd: string; readonly env: Readonly<Record<string, string>> } {
    return { cwd: this.directory, env: cluster.environment };
  }
}

async function set(name: string, value: unknown): Promise<void> {
  await setConfigs(client, [{ name, text: JSON.stringify(value) }]);
}

async function manage(name: string, value: unknown, bakeMs: number, steps = ['100%']): Promise<void> {
  const policy = { rollout: { steps, bakeMs, maxFailedPercent: 0 } };
  await updatePolicy(client, name, () => policy, { initialText: JSON.stringify(value) });
}

async function ended(name: string): Promise<Release> {
  const status = async (): Promise<Release | null> => {
    const current = await inspectRelease(client, name);
    return current?.waitingFor === null ? current.release : null;
  };
  return waitFor(status, waitTimeoutMs, () => `the release of ${name} is still open`);
}

const stable = `daemon off; pid nginx.pid; events {}
http {
  access_log off;
  client_body_temp_path tmp; proxy_temp_path tmp; fastcgi_temp_path tmp; uwsgi_temp_path tmp; scgi_temp_path tmp;
  server { include listen.conf; return 200 one; }
}`;

/** Only a master can reload. It erases the environment by which the harness finds it, so it dies with this process. */
async function startNginx(host: Host): Promise<Child> {
  const args = ['--pdeathsig', 'TERM', 'nginx', '-p', '.', '-e', 'stderr', '-c', 'app.conf'];
  const nginx = new Child(args, { program: 'setpriv', cwd: host.directory });
  await until(() => host.read('nginx.pid') !== null);
  return nginx;
}

const skip = requires('nginx', 'curl', 'ps', 'setpriv');

test('a broken value fails nginx -t on the canary and reaches no other host', { skip }, async () => {
  const ports = await stablePorts(3);
  const hosts = ports.map((port, index) => {
    const host = new Host('proxy', join(cluster.directory.path, `web-${index}`));
    // nginx finds this file only if the temporary file is in the same directory.
    fs.writeFileSync(host.path('listen.conf'), `listen 127.0.0.1:${port};`);
    return host;
  });
  const serves = async (text: string): Promise<void> => {
    for (const port of ports) {
      const response = async (): Promise<Response> =>
        fetch(`http://127.0.0.1:${port}`, { headers: { connection: 'close' } });
      await until(async () => (await (await response()).text()) === text);
    }
  };
  const children: Child[] = [];
  try {
    for (const host of hosts) {
      fs.writeFileSync(host.path(), stable);
      children.push(await startNginx(host));
    }
    await manage('proxy', stable, 100, ['tier=canary', '100%']);
    for (const [index, host] of hosts.entries()) {
      const nginx = 'nginx -p . -e stderr -c "$CONCLAVE_FILE"';
      // nginx reloads in the background, which can take longer than this short bake. Wait for its old worker to exit.
      const wait = 'while kill -0 $old 2>&-; do sleep 0.05; done';
      const reload = `old=$(ps -o pid= --ppid "$(cat nginx.pid)") && ${nginx} -s reload && ${wait}`;
      const flags = ['--check', `printf x >> checks; ${nginx} -t`, '--reload', reload];
      flags.push('--health', `curl -fsS --noproxy '*' http://127.0.0.1:${ports[index]}`, '--instance', `web-${index}`);
      children.push(host.start(...flags, ...(index === 0 ? ['--label', 'tier=canary'] : [])));
    }
    await until(async () => (await listInstances(client, 'proxy')).length === 3);

    await set('proxy', stable.replace('return', 'retrun'));
    assert.match((await ended('proxy')).outcome ?? '', /web-0: .*--check exited with 1: .*unknown directive "retrun"/);
    assert.deepEqual(
      hosts.map((host) => [host.read('checks'), host.read()]),
      [
        ['x', stable],
        [null, stable],
        [null, stable],
      ],
    );
    await serves('one');

    // This value passes `nginx -t`, so only the health check can catch it.
    await set('proxy', stable.replace('200 one', '503 down'));
    assert.match((await ended('proxy')).outcome ?? '', /web-0: .*--health exited with 22: .*503/);
    assert.deepEqual(
      hosts.map((host) => host.read('checks')),
      ['xx', null, null],
    );
    await serves('one');

    await set('proxy', stable.replace('200 one', '200 two'));
    assert.equal((await ended('proxy')).state, 'completed');
    await serves('two');
    await until(() => hosts.every((host) => host.leftovers.length === 0));
    assert.deepEqual(
      hosts.map((host) => host.read('checks')),
      ['xxx', 'x', 'x'],
    );
  } finally {
    for (const child of children) await child.kill();
  }
});

test('--once writes the exact text through a link, keeps mode and owner, and reloads only after a change', async () => {
  const host = new Host('exact');
  const text = '{ "id": 12345678901234567890 }\r\n';
  const { revision } = await client.put('shop/config/exact', `\ufeff${text}`);
  fs.writeFileSync(host.path('target'), 'old', { mode: 0o640 });
  if (process.getuid?.() === 0) fs.chownSync(host.path('target'), 1234, 1234);
  fs.symlinkSync('target', host.path());
  const before = fs.statSync(host.path());
  const flags = ['--namespace', 'shop/', '--json', '--reload', 'echo "$CONCLAVE_NAMESPACE $(umask)" >> loaded'];
  for (const changed of [true, false]) {
    const { code, stderr, stdout } = await host.once(...flags);
    assert.deepEqual([code, stderr], [0, '']);
    assert.deepEqual(JSON.parse(stdout), { name: 'exact', file: 'app.conf', revision, candidate: false, changed });
  }
  const { gid, mode, uid } = fs.statSync(host.path());
  assert.deepEqual([host.read('target'), mode, uid, gid], [text, before.mode, before.uid, before.gid]);
  assert.equal(host.read('loaded'), `shop/ ${process.umask().toString(8).padStart(4, '0')}\n`);
  assert.deepEqual(host.hiddenFiles, []);
});

test('--once refuses a document beyond the limits', async () => {
  await client.put('config/deep', '['.repeat(101) + ']'.repeat(101));
  const { stderr } = await new Host('deep').once();
  assert.match(stderr, /has more than 100 levels of nesting/);
});

test('--once names a missing directory', async () => {
  await set('homeless', 'new');
  const args = ['config', 'render', 'homeless', 'missing/app.conf', '--once'];
  const { code, stderr } = await runConclave(args, { cwd: cluster.directory.path, env: cluster.environment });
  assert.equal(code, 2);
  assert.match(stderr, /cannot write missing\/app\.conf: the directory .*missing does not exist/);
});

test('--once fails without touching the file if the document is missing or the check fails', async () => {
  const host = new Host('refused');
  fs.writeFileSync(host.path(), 'old');
  const missing = await host.once();
  assert.equal(missing.code, 1);
  assert.match(missing.stderr, /document refused not found/);
  await set('refused', 'new');
  const { code, stderr } = await host.once('--check', 'cat "$CONCLAVE_FILE"; exit 9', '--reload', logReload);
  assert.deepEqual([code, stderr], [1, 'conclave config: --check exited with 9: new']);
  assert.deepEqual([host.read(), host.read('loaded'), host.hiddenFiles], ['old', null, []]);
});

test('a failed reload restores the old file, shows in the live key and is tried again', async () => {
  const host = new Host('retried');
  fs.writeFileSync(host.path(), 'a');
  await set('retried', 'b');
  // The background process keeps the output open, as a daemon would.
  await using _render = host.start('--reload', `${logReload}; sleep 600 & test -e fixed || grep -q a app.conf`);
  const error = async (): Promise<string | undefined> => (await listInstances(client, 'retried'))[0]?.error;
  await until(async () => (await error()) === '--reload exited with 1');
  assert.match(host.read('loaded') ?? '', /^ba/);
  fs.writeFileSync(host.path('fixed'), '');
  await until(async () => (await error()) === undefined);
  assert.deepEqual([host.read(), host.leftovers], ['b', []]);
});

test('a repair stays in the file while the program is down, and is reloaded after a restart of render', async () => {
  const host = new Host('down');
  fs.writeFileSync(host.path(), 'bad');
  await set('down', 'good');
  const flags = ['--reload', `test -e up && ${logReload}`];
  assert.equal((await host.once(...flags)).code, 1);
  assert.equal(host.read(), 'good');
  fs.writeFileSync(host.path('up'), '');
  assert.equal((await host.once(...flags)).code, 0);
  assert.deepEqual([host.read('loaded'), host.hiddenFiles], ['good', []]);
});

test('a check that fails for every file blocks a new value, but not a rollback', async () => {
  const host = new Host('unchecked');
  await set('unchecked', 'a');
  // Like systemd-analyze, this checker needs the extension.
  const check = 'test "${CONCLAVE_FILE##*.}" = conf && ! grep -qs b app.conf';
  await using render = host.start('--check', check, '--reload', logReload);
  await host.until('loaded', 'a');
  await set('unchecked', 'b');
  await host.until('loaded', 'ab');
  await set('unchecked', 'c');
  await render.line(/--check exited with 1/, waitTimeoutMs);
  await set('unchecked', 'a');
  await host.until('loaded', 'aba');
});

test('a withdrawal reaches a program that waits for a newer modification time', async () => {
  const host = new Host('polled');
  fs.writeFileSync(host.path(), 'stable');
  fs.utimesSync(host.path(), 0, 0);
  await manage('polled', 'stable', forever);
  await using _render = host.start();
  await set('polled', 'b');
  await host.until('app.conf', 'b');
  const { mtimeMs } = fs.statSync(host.path());
  await rollbackConfig(client, 'polled');
  await host.until('app.conf', 'stable');
  assert.ok(fs.statSync(host.path()).mtimeMs > mtimeMs);
});

test('a candidate and its withdrawal reach every hard link', async () => {
  const host = new Host('linked');
  fs.writeFileSync(host.path(), 'stable');
  fs.linkSync(host.path(), host.path('chroot.conf'));
  await manage('linked', 'stable', forever);
  await using _render = host.start();
  await set('linked', 'b');
  await host.until('chroot.conf', 'b');
  await rollbackConfig(client, 'linked');
  await host.until('chroot.conf', 'stable');
});

test('the file keeps its ACL, and its owner and group if render is another user (consul-template#1379)', {
  skip: requires('root', 'setfacl', 'setpriv'),
}, async () => {
  const host = new Host('owned');
  fs.writeFileSync(host.path(), 'old', { mode: 0o640 });
  fs.chownSync(host.path(), 1234, 1234);
  execFileSync('setfacl', ['-m', 'u:1235:rw', host.path()]);
  const permissions = (): string => execFileSync('getfacl', ['-np', host.path()], { encoding: 'utf8' });
  const [before, { ino }] = [permissions(), fs.statSync(host.path())];
  await set('owned', 'by root');
  assert.equal((await host.once()).code, 0);
  assert.deepEqual([host.read(), permissions()], ['by root', before]);
  assert.notEqual(fs.statSync(host.path()).ino, ino);

  await set('owned', 'by a user');
  fs.chownSync(host.directory, 1235, 1235);
  // The capability lets this user read the repository, wherever it is.
  const user = [
    '--reuid=1235',
    '--regid=1235',
    '--clear-groups',
    '--inh-caps=+dac_read_search',
    '--ambient-caps=+dac_read_search',
  ];
  const args = [...user, process.execPath, ...conclaveArguments(['config', 'render', 'owned', host.path(), '--once'])];
  await using render = new Child(args, { program: 'setpriv', env: cluster.environment });
  assert.equal((await render.waitForExit(waitTimeoutMs)).code, 0, render.output());
  assert.deepEqual([host.read(), permissions()], ['by a user', before]);
});

test('reloads take turns and skip old values, and a deleted or malformed document changes nothing', async () => {
  const host = new Host('busy');
  await set('busy', 'a');
  await using render = host.start(
    '--reload',
    `${logReload}; until test -e go; do sleep 0.02; done; printf . >> loaded`,
  );
  await host.until('loaded', 'a');
  for (const value of ['b', 'c', 'd']) await set('busy', value);
  await client.put('config/busy', '{');
  await client.delete('config/busy');
  await render.line(/app.conf stays as it is: there is no document/, waitTimeoutMs);
  fs.writeFileSync(host.path('go'), '');
  await host.until('loaded', 'a.d.');
  assert.equal(host.read(), 'd');
});

test('a reload that hangs fails the candidate without a health check of it, and is killed', async () => {
  const host = new Host('hung');
  await manage('hung', 'a', 0);
  await using render = host.start(
    '--reload',
    `${logReload}; grep -q a app.conf || sleep 600`,
    '--health',
    'cat app.conf >> probed',
    '--command-timeout',
    '4s',
  );
  await host.until('loaded', 'a');
  await set('hung', 'b');
  assert.equal((await ended('hung')).state, 'rolled-back');
  await host.until('loaded', 'aba');
  await render.line(/--reload took more than 4s \(see --command-timeout\)/, waitTimeoutMs);
  await until(() => render.runningPids.length === 1);
  assert.deepEqual([host.read(), host.read('probed')], ['a', 'a']);
});

test('a reload that takes more than ten seconds runs once, to its end', async () => {
  const host = new Host('slow');
  await manage('slow', 'a', 0);
  await using _render = host.start('--reload', `${logReload}; grep -q a app.conf || sleep 11; printf . >> loaded`);
  await host.until('loaded', 'a.');
  await set('slow', 'b');
  assert.deepEqual([(await ended('slow')).state, host.read('loaded')], ['completed', 'a.b.']);
});

test('SIGTERM withdraws a candidate, and so does a start without the cluster after SIGKILL', async () => {
  const host = new Host('stopped');
  await manage('stopped', 'a', forever);
  await using terminated = host.start('--reload', logReload);
  await host.until('loaded', 'a');
  await set('stopped', 'b');
  await host.until('loaded', 'ab');
  terminated.signal('SIGTERM');
  assert.equal((await terminated.waitForExit(waitTimeoutMs)).code, 0);
  assert.deepEqual([host.read(), host.read('loaded'), host.hiddenFiles], ['a', 'aba', []]);
  const { departures, failed } = (await inspectRelease(client, 'stopped'))?.documents[0]?.progress ?? {};
  assert.deepEqual([departures, failed], [1, []]);
  await rollbackConfig(client, 'stopped');

  await using killed = host.start('--reload', logReload);
  await set('stopped', 'c');
  await host.until('loaded', 'abac');
  await killed.kill();
  await using restarted = host.start('--reload', logReload, '--endpoints', 'ws://127.0.0.1:1');
  assert.equal((await restarted.waitForExit(waitTimeoutMs)).code, 3);
  assert.deepEqual([host.read(), host.read('loaded'), host.hiddenFiles], ['a', 'abaca', []]);
});

test('--once leaves a candidate to the command that runs, also from within its --reload', async () => {
  const host = new Host('restarted');
  await manage('restarted', 'good', 0);
  const once = [process.execPath, ...conclaveArguments(['config', 'render', 'restarted', 'app.conf', '--once'])];
  const restart = `${once.map((word) => `'${word}'`).join(' ')} && cp app.conf loaded`;
  await using _render = host.start('--reload', restart, '--health', 'grep -q good loaded');
  await host.until('loaded', 'good');
  await set('restarted', 'broken');
  assert.match((await ended('restarted')).outcome ?? '', /--health exited with 1/);
  await set('restarted', 'good again');
  assert.equal((await ended('restarted')).state, 'completed');
});

test('a candidate fails if the file loses it, and a second command waits for the end of the first', async () => {
  const host = new Host('shared');
  await manage('shared', 'a', forever);
  await using first = host.start('--instance', 'first');
  await host.until('app.conf', 'a');
  await set('shared', 'b');
  await host.until('app.conf', 'b');
  await using second = host.start('--instance', 'second');
  await second.line(/waits for its end/, waitTimeoutMs);
  assert.match((await host.once('--namespace', 'other/')).stderr, /with config\/shared, not other\/config\/shared/);
  assert.equal(host.read(), 'b');
  fs.writeFileSync(host.path(), 'a');
  assert.match((await ended('shared')).outcome ?? '', /something else has changed app\.conf/);
  await first.kill();
  await second.line(/has the stable value/, waitTimeoutMs);
});

test('on a full disk, a rollback still works and only a larger value waits for space', {
  skip: requires('root'),
}, async (t) => {
  const mounted = SmallDisk.mount(join(cluster.directory.path, 'small'));
  if (typeof mounted === 'string') return t.skip(mounted);
  using disk = mounted;
  const host = new Host('full', disk.path);
  await manage('full', 'a', forever);
  await using render = host.start();
  await host.until('app.conf', 'a');
  await set('full', 'b');
  await render.line(/now has a candidate/, waitTimeoutMs);
  disk.fill();
  await rollbackConfig(client, 'full');
  await host.until('app.conf', 'a');

  disk.fill();
  await setConfigs(client, [{ name: 'full', text: '"small"' }], { force: true });
  await host.until('app.conf', 'small');

  const large = 'c'.repeat(100_000);
  await setConfigs(client, [{ name: 'full', text: JSON.stringify(large) }], { force: true });
  await render.line(/ENOSPC/, waitTimeoutMs);
  assert.equal(host.read(), 'small');
  disk.free();
  await host.until('app.conf', large);
});

test('the file catches up after a grant was missing for a while', async () => {
  await using secure = await SecureCluster.start();
  const host = new Host('paused');
  const records = ['keys read conclave/release/config/paused', 'keys read,write conclave/instances/config/paused@*'];
  await setRole(secure.admin, 'web', ['keys read config/paused', ...records]);
  const { token } = await createToken(secure.admin, 'web', { roles: ['web'] });
  fs.writeFileSync(host.path('token'), token, { mode: 0o600 });
  await secure.admin.put('config/paused', '"a"');
  const { CONCLAVE_CA: ca, CONCLAVE_ENDPOINTS: endpoints } = secure.environment;
  await using render = host.start('--endpoints', endpoints, '--ca', ca, '--token-file', 'token');
  await host.until('app.conf', 'a');
  await setRole(secure.admin, 'web', records);
  await render.line(/config paused is not updated/, waitTimeoutMs);
  await secure.admin.put('config/paused', '"b"');
  await setRole(secure.admin, 'web', ['keys read config/paused', ...records]);
  await host.until('app.conf', 'b');
});

test('the grants of an instance are enough, and losing them withdraws the candidate', async () => {
  await using secure = await SecureCluster.start();
  const host = new Host('guarded');
  const grants = ['keys read config/guarded', 'keys read conclave/release/config/guarded'];
  const token = await secure.tokenFor('web', ...grants, 'keys read,write conclave/instances/config/guarded@*');
  fs.writeFileSync(host.path('token'), token, { mode: 0o600 });
  const rollout = { steps: ['100%'], bakeMs: forever, maxFailedPercent: 0 };
  await updatePolicy(secure.admin, 'guarded', () => ({ rollout }), { initialText: '"a"' });
  const { CONCLAVE_CA: ca, CONCLAVE_ENDPOINTS: endpoints } = secure.environment;
  await using render = host.start('--reload', logReload, '--endpoints', endpoints, '--ca', ca, '--token-file', 'token');
  await host.until('loaded', 'a');
  await setConfigs(secure.admin, [{ name: 'guarded', text: '"b"' }]);
  await host.until('loaded', 'ab');
  await deletePrincipal(secure.admin, 'web');
  assert.equal((await render.waitForExit(waitTimeoutMs)).code, 7, render.output());
  assert.deepEqual([host.read(), host.read('loaded')], ['a', 'aba']);
});
