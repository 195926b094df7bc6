import assert from 'node:assert/strict';
import { X509Certificate } from 'node:crypto';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { pino } from 'pino';
import { bounds } from '../bounds.ts';
import { CertificateFiles } from './certificate-files.ts';
import { createAuthority, generateKey, issueCertificate, type KeyedCertificate } from './certificates.ts';

const directory = mkdtempSync(join(tmpdir(), 'conclave-tls-'));
after(() => rmSync(directory, { recursive: true }));
const options = { tlsCert: join(directory, 'tls.crt'), tlsKey: join(directory, 'tls.key'), plaintext: false };
const authority = await createAuthority('test', 400);
const issue = async (days: number): Promise<KeyedCertificate> => issueCertificate(authority, ['*.db.example'], days);

function write({ cert, key }: KeyedCertificate): void {
  writeFileSync(options.tlsCert, cert);
  writeFileSync(options.tlsKey, key);
}

async function load(context: TestContext, days: number): Promise<CertificateFiles> {
  write(await issue(days));
  const files = new CertificateFiles(options, () => 'wss://a.db.example:443', pino({ level: 'silent' }));
  context.after(() => files.close());
  await files.reload();
  return files;
}

test('unusable files never replace a working certificate, and the periodic reload finds good ones', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const files = await load(context, 365);
  const applied = context.mock.method(files.acceptor, 'setCertificate');
  const next = await issue(365);
  for (const [bad, alarm] of [
    [{ ...next, key: generateKey() }, /is not the key of/],
    [{ ...next, key: '' }, /cannot read a private key/],
    [{ ...next, cert: next.cert + authority.cert.slice(0, 200) }, /cannot read a certificate/],
    [await issue(-0.01), /is ignored because it expired/],
  ] as const) {
    write(bad);
    await files.reload();
    assert.match(files.alarm ?? '', alarm);
  }
  assert.equal(applied.mock.callCount(), 0);
  write(next);
  context.mock.timers.tick(bounds.certificateReloadMs);
  while (files.alarm !== null) await nextTurn();
  assert.equal(applied.mock.callCount(), 1);
});

test('a renewal from an unknown CA takes over as the old certificate expires, and keeps its alarm', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout', 'Date'], now: Date.now() });
  const leftMs = bounds.certificateReloadMs / 2;
  const files = await load(context, leftMs / 86_400_000);
  const applied = context.mock.method(files.acceptor, 'setCertificate');
  const next = await issueCertificate(await createAuthority('next', 400), ['*.db.example'], 365);
  write({ ...next, cert: new X509Certificate(next.cert).toString() });
  await files.reload();
  assert.match(files.alarm ?? '', /is ignored because it depends on the CA "next"/);
  context.mock.timers.tick(leftMs + 1);
  while (applied.mock.callCount() === 0) await nextTurn(null, { signal: context.signal });
  await files.reload();
  assert.match(files.alarm ?? '', /^the certificate depends on the CA "next", which is not in the file/);
  write(next);
  await files.reload();
  assert.equal(files.alarm, null);
});

for (const [days, quietDay, alarmDay] of [
  [365, 334, 336],
  [6, 4, 5],
] as const) {
  test(`a certificate for ${days} days raises the alarm by day ${alarmDay}`, async (context) => {
    const files = await load(context, days);
    const issuedMs = Date.now();
    const now = context.mock.method(Date, 'now');
    for (const [day, alarm] of [
      [quietDay, /^null$/],
      [alarmDay, /expires on/],
      [days + 1, /expired on/],
    ] as const) {
      now.mock.mockImplementation(() => issuedMs + day * 86_400_000);
      await files.reload();
      assert.match(String(files.alarm), alarm);
    }
  });
}

test('the CA in a ca.crt next to a lone leaf raises the alarm before and after it expires', async (context) => {
  const caFile = join(directory, 'ca.crt');
  context.after(() => rmSync(caFile));
  const files = await load(context, 365);
  const [issuer, stranger] = [await createAuthority('test', 40), await createAuthority('test', 1)];
  // Unlike cert-manager, `issueCertificate` would end the leaf with its CA, so it gets one that lasts longer.
  const { cert, key } = await issueCertificate({ ...authority, key: issuer.key }, ['*.db.example'], 90);
  write({ key, cert: new X509Certificate(cert).toString() });
  const issuedMs = Date.now();
  const now = context.mock.method(Date, 'now');
  for (const [ca, day, alarm] of [
    ['not a certificate', 0, /^null$/],
    [stranger.cert, 0, /^null$/],
    [stranger.cert + issuer.cert, 0, /^null$/],
    [stranger.cert + issuer.cert, 20, /depends on the CA "test", which expires on/],
    [issuer.cert, 41, /depends on the CA "test", which expired on/],
  ] as const) {
    writeFileSync(caFile, ca);
    now.mock.mockImplementation(() => issuedMs + day * 86_400_000);
    await files.reload();
    assert.match(String(files.alarm), alarm);
  }
});
