import assert from 'node:assert/strict';
import { test } from 'node:test';
import { openBrowser } from '@conclave/harness/processes/browser';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { buildDashboard, expectText, submitToken } from '../dashboard/harness.ts';

const options = { skip: requires('chromium'), timeout: 180_000 };

test('dashboard-link: a link cannot make the dashboard send its token to a foreign address', options, async () => {
  await using cluster = await SecureCluster.start({ member: { dashboard: await buildDashboard() } });
  using profile = temporaryDirectory();
  await using browser = await openBrowser(profile.path, ['--ignore-certificate-errors']);
  const page = await browser.newPage();
  const { host } = new URL(cluster.endpoints[0] ?? '');
  const contacted = new Set<string>();
  page.on('websocket', (socket) => contacted.add(new URL(socket.url()).host));
  page.on('request', (request) => contacted.add(new URL(request.url()).host));
  const follow = async (foreign: string): Promise<void> => {
    await Promise.all([
      page.waitForEvent('websocket'),
      page.goto(`https://${host}/?member=${foreign}#/cluster?member=${foreign}`),
    ]);
    assert.deepEqual([...contacted], [host]);
  };

  // The victim signs in after following a link, then follows another while signed in.
  await follow('wss://attacker.invalid');
  await submitToken(page, cluster.adminToken);
  await expectText(page, 'Connected to member 1');
  await follow('ws://127.0.0.1:4444');
  await expectText(page, 'Connected to member 1');
  assert.deepEqual([...contacted], [host]);
});
