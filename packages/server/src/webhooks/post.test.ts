import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingMessage, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { post } from './post.ts';

const message = { id: 'a', body: '{}' };

function fileWith(context: TestContext, content: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'conclave-webhook-'));
  context.after(() => rmSync(directory, { recursive: true }));
  writeFileSync(join(directory, 'file'), content);
  return join(directory, 'file');
}

/** Returns the settings of a webhook whose URL has the secret part `t0ken`. */
async function serve(context: TestContext, listener: RequestListener): Promise<{ readonly urlFile: string }> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  context.after(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return { urlFile: fileWith(context, `http://127.0.0.1:${(server.address() as AddressInfo).port}/t0ken\r\n`) };
}

test('a failure names its status and a short error code, but never repeats other text', async (context) => {
  for (const [status, body, problem] of [
    [204, '', null],
    [410, 'channel_is_archived', 'HTTP status 410 (channel_is_archived)'],
    [404, 'Cannot POST /t0ken', 'HTTP status 404'],
    [302, '', 'HTTP status 302 (redirects are not followed)'],
  ] as const) {
    const headers = { location: '/t0ken', 'retry-after': '7' };
    const webhook = await serve(context, (_request, response) => response.writeHead(status, headers).end(body));
    assert.deepEqual(await post(webhook, message), { status, problem, retryAfterMs: 7_000 });
  }
});

test("Discord's Retry-After counts only where the version of its API says that it is in seconds", async (context) => {
  const { urlFile } = await serve(context, (_request, response) =>
    response.writeHead(429, { 'retry-after': '1500' }).end(),
  );
  const { origin } = new URL(readFileSync(urlFile, 'utf8').trim());
  for (const [api, retryAfterMs] of [
    ['api', 0],
    ['api/v6', 0],
    ['api/v10', 1_500_000],
  ] as const) {
    const webhook = { urlFile: fileWith(context, `${origin}/${api}/webhooks/123/t0ken`) };
    assert.equal((await post(webhook, { id: 'a', body: '{"text":"a"}' })).retryAfterMs, retryAfterMs, api);
  }
});

test('no response keeps a request open', async (context) => {
  const silent = await serve(context, () => {});
  await assert.rejects(post(silent, message, undefined, 50), { message: 'no response within 50 ms' });
  const upgrade = 'HTTP/1.1 101 Switching Protocols\r\nconnection: upgrade\r\nupgrade: x\r\n\r\n';
  for (const reply of [upgrade, 'garbage\r\n\r\n']) {
    const odd = await serve(context, ({ socket }) => socket.write(reply));
    await assert.rejects(post(odd, message), { message: /^the request failed: [A-Z_]+$/ });
  }
  let closed: Promise<unknown> = Promise.resolve();
  const endless = await serve(context, (_request, response) => {
    closed = once(response, 'close');
    response.write('and so on');
  });
  assert.equal((await post(endless, message)).problem, null);
  await closed;
  const stalled = await serve(context, (_request, response) => response.writeHead(500).flushHeaders());
  const outcome = await post(stalled, message, undefined, 500).then(({ problem }) => problem, String);
  assert.match(outcome ?? '', /status 500|no response/);
});

test('a leader that steps down cancels its request', async (context) => {
  const term = new AbortController();
  const webhook = await serve(context, () => term.abort());
  await assert.rejects(post(webhook, message, term.signal, 600_000));
});

test('errors reveal neither the URL nor the secret', async (context) => {
  const valid = await serve(context, (_request, response) => response.end());
  const url = (content: string) => ({ urlFile: fileWith(context, content) });
  const secret = (content: string) => ({ ...valid, secretFile: fileWith(context, content) });
  for (const [webhook, expected] of [
    [url('http://t0ken.example/'), /must hold one URL that starts with https/],
    [url('xoxb-t0ken'), /must hold one URL/],
    [url('https://a.example/t0ken\nhttps://b.example/'), /must hold one URL/],
    [url('http://t0ken:t0ken@127.0.0.1:1/t0ken'), /ECONNREFUSED/],
    [{ urlFile: 'hooks.example/t0ken' }, /urlFile must be the path of a readable file: ENOENT/],
    [{ urlFile: tmpdir() }, /regular file/],
    [secret(''), /whsec_/],
    [secret('t0ken'.repeat(8)), /whsec_/],
    [secret('whsec_t0kenAAA'), /at least 24 bytes/],
    [secret(`whsec_${'t0ken-_A'.repeat(8)}`), /in base64/],
  ] as const) {
    await assert.rejects(post(webhook, message), (error: Error) => {
      assert.match(error.message, expected);
      assert.doesNotMatch(error.message, /t0ken/);
      return true;
    });
  }
});

test('each secret in the file signs, and credentials in the URL become a header', async (context) => {
  const requests: IncomingMessage[] = [];
  const { urlFile } = await serve(context, (request, response) => response.end(String(requests.push(request))));
  const secretFile = fileWith(context, `whsec_${'A'.repeat(32)}\nwhsec_${'B'.repeat(32)}\n`);
  writeFileSync(urlFile, readFileSync(urlFile, 'utf8').replace('//', '//ann:p%40ss@'));
  await post({ urlFile, secretFile }, message);
  assert.match(String(requests[0]?.headers['webhook-signature']), /^v1,\S{44} v1,\S{44}$/);
  assert.equal(requests[0]?.headers.authorization, `Basic ${btoa('ann:p@ss')}`);
});

test('a receiver that sends endless interim responses is cut off', async (context) => {
  const webhook = await serve(context, ({ socket }) => socket.write('HTTP/1.1 102 \r\n\r\n'.repeat(10_000)));
  await assert.rejects(post(webhook, message), { message: 'the server sent more than 65536 bytes' });
});

test('the status counts, however long the body is', async (context) => {
  const webhook = await serve(context, (_request, response) => response.end('x'.repeat(1_000_000)));
  assert.equal((await post(webhook, message)).problem, null);
});
