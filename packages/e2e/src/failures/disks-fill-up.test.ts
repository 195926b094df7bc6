import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/client';
import { type AlarmKind, alarmDescriptions } from '@conclave/client/internal';
import { openBrowser } from '@conclave/harness/processes/browser';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { mountDisks } from '@conclave/harness/processes/small-disk';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { Page } from 'playwright-core';
import { buildDashboard, saveScreenshot } from '../dashboard/harness.ts';

/** Below the watermark of 256 MiB, and far more than this test writes. */
const remainingBytes = 100 * 1024 * 1024;
const diskAlarms: readonly AlarmKind[] = ['diskLow', 'writesRefused'];

test('low disk space on two of three members blocks writes and raises alarms until space is freed', {
  timeout: 180_000,
  skip: requires('linux', 'root', 'chromium'),
}, async (context) => {
  await buildDashboard();
  using folder = temporaryDirectory();
  using disks = mountDisks(folder.path, 2);
  if (disks.reason !== null) return context.skip(disks.reason);
  await using cluster = await ProcessCluster.start({ directoryOf: (id) => disks.directoryOf(id) });
  await using client = await cluster.connect();
  using profile = temporaryDirectory();
  await using browser = await openBrowser(profile.path);
  const page = await browser.newPage();
  page.setDefaultTimeout(waitTimeoutMs);
  // Member 3 is the one whose disk stays healthy.
  await page.goto(`${cluster.endpoint(3).replace('ws:', 'http:')}/#/cluster`);

  /** Waits until the dashboard, `check`, `status` and /metrics all show exactly these alarms. */
  const waitForAlarms = async (...kinds: readonly AlarmKind[]): Promise<void> => {
    for (const readAlarms of [readDashboardAlarms, readCheckAlarms, readStatusAlarms, readMetricAlarms]) {
      let seen: readonly AlarmKind[] = [];
      await waitFor(
        async () => {
          seen = await readAlarms(cluster, page);
          return seen.join() === kinds.join();
        },
        waitTimeoutMs,
        () =>
          `${readAlarms.name}: ${seen.join() || 'nothing'} instead of ${kinds.join() || 'nothing'}\n${cluster.output()}`,
      );
    }
  };
  await page.getByText('No problems found').waitFor();

  disks.byMember.get(1)?.fillExcept(remainingBytes);
  await page.getByRole('region', { name: alarmDescriptions.diskLow.title }).waitFor();
  await client.put('k', 'one low disk does not block writes');

  disks.byMember.get(2)?.fillExcept(remainingBytes);
  await waitForAlarms('diskLow', 'writesRefused');
  await saveScreenshot(page, 'disks-low');
  await page.setViewportSize({ width: 390, height: 844 });
  await saveScreenshot(page, 'disks-low-phone');
  const rejection = await client.put('k', 'v', { timeoutMs: 1_000 }).catch((error: unknown) => error);
  assert.equal(ConclaveError.is(rejection, 'NO_SPACE') && rejection.outcome, 'not-applied', String(rejection));
  assert.match(String(rejection), /disk space is low/);

  for (const disk of disks.byMember.values()) disk.free();
  await waitForAlarms();
  await page.getByText('No problems found').waitFor();
  await saveScreenshot(page, 'disks-have-room');
  await client.put('k', 'after');
  for (const { child, id } of cluster.processes) assert.equal(child.end, undefined, `member ${id}\n${child.output()}`);
  assert.equal(cluster.processes.length, cluster.ids.length, 'a member was restarted');
});

async function readDashboardAlarms(_: ProcessCluster, page: Page): Promise<AlarmKind[]> {
  const shown = await Promise.all(
    diskAlarms.map(async (kind) => page.getByRole('region', { name: alarmDescriptions[kind].title }).isVisible()),
  );
  return diskAlarms.filter((_kind, index) => shown[index]);
}

async function readCheckAlarms(cluster: ProcessCluster): Promise<AlarmKind[]> {
  const { stdout } = await runConclave(['check'], { env: cluster.environment });
  return diskAlarms.filter((kind) => stdout.includes(alarmDescriptions[kind].title));
}

async function readStatusAlarms(cluster: ProcessCluster): Promise<AlarmKind[]> {
  const { stdout } = await runConclave(['status'], { env: cluster.environment });
  return diskAlarms.filter((kind) => stdout.includes(`${kind} on member`));
}

async function readMetricAlarms(cluster: ProcessCluster): Promise<AlarmKind[]> {
  const pages = cluster.endpoints.map(async (endpoint) => {
    const response = await fetch(`${endpoint.replace('ws:', 'http:')}/metrics`);
    return response.text();
  });
  const text = (await Promise.all(pages)).join('\n');
  return diskAlarms.filter((kind) => text.includes(`conclave_alarm{kind="${kind}"`));
}
