import assert from 'node:assert/strict';
import { test } from 'node:test';
import { ConclaveError } from '@conclave/client';
import { type AlarmKind, alarmMeanings } from '@conclave/client/admin';
import type { Page } from 'playwright-core';
import { buildDashboard } from '../dashboard/built-dashboard.ts';
import { keepPicture } from '../dashboard/pictures.ts';
import { openBrowser } from '../processes/browser.ts';
import { runConclave } from '../processes/conclave-program.ts';
import { requires } from '../processes/requires.ts';
import { mountDisks } from '../processes/small-disk.ts';
import { temporaryDirectory } from '../processes/temporary-directory.ts';
import { TestCluster, waitTimeoutMs } from '../processes/test-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';

/** Below the watermark of 256 MiB, and far more than this test writes. */
const leftBytes = 100 * 1024 * 1024;
const watched: readonly AlarmKind[] = ['diskLow', 'writesRefused'];

test('two of three disks fill up: dashboard, command line and metrics say so, writes are refused, and with room all of it ends without a restart', {
  timeout: 180_000,
  skip: requires('linux', 'root', 'chromium'),
}, async (context) => {
  await buildDashboard();
  using folder = temporaryDirectory();
  using disks = mountDisks(folder.path, 2);
  if (disks.reason !== null) return context.skip(disks.reason);
  await using cluster = await TestCluster.start({ directoryOf: (id) => disks.directoryOf(id) });
  await using client = await cluster.connect();
  using profile = temporaryDirectory();
  await using browser = await openBrowser(profile.path);
  const page = await browser.newPage();
  page.setDefaultTimeout(waitTimeoutMs);
  // The member whose disk has room.
  await page.goto(`${cluster.endpoint(3).replace('ws:', 'http:')}/#/alarms`);

  /** On the page, in `conclave check`, in `conclave status` and at /metrics alike. */
  const raised = async (...kinds: readonly AlarmKind[]): Promise<void> => {
    for (const look of [seenOnPage, seenByCheck, seenByStatus, seenInMetrics]) {
      let seen: readonly AlarmKind[] = [];
      await waitFor(
        async () => {
          seen = await look(cluster, page);
          return seen.join() === kinds.join();
        },
        waitTimeoutMs,
        () => `${look.name}: ${seen.join() || 'nothing'} instead of ${kinds.join() || 'nothing'}\n${cluster.output()}`,
      );
    }
  };
  await page.getByText('All is well').waitFor();

  disks.byMember.get(1)?.fillExcept(leftBytes);
  await page.getByRole('region', { name: alarmMeanings.diskLow.means }).waitFor();
  await client.put('k', 'one low disk keeps nobody from writing');

  disks.byMember.get(2)?.fillExcept(leftBytes);
  await raised('diskLow', 'writesRefused');
  await keepPicture(page, 'disks-low');
  await page.setViewportSize({ width: 390, height: 844 });
  await keepPicture(page, 'disks-low-phone');
  const refusal = await client.put('k', 'v', { timeoutMs: 1_000 }).catch((error: unknown) => error);
  assert.equal(ConclaveError.is(refusal, 'NO_SPACE') && refusal.outcome, 'not-applied', String(refusal));
  assert.match(String(refusal), /disk space is low/);

  for (const disk of disks.byMember.values()) disk.free();
  await raised();
  await page.getByText('All is well').waitFor();
  await keepPicture(page, 'disks-have-room');
  await client.put('k', 'after');
  for (const { child, id } of cluster.processes) assert.equal(child.end, undefined, `member ${id}\n${child.output()}`);
  assert.equal(cluster.processes.length, cluster.ids.length, 'nobody was started again');
});

async function seenOnPage(_: TestCluster, page: Page): Promise<AlarmKind[]> {
  const shown = await Promise.all(
    watched.map(async (kind) => page.getByRole('region', { name: alarmMeanings[kind].means }).isVisible()),
  );
  return watched.filter((_kind, at) => shown[at]);
}

async function seenByCheck(cluster: TestCluster): Promise<AlarmKind[]> {
  const { stdout } = await runConclave(['check'], { env: cluster.environment });
  return watched.filter((kind) => stdout.includes(alarmMeanings[kind].means));
}

async function seenByStatus(cluster: TestCluster): Promise<AlarmKind[]> {
  const { stdout } = await runConclave(['status'], { env: cluster.environment });
  return watched.filter((kind) => stdout.includes(`${kind} of member`));
}

async function seenInMetrics(cluster: TestCluster): Promise<AlarmKind[]> {
  const pages = cluster.endpoints.map(async (endpoint) => {
    const response = await fetch(`${endpoint.replace('ws:', 'http:')}/metrics`);
    return response.text();
  });
  const text = (await Promise.all(pages)).join('\n');
  return watched.filter((kind) => text.includes(`conclave_alarm{kind="${kind}"`));
}
