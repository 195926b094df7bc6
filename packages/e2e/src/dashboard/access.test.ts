// The dashboard of a cluster that enforces access rules. Each test opens a tab of its own.
import assert from 'node:assert/strict';
import { generateKeyPairSync, sign } from 'node:crypto';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import {
  blockPrincipal,
  createToken,
  listKeyHistory,
  revokeToken,
  setIssuer,
  setPrincipal,
  setRole,
  whoami,
} from '@conclave/client/admin';
import { getAccessRules, perform } from '@conclave/client/internal';
import { once } from '@conclave/client/jobs';
import { updatePolicy } from '@conclave/config';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import type { BrowserContext, Locator, Page } from 'playwright-core';
import { buildDashboard, checkAppearance, desktop, expectConflict, expectText, submitToken } from './harness.ts';

const skip = requires('chromium');
const options = { skip, timeout: 180_000 };
const noAccess = 'You don’t have access to this';

let cluster: SecureCluster;
let browser: BrowserContext;
let url: string;

before(async () => {
  if (skip !== false) return;
  cluster = await SecureCluster.start({ members: 3, member: { dashboard: await buildDashboard() } });
  browser = await openBrowser(join(cluster.directory.path, 'profile'), ['--ignore-certificate-errors']);
  url = `https://127.0.0.1:${cluster.member(1).clientPort}/`;
  const { admin } = cluster;
  for (const key of ['config/shop', 'config/secret', 'shop/banner', 'vault/password']) await admin.put(key, '"hello"');
  await admin.lock('shop/checkout');
  await admin.announce('services/api/web-1', 'http://10.0.0.7:3000');
  await once(admin.namespace('shop/'), 'import', () => {});
});

after(async () => {
  await browser?.close();
  await cluster?.[Symbol.asyncDispose]();
});

interface Tab extends AsyncDisposable {
  readonly page: Page;
  /** Uncaught errors, and responses that name a missing permission. */
  readonly problems: readonly string[];
}

async function openTab(token: string | null): Promise<Tab> {
  const page = await browser.newPage();
  await page.setViewportSize(desktop);
  const problems = await collectPageErrors(page);
  page.on('websocket', (socket) =>
    socket.on('framereceived', ({ payload }) => {
      if (payload.includes('permission')) problems.push(payload.toString());
    }),
  );
  await page.goto(url);
  if (token !== null) {
    await submitToken(page, token);
    await navigation(page).first().waitFor();
  }
  return { page, problems, [Symbol.asyncDispose]: async () => page.close() };
}

function navigation(page: Page): Locator {
  return page.getByRole('navigation', { name: 'Pages' }).getByRole('link');
}

async function offeredPages(page: Page): Promise<string> {
  // The digits are badges.
  return (await navigation(page).allTextContents()).join(' ').replaceAll(/\d/g, '');
}

function button(page: Page, name: string | RegExp): Locator {
  return page.getByRole('button', { name, exact: typeof name === 'string' });
}

async function visit(page: Page, hash: string, expected: string | RegExp): Promise<void> {
  await page.goto(`${url}#/${hash}`);
  await expectText(page.getByRole('main'), expected);
}

async function submitDialog(page: Page, action: string): Promise<void> {
  await button(page, action).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}

test('signing in keeps the link, stores the token only in the tab, and signing out removes it', options, async () => {
  await using tab = await openTab(null);
  const { page } = tab;
  await visit(page, 'keys?key=config/secret', 'Sign in to Conclave');
  await submitToken(page, 'wrong');
  await expectText(page.getByRole('alert'), 'This token was refused');
  await checkAppearance(page, 'sign-in');
  await submitToken(page, ` ${cluster.adminToken} `);
  await expectText(page, /revision \d+ by root/);
  assert.equal(page.url(), `${url}#/keys?key=config/secret`);
  assert.deepEqual([await browser.cookies(), await page.evaluate('localStorage.length')], [[], 0]);
  await using other = await openTab(null);
  await expectText(other.page, 'Sign in to Conclave');

  await button(page, 'Account: root').click();
  await button(page, 'Sign out').click();
  await expectText(page, 'Sign in to Conclave');
  assert.equal(await page.evaluate('sessionStorage.length'), 0);
  assert.deepEqual(tab.problems, []);
});

test('an open page signs out when its token is revoked or expires, and warns before expiry', options, async () => {
  const { id, token } = await createToken(cluster.admin, 'guest', { roles: ['viewer'], ttlMs: 240_000 });
  await using tab = await openTab(token);
  const { page } = tab;
  await expectText(page, /Your token expires in/);
  await revokeToken(cluster.admin, id);
  await expectText(page, 'You were signed out');
  assert.deepEqual([await navigation(page).count(), await page.evaluate('sessionStorage.length')], [0, 0]);

  // The token is stored directly, because on a slow machine it could expire before the form is submitted.
  const brief = await createToken(cluster.admin, 'guest', { ttlMs: 2_000 });
  await page.evaluate(`sessionStorage.setItem('conclave.token', '${brief.token}')`);
  await page.reload();
  await expectText(page, 'You were signed out');
});

