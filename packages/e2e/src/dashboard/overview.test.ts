// The overview, the timeline and failed jobs. The tests share one member, and depend on running in order.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import type { Client } from '@conclave/client';
import { revokeLock } from '@conclave/client/admin';
import { controlCron } from '@conclave/client/internal';
import { cron } from '@conclave/client/jobs';
import { approveRelease, inspectRelease, setConfigs, updatePolicy } from '@conclave/config';
import { requires } from '@conclave/harness/processes/requires';
import type { Locator, Page } from 'playwright-core';
import { checkAppearance, desktop, expectText, phone } from './harness.ts';
import { button, confirm, startTeam, type Team } from './team.ts';

const skip = requires('chromium');
const options = { skip, timeout: 180_000 };

let team: Team;
let onCall: Client;
/** The tab of the person on call. */
let page: Page;

before(async () => {
  if (skip !== false) return;
  team = await startTeam();
  ({ client: onCall, page } = await team.join('olga', ['shop-oncall'], ''));
});

after(async () => team?.[Symbol.asyncDispose]());

function section(name: string): Locator {
  return page.getByRole('region', { name });
}

async function goTo(name: string): Promise<void> {
  await page.getByRole('navigation').getByRole('link', { name }).click();
  await page.getByRole('heading', { level: 1, name }).waitFor();
}

test('an empty cluster shows the first step and nothing red, until someone takes a lock', options, async () => {
  await using admin = await team.openTab(team.cluster.adminToken, '');
  await expectText(admin, 'npx conclave lock deploy');
  await checkAppearance(admin, 'overview-empty');
  assert.deepEqual(await admin.locator('.bad').allInnerTexts(), []);
  await team.app.withLock('deploy', async () => {});
  await admin.getByText('npx conclave').waitFor({ state: 'detached' });
});

test('incidents are folded and leave out releases, and entries lead to their subject', options, async () => {
  await goTo('Cluster');
  for (const order of [1, 2, 3]) {
    const { fence } = await team.app.lock(`orders/${order}`);
    await revokeLock(team.cluster.admin, `shop/orders/${order}`, {
      fence,
      reason: `its host is gone, ticket ${order}`,
    });
  }
  await updatePolicy(team.owner, 'limits', () => ({ approval: 'shop-oncall' }), {
    initialText: '0',
  });
  await setConfigs(team.owner, [{ name: 'limits', text: '1' }], { reason: 'summer sale' });
  await approveRelease(onCall, 'limits', { ifRevision: (await inspectRelease(onCall, 'limits'))?.revision ?? 0 });
  await goTo('Overview');
  const incidents = section('Recent incidents');
  await expectText(incidents, /^2 similar since/);
  assert.doesNotMatch(await incidents.innerText(), /limits|orders\/1/);
  assert.deepEqual(await page.locator('.bad').allInnerTexts(), []);
  await checkAppearance(page, 'overview');
  await incidents.getByText(/^2 similar since/).click();
  await incidents.getByRole('link', { name: 'shop/orders/1' }).click();
  await expectText(section('shop/orders/1'), 'its host is gone');

  await goTo('Timeline');
  await button(page, 'Last week').click();
  await expectText(section('Entries'), /\d{4}, \d\d:\d\d:\d\d$/);
  await checkAppearance(page, 'timeline');
  await section('Entries').getByRole('link', { name: 'limits' }).click();
  await expectText(section('shop/config/limits'), 'summer sale');
});

test('a role sees only the parts of the overview that its grants cover', options, async () => {
  await using tab = await team.openTab(await team.cluster.tokenFor('clerk', 'keys read bank/'), '');
  await expectText(tab, 'No incidents in the last day');
  assert.deepEqual(await tab.getByRole('heading', { level: 2 }).allInnerTexts(), ['Recent incidents']);
  assert.doesNotMatch(await tab.innerText('main'), /Voters|shop/);
});

