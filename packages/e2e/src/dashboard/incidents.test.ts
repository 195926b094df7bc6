// The demo shop runs on a secured cluster. After each incident, the person on call must find its cause.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, before, describe, test } from 'node:test';
import { inspectLockActivity, listEpisodes, listLostLocks, topLocks } from '@conclave/client/internal';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { BrowserContext, Locator, Page } from 'playwright-core';
import { type SecureShop, startSecureShop } from '../examples/secure-shop.ts';
import { buildDashboard, desktop, expectText, findRed, saveScreenshot, submitToken } from './harness.ts';

const timeoutMs = 60_000;
const maxClicks = 3;
const [healthyMs, paymentsPerPage] = process.env['CONCLAVE_TEST_SOAK'] ? [600_000, 8] : [5_000, 2];
const orders = 'prod/shop/orders/';

let shop: SecureShop;
let browser: BrowserContext;
let page: Page;
let pageErrors: string[];
let clicks = 0;

const region = (name: string | RegExp): Locator => page.getByRole('region', { name });
const link = (name: string | RegExp): Locator => page.getByRole('link', { name }).first();
const incident = (text: string | RegExp): Locator => page.locator('.entry', { hasText: text }).first();

/** Loads the dashboard anew, as someone does who was not watching. */
async function openFirstScreen(): Promise<void> {
  await page.goto(shop.cluster.dashboardUrl);
  await page.getByRole('heading', { level: 1, name: 'Overview' }).waitFor();
  clicks = 0;
}

async function click(target: Locator): Promise<void> {
  assert.ok(++clicks <= maxClicks, `the cause is more than ${maxClicks} clicks away`);
  await target.click();
}

/** A request that Conclave did not answer in time has timed out too, if it reached the log. A slow machine has some. */
function assertAgreement(
  figures: Record<'grants' | 'timeouts', number>,
  counts: Record<'grants' | 'busy' | 'unavailable', number>,
  what: string,
): void {
  const { busy, grants, unavailable } = counts;
  const isRight = figures.grants === grants && figures.timeouts >= busy && figures.timeouts <= busy + unavailable;
  assert.ok(isRight, `${what}: Conclave has ${JSON.stringify(figures)}, and the shop ${JSON.stringify(counts)}`);
}

async function waitForPayments(count: number): Promise<void> {
  const { books } = shop.production;
  const wanted = books.total('grants') + count;
  await waitFor(
    () => books.total('grants') >= wanted,
    timeoutMs,
    () => shop.errors.join('\n'),
    100,
  );
}