for (const role of ['viewer', 'operator']) {
  test(`the ${role} role is offered only what it allows, and sends no request that is refused`, options, async () => {
    await using tab = await openTab((await createToken(cluster.admin, `a-${role}`, { roles: [role] })).token);
    const { page } = tab;
    const expectOffer = async (name: string | RegExp): Promise<void> => {
      if (role === 'operator') await button(page, name).first().waitFor();
      else assert.equal(await button(page, name).count(), 0, String(name));
    };
    await page.getByRole('navigation').getByRole('link', { name: 'Services' }).waitFor();
    assert.equal(await offeredPages(page), 'Overview Timeline Locks Services Cluster Load Clients');
    await expectText(page, 'Voters online: 3 of 3, 1 can fail');
    assert.equal(await page.locator('.inbox').count(), 0);
    await visit(page, 'cluster', 'Follower');
    await expectOffer(/^Make leader/);
    assert.equal(await button(page, /^(Add member|Remove)/).count(), 0);
    await visit(page, 'load', 'Write latency');
    await visit(page, 'locks?lock=shop/checkout', 'No waiters');
    await expectOffer('Revoke hold');
    await visit(page, 'locks', 'No contention');
    await visit(page, 'services', 'no access');
    await page.getByRole('rowgroup', { name: 'services/api/' }).getByRole('link', { name: /root/ }).click();
    await expectText(page, 'services/api/web-1');
    await expectOffer('Revoke session');
    await visit(page, 'clients', `a-${role}`);
    await visit(page, 'keys?key=config/secret', noAccess);
    await visit(page, 'jobs', 'keys read jobs/');
    await visit(page, 'access', /^admin$/);
    assert.deepEqual(tab.problems, []);
  });
}

test('a role with a prefix sees and edits only its own keys, and the page follows a revocation', options, async () => {
  const grants = ['keys read,write shop/', 'keys read config/shop', 'locks hold shop/', 'locks read deploy'];
  await using tab = await openTab(await cluster.tokenFor('shop', ...grants));
  const { page } = tab;
  assert.equal(await offeredPages(page), 'Overview Timeline Config Keys Events Locks Jobs');
  await expectText(page, 'Nothing is waiting for you');
  await visit(page, 'keys', '3 keys · showing only the keys that you may read');
  await page.getByLabel('Search keys').fill('config');
  await expectText(page, '1 found in 3 keys');
  await visit(page, 'keys?prefix=config/&key=config/shop', 'Read-only');
  assert.equal(await button(page, /^(Edit|Delete|New key)$/).count(), 0);
  await visit(page, 'keys?key=config/secret', noAccess);
  await checkAppearance(page, 'no-access');
  await visit(page, 'config?key=config/shop', /in revision \d+ by root/);
  await expectText(page.getByRole('region', { name: 'Documents' }), 'config/shop');
  await visit(page, 'config?key=config/shop&show=release', 'keys read conclave/policy/config/shop');
  await visit(page, 'jobs?show=once', 'Succeeded');
  await visit(page, 'events', 'shop/banner');
  await expectText(page, 'config/shop');
  await visit(page, 'locks', 'which cannot be listed');
  await expectText(page.getByRole('region', { name: 'In use' }), 'shop/checkout');
  await page.getByLabel('Search locks').fill('shop/checkout');
  await page.keyboard.press('Enter');
  await expectText(page, 'No waiters');
  await button(page, 'Account: shop').click();
  await checkAppearance(page, 'account');
  await button(page, 'Cancel').click();

  await visit(page, 'keys?key=shop/banner', 'hello');
  await button(page, 'Edit').click();
  await page.getByLabel('New value').fill('sale');
  await button(page, 'Save').click();
  await expectText(page, /revision \d+ by shop/);
  assert.equal((await listKeyHistory(cluster.admin, 'shop/banner')).revisions[0]?.author, 'shop');
  assert.equal(tab.problems.join(), '');

  await setRole(cluster.admin, 'shop', ['cluster read']);
  await expectText(page, noAccess);
  assert.match(tab.problems.join(), /keys read/, 'the member ended the watch on the open key');
  await visit(page, 'cluster', 'Recent history');
});

