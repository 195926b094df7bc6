import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { openBrowser } from '@conclave/harness/processes/browser';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { issueCertificates, publicName, startProxy } from '../http/documented-proxy.ts';
import { buildDashboard, expectText, submitToken } from './harness.ts';

const options = { skip: requires('chromium', 'nginx'), timeout: 180_000 };

test('behind the documented nginx configuration, the dashboard signs in and fails over', options, async () => {
  const member = { dashboard: await buildDashboard(), allowHosts: [publicName] };
  await using cluster = await SecureCluster.start({ members: 3, member });
  await issueCertificates(cluster);
  using directory = temporaryDirectory();
  const [port = 0] = await stablePorts(1);
  const addPath = (site: string): string => site.replace(/location \/ (\{.*?\})/s, '$& location /conclave/ $1');
  await using nginx = await startProxy('nginx', cluster, port, addPath);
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

  await cluster.admin.put('greeting', 'first value');
  const response = await page.goto(`https://${publicName}:${port}/#/keys?key=greeting`);
  assert.equal(response?.status(), 200, nginx.output());
  await submitToken(page, cluster.adminToken);
  await expectText(page, 'Connected to member 1');
  // The page's code comes from member 1 too, and may arrive after the connection.
  await expectText(page, 'first value');
  await cluster.member(1).stop();
  await cluster.admin.put('greeting', 'still live');
  await expectText(page, 'still live');
  await expectText(page, /Connected to member [23]/);

  await page.goto(`https://${publicName}:${port}/conclave/#/keys?key=greeting`);
  await expectText(page, 'still live');
});
