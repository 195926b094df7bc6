// End-to-end tests in Chromium. They share one cluster and one page, and depend on running in order.
import assert from 'node:assert/strict';
import { once as nextEvent } from 'node:events';
import { after, before, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { type Client, connect, grantLease, revokeLease } from '@conclave/client';
import { inspectLock, removeMember, transferLeadership } from '@conclave/client/admin';
import { cron, once } from '@conclave/client/jobs';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { type TemporaryDirectory, temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { BrowserContext, Locator, Page } from 'playwright-core';
import {
  buildDashboard,
  checkAppearance,
  desktop,
  editorText,
  expectConflict,
  expectText,
  phone,
  replaceText,
  saveScreenshot,
} from './harness.ts';

const skip = requires('chromium');
const options = { skip, timeout: 180_000 };
const waitTimeoutMs = 60_000;
/** Reading the page is expensive, and its charts change once per second. */
const pollMs = 250;

/** The page reads 2,000 keys at a time. */
const manyKeys = process.env['CONCLAVE_TEST_SOAK'] ? 100_000 : 10_000;
const manyKeysShown = manyKeys.toLocaleString('en-US');

let cluster: ProcessCluster;
let client: Client;
let profile: TemporaryDirectory;
let browser: BrowserContext;
let page: Page;
let pageErrors: string[];
/** The follower that serves the page. */
let server = 0;

before(async () => {
  if (skip !== false) return;
  await buildDashboard();
  profile = temporaryDirectory();
  cluster = await ProcessCluster.start();
  browser = await openBrowser(profile.path);
  client = await cluster.connect();
  [server = 0] = await cluster.followers();
  page = await browser.newPage();
  page.setDefaultTimeout(waitTimeoutMs);
  await page.setViewportSize(desktop);
  pageErrors = await collectPageErrors(page);
});

after(async () => {
  await browser?.close();
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
  profile?.[Symbol.dispose]();
});

function dashboardUrl(member: number): string {
  return `${cluster.endpoint(member).replace('ws:', 'http:')}/`;
}

async function open(hash: string): Promise<void> {
  await page.evaluate((next) => {
    (globalThis as unknown as { location: { hash: string } }).location.hash = next;
  }, hash);
}

function button(name: string | RegExp): Locator {
  return page.getByRole('button', { name, exact: typeof name === 'string' });
}

async function confirm(reason: string, action: string): Promise<void> {
  const dialog = page.getByRole('dialog');
  await dialog.getByLabel('Reason').fill(reason);
  await dialog.getByRole('button', { name: action }).click();
  await dialog.waitFor({ state: 'detached' });
}

test('the first page loads in under 150 KB and connects', options, async (context) => {
  // The other pages load in the background. Holding them back shows that the first one does not need them.
  const measured = new AbortController();
  const isReleased = nextEvent(measured.signal, 'abort');
  const html = await (await fetch(dashboardUrl(server))).text();
  const isLater = ({ pathname }: URL): boolean => pathname.startsWith('/assets/') && !html.includes(pathname);
  await page.route(isLater, async (route) => isReleased.then(async () => route.continue()));
  const startedMs = performance.now();
  await page.goto(dashboardUrl(server), { waitUntil: 'commit' });
  await expectText(page, `Connected to member ${server}`);
  await page.getByRole('heading', { level: 1 }).waitFor();
  context.diagnostic(`live after ${Math.round(performance.now() - startedMs)} ms`);
  const sum = 'performance.getEntries().reduce((bytes, { transferSize = 0 }) => bytes + transferSize, 0)';
  const bytes = Number(await page.evaluate(sum));
  context.diagnostic(`${bytes} bytes on the wire`);
  assert.equal(bytes > 10_000 && bytes < 150_000, true, `${bytes} bytes`);
  measured.abort();
  await page.unrouteAll({ behavior: 'wait' });
});

test('a page whose code fails to load says so, and the others work', options, async () => {
  const tab = await browser.newPage();
  await tab.route(/load-page/, async (route) => route.abort());
  await tab.goto(`${dashboardUrl(server)}#/load`);
  await expectText(tab.getByRole('alert'), 'This page could not be loaded');
  await tab.getByRole('link', { name: 'Events' }).click();
  await tab.getByLabel('Key prefix').waitFor();
  await tab.close();
});

test('Cluster: transfers leadership, adds a member and removes it', options, async () => {
  await open('#/cluster');
  const next = (await cluster.followers()).find((id) => id !== server) ?? 0;
  const row = page.locator(`[data-member="${next}"]`);
  await row.getByRole('button', { name: `Make leader: member-${next}` }).click();
  await button('Transfer leadership').click();
  await expectText(row, 'Leader');
  await expectText(page, "handed over at an operator's request");

  await button('Add member').click();
  await page.getByLabel('Client URL').fill('ws://127.0.0.1:1');
  await page.getByLabel('Peer URL').fill('http://nonsense');
  await button('Create join token').click();
  await expectText(page.getByRole('alert'), /must be a URL with a valid host and a port/);
  await page.getByLabel('Peer URL').fill('ws://127.0.0.1:2');
  await button('Create join token').click();
  await expectText(page, /^conclave server --data DIR --join [\w-]{100}/);
  await button('Done').click();
  const added = page.locator('[data-member="4"]');
  await expectText(added, 'Waiting to start');

  await added.getByRole('button', { name: 'Remove: member-4' }).click();
  assert.equal(await button('Remove member').isDisabled(), true);
  await page.getByLabel('Type member-4 to confirm').fill('member-4');
  await confirm('never started', 'Remove member');
  await added.waitFor({ state: 'detached' });
});

test(`Keys: browses, scrolls and searches ${manyKeysShown} keys`, options, async () => {
  const perTxn = 1_000;
  const txns = Array.from({ length: manyKeys / perTxn }, async (_, txn) => {
    const names = Array.from({ length: perTxn }, (_key, at) => `many/${String(txn * perTxn + at).padStart(6, '0')}`);
    await client.txn({ then: names.map((put) => ({ put, value: '' })) });
  });
  await Promise.all(txns);
  await open('#/keys');
  const folder = page.getByRole('link', { name: 'many/' });
  await expectText(folder, manyKeysShown);
  await folder.click();
  await expectText(page, `${manyKeysShown} keys under many/`);
  const list = page.getByRole('list', { name: 'Keys and folders' });
  await expectText(list, '000000');
  assert.equal((await list.getByRole('listitem').count()) < 100, true, 'only visible rows are rendered');
  await client.put('many/000001+', 'new');
  await expectText(list, '000001+');
  await page.locator('.virtual-list').evaluate((element) => {
    (element as unknown as { scrollTop: number }).scrollTop = 30 * 2_000;
  });
  await expectText(list, '002005');
  const last = String(manyKeys - 1).padStart(6, '0');
  await page.getByLabel('Search keys').fill(`${manyKeys - 1}`);
  await page.getByRole('link', { name: last }).click();
  await expectText(page.getByRole('region', { name: `many/${last}` }), 'Modified at');
  await page.getByLabel('Search keys').fill('');
  await expectText(list, '000017');
});

test('Keys: edits a document, detects a conflict and restores an old revision', options, async () => {
  const key = 'config/payments/limits';
  await client.put(key, '{"max":10}', { reason: 'a first guess' });
  await open(`#/keys?prefix=config/&key=${key}`);
  const panel = page.getByRole('region', { name: key });
  await expectText(panel, '"max": 10');
  await client.put(key, '{"max":20}', { reason: 'more is needed' });
  await expectText(panel, '"max": 20');
  await expectText(panel, /\d\d:\d\d:\d\d, revision [\d,]+ by test: more is needed/);

  await button('Edit').click();
  const value = page.getByLabel('New value');
  await replaceText(value, '{"max":');
  await expectText(panel, /This is not valid JSON/);
  assert.equal(await button('Save').isDisabled(), true);
  await replaceText(value, '{"max":30}');
  await client.put(key, '{"max":25}');
  await expectText(panel, 'This has changed since you opened it.');
  assert.equal(await button('Save').isDisabled(), true);
  await button('Continue with my change').click();
  await page.getByLabel('Reason').fill('black friday');
  await button('Save').click();
  await expectText(panel, /by dashboard: black friday/);
  assert.equal((await client.get(key))?.text(), '{"max":30}');

  await button('History').click();
  await panel.getByRole('button', { name: /more is needed/ }).click();
  await expectText(panel, '/max: 10');
  await saveScreenshot(page, 'history');
  await button('Restore this revision').click();
  await client.put(key, '{"max":35}');
  await expectConflict(page, '/max: 35', 'Restore');
  await button('Continue with my change').click();
  await confirm('it was enough', 'Restore');
  await waitFor(
    async () => (await client.get(key))?.text() === '{"max":20}',
    waitTimeoutMs,
    () => 'the value was not restored',
  );
  await button('Delete').click();
  await client.put(key, '{"max":40}');
  await expectConflict(page, '/max: 40', 'Delete');
  await button('Cancel').click();
});

test('Keys: an edit preserves long numbers, line endings, binary data and the lease', options, async () => {
  const edit = async (key: string, change: (shown: string) => string): Promise<Uint8Array | undefined> => {
    await open(`#/keys?key=${key}`);
    const panel = page.getByRole('region', { name: key });
    await expectText(panel, 'Modified at');
    await button('Edit').click();
    const value = page.getByLabel('New value');
    await replaceText(value, change(await editorText(value)));
    await saveScreenshot(page, `edit-${key.replace(/.*\//, '')}`);
    await button('Save').click();
    await expectText(panel, 'by dashboard');
    return (await client.get(key))?.value;
  };
  const lease = await grantLease(client, { ttlMs: 300_000 });
  const document = '\ufeff{\r\n  "account": 9007199254740993,\r\n  "max": 1.50\r\n}\r\n';
  await client.put('exact/document', document, { lease });
  await open('#/keys?key=exact/document');
  await expectText(page.getByRole('region', { name: 'exact/document' }), /9007199254740993/);
  const changed = await edit('exact/document', (shown) => shown.replace('1.50', '2'));
  assert.equal(Buffer.from(changed ?? []).toString(), document.replace('1.50', '2'));
  assert.equal((await client.get('exact/document'))?.lease, lease);

  await open('#/keys');
  await button('New key').click();
  await page.getByRole('dialog').getByRole('textbox').fill('0xdeadbeef');
  for (const name of ['Continue', 'Create', 'Save']) await button(name).click();
  await expectText(page, 'Modified at');
  assert.equal((await client.get('0xdeadbeef'))?.text(), '');
  await client.put('exact/json', '{"a":1}');
  assert.equal(Buffer.from((await edit('exact/json', () => 'text')) ?? []).toString(), 'text');

  const binary = Uint8Array.from({ length: 256 }, (_, i) => i);
  await client.put('exact/binary', binary);
  const expected = binary.with(255, 0);
  assert.deepEqual(await edit('exact/binary', (shown) => shown.replace('ff', '00')), expected);

  await client.put(Uint8Array.of(0x6f, 0x2f, 0xfe), '1');
  await client.put(Uint8Array.of(0x6f, 0x2f, 0xff), '2');
  await open('#/keys?prefix=o/');
  await page.getByRole('link', { name: '0xff' }).click();
  await expectText(page.getByRole('region', { name: '0x6f2fff' }), 'Modified at');
  await revokeLease(client, lease);
});

test('Locks: shows holders and waiters, and forces a release', options, async () => {
  await using holder = await cluster.connect();
  await using waiter = await cluster.connect();
  const held = await holder.lock('orders/42', { ttlMs: 1_000 });
  const next = waiter.lock('orders/42', { session: await waiter.session({ metadata: { host: 'web-2\u202e' } }) });
  await open('#/locks');
  await page.getByRole('table', { name: 'In use' }).getByRole('link', { name: 'orders/42' }).click();
  const panel = page.getByRole('region', { name: 'orders/42' });
  await expectText(panel, 'Queue (1)');
  await expectText(panel, /session\s\d+/);
  await expectText(panel, `web-2\ufffd ${process.pid} `);
  await button('Revoke hold').click();
  await confirm('its host is gone', 'Revoke hold');
  await using granted = await next;
  assert.equal(held.signal.aborted && granted.fence > held.fence, true);
  await expectText(panel, 'its host is gone');
  await expectText(panel, 'No waiters');
  await using binary = await holder.lock(Uint8Array.of(0xfe));
  await using other = await holder.lock(Uint8Array.of(0xff));
  assert.equal(binary.fence < other.fence, true);
  await page.getByRole('link', { name: 'Back to the list' }).click();
  await page.getByRole('link', { name: '0xfe' }).waitFor();
  await page.getByRole('link', { name: '0xff' }).click();
  await expectText(page.getByRole('region', { name: '0xff' }), `fence ${other.fence}`);
  const { holders } = await inspectLock(client, 'orders/42');
  const session = holders[0]?.session ?? 0;
  await open(`#/locks?show=sessions&session=${session}`);
  await expectText(page.getByRole('region', { name: `Session ${session}` }), 'orders/42');
});

test('Locks: scrolls, refreshes, searches and sorts multi-page lists of locks and sessions', options, async () => {
  await using holder = await cluster.connect();
  const names = Array.from({ length: 2_200 }, (_, i) => `many/${i + 1_000}`);
  // If a busy machine let the session expire, the waiting calls would go on in a new one, without the first locks.
  const locks = await Promise.all(names.map(async (name) => holder.lock(name, { ttlMs: options.timeout })));
  await open('#/locks');
  const inUse = page.getByRole('table', { name: 'In use' });
  await expectText(inUse, 'many/1000');
  assert.equal((await inUse.getByRole('row').count()) < 100, true, 'only visible rows are rendered');
  const scrollTo = async (row: number): Promise<void> =>
    page.locator('.virtual-table').evaluate((element, top) => {
      (element as unknown as { scrollTop: number }).scrollTop = top;
    }, 33 * row);
  // Scrolling loads more rows.
  await scrollTo(900);
  await expectText(inUse, 'many/1905');
  await waitFor(
    async () => {
      await scrollTo(2_100);
      return inUse.getByText('many/3105').isVisible();
    },
    waitTimeoutMs,
    () => 'scrolling did not load more rows',
  );
  await locks[2_105]?.release();
  await inUse.getByText('many/3105').waitFor({ state: 'detached' });
  await page.getByLabel('Search locks').fill('y/3199');
  await expectText(page, '1 found in 2,199');
  // Sorting covers the rows that a fresh page has not loaded.
  await page.reload();
  await inUse.getByRole('button', { name: 'Name' }).click();
  await inUse.locator('[aria-sort="ascending"]').getByRole('button').click();
  await expectText(inUse.getByRole('row').nth(1), 'many/3199');

  const leases = await Promise.all(names.map(async () => grantLease(client, { ttlMs: 60_000 })));
  const last = Math.max(...leases);
  await open('#/locks?show=sessions');
  const sessions = page.getByRole('table', { name: 'Sessions and leases' });
  await expectText(sessions, 'standalone lease');
  await page.getByLabel('Search sessions').fill(`${last}`);
  await sessions.getByRole('link', { name: `${last}` }).click();
  await expectText(page.getByRole('region', { name: `Lease ${last}` }), 'No attached keys');
  await Promise.all(leases.map(async (lease) => revokeLease(client, lease)));
});

test('Events and Clients: show live changes and connections', options, async () => {
  await open('#/events?prefix=flags/');
  await expectText(page, 'No recent changes');
  await client.put('flags/dark', 'on', { reason: 'for the night' });
  await page.getByRole('cell', { name: 'test: for the night' }).waitFor();
  await page.getByRole('columnheader', { name: 'Revision' }).waitFor();
  await open('#/clients');
  // This client has no session. It hides its PID, and tries to reorder the text around its host name.
  const endpoints = [cluster.endpoint(server)];
  await using _reader = await connect({ endpoints, metadata: { host: 'büro&1\u202e', pid: '', program: 'reader' } });
  // These labels are too long for the header once they are encoded, so they come from the session.
  await using writer = await connect({ endpoints, metadata: { host: 'ü'.repeat(200) } });
  await writer.put('flags/dark', 'off');
  await expectText(page, `${'ü'.repeat(200)} · pid ${process.pid}`);
  await page.getByLabel('Search clients').fill('reader');
  await page.getByRole('cell', { name: 'büro&1\ufffd · reader', exact: true }).waitFor();
});

test('Jobs: shows the schedule and failures, also in a namespace', options, async () => {
  await using worker = await cluster.connect();
  let runs = 0;
  const bill = (): void => {
    if (++runs % 4 === 1) throw new Error('the payment provider timed out');
  };
  await using billing = cron(worker, 'billing/eu', '* * * * * *', bill, { by: 'web-1' });
  await using _report = cron(worker, 'report', '0 0 29 2 *', () => {});
  await once(worker, 'migrations/17', () => 'three tables');
  await client.put('jobs/cron/damaged', 'not a record');
  await open('#/jobs');
  const row = (name: string): Locator => page.getByRole('row').filter({ hasText: name });
  await expectText(row('billing/eu'), /[1-3] of the last \d+ runs failed/);
  await expectText(row('report'), /^in \d+ /);
  await expectText(row('damaged'), 'Unreadable');
  await row('billing/eu').click();
  const panel = page.getByRole('region', { name: 'billing/eu' });
  await expectText(panel, 'the payment provider timed out');
  await expectText(panel, 'web-1');
  await billing.close();
  await row('damaged').click();
  await page.getByRole('region', { name: 'damaged' }).getByRole('button', { name: 'Delete' }).click();
  await page.getByRole('dialog').getByRole('button', { name: 'Delete' }).click();
  await row('damaged').waitFor({ state: 'detached' });
  await button('One-time').click();
  await expectText(row('migrations/17'), 'Succeeded');

  // Only its record reveals this prefix.
  await once(worker.namespace('shop/'), 'import', () => {});
  await expectText(row('shop/import'), 'Succeeded');
});

test('Services: follows announcements as they start, change and end', options, async () => {
  await open('#/services');
  await expectText(page, 'No services announced');
  await using first = await client.announce('services/api/web-1', 'http://10.0.0.7:3000');
  await using second = await client.announce('services/api/web-2', 'http://10.0.0.8:3000');
  const service = page.getByRole('rowgroup', { name: 'services/api/' });
  await expectText(service, '2 instances');
  await first.update('http://10.0.0.9:3000');
  await expectText(service, 'http://10.0.0.9:3000');
  await second.close();
  await expectText(service, '1 instance');
});

test('the main button of a dialog in the sidebar is readable', options, async () => {
  await button('Account: Not signed in').click();
  await button('Save name').waitFor();
  await checkAppearance(page, 'not-signed-in');
  await button('Cancel').click();
});

/** Checks that the first chart has no near-white pixels in dark mode. axe cannot inspect a canvas. */
async function hasDarkPlots(): Promise<boolean> {
  return page.evaluate(`(() => {
    const canvas = document.querySelector('.chart canvas');
    if (canvas === null) return false;
    const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
    let painted = 0;
    for (let at = 0; at < data.length; at += 4) {
      if (data[at + 3] < 250) continue;
      painted++;
      if (Math.min(data[at], data[at + 1], data[at + 2]) > 200) return false;
    }
    return painted > 0;
  })()`);
}

test('Load: on a phone, the charts follow the theme and the header does not cover them', options, async () => {
  await open('#/load');
  await page.locator('.chart canvas').first().waitFor();
  await page.setViewportSize(phone);
  await page.emulateMedia({ colorScheme: 'dark' });
  await waitFor(hasDarkPlots, waitTimeoutMs, () => 'the charts kept their light colors');
  await page.locator('.figure').last().scrollIntoViewIfNeeded();
  const header = await page.getByRole('banner').boundingBox();
  assert.ok(header !== null && header.y + header.height <= 0, 'the header scrolls away with the page');
  await page.setViewportSize(desktop);
  await page.emulateMedia({ colorScheme: 'light' });
});

test('the page fails over when its member is killed, and the chart shows a gap', options, async () => {
  const leader = await cluster.leader();
  // Force a full page load. A fragment change would keep a connection that may have moved to another member.
  await page.goto('about:blank');
  await page.goto(`${dashboardUrl(leader)}#/load?view=table`);
  await expectText(page, `Connected to member ${leader}`);
  const stopLoad = new AbortController();
  // Write through the leader, so that its series has values before the gap.
  await using writer = await connect({ endpoints: [cluster.endpoint(leader)] });
  const load = (async () => {
    while (!stopLoad.signal.aborted) await Promise.all([writer.put('ticks', 'x'), delay(100)]);
  })();
  // Avoid an unhandled rejection. The promise is awaited below.
  load.catch(() => {});
  const column = cluster.ids.indexOf(leader) + 1;
  const cells = page.getByRole('region', { name: 'Writes table' }).locator(`tbody td:nth-child(${column + 1})`);
  /** Returns the leader's column, newest first. */
  const plotted = async (): Promise<string[]> => cells.allTextContents();
  const isNumber = (value: string): boolean => /^[1-9].*\/s$/.test(value);
  await waitFor(
    async () => (await plotted()).filter(isNumber).length >= 3,
    waitTimeoutMs,
    () => "the leader's writes were not plotted",
    pollMs,
  );
  // Leadership can move on a busy machine, and the assertions below need the killed member to be the leader.
  if ((await cluster.leader()) !== leader) await transferLeadership(writer, leader);
  await page.waitForLoadState('networkidle');
  await cluster.kill(leader);
  await expectText(page, new RegExp(`Connected to member [^${leader}]`));
  // This tab has not shown the page before, and the member that served its code is gone.
  await open('#/clients');
  await page.getByLabel('Search clients').waitFor();
  await open('#/cluster');
  await expectText(page.locator(`[data-member="${leader}"]`), 'Unreachable');
  await expectText(page, `The previous leader, member ${leader}, disconnected`);
  await expectText(page, 'The cluster is available, but needs attention');
  const problem = page.getByRole('region', { name: 'Member unreachable' });
  for (const text of [`member-${leader}`, /^For \d+ s/, /^Read the end of its log\. Restart it/])
    await expectText(problem, text);
  await problem.getByText('Runbook').click();
  await expectText(problem, 'It catches up automatically.');
  for (const text of ['0 can fail', /^for \d/, /^[\d.]+ [KMGT]iB\s*member-\d$/])
    await expectText(page.locator('dl.summary'), text);
  await checkAppearance(page, 'member-down');
  cluster.run(leader);
  await open('#/load?view=table');
  const values = await waitFor(
    async () => {
      const found = await plotted();
      return found.slice(0, Math.max(0, found.indexOf('gap'))).includes('0/s') ? found : null;
    },
    waitTimeoutMs,
    () => 'the restarted member has no samples after a gap',
    pollMs,
  );
  const gap = values.filter((value) => value === 'gap').length;
  assert.equal(gap >= 2, true, `a gap of ${gap} s`);
  assert.equal(values.slice(values.lastIndexOf('gap')).some(isNumber), true, 'numbers before the gap');
  stopLoad.abort();
  await load;
  await open('#/load');
  await page.locator('.chart canvas').first().waitFor();
  await saveScreenshot(page, 'leader-killed');
});

test('the page reports a lost quorum and a total outage, and reconnects afterward', options, async () => {
  assert.deepEqual(
    pageErrors.filter((text) => !text.startsWith('WebSocket connection to')),
    [],
  );
  await open('#/cluster');
  const connected = Number(/\d+/.exec((await page.locator('#link').textContent()) ?? '')?.[0]);
  await cluster.kill(...cluster.ids.filter((id) => id !== connected));
  await expectText(page, 'The cluster is unavailable');
  assert.equal(await page.getByText('Healthy').count(), 0);
  await cluster.kill(connected);
  await expectText(page.getByRole('alert'), /Disconnected since \d\d:\d\d:\d\d/);
  await expectText(page, 'The health of the cluster is unknown');
  await checkAppearance(page, 'cut-off');
  for (const id of cluster.ids) cluster.run(id);
  await expectText(page, /Connected to member/);
  await page.getByRole('alert').waitFor({ state: 'detached' });
});

test('the page of a removed founder connects to another member', options, async () => {
  await removeMember(client, server);
  const isGone = async (): Promise<boolean> =>
    (await (await fetch(new URL('/readyz', dashboardUrl(server)))).text()).includes('removed');
  await waitFor(isGone, waitTimeoutMs, () => 'the member was not removed');
  await page.goto(dashboardUrl(server));
  // The others still accept the page's origin, because their command lines name it.
  await expectText(page, new RegExp(`Connected to member [${cluster.ids.filter((id) => id !== server).join('')}]`));
});
