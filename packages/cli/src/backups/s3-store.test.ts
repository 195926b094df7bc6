// The S3 client against a stub. Each combination of settings here also works with the AWS command line.

import assert from 'node:assert/strict';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer as createSecureServer } from 'node:https';
import { type AddressInfo, connect, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { after, beforeEach, mock, test } from 'node:test';
import { createAuthority, issueCertificate } from '@conclave/server';
import { backupName } from './names.ts';
import { findExpired } from './retention.ts';
import { TransientError } from './retry.ts';
import { openBucket } from './s3-store.ts';
import { storeBackup, withBackup } from './transfer.ts';

type Variables = Readonly<Record<string, string>>;

const timeoutMs = 60_000;
const directory = mkdtempSync(join(tmpdir(), 'conclave-s3-'));
const [caFile, configFile] = [join(directory, 'ca.crt'), join(directory, 'config')];
const objects = new Map<string, Buffer>();
const requests: IncomingMessage[] = [];
/** Returns whether it has handled the request in place of the store. */
let fault: (request: IncomingMessage, response: ServerResponse) => unknown;

async function serve(request: IncomingMessage, response: ServerResponse): Promise<void> {
  const [path, body] = [(request.url ?? '').replace(/\?.*/, ''), await buffer(request)];
  requests.push(request);
  if (fault(request, response)) return;
  if (request.method === 'PUT') objects.set(path, body);
  if (request.method === 'DELETE') objects.delete(path);
  const content = (request.method === 'PUT' ? null : objects.get(path)) ?? '';
  response.writeHead(200, { 'content-length': content.length }).end(content);
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return (server.address() as AddressInfo).port;
}

const authority = await createAuthority('S3', 1);
const hosts = [
  'localhost',
  's3.example',
  'acme.s3.example',
  's3.eu-west-1.amazonaws.com',
  'acme.s3.us-east-1.amazonaws.com',
];
const certificate = await issueCertificate(authority, hosts, 1);
const url = `http://localhost:${await listen(createServer((request, response) => void serve(request, response)))}`;
const securePort = await listen(createSecureServer(certificate, (request, response) => void serve(request, response)));
const proxyPort = await listen(
  createServer().on('connect', (request, socket) => {
    if (request.url === 'blocked.example:443') return void socket.end('HTTP/1.1 403 Forbidden\r\n\r\n');
    socket.on('error', () => {}).write('HTTP/1.1 200 OK\r\n\r\n');
    socket.pipe(connect(securePort, '127.0.0.1').on('error', () => {})).pipe(socket);
  }),
);
writeFileSync(caFile, authority.cert);
const otherCaFile = join(directory, 'other-ca.crt');
writeFileSync(otherCaFile, (await createAuthority('other', 1)).cert);
after(() => rmSync(directory, { recursive: true }));
mock.method(console, 'error', () => {});

const key = { AWS_ACCESS_KEY_ID: 'env', AWS_SECRET_ACCESS_KEY: 'secret' };
const local = { ...key, AWS_ENDPOINT_URL: url };
const proxied = { ...key, AWS_CA_BUNDLE: caFile, HTTPS_PROXY: `127.0.0.1:${proxyPort}` };
const keyInProfile = (id: string): string => `aws_access_key_id = ${id}\naws_secret_access_key = secret`;

function configure(variables: Variables, config = ''): void {
  for (const name of Object.keys(process.env)) if (/^AWS_|_PROXY$|_CA_/i.test(name)) delete process.env[name];
  const files = { AWS_CONFIG_FILE: configFile, AWS_SHARED_CREDENTIALS_FILE: join(directory, 'none') };
  Object.assign(process.env, files, { AWS_EC2_METADATA_DISABLED: 'true', AWS_MAX_ATTEMPTS: '1' }, variables);
  writeFileSync(configFile, `[default]\n${config}\n`);
}

beforeEach(() => {
  objects.clear();
  fault = () => false;
  configure(local);
});

function refuse(response: ServerResponse, status: number, code: string): ServerResponse {
  return response.writeHead(status).end(`<Error><Code>${code}</Code><Message>Injected</Message></Error>`);
}

/** Describes the request of an upload as `KEY REGION HOST/PATH CHECKSUM`. */
async function upload(variables: Variables, config = '', content = Buffer.from('backup')): Promise<string> {
  configure(variables, config);
  using store = await openBucket('acme', '', { timeoutMs });
  await store.write('a', Readable.from([content]));
  const { headers, url: path = '' } = requests.at(-1) as IncomingMessage;
  const [, id, region] = /Credential=(\w+)\/\d+\/([\w-]+)/.exec(headers.authorization ?? '') ?? [];
  const md5 = headers['content-md5'] === createHash('md5').update(content).digest('base64') ? 'md5' : '';
  const checksum = md5 + ('x-amz-checksum-crc32' in headers ? 'crc32' : '');
  return `${id} ${region} ${headers.host?.replace(/:\d+/, '')}${path.replace(/\?.*/, '')} ${checksum}`;
}

const usual = 'env us-east-1 localhost/acme/a md5';
const settings: Readonly<Record<string, readonly [Variables, config: string, expected: string]>> = {
  endpoint_url: [key, `endpoint_url = ${url}`, usual],
  'a services section': [key, `services = s\n[services s]\ns3 =\n  endpoint_url = ${url}`, usual],
  AWS_DEFAULT_REGION: [{ ...local, AWS_DEFAULT_REGION: 'auto' }, 'region = x', usual.replace('us-east-1', 'auto')],
  AWS_DEFAULT_PROFILE: [
    { AWS_ENDPOINT_URL_S3: url, AWS_DEFAULT_PROFILE: 'p' },
    `[profile p]\n${keyInProfile('p')}`,
    usual.replace('env', 'p'),
  ],
  'a key besides a profile': [{ ...local, AWS_PROFILE: 'p' }, `[profile p]\n${keyInProfile('p')}`, usual],
  ca_bundle: [{ ...key, AWS_ENDPOINT_URL: `https://localhost:${securePort}` }, `ca_bundle = ${caFile}`, usual],
  'an extra CA besides a bundle': [
    { ...key, AWS_ENDPOINT_URL: `https://localhost:${securePort}`, NODE_EXTRA_CA_CERTS: caFile },
    `ca_bundle = ${otherCaFile}`,
    usual,
  ],
  NO_PROXY: [
    { ...proxied, HTTPS_PROXY: 'http://127.0.0.1:1', NO_PROXY: 'localhost' },
    `endpoint_url = https://localhost:${securePort}`,
    usual,
  ],
  'virtual addressing': [
    { ...proxied, AWS_ENDPOINT_URL: 'https://s3.example' },
    's3 =\n  addressing_style = virtual',
    'env us-east-1 acme.s3.example/a md5',
  ],
  'path addressing at AWS': [
    proxied,
    'region = eu-west-1\ns3 =\n  addressing_style = path',
    'env eu-west-1 s3.eu-west-1.amazonaws.com/acme/a crc32',
  ],
  request_checksum_calculation: [local, 'request_checksum_calculation = when_supported', usual.replace('md5', 'crc32')],
};

for (const [name, [variables, config, expected]] of Object.entries(settings))
  test(`an upload honors ${name}`, async () => assert.equal(await upload(variables, config), expected));

test('a large upload, for which the SDK would use an agent of its own, goes through the proxy', async () => {
  assert.equal(
    await upload(proxied, '', Buffer.alloc(3_000_000)),
    'env us-east-1 acme.s3.us-east-1.amazonaws.com/a crc32',
  );
});

test('deleting a missing object succeeds, although Google Cloud Storage answers with 404', async () => {
  using store = await openBucket('acme', '', { timeoutMs });
  fail('DELETE', 1, (response) => refuse(response, 404, 'NoSuchKey'));
  await store.delete('a');
  fail('DELETE', 1, (response) => refuse(response, 404, 'NoSuchBucket'));
  await assert.rejects(store.delete('a'), /NoSuchBucket/);
});

test('each backup of a schedule uses the credentials that are in the file by then', async () => {
  for (const id of ['old', 'new'])
    assert.equal(await upload({ AWS_ENDPOINT_URL: url }, keyInProfile(id)), usual.replace('env', id));
});

test('an error in the settings names its cause', async () => {
  await assert.rejects(upload({ AWS_ENDPOINT_URL: url }), /Set \$AWS_ACCESS_KEY_ID/);
  await assert.rejects(upload({ ...local, AWS_PROFILE: 'typo' }), /there is no AWS profile named typo/);
  await assert.rejects(upload({ ...local, AWS_CA_BUNDLE: 'typo.crt' }), /CA bundle .* got typo.crt: ENOENT/);
  await assert.rejects(upload({ ...key, AWS_ENDPOINT_URL: `https://localhost:${securePort}` }), /certificate/);
  await assert.rejects(
    upload({ ...proxied, AWS_ENDPOINT_URL: 'https://blocked.example' }),
    /proxy sent HTTP status 403/,
  );
});

test('a pod signs in with its service account, and finds a bucket in another region', async () => {
  const issued = `<Credentials><AccessKeyId>pod</AccessKeyId><SecretAccessKey>secret</SecretAccessKey>
    <SessionToken>token</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration></Credentials>`;
  const result = `<AssumeRoleWithWebIdentityResult>${issued}</AssumeRoleWithWebIdentityResult>`;
  fault = ({ headers, url: path }, response) => {
    if (path === '/')
      return response.end(`<AssumeRoleWithWebIdentityResponse>${result}</AssumeRoleWithWebIdentityResponse>`);
    if (headers.authorization?.includes('/eu-west-1/')) return false;
    return refuse(response.setHeader('x-amz-bucket-region', 'eu-west-1'), 301, 'PermanentRedirect');
  };
  const role = { AWS_WEB_IDENTITY_TOKEN_FILE: caFile, AWS_ROLE_ARN: 'arn:aws:iam::123456789012:role/backup' };
  assert.equal(await upload({ ...role, AWS_ENDPOINT_URL: url }), 'pod eu-west-1 localhost/acme/a md5');
});

test('a store that names its region in an error gets all later requests signed for that region', async () => {
  let refusals = 0;
  const error = '<Error><Code>AuthorizationHeaderMalformed</Code><Region>nl-ams</Region></Error>';
  fault = ({ headers }, response) =>
    !headers.authorization?.includes('/nl-ams/') && ++refusals && response.writeHead(400).end(error);
  await backUp(1);
  assert.deepEqual([String(objects.get('/acme/a')), refusals], ['backup', 1]);

  fault = (_, response) => response.writeHead(400).end(error);
  await assert.rejects(backUp(1), /AuthorizationHeaderMalformed, HTTP 400/);
});

test('an error in a response with the status 200 is noticed, and is transient', async () => {
  using store = await openBucket('acme', '', { timeoutMs });
  const started = '<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>';
  for (const end of ['', '\n', '\r\n']) {
    fault = ({ method, url: path = '' }, response) => {
      if (path.includes('uploads')) return response.end(started);
      if (method === 'PUT' || method === 'DELETE') return response.setHeader('etag', '"1"').end();
      return response.end(`<Error><Code>InternalError</Code><Message>Injected</Message></Error>${end}`);
    };
    const isReported = (error: unknown): boolean => error instanceof TransientError && /Injected/.test(error.message);
    await assert.rejects(store.write('a', Readable.from([Buffer.alloc(6_000_000)])), isReported);
    await assert.rejects(store.list(), isReported);
  }
});

test('a listing continues after a page without backups', async () => {
  fault = ({ url: path }, response) => {
    const page = path?.includes('continuation-token=next')
      ? '<Contents><Key>folder/a</Key></Contents>'
      : '<IsTruncated>true</IsTruncated><NextContinuationToken>next</NextContinuationToken>';
    return response.end(`<ListBucketResult>${page}</ListBucketResult>`);
  };
  using store = await openBucket('acme', 'folder', { timeoutMs });
  assert.deepEqual(await store.list(), ['a']);
});

const cut = (response: ServerResponse): ServerResponse => {
  response.writeHead(200, { 'content-length': 6 }).write('ba', () => response.destroy());
  return response;
};
const cutWithoutLength = (response: ServerResponse): ServerResponse => response.writeHead(200).end('ba');

/** Applies `inject` to the first `count` requests with this method. */
function fail(method: string, count: number, inject: (response: ServerResponse) => unknown): void {
  let seen = 0;
  fault = (request, response) => request.method === method && seen++ < count && inject(response);
}

async function backUp(retryMs: number, idleMs = timeoutMs): Promise<string> {
  using store = await openBucket('acme', '', { timeoutMs: idleMs });
  return await storeBackup(store, 'a', () => Readable.from([Buffer.from('backup')]), retryMs);
}

test('a backup outlasts a refused upload, a stalled one, and a cut download', async () => {
  const expected = createHash('sha256').update('backup').digest('hex');
  for (const [method, inject] of [
    ['PUT', (response: ServerResponse) => refuse(response, 400, 'RequestTimeout')],
    ['GET', cutWithoutLength],
  ] as const) {
    fail(method, 1, inject);
    assert.equal(await backUp(timeoutMs), expected);
  }
  fail('PUT', 1, () => true);
  assert.equal(await backUp(timeoutMs, 200), expected);
});

test('an upload that cannot be read back stays in the bucket', async () => {
  for (const inject of [cut, cutWithoutLength, (response: ServerResponse) => refuse(response, 403, 'AccessDenied')]) {
    fail('GET', Infinity, inject);
    await assert.rejects(backUp(1), /cannot download s3:\/\/acme\/a: .* stays there unverified/);
    assert.equal(String(objects.get('/acme/a')), 'backup');
  }
});

test('an upload that reads back differently is deleted', async () => {
  fail('GET', 1, (response) => response.end('x'));
  await assert.rejects(backUp(timeoutMs), /was written with the SHA-256 \w{64}, but reading it gave/);
  assert.equal(objects.size, 0);
});

test('a restore outlasts a cut download', async () => {
  const sha256 = await backUp(timeoutMs);
  objects.set('/acme/a%20b%2Bc/a', Buffer.from('backup'));
  fail('GET', 1, cut);
  const read = async (file: string): Promise<string> => readFileSync(file, 'utf8');
  assert.equal(await withBackup('s3://acme/a b+c/a', { identity: undefined, sha256 }, undefined, read), 'backup');
});

test('pruning skips an empty object, and reads only the header of a backup', async () => {
  const owner = 'c-1-01234567';
  const nameOf = (timeMs: number): string => backupName(new Date(timeMs), owner, true);
  const listing = [0, 1, 2].map((timeMs) => `<Contents><Key>${nameOf(timeMs)}</Key></Contents>`).join('');
  fault = ({ url: path = '' }, response) => {
    if (path.includes('list-type')) return response.end(`<ListBucketResult>${listing}</ListBucketResult>`);
    if (!path.includes(nameOf(1))) return false;
    // This response never ends.
    response.write(`age-encryption.org/v1\n-> X25519 a\nb\n--- ${'c'.repeat(43)}\n${'d'.repeat(32)}`);
    return true;
  };
  using store = await openBucket('acme', '', { timeoutMs });
  assert.deepEqual(await findExpired(store, { name: nameOf(3), owner, clusterId: 'c' }, 2), [nameOf(0)]);
});