describe('on call for the shop', { skip: requires('chromium') }, () => {
  before(async () => {
    await buildDashboard();
    shop = await startSecureShop();
    browser = await openBrowser(join(shop.directory, 'profile'), ['--ignore-certificate-errors']);
    page = await browser.newPage();
    page.setDefaultTimeout(timeoutMs);
    pageErrors = await collectPageErrors(page);
    await page.setViewportSize(desktop);
    await page.goto(shop.cluster.dashboardUrl);
    await submitToken(page, shop.onCall.token);
    await page.getByRole('heading', { level: 1, name: 'Overview' }).waitFor();
  });

  after(async () => {
    await browser?.close();
    await shop?.[Symbol.asyncDispose]();
  });

  test('a healthy shop shows nothing red on any page, even after a deployment of its leader', async () => {
    const leader = async () => (await shop.production.owner.election('shipping').leader())?.text();
    const first = await waitFor(leader, timeoutMs, () => 'the shop has no leader');
    await shop.production.restart(first);
    assert.match((await leader()) ?? '', new RegExp(`^(?!${first})web-`));

    const links = await page.getByRole('navigation', { name: 'Pages' }).getByRole('link').all();
    assert.ok(links.length >= 8, `only ${links.length} pages are offered`);
    for (const endMs = performance.now() + healthyMs; performance.now() < endMs;) {
      for (const next of links) {
        await next.click();
        await waitForPayments(paymentsPerPage);
        await page.getByText('Loading…').first().waitFor({ state: 'detached' });
        assert.deepEqual(await findRed(page), [], page.url());
      }
    }
    assert.deepEqual(await listLostLocks(shop.onCall.client, {}), []);
    assert.deepEqual(await listEpisodes(shop.onCall.client, 'prod/shop/'), []);
    assert.deepEqual([...shop.errors, ...pageErrors], []);
  });

  test('a hot order leads to the instance that held it', async () => {
    assert.match(await shop.stage('hot-order'), / [1-9]\d* of 30 requests got 409/);
    await openFirstScreen();
    await click(
      region(/^Contention/)
        .getByRole('row')
        .nth(1)
        .getByRole('link'),
    );
    await page.getByRole('heading', { level: 1, name: `${orders}42` }).waitFor();
    await expectText(region('Timeouts and long waits'), /\d+ timed out.* web-2/);
    await expectText(region('Held longest by').getByRole('listitem').first(), 'web-2');
    const { busy, grants, unavailable } = shop.production.books.orders.get(42)!;
    const timeouts = Array.from({ length: unavailable + 1 }, (_, i) => busy + i);
    await expectText(page, new RegExp(`^Timeouts\\s*(${timeouts.join('|')})\\s*$`));
    await expectText(page, new RegExp(`^Grants\\s*${grants}\\s*$`));
    await saveScreenshot(page, 'incident-hot-order');
  });

  // This comes before the crashes, because a member that restarts loses its statistics.
  test("the statistics agree with the shop's own counts, and leave out staging", async (t) => {
    const {
      onCall: { client },
      production,
      staging,
    } = shop;
    t.after(() => production.startTraffic());
    const slow = staging.pay('test-1', 42);
    const authorization = await staging.bank.intercept(42);
    assert.notEqual(await staging.pay('test-1', 42), 200);
    authorization.end();
    await Promise.all([slow, production.stopTraffic()]);
    await client.get(orders); // After a linearizable read, the member has applied every request.

    const { locks, patterns } = await topLocks(client, { span: '1h' });
    const { books } = production;
    assert.deepEqual(
      patterns.map(({ name }) => name),
      [`${orders}*`],
    );
    const totals = {
      grants: books.total('grants'),
      busy: books.total('busy'),
      unavailable: books.total('unavailable'),
    };
    assertAgreement(patterns[0]!, totals, orders);
    assert.deepEqual(
      locks.filter(({ name }) => !name.startsWith(orders)),
      [],
    );
    for (const [order, counts] of books.orders) {
      const { figures } = await inspectLockActivity(client, orders + order);
      assertAgreement(figures ?? { grants: 0, timeouts: 0 }, counts, `order ${order}`);
    }
  });

  test('a stalled instance leads to its blocked event loop, and the fence has rejected its write', async () => {
    await shop.stage('stalled-instance');
    await openFirstScreen();
    await expectText(region('Recent incidents'), /web-3.* lost /);
    await click(region(/^Contention/).getByRole('link', { name: `${orders}77` }));
    await expectText(region('Recently lost'), /event loop was blocked/);
    await expectText(region('Recently lost'), 'web-3');
    assert.notDeepEqual(await findRed(page), [], 'the search for red must be able to find something');
    assert.match(shop.errors.join('\n'), /web-3: .*orders\/77: fence \d+ is stale/);
    await saveScreenshot(page, 'incident-stalled-instance');
  });

  test('a hung job leads to its time limit', async () => {
    await shop.stage('hung-job');
    await openFirstScreen();
    await click(link('The job settle failed'));
    await expectText(region(/settle/), /reached its maxHoldMs of 4000/);
    await saveScreenshot(page, 'incident-hung-job');
  });

  test('a failing leader leads to its error, and leaves the inbox once it works again', async () => {
    const staging = shop.stage('failing-leader');
    await openFirstScreen();
    await expectText(region('Failing leaders'), 'the bank refused a receipt');
    await saveScreenshot(page, 'incident-failing-leader-inbox');
    await click(region('Failing leaders').getByRole('link').first());
    await page.getByRole('heading', { level: 1, name: /^prod\/shop\/receipts\/\d+$/ }).waitFor();
    await expectText(region('Failing leaders'), /on web-\d.*: the bank refused a receipt/i);
    await saveScreenshot(page, 'incident-failing-leader');
    await staging;
    await region('Failing leaders').waitFor({ state: 'detached' });
  });

  test('a bad release leads to its author, its typo and the failed health check', async () => {
    await shop.stage('bad-release');
    await openFirstScreen();
    const entry = incident('settings failed and was rolled back');
    await expectText(entry, 'by ann: charge in euros');
    await click(entry.getByRole('link'));
    const document = region('prod/shop/config/settings');
    await click(document.getByText('Release', { exact: true }));
    await expectText(document, '"ERU"');
    await expectText(document, /the bank refused \d+ payments in a row/);
    await saveScreenshot(page, 'incident-bad-release');
  });

  test('a killed Raft leader is named, and the shop has kept selling', async () => {
    const story = await shop.stage('killed-leader');
    const [, id] = /^Member (\d) .* got 200/.exec(story) ?? assert.fail(story);
    await openFirstScreen();
    await click(link('Timeline'));
    await expectText(region('Entries'), `The previous leader, member ${id}, disconnected`);
    await expectText(region('Entries'), `Member ${id} was down`);
  });

  test('a lost quorum shows its length and the missing members, and the shop has answered 503', async () => {
    await using jobs = await browser.newPage();
    await jobs.goto(`${shop.cluster.dashboardUrl}#/jobs`);
    await submitToken(jobs, shop.onCall.token);
    await expectText(jobs.getByRole('table'), 'Succeeded');
    await openFirstScreen();
    await click(link('Timeline'));
    const staging = shop.stage('lost-quorum');
    assert.doesNotMatch(await jobs.locator('.jobs.stale').innerText(), /Unreadable|Overdue/);
    assert.match(await staging, /got 503/);
    const entry = incident('The cluster had no quorum');
    await expectText(entry, 'Member 1 could not reach member 2 or 3');
    await expectText(entry, /^for \d/);
    for (const id of [2, 3]) await expectText(region('Entries'), `Member ${id} was down`);
  });

  test('after the crashes, the timeline still has the earlier incidents', async () => {
    await openFirstScreen();
    await click(link('Timeline'));
    for (const text of ['had no quorum', 'event loop was blocked', 'was rolled back', 'The job settle failed'])
      await expectText(region('Entries'), text);
    assert.doesNotMatch(await region('Entries').innerText(), /staging/);
    await saveScreenshot(page, 'incident-timeline');
  });

  test('the instances shut down cleanly, and both ledgers are right', async () => {
    for (const each of [shop.production, shop.staging]) assert.match(await each.close(), /^The ledger is right: [1-9]/);
    assert.deepEqual(
      shop.errors.filter((line) => /permission|because of a bug/.test(line)),
      [],
    );
  });
});
