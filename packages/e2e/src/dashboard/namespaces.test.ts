// Staging and production on one cluster. The tests share one member, and depend on running in order.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { createNamespace } from '@conclave/admin-tasks';
import type { Announcement } from '@conclave/client';
import { createToken, deletePrincipal, listPrincipals } from '@conclave/client/admin';
import { setNamespace } from '@conclave/client/internal';
import { once } from '@conclave/client/jobs';
import { approveRelease, inspectConfig, inspectRelease, setConfigs, updatePolicy } from '@conclave/config';
import { requires } from '@conclave/harness/processes/requires';
import { ClientFrameReader } from '@conclave/protocol';
import type { Locator, Page } from 'playwright-core';
import { checkAppearance, expectText } from './harness.ts';
import { button, confirm, startTeam, type Team } from './team.ts';

const skip = requires('chromium');
const options = { skip, timeout: 180_000 };
/** No top-level folder or grant of the admin reveals these. */
const [production, staging] = ['prod/pay/', 'staging/pay/'];

let team: Team;
let admin: Page;

before(async () => {
  if (skip !== false) return;
  team = await startTeam();
  const root = team.cluster.admin;
  for (const namespace of [production, staging]) await createNamespace(root, namespace);
  for (const client of [root, root.namespace(production), root.namespace(staging)]) {
    await client.put('config/limits', '1');
    await client.lock('checkout', { session: await client.session({ metadata: { host: 'web-7' } }) });
    await client.announce('services/api/web-7', 'http://10.0.0.7');
    await once(client, 'import', async () => Promise.reject(new Error('the bank timed out'))).catch(() => {});
  }
  await root.put('legacy/config/pool', '1');
  admin = await team.openTab(team.cluster.adminToken, '');
});

after(async () => team?.[Symbol.asyncDispose]());

function switcher(page: Page): Locator {
  return page.getByRole('combobox', { name: 'Namespace' });
}

async function goTo(page: Page, name: string): Promise<void> {
  await page.getByRole('navigation', { name: 'Pages' }).getByRole('link', { name }).click();
  await page.getByRole('heading', { level: 1, name }).waitFor();
  if (name === 'Jobs') await button(page, 'One-time').click();
}

const rowByPage = {
  Overview: 'import',
  Config: 'config/limits',
  Events: 'config/limits',
  Locks: 'checkout',
  Jobs: 'import',
  Services: 'services/api/',
};

test('lists cover the root and every namespace', options, async () => {
  for (const [name, row] of Object.entries(rowByPage)) {
    await goTo(admin, name);
    for (const prefix of ['', production, staging]) await expectText(admin, new RegExp(`^${prefix}${row}$`));
  }
});

test('a chosen namespace limits the lists, and outlasts navigation and a reload', options, async () => {
  await switcher(admin).selectOption(staging);
  await admin.reload();
  const main = admin.getByRole('main');
  for (const [name, row] of Object.entries(rowByPage)) {
    await goTo(admin, name);
    await expectText(main, staging + row);
    // A job's namespace has a line of its own.
    const text = (await main.innerText()).replaceAll(`${staging}\n`, staging);
    assert.doesNotMatch(text, new RegExp(`prod/|legacy/|^${row}`, 'm'), name);
  }
  await goTo(admin, 'Keys');
  await expectText(main, `keys under ${staging}`);
  assert.equal(new URL(admin.url()).hash, '#/keys?namespace=staging%2Fpay%2F');
  await checkAppearance(admin, 'namespaces-keys');
  await admin.evaluate(`location.hash = '#/overview?namespace=prod/pya/'`);
  await expectText(main, 'no namespace named prod/pya/. Did you mean prod/pay/?');
});

test('a search stays in the chosen namespace, and lists that ignore it say so', options, async () => {
  const open = async (route: string): Promise<unknown> => admin.evaluate(`location.hash = '#/${route}'`);
  await team.cluster.admin.lock('nightly');
  await open(`locks?namespace=${staging}&search=nightly`);
  await admin.getByLabel('Search locks').press('Enter');
  await admin.getByRole('heading', { level: 1, name: `${staging}nightly` }).waitFor();
  await open(`clients?namespace=${staging}&filter=slow`);
  await expectText(admin, 'Connections belong to no namespace');
  await admin.getByRole('button', { name: 'Slow', pressed: true }).waitFor();
  const session = await team.cluster.admin.session();
  await open(`locks?namespace=${staging}&show=sessions&session=${session.id}`);
  await expectText(admin, 'Sessions belong to no namespace');
  await button(admin, 'Revoke session').click();
  await session.close();
  await expectText(admin.getByRole('dialog'), 'This has changed since you opened it');
  await confirm(admin, 'Cancel');
});

