import { test } from 'node:test';
import { openBrowser } from '@conclave/harness/processes/browser';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { mountDisks } from '@conclave/harness/processes/small-disk';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { alarmDescriptions } from '@conclave/protocol';
import { buildDashboard, expectText, phone, saveScreenshot } from './harness.ts';

/** Below the watermark of 256 MiB. */
const remainingBytes = 100 * 1024 * 1024;

test('the page shows the alarms of a low disk until space is freed', {
  timeout: 180_000,
  skip: requires('linux', 'root', 'chromium'),
}, async (context) => {
  await buildDashboard();
  using folder = temporaryDirectory();
  using disks = mountDisks(folder.path, 1);
  if (disks.reason !== null) return context.skip(disks.reason);
  await using cluster = await ProcessCluster.start({ members: 1, directoryOf: (id) => disks.directoryOf(id) });
  using profile = temporaryDirectory();
  await using browser = await openBrowser(profile.path);
  const page = await browser.newPage();
  page.setDefaultTimeout(waitTimeoutMs);
  await page.goto(`${cluster.endpoint(1).replace('ws:', 'http:')}/#/cluster`);
  const { diskLow, writesRefused } = alarmDescriptions;
  const alarms = [diskLow, writesRefused].map(({ title }) => page.getByRole('region', { name: title }));
  await expectText(page, 'No problems found');

  disks.byMember.get(1)?.fillExcept(remainingBytes);
  for (const alarm of alarms) await alarm.waitFor();
  await saveScreenshot(page, 'disks-low');
  await page.setViewportSize(phone);
  await saveScreenshot(page, 'disks-low-phone');

  disks.byMember.get(1)?.free();
  for (const alarm of alarms) await alarm.waitFor({ state: 'detached' });
  await expectText(page, 'No problems found');
  await saveScreenshot(page, 'disks-have-room');
});
