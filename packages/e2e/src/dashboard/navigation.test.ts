import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { requires } from '@conclave/harness/processes/requires';
import type { Locator, Page } from 'playwright-core';
import { expectText, saveScreenshot } from './harness.ts';
import { startTeam, type Team } from './team.ts';

const skip = requires('chromium');
const options = { skip, timeout: 180_000 };

let team: Team;

before(async () => {
  if (skip === false) team = await startTeam();
});

after(async () => team?.[Symbol.asyncDispose]());

function links(page: Page): Locator {
  return page.getByRole('navigation', { name: 'Pages' }).getByRole('link');
}

async function listedPages(page: Page): Promise<string> {
  return (await links(page).allTextContents()).join(' ').replaceAll(/\d/g, '');
}

test('Services is listed only once a process has announced itself, and a link to it says how', options, async () => {
  const page = await team.openTab(team.cluster.adminToken, '');
  await expectText(page, 'Voters online');
  assert.equal(await listedPages(page), 'Overview Timeline Config Keys Events Locks Jobs Cluster Load Clients Access');
  await saveScreenshot(page, 'navigation-admin');
  await page.evaluate(`location.hash = '#/services'`);
  await expectText(page, 'No services announced');

  await using _announcement = await team.app.announce('services/api/web-1', 'http://10.0.0.7');
  await links(page).filter({ hasText: 'Overview' }).click();
  await page.reload();
  await links(page).filter({ hasText: 'Services' }).click();
  await expectText(page, 'http://10.0.0.7');
});

test('on-call is not offered Clients, and a link to it names the missing grant', options, async () => {
  const { page } = await team.join('olga', ['shop-oncall'], '');
  await expectText(page, 'Voters online');
  assert.equal(await listedPages(page), 'Overview Timeline Config Keys Events Locks Jobs Cluster Load');
  await saveScreenshot(page, 'navigation-on-call');
  await page.evaluate(`location.hash = '#/clients'`);
  await expectText(page, 'Ask an admin for a role that grants sessions read');
  assert.deepEqual(team.problems.flat(), []);
});
