// The Locks pages, as the person on call sees them. The tests share one member, and depend on running in order.
import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import type { Client, Session } from '@conclave/client';
import { createToken, inspectLock, revokeLock } from '@conclave/client/admin';
import { cron, once as runOnce } from '@conclave/client/jobs';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { Locator, Page } from 'playwright-core';
import { checkAppearance, expectText } from './harness.ts';
import { button, confirm, startTeam, type Team, waitTimeoutMs } from './team.ts';

const skip = requires('chromium');
const options = { skip, timeout: 180_000 };

let team: Team;
let page: Page;
let appToken: string;

before(async () => {
  if (skip !== false) return;
  team = await startTeam();
  await createNamespace(team.cluster.admin, 'bank/');
  ({ token: appToken } = await createToken(team.cluster.admin, 'worker', { roles: ['shop-app'] }));
  ({ page } = await team.join('olga', ['shop-oncall'], ''));
});

after(async () => team?.[Symbol.asyncDispose]());

async function open(route: string, tab = page): Promise<void> {
  await tab.evaluate(`location.hash = '#/${route}'`);
}

function region(name: string): Locator {
  return page.getByRole('region', { name, exact: true });
}

async function onHost(host: string, client = team.app): Promise<{ session: Session }> {
  return { session: await client.session({ metadata: { host } }) };
}

async function expectRequests(name: string, count: number): Promise<void> {
  const hasCount = async (): Promise<boolean> => {
    const { holding, waiting } = await inspectLock(team.cluster.admin, name);
    return holding + waiting === count;
  };
  await waitFor(hasCount, waitTimeoutMs, () => `${name} never had ${count} requests`);
}

/** Holds a lock on `web-1` while requests from `web-2` queue for it and give up. `during` runs while they wait. */
async function contend(client: Client, name: string, waiters: number, during?: () => Promise<void>): Promise<void> {
  await using held = await client.lock(name, await onHost('web-1', client));
  const patience = new AbortController();
  const wait = async (): Promise<unknown> =>
    client.lock(name, { ...(await onHost('web-2', client)), signal: patience.signal });
  const waits = Promise.allSettled(Array.from({ length: waiters }, wait));
  await expectRequests(held.name, 1 + waiters);
  await during?.();
  patience.abort();
  await waits;
  await expectRequests(held.name, 1);
}

test('an instance that waits for another’s one-time job shows no contention and nothing red', options, async () => {
  await using _job = cron(team.app, 'invoices', '0 0 29 2 *', () => {});
  const other = (await team.cluster.connect(appToken)).namespace('shop/');
  const migration = new AbortController();
  const migrate = async (): Promise<unknown> => once(migration.signal, 'abort').then(() => null);
  const calls = [team.app, other].map(async (client) => runOnce(client, 'migrate', migrate));
  await expectRequests('shop/jobs/once/migrate', 2);
  await open('locks');
  await expectText(page, 'No locks in use');
  await page.getByLabel('Show the locks of jobs').check();
  for (const text of ['1 standby', 'No contention', 'No lost locks']) await expectText(page, text);
  const alarming = page.getByRole('main').locator('.bad, .warn, .waits-for');
  assert.equal(await alarming.count(), 0);
  await page.getByRole('link', { name: 'shop/jobs/once/migrate' }).click();
  await expectText(page, 'Queue (1)');
  assert.equal(await alarming.count(), 0);
  await page.goBack();
  await page.getByLabel('Show the locks of jobs').uncheck();
  migration.abort();
  await Promise.all(calls);
});

test('Keys and Events hide the keys of jobs until asked', options, async () => {
  await team.app.put('stock', '12');
  const jobKeys = page.getByRole('link', { name: 'jobs/' });
  for (const name of ['Keys', 'Events']) {
    await open(`${name.toLowerCase()}?prefix=shop/`);
    await page.getByRole('heading', { level: 1, name }).waitFor();
    await page.getByRole('link', { name: 'stock' }).waitFor();
    assert.equal(await jobKeys.count(), 0, name);
    await page.getByLabel('Show the keys of jobs').check();
    await jobKeys.first().waitFor();
    await page.getByLabel('Show the keys of jobs').uncheck();
  }
  await open('keys?prefix=shop/jobs/cron/');
  await page.getByRole('link', { name: 'invoices' }).waitFor();
});

