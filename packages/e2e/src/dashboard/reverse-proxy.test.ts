import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { issueCertificate } from '@conclave/server';
import { openBrowser } from '@conclave/testkit/processes/browser';
import { startNginx } from '@conclave/testkit/processes/nginx-server';
import { requires } from '@conclave/testkit/processes/requires';
import { SecureCluster } from '@conclave/testkit/processes/secure-cluster';
import { stablePorts } from '@conclave/testkit/processes/stable-ports';
import { temporaryDirectory } from '@conclave/testkit/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';
import { buildDashboard, expectText, submitToken } from './harness.ts';

const options = { skip: requires('chromium', 'nginx'), timeout: 180_000 };
const publicName = 'conclave.example.com';

/** Returns the snippet from the docs with local addresses and paths, and a copy of its location under a path. */
function documentedSite(cluster: SecureCluster, directory: string, port: number): string {
  const [, site] = /```nginx\n(.*?)```/s.exec(readFileSync(join(root, 'docs/operations/dashboard.md'), 'utf8')) ?? [];
  assert.ok(site, 'docs/operations/dashboard.md has an nginx snippet');
  return site
    .replaceAll(/10\.0\.0\.(\d):7400/g, (_, id) => `127.0.0.1:${cluster.member(Number(id)).clientPort}`)
    .replace('listen 443', `listen 127.0.0.1:${port}`)
    .replaceAll('/etc/nginx/tls', directory)
    .replace('/etc/conclave/ca.crt', cluster.environment.CONCLAVE_CA)
    .replace(/location \/ (\{.*?\})/s, '$& location /conclave/ $1');
}

test('behind the documented nginx configuration, the dashboard signs in and fails over', options, async () => {
  const member = { dashboard: await buildDashboard(), allowHosts: [publicName] };
  await using cluster = await SecureCluster.start({ members: 3, member });
  cluster.writeCertificate(await issueCertificate(cluster.authority, ['127.0.0.1', 'conclave.internal'], 365));
  for (const id of [1, 2, 3]) {
    await cluster.member(id).stop();
    await cluster.run(id);
  }
  using directory = temporaryDirectory();
  const { cert, key } = await issueCertificate(cluster.authority, [publicName], 365);
  writeFileSync(join(directory.path, 'cert.pem'), cert);
  writeFileSync(join(directory.path, 'key.pem'), key);
  const [port = 0] = await stablePorts(1);
  await using nginx = await startNginx(directory.path, documentedSite(cluster, directory.path, port));
  await using browser = await openBrowser(join(directory.path, 'profile'), [
    '--ignore-certificate-errors',
    '--no-proxy-server',
    // The browser can reach the members only through nginx.
    `--host-resolver-rules=MAP ${publicName} 127.0.0.1, MAP * ~NOTFOUND`,
  ]);
  const page = await browser.newPage();
  await assert.rejects(
    (await browser.newPage()).goto(`https://127.0.0.1:${cluster.member(2).clientPort}`),
    /NOT_RESOLVED/,
  );

  const response = await page.goto(`https://${publicName}:${port}/#/keys?key=greeting`);
  assert.equal(response?.status(), 200, nginx.output());
  await submitToken(page, cluster.adminToken);
  await expectText(page, 'Connected to member 1');
  await cluster.member(1).stop();
  await cluster.admin.put('greeting', 'still live');
  await expectText(page, 'still live');
  await expectText(page, /Connected to member [23]/);

  await page.goto(`https://${publicName}:${port}/conclave/#/keys?key=greeting`);
  await expectText(page, 'still live');
});
