// The overview's inbox and the navigation. The tests share one member and a tab for each person, and run in order.

import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { setRole } from '@conclave/client/admin';
import { cron, once } from '@conclave/client/jobs';
import { approveRelease, inspectRelease, instance, rollbackConfig, setConfigs, updatePolicy } from '@conclave/config';
import { requires } from '@conclave/harness/processes/requires';
import type { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import type { Locator, Page } from 'playwright-core';
import { z } from 'zod';
import { checkAppearance, expectText, phone } from './harness.ts';
import { type Person, startTeam, type Team } from './team.ts';

const skip = requires('chromium');
const options = { skip, timeout: 180_000 };
const nothing = 'Nothing is waiting for you';

let team: Team;
let cluster: SecureCluster;
/** The application. */
let shop: Client;
let alice: Person;
let reviewer: Person;

before(async () => {
  if (skip !== false) return;
  team = await startTeam();
  ({ app: shop, cluster } = team);
  for (const name of ['limits', 'prices']) await manage(team.owner, name);
  alice = await team.join('alice', ['shop-editor'], '');
  const grants = ['', 'conclave/policy/', 'conclave/release/'].map((start) => `keys read,write ${start}config/logging`);
  await setRole(cluster.admin, 'logging', grants);
  await setRole(cluster.admin, 'lead', []);
  reviewer = await team.join('reviewer', ['shop-reviewer', 'logging', 'lead'], '');
});

after(async () => team?.[Symbol.asyncDispose]());

async function manage(client: Client, name: string, approval = 'shop-reviewer'): Promise<void> {
  const rollout = { steps: ['100%'], bakeMs: 0, maxFailedPercent: 0 };
  await updatePolicy(client, name, () => ({ approval, rollout }), { initialText: '1' });
}

function section(page: Page, name: string): Locator {
  return page.getByRole('region', { name });
}

async function titles(page: Page, name: string): Promise<string[]> {
  return section(page, name).locator('strong').allInnerTexts();
}

/** The name of a link includes its badge. */
function navigationLink(page: Page, name: string): Locator {
  return page.getByRole('navigation').getByRole('link', { name, exact: true });
}

test('a proposal waits only for those who may approve all of it, and counts once', options, async () => {
  await expectText(reviewer.page, nothing);
  await checkAppearance(reviewer.page, 'inbox-empty');
  const partlyTheirs = ['logging', 'tracing'].map((name) => ({ name, text: '2' }));
  for (const { name } of partlyTheirs) await manage(cluster.admin, name, 'lead');
  await setConfigs(cluster.admin, partlyTheirs);
  await manage(team.owner, 'banner');
  await setConfigs(reviewer.client, [{ name: 'banner', text: '2' }]);
  const changes = ['limits', 'prices'].map((name) => ({ name, text: '2' }));
  await setConfigs(alice.client, changes, { reason: 'summer sale' });

  await expectText(section(reviewer.page, 'Waiting for your approval'), 'alice: summer sale');
  assert.deepEqual(await titles(reviewer.page, 'Waiting for your approval'), ['shop/config/limits and 1 more']);
  assert.deepEqual(await titles(reviewer.page, 'Your open releases'), ['shop/config/banner']);
  await navigationLink(reviewer.page, 'Overview 1').waitFor();
  await expectText(section(alice.page, 'Your open releases'), 'summer sale');
  await expectText(alice.page, nothing);

  await section(reviewer.page, 'Waiting for your approval').getByRole('link').click();
  await navigationLink(reviewer.page, 'Config 1').waitFor();
  await reviewer.page.getByRole('button', { name: 'Reject' }).click();
  await reviewer.page.getByLabel('Reason').fill('not before July');
  await reviewer.page.keyboard.press('Enter');
  await navigationLink(reviewer.page, 'Overview').click();
  await expectText(section(alice.page, 'Failed releases'), 'rejected by reviewer: not before July');
  await expectText(reviewer.page, nothing);
});

test('a failed release stays until its document changes', options, async () => {
  await using _config = await shop.config('limits', z.number().max(100), { rollout: instance({ id: 'api-1' }) });
  await rollbackConfig(reviewer.client, 'banner');
  await setConfigs(alice.client, [{ name: 'limits', text: '500' }], { reason: 'a larger sale' });
  const ifRevision = (await inspectRelease(shop, 'limits'))?.revision ?? 0;
  await approveRelease(reviewer.client, 'limits', { ifRevision });
  await expectText(section(reviewer.page, 'Failed releases'), /1 of 1 instances .* api-1/);
  assert.deepEqual(await titles(reviewer.page, 'Failed releases'), ['shop/config/limits']);
  await setConfigs(team.owner, [{ name: 'limits', text: '3' }], { force: true });
  await expectText(reviewer.page, nothing);
});

test('a job is listed while it fails or nobody runs it, and returns after it was dismissed', options, async () => {
  const { page } = reviewer;
  const fail = (): never => {
    throw new Error('the payment provider timed out');
  };
  let isBroken = true;
  await using _billing = cron(shop, 'billing', '* * * * * *', async () => (isBroken ? fail() : undefined));
  await expectText(section(page, 'Failing jobs'), 'the payment provider timed out');
  await page.getByRole('button', { name: 'Dismiss: shop/billing' }).click();
  await navigationLink(page, 'Jobs 1').waitFor();
  isBroken = false;
  await expectText(page, nothing);

  await once(cluster.admin, 'not-theirs', fail).catch(() => {});
  await once(shop, 'fine', () => {});
  await once(shop, 'import', fail).catch(() => {});
  const last = new Date(Date.now() - 7_200_000);
  const next = new Date(Date.now() - 3_600_000);
  await shop.put(
    'jobs/cron/report',
    JSON.stringify({ schedule: '@hourly', timezone: 'UTC', last, next, running: null }),
  );
  await shop.put('jobs/cron/damaged', 'not a record');
  await navigationLink(page, 'Jobs 3').waitFor();
  assert.deepEqual(await titles(page, 'Failing jobs'), ['shop/damaged', 'shop/report', 'shop/import']);
  await page.getByRole('button', { name: 'Dismiss: shop/damaged' }).click();
  await page.reload();
  await navigationLink(page, 'Jobs 2').waitFor();
  await section(page, 'Failing jobs').getByRole('link', { name: 'shop/report' }).click();
  await expectText(section(page, 'report'), 'Overdue');

  const requested = { last, next: new Date(Date.now() + 3_600_000), requestedAt: new Date(Date.now() - 10_900_000) };
  await shop.put('jobs/cron/report', JSON.stringify({ schedule: '@hourly', timezone: 'UTC', ...requested }));
  await navigationLink(page, 'Overview 2').click();
  await expectText(section(page, 'Failing jobs').getByRole('link', { name: 'shop/report' }), /^3 h.* ago$/);
});

test('hundreds of completed releases and finished jobs hide no older proposal', options, async () => {
  await setConfigs(alice.client, [{ name: 'banner', text: '3' }], { reason: 'the oldest proposal' });
  const names = Array.from({ length: 240 }, (_, i) => `many/${i}`);
  for (let start = 0; start < names.length; start += 16) {
    const batch = names.slice(start, start + 16);
    const keys = batch.map((name) => `shop/config/${name}`);
    const then = keys.flatMap((key) => [
      { put: key, value: '1' },
      { put: `conclave/policy/${key}`, value: '{}' },
    ]);
    await cluster.admin.txn({ then });
    const record = JSON.stringify({ state: 'proposed', documents: keys, text: '2', author: 'root', reason: null });
    await cluster.admin.txn({ then: keys.map((key) => ({ put: `conclave/release/${key}`, value: record })) });
  }
  const done = (await shop.get('jobs/once/fine'))?.text() ?? '';
  await shop.txn({ then: Array.from({ length: 1_000 }, (_, i) => ({ put: `jobs/once/order-${i}`, value: done })) });
  await reviewer.page.getByRole('link', { name: 'Overview' }).click();
  await reviewer.page.reload();
  await expectText(section(reviewer.page, 'Waiting for your approval'), 'the oldest proposal');
  await expectText(reviewer.page, 'too many releases or jobs');
  await checkAppearance(reviewer.page, 'inbox');

  // A page that needed a request for each job or release would now pause for minutes.
  await shop.put('jobs/once/late', 'not a record');
  await setConfigs(alice.client, [{ name: 'prices', text: '4' }], { reason: 'the newest proposal' });
  for (const text of ['shop/late', 'the newest proposal']) await expectText(reviewer.page, text);
  await reviewer.page.getByRole('navigation').getByRole('link', { name: 'Jobs' }).click();
  await reviewer.page.getByRole('button', { name: 'One-time' }).click();
  await expectText(reviewer.page.getByRole('row', { name: 'shop/fine' }), 'Succeeded');
});

test('on a phone, the menu shows the count, reaches every page, and closes', options, async () => {
  const page = await team.openTab(cluster.adminToken, '');
  await expectText(section(page, 'Failing jobs'), 'shop/report');
  await page.setViewportSize(phone);
  assert.equal(await page.getByRole('navigation').isVisible(), false);
  await page.getByRole('button', { name: /^Menu \d+$/ }).click();
  await checkAppearance(page, 'menu');
  await page.setViewportSize({ width: 320, height: 568 });
  const links = await page.getByRole('navigation').getByRole('link').all();
  assert.equal(links.length, 11);
  for (const link of links) {
    const { height = 0, width = 0, x = 0, y = 0 } = (await link.boundingBox()) ?? {};
    assert.ok(height >= 40 && x + width <= 320 && y + height <= 568, await link.innerText());
  }
  await navigationLink(page, 'Clients').click();
  await page.getByRole('navigation').waitFor({ state: 'hidden' });
  await expectText(page, 'Watches & clients');
  assert.deepEqual(team.problems.flat(), []);
});
