// The shop runs from the packed packages while its instances are redeployed and the members are restarted in turn.
// A soak does that once a minute for an hour.
import assert from 'node:assert/strict';
import { cpSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { readTimeline } from '@conclave/admin-tasks';
import { listLostLocks } from '@conclave/client/internal';
import { setConfigs } from '@conclave/config';
import { openBrowser } from '@conclave/harness/processes/browser';
import { conclave } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';
import type { Page } from 'playwright-core';
import { instances } from '../../../../docs/examples/shop/demo/incidents.ts';
import { desktop, expectText, findRed, submitToken } from '../dashboard/harness.ts';
import { installPacked } from '../packaging/install.ts';
import { type Programs, type SecureShop, startSecureShop } from './secure-shop.ts';

const isSoak = Boolean(process.env['CONCLAVE_TEST_SOAK']);
const [rounds, roundMs, paymentsPerSecond] = isSoak ? [60, 60_000, 10] : [3, 0, 2];
const timeoutMs = 60_000;
/** The member competes for CPU time with three instances that are starting too. */
const restartTimeoutMs = 120_000;
const settleIntervalMs = 5_000;

test('deployments and restarts cost the shop no request, lock or firing', { skip: requires('chromium') }, async () => {
  using project = temporaryDirectory();
  await using shop = await startSecureShop(installShop(project.path));
  const { cluster, onCall, production, staging } = shop;
  // Only the soak keeps the shop's limit of two seconds, which a busy machine can exceed.
  if (!isSoak) await raiseWaitLimit(shop);
  await production.stopTraffic();
  const unavailableBefore = production.books.total('unavailable');
  production.startTraffic(paymentsPerSecond);

  const browser = await openBrowser(join(shop.directory, 'profile'), ['--ignore-certificate-errors']);
  const startedAt = new Date();
  try {
    const page = await browser.newPage();
    page.setDefaultTimeout(timeoutMs);
    await page.setViewportSize(desktop);
    await page.goto(cluster.dashboardUrl);
    await submitToken(page, onCall.token);
    await page.getByRole('heading', { level: 1, name: 'Overview' }).waitFor();
    // This also loads the code of every page, before the member that serves it restarts.
    await assertNothingIsRed(page);
    for (let round = 0; round < rounds; round++) {
      const nextRound = sleep(roundMs);
      const deploy = async (): Promise<void> => {
        for (const name of instances) await production.restart(name);
      };
      await Promise.all([deploy(), restartMember(shop, 1 + (round % 3))]);
      await awaitRecovery(page);
      // An error of the shop explains a red page, so it is reported first.
      await assertNothingIsRed(page).finally(() => assert.deepEqual(shop.errors, [], `round ${round + 1}`));
      await nextRound;
    }
  } finally {
    await browser.close();
  }

  const ledger = await production.close();
  await staging.close();
  const { bank, books } = production;
  const { entries } = await readTimeline(onCall.client, { since: startedAt, limit: 1_000 });
  // A slow machine adds warnings, such as about its disk, so a person judges those.
  const warnings = entries.filter(({ tone }) => tone === 'warn').map(({ detail, title }) => `${title}. ${detail}`);
  if (isSoak) console.log([ledger, `The bank has ${bank.settlements.length} settlements.`, ...warnings].join('\n'));
  assert.deepEqual(shop.errors, []);
  const failures = [books.total('busy'), books.total('unavailable') - unavailableBefore, books.total('uncertainCents')];
  assert.deepEqual(failures, [0, 0, 0], 'requests have failed');
  assert.deepEqual(await listLostLocks(onCall.client, {}), []);
  assert.deepEqual(
    entries.filter(({ tone }) => tone === 'bad'),
    [],
  );
  const firstMs = Date.parse(bank.settlements[0] ?? '');
  assert.deepEqual(
    bank.settlements,
    bank.settlements.map((_, i) => new Date(firstMs + i * settleIntervalMs).toISOString()),
  );
});

/** Copies the service into a project of its own, as its README says. */
function installShop(project: string): Programs {
  installPacked(project);
  cpSync(join(root, 'node_modules/zod'), join(project, 'node_modules/zod'), { recursive: true, dereference: true });
  for (const name of ['shop', 'fencing'])
    cpSync(join(root, 'docs/examples', name), join(project, name), { recursive: true });
  return {
    command: [join(project, 'node_modules/@conclave/cli/bin/conclave.js')],
    nodeArguments: [],
    service: join(project, 'shop/service.ts'),
  };
}

async function raiseWaitLimit({ production }: SecureShop): Promise<void> {
  const text = JSON.stringify({ currency: 'USD', maxWaitMs: 30_000 });
  await setConfigs(production.owner, [{ name: 'settings', text }], { force: true });
}

/** Takes one step of the guide's rolling upgrade. */
async function restartMember({ ca, cluster, onCall }: SecureShop, id: number): Promise<void> {
  await cluster.restart(id);
  const env = { CONCLAVE_ENDPOINTS: cluster.endpoints.join(), CONCLAVE_CA: ca, CONCLAVE_TOKEN: onCall.token };
  // The command must give up before the test does, because only then does it say what it was waiting for.
  await using check = conclave(['check', '--wait', '--timeout', `${restartTimeoutMs}ms`], { env });
  const { code } = await check.waitForExit(2 * restartTimeoutMs);
  assert.equal(code, 0, check.output());
}

/** The dashboard polls, so it can still show a member as down when `conclave check` has passed. */
async function awaitRecovery(page: Page): Promise<void> {
  const pages = page.getByRole('navigation', { name: 'Pages' });
  await pages.getByRole('link', { name: 'Overview' }).click();
  await expectText(page, 'Voters online: 3 of 3');
  await pages.locator('.bad').waitFor({ state: 'detached' });
}

async function assertNothingIsRed(page: Page): Promise<void> {
  const links = await page.getByRole('navigation', { name: 'Pages' }).getByRole('link').all();
  assert.ok(links.length >= 8, `only ${links.length} pages are offered`);
  for (const link of links) {
    await link.click();
    await page.getByText('Loading…').first().waitFor({ state: 'detached' });
    assert.deepEqual(await findRed(page), [], page.url());
  }
}