test('an admin manages roles and tokens, and the audit trail records it', options, async () => {
  await using tab = await openTab(cluster.adminToken);
  const { page } = tab;
  await visit(page, 'access?show=roles', 'Built in');
  await button(page, 'New role').click();
  await page.getByLabel('Name').fill('payments');
  await page.getByLabel('Grants').fill('keys eat payments/');
  await button(page, 'Save').click();
  await expectText(page.getByRole('alert'), /eat/);
  await page.getByLabel('Grants').fill('keys read,write payments/\n\nlocks hold payments/\n');
  await submitDialog(page, 'Save');
  await expectText(page, 'locks hold payments/');
  await button(page, 'Edit: payments').click();
  await page.getByLabel('Grants').fill('keys read,write payments/\nlocks hold payments/\ncluster read');
  await setRole(cluster.admin, 'payments', ['keys read,write payments/']);
  await expectConflict(page, 'locks hold payments/', 'Save');
  assert.equal(await page.getByLabel('Grants').inputValue(), 'keys read,write payments/\ncluster read');
  await button(page, 'Cancel').click();

  await button(page, 'Principals').click();
  await button(page, 'New token').click();
  await page.getByRole('dialog').getByLabel('Principal').fill('billing');
  for (const name of ['payments', 'operator']) await page.getByRole('checkbox', { name }).check();
  await checkAppearance(page, 'new-token');
  await button(page, 'Create token').click();
  const token = await page.getByRole('dialog').locator('pre').innerText();
  await submitDialog(page, 'Done');
  await button(page, 'Edit roles: billing').click();
  await page.getByRole('checkbox', { name: 'viewer' }).check();
  const stale = { reason: 'too late', ifIndex: (await getAccessRules(cluster.admin)).index };
  await setPrincipal(cluster.admin, 'billing', ['payments']);
  await assert.rejects(setPrincipal(cluster.admin, 'billing', ['admin'], stale), /have just changed/);
  await expectConflict(page, 'role operator', 'Save');
  await button(page, 'Continue with my change').click();
  await submitDialog(page, 'Save');
  await using billing = await cluster.connect(token);
  await billing.put('payments/7', 'paid');
  const { roles, tokenId } = await whoami(billing);
  assert.deepEqual(roles, ['payments', 'viewer']);
  await billing.close();

  await button(page, 'Block: billing').click();
  await submitDialog(page, 'Block');
  await expectText(page, /^Blocked$/);
  await button(page, 'Unblock: billing').click();
  await submitDialog(page, 'Unblock');
  await button(page, `Revoke: ${tokenId}`).click();
  await page.getByLabel('Reason').fill('pasted into a chat');
  await submitDialog(page, 'Revoke');
  await button(page, 'Delete: billing').click();
  await submitDialog(page, 'Delete');

  const issuer = 'https://ci.example';
  const keys = JSON.stringify({ keys: [generateKeyPairSync('ed25519').publicKey.export({ format: 'jwk' })] });
  const rules = [{ claims: { repository_id: '42' }, roles: ['payments'] }];
  await setIssuer(cluster.admin, { name: 'ci', issuer, audience: 'conclave', keys, rules });
  await visit(page, 'access?show=issuers', 'repository_id = 42');
  await visit(page, 'access?show=audit', 'delete principal billing');
  const record = page.getByRole('listitem').filter({ hasText: `revoke token ${tokenId}` });
  assert.match(await record.innerText(), /root.*Reason: pasted into a chat/s);
  assert.deepEqual(tab.problems, []);
});