test('on call sees the cause of a failure and its host, and pauses, runs and resumes the job', options, async () => {
  // The record makes the last firing a missed one, which the instance runs at once.
  const schedule = '0 0 29 2 *';
  const [last, next] = [new Date('2020-02-29'), new Date('2024-02-29')];
  await team.app.put(
    'jobs/cron/send-invoices',
    JSON.stringify({ schedule, timezone: 'UTC', last, next, running: null }),
  );
  let runs = 0;
  const send = (): void => {
    if (++runs === 1) throw new Error('fetch failed', { cause: new Error('connect ECONNREFUSED') });
  };
  await using _invoices = cron(team.app, 'send-invoices', schedule, send);
  await using _archive = cron(team.app, 'archive', schedule, () => {});
  await goTo('Jobs');
  const firstRow = page.locator('tbody tr').first();
  await expectText(firstRow, 'archive');
  await button(page, 'Status').click();
  await expectText(firstRow, 'Failed');

  await goTo('Timeline');
  await section('Entries').getByRole('link', { name: 'send-invoices' }).click();
  const job = section('send-invoices');
  await expectText(job, 'connect ECONNREFUSED');
  await expectText(job.locator('.runs'), `${process.pid}`);
  await checkAppearance(page, 'job-failed');
  await button(job, 'Delete').click();
  await controlCron(onCall, 'send-invoices', 'pause', { reason: 'the bank is down' });
  await expectText(page.getByRole('dialog'), 'Paused: the bank is down');
  assert.equal(await button(page.getByRole('dialog'), 'Delete').isEnabled(), false);
  await button(page.getByRole('dialog'), 'Cancel').click();
  await expectText(job.locator('.facts'), 'the bank is down');
  for (const [action, result] of [
    ['Resume', 'Failed'],
    ['Pause', 'Paused'],
    ['Run', 'manual'],
    ['Resume', 'Succeeded'],
  ] as const) {
    await button(job, action).click();
    await confirm(page, action);
    await expectText(job, result);
  }
  assert.equal(runs, 2);
});

test('on call stops a run, and the history says who did', options, async () => {
  const schedule = '0 0 29 2 *';
  await team.app.put('jobs/cron/reprice', JSON.stringify({ schedule, timezone: 'UTC', last: new Date('2020-02-29') }));
  await using _job = cron(team.app, 'reprice', schedule, async ({ signal }) => setTimeout(600_000, null, { signal }), {
    onError: () => {},
  });
  await goTo('Jobs');
  await page.getByRole('link', { name: 'reprice' }).click();
  const job = section('reprice');
  await button(job, 'Stop').waitFor();
  await checkAppearance(page, 'job-running');
  await button(job, 'Stop').click();
  await checkAppearance(page, 'job-stop');
  await confirm(page, 'Stop');
  await expectText(job.locator('.runs'), 'stopped by');
  await button(job, 'Stop').waitFor({ state: 'detached' });
});

test('rows with long names show their namespace and the end of their name', options, async () => {
  const name = 'expire-abandoned-carts-of-customers-who-have-not-signed-in-since-last-spring';
  await using _europe = cron(team.app.namespace('production/orders/europe/'), name, '0 0 29 2 *', () => {});
  await using _asia = cron(team.app.namespace('production/orders/asia/'), name, '0 0 29 2 *', () => {});
  for (const job of ['', 'x'.repeat(2_000)]) {
    await page.evaluate(`location.hash = '#/jobs?job=${job}'`);
    await page.getByRole('cell', { name: `asia/${name}` }).waitFor();
  }
  await checkAppearance(page, 'jobs-long-names');
  for (const size of [phone, desktop]) {
    await page.setViewportSize(size);
    const lines = page.getByRole('cell', { name: `asia/${name}` }).locator('a > span');
    const fits = await lines.evaluateAll((all) => all.map((line) => line.clientWidth >= line.scrollWidth));
    assert.deepEqual(fits, [true, true]);
  }
});

test('the inbox names the changes of a small proposal, and does not read those of a huge one', options, async () => {
  const flagsText = (rules: number): string => {
    const branches = Array.from({ length: rules }, (_, id) => [{ '==': [{ var: 'id' }, id] }, 'on']).flat();
    const flag = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'off' };
    return JSON.stringify({ flags: { wallet: { ...flag, targeting: { if: branches } } } });
  };
  for (const [name, rules] of Object.entries({ small: 2, huge: 3_000 })) {
    await updatePolicy(team.owner, name, () => ({ approval: 'shop-oncall' }), { initialText: flagsText(1) });
    await setConfigs(team.owner, [{ name, text: flagsText(rules) }]);
  }
  await goTo('Overview');
  const row = (name: string): Locator => section('Waiting for your approval').getByRole('link', { name });
  await expectText(row('small'), '/flags/wallet/targeting/if/2 added');
  assert.doesNotMatch(await row('huge').innerText(), /wallet/);
  assert.deepEqual(team.problems.flat(), []);
});
