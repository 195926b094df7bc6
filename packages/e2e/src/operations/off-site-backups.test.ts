// Encrypted backups in a bucket, against SeaweedFS and the reference implementation of age.
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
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
import { programPath, requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { credentials, type Fault, refuse, startObjectStore } from './object-store.ts';
import { shellBlocks } from './shell-blocks.ts';

const folder = 's3://acme/conclave';
const value = 'confidential '.repeat(10_000);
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
  await using cluster = await ProcessCluster.start();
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
  const list = async (): Promise<string[]> => (await store.list(folder)).filter((url) => url.endsWith('.age'));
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
  const save = async (...flags: string[]): Promise<Saved> =>
    JSON.parse((await run(0, schedule('--once', ...flags))).stdout) as Saved;

  await context.test('pruning deletes only the old backups of its own folder', async () => {
    const old = 'backup-20200101T000000000Z.snapshot.age';
    const others = [`${folder}-2/${old}`, `${folder}/staging/${old}`, `${folder}/${old}.keep`, `s3://acme/${old}`];
    for (const url of [`${folder}/${old}`, ...others]) await upload(url, 'old');
    assert.match(
      await follow('Schedule backups'),
      /^s3:\/\/acme\/conclave\/backup-\w+\.snapshot\.age: .*SHA-256 \w{64}$/,
    );
    assert.deepEqual((await save('--keep=2')).removed, [old]);
    for (const url of others) assert.equal(String(await download(url)), 'old', url);
  });

  const assertFailsLoudly = async (fault: Fault, message: RegExp): Promise<void> => {
    const [older, verifiedAt] = [await list(), readVerifiedAt()];
    using _fault = store.inject(fault);
    const { stderr, stdout } = await run(3, schedule('--once', '--keep=1'));
    assert.match(stderr, message);
    assert.match(metrics(), /^conclave_backup_failed 1$/m);
    assert.deepEqual([stdout, await list(), readVerifiedAt()], ['', older, verifiedAt]);
  };

  await context.test('a backup that reads back differently is deleted, and the older ones stay', async () => {
    await assertFailsLoudly(
      ({ method, url }, response, forward) =>
        method === 'GET' && url?.includes('.age') ? response.end('x') : forward(),
      /backup failed: \S+ was written with the SHA-256 \w{64}, but reading it gave/,
    );
  });

  await context.test('a backup outlasts refused uploads and a cut download, and can ask for encryption', async () => {
    const seen = { uploads: 0, downloads: 0, encryption: new Set() };
    using _fault = store.inject(({ headers, method, url }, response, forward) => {
      if (method === 'PUT' && seen.uploads++ < 3) {
        seen.encryption.add(headers['x-amz-server-side-encryption']);
        return refuse(response, 503, 'SlowDown');
      }
      if (method !== 'GET' || !url?.includes('.age') || seen.downloads++ > 0) return forward();
      response.writeHead(200, { 'content-length': 1_000 }).write('cut', () => response.destroy());
    });
    const { file } = await save('--no-prune', '--sse=AES256');
    assert.deepEqual(seen, { uploads: 4, downloads: 2, encryption: new Set(['AES256']) });
    assert.ok((await list()).includes(file), `${file} is not in the bucket`);
  });

  await context.test('a schedule outlasts a store that hangs, and a signal leaves no plaintext', async () => {
    using hang = store.inject(() => {});
    const args = ['snapshot', ...schedule('--no-prune', '--interval=1s', '--timeout=2s')];
    await using child = conclave(args, { cwd: directory.path, env: { ...env, AWS_MAX_ATTEMPTS: '1' } });
    await child.line(/backup failed: cannot upload .*timed out/, 2 * waitTimeoutMs);
    hang[Symbol.dispose]();
    await child.line(/"removed":\[\]/, 2 * waitTimeoutMs);
    let isUploading = false;
    using _hangAgain = store.inject(() => (isUploading = true));
    await waitFor(
      () => isUploading,
      2 * waitTimeoutMs,
      () => child.output(),
    );
    child.signal('SIGTERM');
    await child.waitForExit(waitTimeoutMs);
    assert.deepEqual(readdirSync(path('scratch')), []);
  });

  await context.test('a backup is reported and kept even if the old ones cannot be deleted', async () => {
    const verifiedAt = readVerifiedAt();
    using _fault = store.inject(({ method }, response, forward) =>
      method === 'DELETE' ? refuse(response, 403, 'AccessDenied') : forward(),
    );
    const { stderr, stdout } = await run(3, schedule('--once', '--keep=1'));
    assert.match(stderr, /the backup is saved, but older ones remain: cannot delete .*AccessDenied/);
    assert.equal((await list()).at(-1), (JSON.parse(stdout) as Saved).file);
    assert.match(metrics(), /^conclave_backup_failed 1$/m);
    assert.ok(readVerifiedAt() > verifiedAt, metrics());
  });

  await context.test('an error in the settings names its cause', async () => {
    for (const [more, message] of [
      [{ AWS_SECRET_ACCESS_KEY: 'wrong' }, /SignatureDoesNotMatch, HTTP 403/],
      [{ AWS_ACCESS_KEY_ID: undefined }, /Set \$AWS_ACCESS_KEY_ID/],
      [{ AWS_REGION: undefined, AWS_DEFAULT_REGION: undefined }, /Set \$AWS_REGION/],
    ] as const) {
      assert.match((await run(3, ['list', folder], more)).stderr, message);
    }
    assert.match((await run(1, ['list', `${folder}/typo`])).stderr, /there are no backups in/);
    assert.match((await run(3, ['inspect', folder])).stderr, /is empty or a folder/);
  });

  await context.test('a pod signs in with its service account, and finds a bucket in another region', async () => {
    const issued = `<AccessKeyId>${credentials.accessKey}</AccessKeyId><SessionToken></SessionToken>
      <SecretAccessKey>${credentials.secretKey}</SecretAccessKey><Expiration>2999-01-01T00:00:00Z</Expiration>`;
    const result = `<AssumeRoleWithWebIdentityResult><Credentials>${issued}</Credentials></AssumeRoleWithWebIdentityResult>`;
    using _aws = store.inject(({ headers, url }, response, forward) => {
      if (url === '/') response.end(`<AssumeRoleWithWebIdentityResponse>${result}</AssumeRoleWithWebIdentityResponse>`);
      else if (headers.authorization?.includes('/eu-west-1/')) forward();
      else refuse(response.setHeader('x-amz-bucket-region', 'eu-west-1'), 301, 'PermanentRedirect');
    });
    writeFileSync(path('pod.jwt'), 'jwt');
    const role = {
      AWS_WEB_IDENTITY_TOKEN_FILE: path('pod.jwt'),
      AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/backup',
    };
    const { stdout } = await run(0, ['list', folder], { ...role, AWS_ACCESS_KEY_ID: undefined });
    assert.deepEqual(stdout.split('\n'), await list());
  });

  await context.test('a listing continues after a page without backups', async () => {
    const name = 'conclave/backup-20200101T000000000Z.snapshot';
    using _pages = store.inject(({ url }, response) => {
      const page = url?.includes('continuation-token=next')
        ? `<Contents><Key>${name}</Key></Contents>`
        : '<IsTruncated>true</IsTruncated><NextContinuationToken>next</NextContinuationToken>';
      response.end(`<ListBucketResult>${page}</ListBucketResult>`);
    });
    assert.equal((await run(0, ['list', folder])).stdout, `s3://acme/${name}`);
  });

  const restoreFlags = (id: number): string[] => {
    const args = cluster.commandOf(id);
    return ['--identity=backup.key', ...args.slice(1, args.indexOf('--heartbeat-interval'))];
  };

  await context.test('a backup in a directory is encrypted too, and a damaged or forged copy is refused', async () => {
    const { stdout } = await run(0, ['schedule', 'local', '--once', '--json', `--recipient=${recipients[0]}`]);
    const { file, sha256 } = JSON.parse(stdout) as Saved;
    assert.match((await run(2, ['inspect', file])).stderr, /is encrypted: pass .* --identity/);
    assert.match(
      (await run(2, ['inspect', file, '--identity=spare.key'])).stderr,
      /no key in spare.key decrypts local/,
    );
    age('--decrypt', '--identity=backup.key', '--output=plain', file);
    const plain = readFileSync(path('plain'));
    const [suspect, key] = ['s3://acme/a b+c/suspect', '--identity=backup.key'];
    for (const [bytes, flags, message] of [
      [readFileSync(path(file)).subarray(0, -1), [key], /is damaged and cannot be decrypted/],
      [plain.subarray(0, -1), [], /^conclave snapshot: s3:.*suspect is not a valid snapshot/],
    ] as const) {
      await upload(suspect, bytes);
      assert.match((await run(1, ['inspect', suspect, ...flags])).stderr, message);
    }
    await upload(suspect, plain);
    assert.match((await run(2, ['inspect', suspect, key])).stderr, /is not encrypted .* leave out --identity$/);
    // Only the hash gives a forgery away.
    await upload(suspect, age('--encrypt', `--recipient=${recipients[0]}`, 'plain'));
    await run(0, ['inspect', suspect, key]);
    const { stderr } = await run(3, ['restore', suspect, `--sha256=${sha256}`, ...restoreFlags(1).with(2, 'forged')]);
    assert.match(stderr, /has the SHA-256 \w+, but --sha256 is/);
    assert.equal(existsSync(path('forged')), false);
  });

  {
    await using client = await cluster.connect();
    for (let i = 0; i < keys; i++) await client.put(`k/${i}`, value);
  }

  await context.test('an upload that is refused halfway fails loudly, and the older backups stay', async () => {
    await assertFailsLoudly(
      ({ url }, response, forward) =>
        url?.includes('partNumber=2') ? refuse(response, 403, 'QuotaExceeded') : forward(),
      /backup failed: cannot upload s3:\/\/acme\/conclave\/backup-\S+: Injected \(QuotaExceeded, HTTP 403\)/,
    );
  });

  await context.test('a throttled part is sent again, and age decrypts the backup with the second key', async () => {
    let parts = 0;
    using _fault = store.inject(({ method }, response, forward) =>
      method === 'PUT' && parts++ === 0 ? refuse(response, 503, 'SlowDown') : forward(),
    );
    const { file, sha256 } = await save('--keep=1');
    assert.deepEqual([parts, await list()], [3, [file]]);
    assert.match(metrics(), /^conclave_backup_failed 0$/m);
    const stored = await download(file);
    assert.equal(createHash('sha256').update(stored).digest('hex'), sha256);
    assert.equal(stored.includes('confidential'), false);
    writeFileSync(path('downloaded'), stored);
    assert.equal(age('--decrypt', '--identity=spare.key', 'downloaded').includes(value), true);
  });

  await context.test('the cluster is restored from the bucket, with or without the hash', async () => {
    await cluster.kill(...cluster.ids);
    for (const id of cluster.ids) rmSync(cluster.directoryOf(id), { recursive: true });
    const [file = ''] = await list();
    const sha256 = createHash('sha256')
      .update(await download(file))
      .digest('hex');
    assert.match(await follow('Choose a backup'), new RegExp(`${keys} keys`));
    for (const id of cluster.ids) {
      await run(0, ['restore', file, ...(id === 1 ? [`--sha256=${sha256}`] : []), ...restoreFlags(id)]);
      cluster.run(id);
    }
    await cluster.leader();
    await using client = await cluster.connect();
    for (let i = 0; i < keys; i++) assert.equal((await client.get(`k/${i}`))?.text(), value);
    await client.put('after', 'the restore');
  });
});

test('a large upload to AWS goes through $HTTPS_PROXY', { skip: requires('node26', 'age') }, async (context) => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using client = await cluster.connect();
  // The SDK treats bodies from 2 MiB differently.
  for (const key of ['a', 'b', 'c']) await client.put(key, randomBytes(1_000_000));
  const identity = execFileSync('age-keygen', { encoding: 'utf8', stdio: 'pipe' });
  const hosts = new Set<string | undefined>();
  const proxy = createServer().on('connect', ({ url }, socket) => {
    hosts.add(url);
    socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
  });
  context.after(() => proxy.close());
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  const env = {
    ...cluster.environment,
    HTTPS_PROXY: `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`,
    https_proxy: undefined,
    AWS_REGION: 'eu-west-1',
    AWS_ACCESS_KEY_ID: 'id',
    AWS_SECRET_ACCESS_KEY: 'secret',
  };
  const args = ['snapshot', 'schedule', folder, '--once', `--recipient=${/age1\w+/.exec(identity)?.[0]}`];
  const { code, stderr } = await runConclave(args, { env, program: programPath('node26')! });
  assert.deepEqual([code, ...hosts], [3, 'acme.s3.eu-west-1.amazonaws.com:443'], stderr);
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