test('ranks locks and patterns by the time waited, in each span, and says since when it counts', options, async () => {
  await contend(team.app, 'orders/42', 3, async () => contend(team.app, 'orders/7', 1));
  await contend(team.cluster.admin, 'bank/accounts/1', 1);
  await open('locks');
  const ranking = region('Most contended');
  const cells = async (): Promise<string> =>
    (await ranking.getByRole('row').nth(1).getByRole('cell').allTextContents()).join('|');
  for (const span of ['5 minutes', 'Day', 'Hour']) {
    await button(ranking, span).click();
    await expectText(ranking, 'shop/orders/42');
    assert.deepEqual(await ranking.getByRole('link').allTextContents(), ['shop/orders/42', 'shop/orders/7']);
    assert.match(await cells(), /^shop\/orders\/42\|[\d.]+ m?s\|3\|3\|(?:[\d.]+ m?s \/ [\d.]+ m?s\|){2}web-1 /);
  }
  await expectText(ranking, 'Counted since');
  await button(ranking, 'Time waited').click();
  await expectText(ranking.locator('[aria-sort="ascending"]'), 'Time waited');
  assert.match(await cells(), /^shop\/orders\/7\|/);
  await button(ranking, 'By pattern').click();
  await expectText(ranking, 'shop/orders/*');
  assert.match(await cells(), /\|4\|4\|/);
  await button(ranking, 'Day').click();
  await page.getByLabel('Search locks').fill('orders');
  await page.waitForURL(/search=orders/);
  await page.reload();
  for (const name of ['By pattern', 'Day']) await ranking.getByRole('button', { name, pressed: true }).waitFor();
  assert.equal(await page.getByLabel('Search locks').inputValue(), 'orders');
  await open('locks');
  await expectText(ranking, 'shop/orders/42');
  const overflows = await page.evaluate(`[...document.querySelectorAll('.ranking td.number')].filter((cell) => {
    if (cell.children.length === 2) for (const part of cell.children) part.firstChild.data = '59 min 59 s';
    return cell.scrollWidth > cell.clientWidth;
  }).length`);
  assert.equal(overflows, 0, 'waits of minutes fit into their columns');
  await page.reload();
});

test('a lock’s page has its figures, a timeline, and what its holder waits for', options, async () => {
  const stock = await team.owner.lock('stock/tea');
  const third = await onHost('web-3');
  await using _order = await team.app.lock('orders/42', third);
  const awaited = team.app.lock('stock/tea', third);
  await region('Most contended').getByRole('link', { name: 'shop/orders/42' }).click();
  await expectText(page, 'in 3 waits');
  await expectText(region('Now'), 'waiting for shop/stock/tea');
  for (const [host, name] of Object.entries({ 'web-1': '1 of 1', 'web-2': '0 of 3', 'web-3': '1 of 1' }))
    await region('Timeline').locator('.lane', { hasText: host }).getByRole('figure', { name }).waitFor();
  await expectText(region('Held longest by'), 'web-1');
  await checkAppearance(page, 'locks-one');
  await stock.release();
  await (await awaited).release();
});

test('an election’s page has the leader’s value, who led before, and why that ended', options, async () => {
  const election = team.app.election('dispatcher');
  await (await election.campaign('10.0.0.1', await onHost('web-1'))).resign();
  const { fence } = await election.campaign('10.0.0.2', await onHost('web-2'));
  await revokeLock(team.cluster.admin, election.name, { kind: 'election', fence, now: true, reason: 'it hangs' });
  await using _leader = await election.campaign('10.0.0.3', await onHost('web-3'));
  await open('locks?kind=election&lock=shop/dispatcher');
  await expectText(region('Now'), '10.0.0.3');
  await expectText(region('Earlier leaders'), /web-2.*Revoked.*web-1.*Resigned/);
  await expectText(region('Recently lost'), 'by root: it hangs');
  await checkAppearance(page, 'locks-election');
});

