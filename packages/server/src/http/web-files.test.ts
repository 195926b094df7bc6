import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import type { Member } from '@conclave/member';
import { pino } from 'pino';
import { clientAdmission } from '../../testing/admission.ts';
import { ClientListener } from '../clients/client-listener.ts';
import { OriginPolicy } from '../config/origin-policy.ts';
import { readWebFiles } from './web-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'conclave-web-'));
after(() => rmSync(folder, { recursive: true }));
mkdirSync(join(folder, 'assets'));
writeFileSync(join(folder, 'index.html'), '<!doctype html><title>it</title>');
writeFileSync(join(folder, 'assets/main-a1b2.js'), 'export {};');
writeFileSync(join(folder, 'secret.key'), 'of no type that is served');

test('the dashboard is served from memory, with a CSP that allows only its own files and names no member', async () => {
  const members = [{ clientUrl: 'ws://10.0.0.1:7400' }, { clientUrl: 'ws://10.0.0.2:7400' }];
  // The status also lists members whose address is unknown.
  const status = { members: [...members, { clientUrl: '' }] };
  const member = { members, status, removed: null, admission: clientAdmission() } as unknown as Member;
  const policy = new OriginPolicy(() => members.map(({ clientUrl }) => clientUrl), {});
  const dashboard = await readWebFiles(folder);
  const listener = new ClientListener(member, policy, pino({ level: 'silent' }), { dashboard });
  const port = await listener.listen({ host: '127.0.0.1', port: 0 });
  try {
    const url = `http://127.0.0.1:${port}`;
    const page = await fetch(`${url}/?x=1`);
    assert.equal(await page.text(), '<!doctype html><title>it</title>');
    assert.equal(page.headers.get('cache-control'), 'no-cache');
    assert.equal(page.headers.get('content-encoding'), 'gzip');
    assert.equal(
      page.headers.get('content-security-policy'),
      `default-src 'none'; script-src 'self'; style-src 'self'; img-src 'self'; connect-src 'self' https: ws: wss:; base-uri 'none'; form-action 'none'; frame-ancestors 'none'`,
    );
    const again = await fetch(url, { headers: { 'if-none-match': page.headers.get('etag') ?? '' } });
    assert.equal(again.status, 304);

    const brotli = await fetch(url, { headers: { 'accept-encoding': 'gzip, deflate, br' } });
    assert.equal(brotli.headers.get('content-encoding'), 'br');
    assert.equal(await brotli.text(), '<!doctype html><title>it</title>');

    const script = await fetch(`${url}/assets/main-a1b2.js`, { headers: { 'accept-encoding': 'identity' } });
    assert.equal(await script.text(), 'export {};');
    assert.equal(script.headers.get('content-type'), 'text/javascript; charset=utf-8');
    assert.match(script.headers.get('cache-control') ?? '', /immutable/);

    for (const path of ['/secret.key', '/assets', '/%2e%2e/package.json', '/assets/../../x'])
      assert.equal((await fetch(`${url}${path}`)).status, 404, path);
  } finally {
    await listener.close();
  }
});

test('a directory without a built dashboard is rejected', async () => {
  await assert.rejects(readWebFiles(join(folder, 'assets')), /assets has no index\.html/);
  await assert.rejects(readWebFiles(join(folder, 'none')), /none cannot be read/);
});