test('Events shows the policies of a namespace, and counts and filters what it does not show', options, async () => {
  const owner = team.cluster.admin.namespace(staging);
  await admin.evaluate(`location.hash = '#/events?namespace=${staging}'`);
  await updatePolicy(owner, 'banner', () => ({ approval: 'staging-pay-reviewer' }), { initialText: '1' });
  await expectText(admin, `conclave/policy/${staging}config/banner`);
  await owner.txn({ then: Array.from({ length: 600 }, (_, index) => ({ put: `many/${index}`, value: '' })) });
  await owner.delete({ prefix: 'many/' });
  await admin.getByLabel('Filter changes').fill('deleted');
  await expectText(admin, 'Showing 300 of 600');
  await admin.getByLabel('Filter changes').fill('config/banner');
  await expectText(admin, `conclave/policy/${staging}config/banner`);
});

test('a refresh of Services takes a few requests, also for many instances with large values', options, async () => {
  await using fleet = await team.cluster.connect(team.cluster.adminToken);
  const announce = async (_: unknown, index: number): Promise<Announcement> =>
    fleet.announce(`fleet/${index}/web`, `${index}`.padEnd(25_000, '.'));
  const [first] = await Promise.all(Array.from({ length: 100 }, announce));
  let requests = 0;
  admin.on('websocket', (socket) =>
    socket.on('framesent', ({ payload }) => (requests += new ClientFrameReader(Buffer.from(payload)).length)),
  );
  await admin.evaluate(`location.hash = '#/services?search=fleet'`);
  await admin.reload();
  await expectText(admin, 'fleet/99/');
  assert.equal(await admin.getByText('1 instance').count(), 100);
  requests = 0;
  await first?.update('moved');
  await expectText(admin, 'moved');
  assert.ok(requests < 100, `${requests} requests`);
});

test('a dialog names the namespace of its target, also if another is chosen', options, async () => {
  const labelByKey = {
    'prod/pay/config/limits': 'In the namespace prod/pay/',
    'config/limits': 'In the root',
    'legacy/config/pool': 'Under the prefix legacy/',
  };
  for (const [key, label] of Object.entries(labelByKey)) {
    await admin.evaluate(`location.hash = '#/keys?namespace=${staging}&key=${key}'`);
    await button(admin.getByRole('region', { name: key, exact: true }), 'Delete').click();
    await expectText(admin.getByRole('dialog'), label);
    await confirm(admin, 'Cancel');
  }
});

test('a document in a namespace that nobody created is listed', options, async () => {
  await switcher(admin).selectOption('');
  await goTo(admin, 'Config');
  await admin.getByRole('link', { name: 'legacy/config/pool' }).click();
  await admin.getByRole('heading', { level: 2, name: 'legacy/config/pool' }).waitFor();
});

test('on call sees health, jobs, hosts and history, and revokes and rolls back', options, async () => {
  const owner = team.cluster.admin.namespace(production);
  const approval = 'prod-pay-reviewer';
  await updatePolicy(owner, 'sale', () => ({ approval }), { initialText: 'false' });
  await setConfigs(owner, [{ name: 'sale', text: 'true' }]);
  const { page } = await team.join('olga', ['prod-pay-oncall'], `overview?namespace=${production}`);
  const confirmInProduction = async (action: string): Promise<void> => {
    await expectText(page.getByRole('dialog'), `In the namespace ${production}`);
    await page.getByLabel('Reason').fill('incident 12');
    await confirm(page, action);
  };
  await page.getByRole('region', { name: 'Failing jobs' }).getByRole('link', { name: 'prod/pay/import' }).click();
  await expectText(page.getByRole('region', { name: 'import' }), 'the bank timed out');
  assert.deepEqual(await switcher(page).getByRole('option').allTextContents(), ['All namespaces', production]);
  await goTo(page, 'Cluster');
  await expectText(page.locator('[data-member="1"]'), 'Leader');

  await goTo(page, 'Locks');
  await expectText(page.getByRole('table'), 'web-7');
  await page.getByRole('link', { name: 'prod/pay/checkout' }).click();
  await button(page, 'Revoke hold').click();
  await expectText(page.getByRole('dialog'), 'web-7');
  await checkAppearance(page, 'namespaces-revoke');
  await confirmInProduction('Revoke hold');

  await goTo(page, 'Config');
  await page.getByRole('link', { name: 'config/sale' }).click();
  const { token } = await createToken(team.cluster.admin, 'bo', { roles: [approval] });
  const reviewer = (await team.cluster.connect(token)).namespace(production);
  await approveRelease(reviewer, 'sale', { ifRevision: (await inspectRelease(owner, 'sale'))?.revision ?? 0 });
  await button(page, 'Release').click();
  await expectText(page.getByRole('status'), 'Completed');
  await button(page, 'Roll back').click();
  await confirmInProduction('Roll back');
  assert.equal((await inspectConfig(owner, 'sale')).text, 'false');
  await button(page, 'History').click();
  await button(page, /Rollback .*incident 12/).waitFor();
});

test('a cluster without namespaces has no switcher', options, async () => {
  for (const { name, roles } of await listPrincipals(team.cluster.admin))
    if (!roles.includes('admin')) await deletePrincipal(team.cluster.admin, name);
  for (const prefix of [production, staging, 'shop/', 'legacy/']) await setNamespace(team.cluster.admin, prefix, null);
  await switcher(admin).waitFor({ state: 'detached' });
  assert.deepEqual(team.problems.flat(), []);
});
