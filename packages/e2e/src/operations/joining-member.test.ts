import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { test } from 'node:test';
import { addMember } from '@conclave/client/admin';
import { snapshotDeliveries } from '@conclave/client/internal';
import { openBrowser } from '@conclave/harness/processes/browser';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { buildDashboard, saveScreenshot } from '../dashboard/harness.ts';

/** The total size exceeds core's `keptLogBytes`, so a new member needs a snapshot. */
const values = 44;
const valueBytes = 1_000_000;
const writers = 8;
/** Makes the transfer slow enough to observe. */
const slow = { bytesPerSecond: 4_000_000 };

test('the dashboard and the CLI show the snapshot progress of a joining member', {
  timeout: 180_000,
  skip: requires('chromium'),
}, async () => {
  await buildDashboard();
  await using cluster = await ProcessCluster.start({ members: 1, proxied: 'everything' });
  await using client = await cluster.connect();
  const write = async (writer: number): Promise<void> => {
    for (let index = writer; index < values; index += writers)
      await client.put(`large/${index}`, randomBytes(valueBytes));
  };
  await Promise.all(Array.from({ length: writers }, async (_, writer) => write(writer)));
  using profile = temporaryDirectory();
  await using browser = await openBrowser(profile.path);
  const page = await browser.newPage();
  page.setDefaultTimeout(waitTimeoutMs);
  await page.goto(`${cluster.endpoint(1).replace('ws:', 'http:')}/#/cluster`);

  const address = await cluster.allocateAddress();
  const [clientUrl = '', peerUrl = ''] = address.urls.split(',');
  const { id, token } = await addMember(client, { clientUrl, peerUrl });
  address.peerProxy?.set(slow);
  cluster.join(id, token, address);
  const progress = page.locator(`[data-member="${id}"]`).getByRole('progressbar', { name: 'Receiving snapshot' });
  await progress.waitFor();
  const readPercent = async (): Promise<number> => Number(await progress.getAttribute('value'));
  const first = await readPercent();
  await waitFor(
    async () => (await readPercent()) > first,
    waitTimeoutMs,
    () => `progress is stuck at ${first}%`,
  );
  await saveScreenshot(page, 'joining');
  for (const command of [['status'], ['member', 'list']]) {
    const { stdout } = await runConclave([...command, '--endpoints', cluster.endpoint(1)]);
    assert.match(stdout, /\d+% of a snapshot \(\d+ MiB\)/, command.join(' '));
  }

  address.peerProxy?.heal();
  await progress.waitFor({ state: 'detached' });
  await page.locator(`[data-member="${id}"]`).getByText('Healthy').waitFor();
  assert.deepEqual(await snapshotDeliveries(client), []);
});
