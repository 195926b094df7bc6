import assert from 'node:assert/strict';
import { test } from 'node:test';
import { OriginPolicy } from './origin-policy.ts';

const members = ['ws://127.0.0.1:7401', 'ws://127.0.0.1:7402', 'ws://db-1.example:7400'];
const policy = new OriginPolicy(() => members, {
  allowHosts: ['conclave', '.conclave.svc'],
  allowOrigins: ['https://ops.example'],
});

function refusal(host: string, origin?: string): string | null {
  return policy.checkRequest({ host, origin });
}

test('a page served by one member may connect to every member', () => {
  const pages = ['http://127.0.0.1:7401', 'http://localhost:7401', 'http://db-1.example:7400', 'https://ops.example'];
  for (const page of pages) assert.equal(refusal('127.0.0.1:7402', page), null, page);
  // A tunnel uses a port that the member does not know, but the page is same-origin.
  assert.equal(refusal('localhost:9000', 'http://localhost:9000'), null);
});

test('a member whose URL has a fully qualified name is known under that name', () => {
  const qualified = new OriginPolicy(() => ['ws://db.example.:7400'], {});
  assert.equal(qualified.checkRequest({ host: 'db.example.:7400' }), null);
});

test('foreign origins and DNS rebinding are rejected', () => {
  assert.match(refusal('127.0.0.1:7402', 'http://evil.example') ?? '', /Origin "http:\/\/evil\.example"/);
  assert.match(refusal('127.0.0.1:7402', 'http://localhost:9000') ?? '', /Origin/);
  assert.match(
    refusal('evil.example:7402', 'http://evil.example:7402') ?? '',
    /Host "evil\.example:7402".*--allow-host/,
  );
  // A same-origin GET has no Origin.
  assert.match(refusal('evil.example:7402') ?? '', /Host/);
});

test('a non-browser client may connect under any host name', () => {
  for (const host of ['conclave.other.svc:7400', 'proxy.example', 'evil.example']) {
    assert.equal(policy.checkUpgrade({ host }), null, host);
    assert.match(policy.checkUpgrade({ host, origin: `http://${host}` }) ?? '', /Host/, host);
  }
  assert.equal(policy.checkRequest({}), null, 'HTTP/1.0 without Host');
});

test('allowed hosts match exact names, subdomains of dotted names, and hosts of allowed origins', () => {
  const allowed = [
    'conclave',
    'conclave:7400',
    'CONCLAVE.',
    'conclave.svc',
    'a.conclave.svc',
    'b.a.conclave.svc:7400',
    'ops.example',
  ];
  for (const host of allowed) assert.equal(refusal(host), null, host);
  for (const host of ['a.conclave', 'evilconclave.svc', 'svc', 'conclave.svc.evil.example', '', 'a.ops.example'])
    assert.match(refusal(host) ?? '', /Host/, host);
});

test('malformed hosts and malformed or opaque origins are rejected', () => {
  for (const host of ['*', '*.svc', '.', '', 'http://a', 'a:80', 'a/b', 'a b', 'a#b']) {
    assert.throws(() => new OriginPolicy(() => [], { allowHosts: [host] }), /allowed host must be .*, got "/, host);
  }
  const misread = ['https://a.example/admin', 'https://*.example', 'https://a.example,https://b.example'];
  for (const origin of ['*', 'null', 'app.example', 'chrome-extension://abc', 'file:///a', ...misread]) {
    assert.throws(
      () => new OriginPolicy(() => [], { allowOrigins: [origin] }),
      /allowed origin must be .*, got "/,
      origin,
    );
  }
});

test('the page of a member on the IPv6 loopback address may be opened as localhost', () => {
  const ipv6 = new OriginPolicy(() => ['ws://[::1]:7401', 'ws://[::1]:7402', 'ws://[2001:db8::1]:7403'], {});
  const check = (origin: string): string | null => ipv6.checkUpgrade({ host: '[::1]:7402', origin });
  assert.equal(check('http://[::1]:7401'), null);
  assert.equal(check('http://localhost:7401'), null);
  assert.match(check('http://localhost:7403') ?? '', /Origin/);
});

test('an allowed origin that ends in :* matches every port of that scheme and host', () => {
  const local = new OriginPolicy(() => [], { allowOrigins: ['http://localhost:*', 'http://[::1]:*'] });
  const allows = (origin: string): boolean => local.checkUpgrade({ host: '127.0.0.1:7401', origin }) === null;
  const allowed = ['http://localhost', 'http://localhost:5173', 'http://[::1]:3000'];
  const others = ['https://localhost:5173', 'http://localhost.evil.example:80', 'http://evil.localhost:1', 'null'];
  assert.deepEqual([...allowed, ...others].filter(allows), allowed);
  assert.throws(() => new OriginPolicy(() => [], { allowOrigins: ['http://localhost:80:*'] }), /allowed origin/);
});
