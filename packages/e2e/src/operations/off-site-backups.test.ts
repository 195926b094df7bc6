// Encrypted backups in a bucket, against SeaweedFS and the reference implementation of age.
// A backup runs at low priority and takes long on a busy machine, so most cases are next to the code instead.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  type CommandResult,
  conclave,
  conclaveScript,
  readOutput,
  runConclave,
} from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { refuse, startObjectStore } from './object-store.ts';
import { shellBlocks } from './shell-blocks.ts';

const folder = 's3://acme/conclave';
/** The SDK does not compress it, so a backup needs an upload in several parts. */
const value = `confidential ${randomBytes(97_500).toString('base64')}`;
/** Enough values for an upload in two parts. */
const keys = 42;

interface Saved {
  readonly file: string;
  readonly sha256: string;
  readonly removed: readonly string[];
}

test('backups go to a bucket, survive its faults, and restore a cluster that lost all disks', {
  skip: requires('seaweedfs', 'age'),
  timeout: 280_000,
}, async (context) => {
  using directory = temporaryDirectory();
  const path = (name: string): string => join(directory.path, name);
  for (const name of ['store', 'scratch']) mkdirSync(path(name));
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using store = await startObjectStore(path('store'));
  const env = { ...store.env, ...cluster.environment, TMPDIR: path('scratch'), TSX_DISABLE_CACHE: '1' };
  const age = (...args: string[]): Buffer => execFileSync('age', args, { cwd: directory.path, maxBuffer: Infinity });
  const createKey = (name: string): string => {
    execFileSync('age-keygen', ['-o', path(name)], { stdio: 'ignore' });
    return execFileSync('age-keygen', ['-y', path(name)], { encoding: 'utf8' }).trim();
  };
  const run = async (code: number, args: readonly string[], more = {}): Promise<CommandResult> => {
    const result = await runConclave(['snapshot', ...args], { cwd: directory.path, env: { ...env, ...more } });
    assert.equal(result.code, code, `${args.join(' ')}: ${result.stderr}`);
    assert.deepEqual(readdirSync(path('scratch')), [], 'plaintext is left behind');
    return result;
  };
  const follow = async (heading: string): Promise<string> => {
    const script = shellBlocks('off-site-backups.md', heading).join('\n');
    await using shell = conclaveScript(script, { cwd: directory.path, env });
    assert.equal((await shell.waitForExit(2 * waitTimeoutMs)).code, 0, shell.output());
    assert.doesNotMatch(shell.output(), /warning/i);
    return readOutput(shell, 'stdout');
  };
  const list = async (): Promise<string[]> =>
    (await store.list(folder)).filter((url) => url.endsWith('.age') && !others.includes(url));
  const download = async (url: string): Promise<Buffer> => Buffer.from(await (await store.fetch(url)).arrayBuffer());
  const upload = async (url: string, body: Buffer | string): Promise<void> =>
    assert.ok((await store.fetch(url, { method: 'PUT', body })).ok, url);
  const metrics = (): string => readFileSync(path('backup.prom'), 'utf8');

  const readVerifiedAt = (): number => Number(/^conclave_backup_verified\w+ (.+)$/m.exec(metrics())?.[1]);

  await follow('Create a key');
  const recipients = [readFileSync(path('backup.pub'), 'utf8').trim(), createKey('spare.key')];
  const schedule = (...flags: string[]): string[] => [
    'schedule',
    `${folder}/`,
    '--json',
    '--metrics-file=backup.prom',
    ...recipients.map((recipient) => `--recipient=${recipient}`),
    ...flags,
  ];
  const old = 'backup-20200101T000000000Z.snapshot.age';
  const others = [
    `${folder}/${old}`,
    `${folder}/${old.replace('Z', 'Z-staging-0123456789ab-1-01234567')}`,
    `${folder}-2/${old}`,
    `${folder}/staging/${old}`,
    `${folder}/${old}.keep`,
    `s3://acme/${old}`,
  ];
  for (const url of others) await upload(url, 'old');
  assert.match(
    await follow('Schedule backups'),
    /^s3:\/\/acme\/conclave\/backup-[\w-]+\.snapshot\.age: .*SHA-256 \w{64}$/,
  );

  await context.test('a schedule outlasts a failed backup, and a signal leaves no plaintext', async () => {
    let uploads = 0;
    // The second upload hangs.
    using _fault = store.inject((_request, response) => uploads++ === 0 && refuse(response, 403, 'AccessDenied'));
    const args = ['snapshot', ...schedule('--no-prune', '--interval=1s')];
    await using child = conclave(args, { cwd: directory.path, env });
    await child.line(/backup failed: cannot upload .*AccessDenied/, 2 * waitTimeoutMs);
    await waitFor(
      () => uploads > 1,
      2 * waitTimeoutMs,
      () => child.output(),
    );
    child.signal('SIGTERM');
    await child.waitForExit(waitTimeoutMs);
    assert.deepEqual(readdirSync(path('scratch')), []);
  });

  await context.test(
    'a backup can ask for encryption, and is kept even if the old ones cannot be deleted',
    async () => {
      const [verifiedAt, encryption] = [readVerifiedAt(), new Set()];
      using _fault = store.inject(({ headers, method }, response, forward) => {
        if (method === 'PUT') encryption.add(headers['x-amz-server-side-encryption']);
        return method === 'DELETE' ? refuse(response, 403, 'AccessDenied') : forward();
      });
      const { stderr, stdout } = await run(3, schedule('--once', '--keep=1', '--sse=AES256'));
      assert.match(stderr, /the backup is saved, but older ones remain: cannot delete .*AccessDenied/);
      assert.deepEqual([(await list()).at(-1), ...encryption], [(JSON.parse(stdout) as Saved).file, 'AES256']);
      assert.match(metrics(), /^conclave_backup_failed 1$/m);
      assert.ok(readVerifiedAt() > verifiedAt, metrics());
    },
  );

  await context.test('an error in the settings names its cause', async () => {
    const { stderr } = await run(3, ['list', folder], { AWS_SECRET_ACCESS_KEY: 'wrong' });
    assert.match(stderr, /SignatureDoesNotMatch, HTTP 403/);
    assert.match((await run(1, ['list', `${folder}/typo`])).stderr, /there are no backups in/);
    assert.match((await run(3, ['inspect', folder])).stderr, /is empty or a folder/);
  });

  {
    await using client = await cluster.connect();
    for (let i = 0; i < keys; i++) await client.put(`k/${i}`, value);
  }

  await context.test('an upload that is refused halfway fails loudly, and the older backups stay', async () => {
    const [older, verifiedAt] = [await list(), readVerifiedAt()];
    using _fault = store.inject(({ url }, response, forward) =>
      url?.includes('partNumber=2') ? refuse(response, 403, 'QuotaExceeded') : forward(),
    );
    const { stderr, stdout } = await run(3, schedule('--once', '--keep=1'));
    assert.match(stderr, /backup failed: cannot upload s3:\S+\/backup-\S+: Injected \(QuotaExceeded, HTTP 403\)/);
    assert.match(metrics(), /^conclave_backup_failed 1$/m);
    assert.deepEqual([stdout, await list(), readVerifiedAt()], ['', older, verifiedAt]);
  });

  await context.test(
    'each step outlasts a fault, pruning keeps to its folder, and the second key decrypts',
    async () => {
      const [older, failed] = [await list(), new Set<string>()];
      using _fault = store.inject(({ method, url }, response, forward) => {
        const step = url?.includes('list-type') ? 'LIST' : String(method);
        // The abort of the failed upload is left alone.
        if (failed.has(step) || (step === 'DELETE' && url?.includes('uploadId'))) return forward();
        failed.add(step);
        if (step !== 'GET') return refuse(response, 503, 'SlowDown');
        response.writeHead(200, { 'content-length': 1_000 }).write('cut', () => response.destroy());
      });
      const { stdout } = await run(0, schedule('--once', '--keep=1'), { AWS_MAX_ATTEMPTS: '1' });
      const { file, removed, sha256 } = JSON.parse(stdout) as Saved;
      assert.deepEqual([...failed], ['POST', 'PUT', 'GET', 'LIST', 'DELETE']);
      assert.deepEqual([removed.map((name) => `${folder}/${name}`), await list()], [older, [file]]);
      for (const url of others) assert.equal(String(await download(url)), 'old', url);
      assert.match(metrics(), /^conclave_backup_failed 0$/m);
      const stored = await download(file);
      assert.equal(createHash('sha256').update(stored).digest('hex'), sha256);
      assert.equal(stored.includes('confidential'), false);
      writeFileSync(path('downloaded'), stored);
      assert.equal(age('--decrypt', '--identity=spare.key', 'downloaded').includes(value), true);
    },
  );

  await context.test('the cluster is restored from the bucket, unless the hash differs', async () => {
    await cluster.kill(...cluster.ids);
    for (const id of cluster.ids) rmSync(cluster.directoryOf(id), { recursive: true });
    const [file = ''] = await list();
    const sha256 = createHash('sha256')
      .update(await download(file))
      .digest('hex');
    assert.match((await run(2, ['list', folder])).stderr, /may have backups of several clusters/);
    for (const url of others.slice(0, 2)) await store.fetch(url, { method: 'DELETE' });
    assert.match(await follow('Choose a backup'), new RegExp(`${keys} keys`));
    const args = cluster.commandOf(1);
    const restore = [
      'restore',
      file,
      '--identity=backup.key',
      '--incarnation=2',
      ...args.slice(1, args.indexOf('--heartbeat-interval')),
    ];
    const { stderr } = await run(1, [...restore, `--sha256=${'0'.repeat(64)}`]);
    assert.match(stderr, /has the SHA-256 \w+, but --sha256 is/);
    assert.equal(existsSync(cluster.directoryOf(1)), false);
    await run(0, [...restore, `--sha256=${sha256}`]);
    cluster.run(1);
    await cluster.leader();
    await using client = await cluster.connect();
    for (let i = 0; i < keys; i++) assert.equal((await client.get(`k/${i}`))?.text(), value);
    await client.put('after', 'the restore');
  });
});

test('a member, the help and an unencrypted backup load neither the AWS SDK nor age', async () => {
  // A bundle names the path of each module in a comment.
  const hook = `export async function load(url, context, next) {
    const loaded = await next(url, context);
    if (/node_modules.(@aws-sdk|@smithy|age-encryption)/.test(url + loaded.source)) throw new Error("forbidden " + url);
    return loaded;
  }`;
  const toUrl = (code: string): string => `data:text/javascript,${encodeURIComponent(code)}`;
  const env = { NODE_OPTIONS: `--import=${toUrl(`(await import("node:module")).register("${toUrl(hook)}")`)}` };
  await using cluster = await ProcessCluster.start({ members: 1, env });
  const options = { env: { ...env, ...cluster.environment }, cwd: cluster.directory.path };
  for (const line of ['help', 'snapshot schedule backups --once'])
    assert.equal((await runConclave(line.split(' '), options)).code, 0, line);
  for (const line of [`snapshot list ${folder}`, 'snapshot schedule backups --once --recipient=age1'])
    assert.match((await runConclave(line.split(' '), options)).stderr, /forbidden/, line);
});