test('a large JWT signs in, and the longest principal widens no page', options, async () => {
  const { privateKey, publicKey } = generateKeyPairSync('ed25519');
  const keys = JSON.stringify({ keys: [publicKey.export({ format: 'jwk' })] });
  const rules = [{ claims: { sub: 'x*' }, roles: ['admin'] }];
  await setIssuer(cluster.admin, { name: 'sso', issuer: 'sso', audience: 'conclave', keys, rules });
  const sub = 'x'.repeat(380);
  const claims = { iss: 'sso', aud: 'conclave', sub, exp: Date.now() / 1_000 + 600, groups: 'g'.repeat(20_000) };
  const parts = [{ alg: 'EdDSA' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url'));
  const jwt = [...parts, sign(null, Buffer.from(parts.join('.')), privateKey).toString('base64url')].join('.');
  const client = await cluster.connect(jwt);
  await client.put('config/long', '1');
  await client.lock('long');
  await blockPrincipal(client, `sso/${'y'.repeat(380)}`);
  await using tab = await openTab(jwt);
  const paths = ['access', 'access?show=audit', 'clients', 'events', 'locks?lock=long', 'keys?key=config/long'];
  for (const path of paths) {
    await visit(tab.page, path, /x{380}|y{380}/);
    const widths = await tab.page.evaluate('[...document.querySelectorAll("html, table")].map((e) => e.scrollWidth)');
    assert.equal(Math.max(...(widths as number[])), desktop.width, path);
  }
});

test('the Jobs page names the missing grant of a namespace, instead of finding no jobs', options, async () => {
  await setRole(cluster.admin, 'shop-jobs', ['keys read shop/jobs/']);
  await using tab = await openTab((await createToken(cluster.admin, 'clerk', { roles: ['shop-jobs'] })).token);
  await visit(tab.page, 'jobs?show=once', 'import');
  await visit(tab.page, 'jobs?show=once&prefix=bank/', 'keys read bank/jobs/');
  assert.deepEqual(tab.problems, []);
});

test('no page claims to be empty to a user who may not see everything', options, async () => {
  await using tab = await openTab(await cluster.tokenFor('narrow', 'keys read orders/', 'elections read *'));
  const { page } = tab;
  await visit(page, 'keys?prefix=vault/', 'keys read vault/');
  await visit(page, 'config', 'No documents found among those that you may read');
  await visit(page, 'events?prefix=vault/', 'keys read vault/');
  await visit(page, 'jobs?show=once', 'No one-time jobs found among those that you may read');
  await visit(page, 'locks', 'No locks in use among those that you may read');
  assert.deepEqual(tab.problems, []);
});

test('a misspelled name in a link, a form or a policy gets a suggestion', options, async () => {
  const policy = { approval: 'opertaor', rollout: { steps: ['teir=canary', '100%'], bakeMs: 0, maxFailedPercent: 0 } };
  await cluster.admin.put('config/limits', '1');
  await setRole(cluster.admin, 'opertaor', []);
  await updatePolicy(cluster.admin, 'limits', () => policy);
  await updatePolicy(cluster.admin, 'absent', () => ({ schema: { type: 'number' } }));
  await using tab = await openTab(cluster.adminToken);
  const { page } = tab;
  await visit(page, 'access?show=roles', 'opertaor');
  await button(page, 'Delete: opertaor').click();
  await button(page, 'Delete').click();
  await expectText(page.getByRole('alert'), 'still in use by the policy of config/limits');
  await perform(cluster.admin, {
    type: 'rulesSet',
    changes: [{ type: 'roleDelete', name: 'opertaor' }],
    ifIndex: null,
  });
  await visit(page, 'events?prefix=vualt/', 'Did you mean vault/?');
  await visit(page, 'config?key=config/limits&show=policy', 'There is no role opertaor. Did you mean operator?');
  await expectText(page, 'No running instance of limits has the label teir=canary');
  await visit(page, 'config?key=config/absent&show=policy', 'There is no document config/absent');
  await button(page, 'New document').click();
  await page.getByRole('dialog').getByPlaceholder('limits').fill('secert');
  await expectText(page, 'Did you mean config/secret?');
  await button(page, 'Cancel').click();
  await visit(page, 'access?show=roles', 'Built in');
  await button(page, 'New role').click();
  await page.getByLabel('Grants').fill('keys read shpo/');
  await expectText(page, 'Did you mean shop/?');
  await button(page, 'Cancel').click();
  await button(page, 'Principals').click();
  await button(page, 'New token').click();
  await page.getByRole('dialog').getByLabel('Principal').fill('roto');
  await expectText(page, 'The principal roto is new. Did you mean root?');
  assert.deepEqual(tab.problems, []);
});

// This test ends the cluster, so it must be the last one.
test('no page claims to be empty, keeps loading or offers a transfer without a leader', options, async () => {
  const token = await cluster.tokenFor('idle', 'keys read,write idle/', 'locks read idle/', 'cluster read,operate');
  await using inbox = await openTab(token);
  await visit(inbox.page, 'overview', 'Nothing is waiting for you');
  await using keys = await openTab(token);
  await visit(keys.page, 'keys?prefix=idle/', 'No keys to show');
  await Promise.all([2, 3].map(async (id) => cluster.member(id).stop()));
  for (const { page } of [keys, inbox]) {
    await page.bringToFront();
    await expectText(page, 'Unknown while the cluster has no leader');
  }
  for (const name of ['Config', 'Locks', 'Jobs']) {
    await navigation(inbox.page).filter({ hasText: name }).click();
    await inbox.page.getByRole('heading', { level: 1, name }).waitFor();
    await expectText(inbox.page, 'Unknown while the cluster has no leader');
  }
  await visit(inbox.page, 'cluster', 'The cluster is unavailable');
  await expectText(inbox.page.locator('[data-member="1"]'), /Follower|Candidate/);
  assert.equal(await button(inbox.page, /^Make leader/).count(), 0);
});
