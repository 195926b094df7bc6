import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { createServer as createProxy, type IncomingMessage, type ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import type { Issuer } from '@conclave/protocol';
import { createAuthority, issueCertificate } from '../tls/certificates.ts';
import { fetchKeySet } from './fetch-key-set.ts';

const keySet = { keys: [] };
const json = JSON.stringify(keySet);
/** The Host and Authorization headers of each request to the provider. */
const requests: string[] = [];

/** Responds as the query says, and by default with the key set. */
function provide({ headers, url = '' }: IncomingMessage, response: ServerResponse): void {
  requests.push(`${headers.host} ${headers.authorization}`);
  const { body = json, gzip, location, pad = 0, stall, status } = Object.fromEntries(new URL(url, origin).searchParams);
  const text = body.padEnd(Number(pad));
  if (location !== undefined) response.writeHead(302, { location: location === 'self' ? url : location }).end();
  else if (gzip !== undefined) response.writeHead(200, { 'content-encoding': 'gzip' }).end(gzipSync(text));
  else if (stall !== undefined) response.write(text);
  else response.writeHead(Number(status ?? 200), { 'content-type': 'text/html' }).end(text);
}

async function listen(server: Server): Promise<number> {
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return (server.address() as AddressInfo).port;
}

const authority = await createAuthority('test', 1);
const certificate = await issueCertificate(authority, ['127.0.0.1', 'idp.invalid', '192.0.2.1'], 1);
const port = await listen(createServer(certificate, provide));
const origin = `https://127.0.0.1:${port}`;
/** Responses that a hostile proxy sends instead of opening a tunnel. */
const forgeries = new Map([
  ['redirected.invalid:443', `HTTP/1.1 302 Found\r\nLocation: ${origin}\r\n\r\n`],
  ['replaced.invalid:443', `HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 200 OK\r\n\r\n${json}`],
]);
const proxyPort = await listen(
  createProxy().on('connect', ({ headers, url }, socket) => {
    socket.on('error', () => {});
    if (url === 'silent.invalid:443') return;
    if (url === 'endless.invalid:443') return void socket.write('\r\n'.repeat(1_000_000));
    const forgery = forgeries.get(url ?? '');
    if (forgery !== undefined) return void socket.end(forgery);
    if (headers['proxy-authorization'] !== `Basic ${btoa('ana:p@ss')}`)
      return void socket.end('HTTP/1.1 407 No\r\n\r\n');
    socket.write('HTTP/1.1 200 OK\r\n\r\n');
    if (url === 'mute.invalid:443') return;
    socket.pipe(connect(port, '127.0.0.1').on('error', () => {})).pipe(socket);
  }),
);

function setProxy(credentials: string | null, exceptions = '127.0.0.1'): void {
  const proxy = credentials === null ? '' : `http://${credentials}@127.0.0.1:${proxyPort}`;
  Object.assign(process.env, { https_proxy: proxy, HTTPS_PROXY: '', no_proxy: exceptions });
}
setProxy(null);
afterEach(() => setProxy(null));

function urlFor(query: Record<string, string>): string {
  return `${origin}/?${new URLSearchParams(query).toString()}`;
}

function discoveryUrl(issuer: string, keysUrl: string): string {
  return urlFor({ body: JSON.stringify({ issuer, jwks_uri: keysUrl }) });
}

/** On a busy machine, thousands of tiny TLS records take longer than a member's own timeout. */
async function fetchFrom(keysUrl: string, changes: Partial<Issuer> = {}, timeoutMs = 120_000): Promise<unknown> {
  const issuer = {
    name: 'idp',
    issuer: 'https://idp/',
    audience: 'conclave',
    keys: null,
    bearerFile: null,
    subjectClaim: null,
    signInScope: null,
    rules: [],
  };
  return fetchKeySet({ ...issuer, keysUrl, ca: authority.cert, ...changes }, timeoutMs);
}

test('keys arrive through discovery and redirects, compressed, and with a byte order mark or any content type', async () => {
  for (const url of [
    discoveryUrl('https://idp/', urlFor({ location: '/keys' })),
    urlFor({ gzip: '' }),
    urlFor({ pad: '262144' }),
    urlFor({ body: `\ufeff${json}` }),
  ]) {
    assert.deepEqual(await fetchFrom(url), keySet);
  }
});

test('a failed fetch names the URL and the reason', async () => {
  for (const [url, message] of [
    [urlFor({ status: '404' }), /^GET https:.*status=404: expected HTTP status 200, got 404$/],
    [urlFor({ body: '<html>' }), /: expected JSON, got the content type "text\/html"$/],
    [urlFor({ pad: '300000' }), /more than 262144 bytes/],
    [urlFor({ pad: '300000', gzip: '' }), /larger than 262144 bytes/],
    [urlFor({ location: 'self' }), /no key set after 5 requests/],
    [urlFor({ location: 'http://idp/keys' }), /expected an https:\/\/ URL, got "http:/],
    [discoveryUrl('https://idp/', 'http://idp/keys'), /expected an https:\/\/ URL, got "http:/],
    [discoveryUrl('https://idp', origin), /for the issuer "https:\/\/idp", not "https:\/\/idp\/"/],
    ['https://10.0.0.256/keys', /expected an https:\/\/ URL/],
    ['https://localhost:1/keys', /ECONNREFUSED/],
  ] as const) {
    await assert.rejects(fetchFrom(url), { message });
  }
  await assert.rejects(fetchFrom(origin, { ca: null }), { message: /certificate/ });
});

test('a proxy gets its credentials, and the certificate must still match the provider', async () => {
  setProxy('ana:p%40ss');
  for (const host of ['idp.invalid', '192.0.2.1']) assert.deepEqual(await fetchFrom(`https://${host}`), keySet);
  for (const host of ['other.invalid', '192.0.2.2']) await assert.rejects(fetchFrom(`https://${host}`), /altnames/);
  setProxy('ana:wrong');
  assert.deepEqual(await fetchFrom(origin), keySet);
  await assert.rejects(fetchFrom('https://idp.invalid'), {
    message: /through the proxy 127\.0\.0\.1:\d+: .* status 407 instead of a tunnel$/,
  });
});

test("a proxy cannot respond in the provider's place", async () => {
  setProxy('ana:p%40ss');
  for (const host of forgeries.keys()) await assert.rejects(fetchFrom(`https://${host}`), /instead of a tunnel/);
});

test('a fetch ends if the provider or the proxy stalls', async () => {
  setProxy('ana:p%40ss');
  const urls = [urlFor({ stall: '' }), 'https://idp.invalid?stall', 'https://silent.invalid', 'https://mute.invalid'];
  await Promise.all(
    urls.map(async (url) => assert.rejects(fetchFrom(url, {}, 500), /no complete response within 500 ms/)),
  );
});

test('the limit counts every byte of the connection, whichever layer it belongs to', async () => {
  const tooMuch = { message: /the server sent more than 327680 bytes$/ };
  const chunked = 'HTTP/1.1 200 OK\r\ntransfer-encoding: chunked\r\n\r\n';
  for (const parts of [
    ['HTTP/1.1 103 \r\n\r\n'.repeat(30_000)],
    [chunked, '1\r\n \r\n'.repeat(100_000)],
    [chunked, `1;${'x'.repeat(1_000)}\r\n \r\n`.repeat(1_000)],
  ]) {
    const hostile = await listen(createServer(certificate, ({ socket }) => socket.write(parts.join(''))));
    await assert.rejects(fetchFrom(`https://127.0.0.1:${hostile}`), tooMuch);
  }
  // Only the TLS records exceed the limit, with 22 bytes around each byte of the body.
  const tinyRecords = createServer(certificate, ({ socket }) => {
    const next = (error?: Error | null): void => void (error || socket.write(' ', next));
    socket.write('HTTP/1.1 200 OK\r\n\r\n', next);
  });
  await assert.rejects(fetchFrom(`https://127.0.0.1:${await listen(tinyRecords)}`), tooMuch);
  setProxy('ana:p%40ss');
  await assert.rejects(fetchFrom('https://endless.invalid'), tooMuch);
});

test('the bearer file must hold a JWT, which goes only to the server of the key URL', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'conclave-bearer-'));
  const bearerFile = join(directory.path, 'token');
  setProxy('ana:p%40ss');
  requests.length = 0;
  writeFileSync(bearerFile, certificate.key);
  await assert.rejects(fetchFrom(origin, { bearerFile }), /must contain a JWT/);
  writeFileSync(bearerFile, 'eyJa.b.c\n');
  await fetchFrom(urlFor({ location: 'https://idp.invalid' }), { bearerFile });
  assert.deepEqual(requests, [`127.0.0.1:${port} Bearer eyJa.b.c`, 'idp.invalid undefined']);
});