test('a search opens the name in any kind, and a revocation concerns only the hold shown', options, async () => {
  const search = async (text: string): Promise<void> => {
    await open('locks');
    await page.getByLabel('Search locks').fill(text);
    await expectText(region('In use'), /found in \d+$/);
    await page.keyboard.press('Enter');
    await page.getByRole('heading', { level: 1, name: text, exact: true }).waitFor();
  };
  const first = await team.app.lock('orders/42', await onHost('web-4'));
  await search('shop/dispatcher');
  await expectText(region('Earlier leaders'), 'web-3');
  await search('shop/orders/42');
  await button(page, 'Revoke hold').click();
  await page.getByLabel('Reason').fill('it hangs');
  await first.release();
  const second = await team.app.lock('orders/42', await onHost('web-5'));
  await expectText(page.getByRole('dialog'), 'This has changed since you opened it');
  assert.equal(await button(page.getByRole('dialog'), 'Revoke hold').isDisabled(), true);
  await confirm(page, 'Cancel');
  await revokeLock(team.cluster.admin, second.name, { fence: second.fence, reason: 'it hangs' });
  await expectText(region('Now').getByRole('listitem').filter({ hasText: 'release delayed' }), 'web-5');
});

test('a lost lock names its cause and process, with the explanation of the SDK', options, async () => {
  const { ca, endpoints } = team.cluster;
  const settings = { ca, endpoints, credentials: appToken, metadata: { host: 'web-9' } };
  const program = `
    import { connect } from '@conclave/client';
    const client = await connect(${JSON.stringify(settings)});
    await client.lock('shop/orders/9', { ttlMs: 1_000 });
    (await import('node:fs')).readFileSync(0);
    setInterval(() => {}, 1_000);`;
  const args = ['--import=tsx', '--conditions=conclave-source', '--input-type=module', '--eval', program];
  // The process stalls until its input ends.
  using stalled = spawn(process.execPath, args, { cwd: import.meta.dirname, stdio: ['pipe', 'ignore', 'inherit'] });
  await open('locks');
  const loss = region('Recently lost').getByRole('listitem').filter({ hasText: 'shop/orders/9' });
  for (const text of ['Session expired', 'web-9', 'worker', 'has not said why']) await expectText(loss, text);
  stalled.stdin.end();
  await expectText(loss, /The client reports: .*event loop/i);
  await checkAppearance(page, 'locks-lost');
});

test('an editor sees no hosts, and a chosen namespace limits the ranking and the losses', options, async () => {
  const { page: tab } = await team.join('edith', ['shop-editor', 'bank-editor'], '');
  await open('locks', tab);
  for (const text of ['shop/orders/42', 'bank/accounts/1', 'shop/orders/9']) await expectText(tab, text);
  assert.doesNotMatch(await tab.getByRole('main').innerText(), /web-\d/);
  await tab.getByRole('combobox', { name: 'Namespace' }).selectOption('bank/');
  for (const text of ['No lost locks', 'bank/accounts/1']) await expectText(tab, text);
  assert.doesNotMatch(await tab.getByRole('main').innerText(), /shop\//);
  assert.deepEqual(team.problems.flat(), []);
});

test('a shortened pod name keeps its end, in the ranking, the list and the lanes', options, async () => {
  const pod = await onHost('import-service-worker-7d9f8b6c5d-x2k4p');
  await using _held = await team.app.lock('imports/1', pod);
  await assert.rejects(team.app.lock('imports/1', { timeoutMs: 200 }), { code: 'LOCK_BUSY' });
  const expectEnd = async (name: string): Promise<void> => {
    const shown = region(name).locator('bdi', { hasText: 'x2k4p' }).first();
    const cell = await shown.locator('xpath=ancestor::*[self::td or self::p][1]').boundingBox();
    const stem = await shown.locator('.stem').boundingBox();
    const roomPx = cell!.x + cell!.width - (stem!.x + stem!.width);
    assert.ok(roomPx > 70, `${name} leaves ${roomPx} pixels for the end of the name`);
  };
  await page.setViewportSize({ width: 1440, height: 900 });
  await open('locks');
  for (const name of ['Most contended', 'In use']) await expectEnd(name);
  await region('In use').getByRole('link', { name: 'shop/imports/1' }).click();
  await expectEnd('Timeline');
});
