import assert from 'node:assert/strict';
import { isIP } from 'node:net';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { memberUrlProblem } from './member-url.ts';

function isAccepted(host: string): boolean {
  return memberUrlProblem(`ws://${host}:7400`) === null;
}

function joined(parts: readonly string[], separator: string, maxLength: number): fc.Arbitrary<string> {
  return fc.array(fc.constantFrom(...parts), { maxLength, size: 'max' }).map((chosen) => chosen.join(separator));
}

test('IP addresses and the host names of DNS, Docker and Kubernetes are accepted', () => {
  const names = [
    'localhost',
    'DB-1.example.org',
    'db_1',
    '0abc123def45',
    'conclave-0.conclave.ns.svc.',
    '1.2.3.4.nip.io',
  ];
  for (const host of [...names, '10.0.0.255', '[::]', '[2001:DB8::1]', '[::ffff:10.0.0.1]']) {
    assert.ok(isAccepted(host), host);
  }
});

test('a URL that a parser would reject or reinterpret is refused', () => {
  const hosts = ['10.0.0.256', '10.0.4', '010.0.0.1', '2130706433', 'db.0x1', 'a..b', 'xn--a', '[:::]', '[fe80::1%1]'];
  for (const host of [...hosts, 'a.'.repeat(127) + 'a', 'user@db']) assert.ok(!isAccepted(host), host);
  for (const url of ['db:7400', 'WSS://db:7400', 'ws://db', 'ws://db:0', 'ws://db:65536', 'ws://db:1/path']) {
    assert.notEqual(memberUrlProblem(url), null, url);
  }
});

test('URL reads every accepted name or IPv4 address as it was written', async () => {
  const labels = ['', '0', '1', '01', '09', '255', '256', '0x', '0Xf', 'a', 'A', '-', '_', 'xn--', 'XN--a', 'a--b'];
  const property = fc.property(joined(labels, '.', 5), (host) => {
    if (isAccepted(host)) assert.equal(new URL(`ws://${host}:7400`).hostname, host.toLowerCase());
  });
  await fc.assert(property, { numRuns: 10_000 });
});

test('an IPv6 address is accepted exactly if Node.js accepts it', async () => {
  const groups = ['', '0', '1', 'fFf', 'ffff', '0', '1', 'abcd', '12345', '1.2.3.4', '1.2.3', '01.2.3.4'];
  const property = fc.property(fc.oneof(joined(groups, ':', 9), fc.ipV6()), (address) => {
    assert.equal(isAccepted(`[${address}]`), isIP(address) === 6);
    if (isAccepted(`[${address}]`)) assert.ok(URL.canParse(`ws://[${address}]:7400`), address);
  });
  await fc.assert(property, { numRuns: 10_000 });
});
