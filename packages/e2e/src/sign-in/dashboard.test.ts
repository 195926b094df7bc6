// Signing in to the dashboard with oidc-provider. Each test starts with a browser that has never signed in.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, afterEach, before, test } from 'node:test';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { BrowserContext, Page, Route } from 'playwright-core';
import { buildDashboard, checkAppearance, desktop, expectText, submitToken } from '../dashboard/harness.ts';
import { IdentityProvider, signInAs } from './identity-provider.ts';

const skip = requires('chromium');
const options = { skip, timeout: 180_000 };
const link = '#/keys?key=config%2Flimits';
/** ID tokens last a day, as with Dex. */
const defaults = {
  isDown: false,
  idTokenSeconds: 86_400,
  alwaysIssuesRefreshTokens: false,
  impliesConsent: false,
  offlineRequests: 0,
};

let cluster: SecureCluster;
let provider: IdentityProvider;
let browser: BrowserContext;
let url: string;

before(async () => {
  if (skip !== false) return;
  cluster = await SecureCluster.start({ member: { dashboard: await buildDashboard() } });
  url = `https://127.0.0.1:${cluster.member(1).clientPort}/`;
  provider = Object.assign(await IdentityProvider.start(cluster, [url]), defaults);
  browser = await openBrowser(join(cluster.directory.path, 'profile'), ['--ignore-certificate-errors']);
  await cluster.admin.put('config/limits', '1');
});

afterEach(async () => {
  if (skip !== false) return;
  for (const page of browser.pages().slice(1)) await page.close();
  const page = await open('icon.svg');
  await page.evaluate('localStorage.clear()');
  await browser.clearCookies();
  Object.assign(provider, defaults);
  Object.assign(provider.counts, { authorizations: 0, refreshes: 0 });
});

after(async () => {
  await browser?.close();
  await provider?.[Symbol.asyncDispose]();
  await cluster?.[Symbol.asyncDispose]();
});

async function open(path = link): Promise<Page> {
  const page = await browser.newPage();
  await page.setViewportSize(desktop);
  await page.goto(url + path, { waitUntil: 'commit' });
  return page;
}

async function expectSignedIn(page: Page): Promise<void> {
  await expectText(page, /revision \d+ by root/);
  assert.equal(page.url(), url + link);
}

test('every tab returns to its link without storing a token, and signing out ends them all', options, async () => {
  const first = await open();
  const errors = await collectPageErrors(first);
  await expectText(first, 'Sign in with acme');
  await checkAppearance(first, 'sign-in-provider');
  await signInAs(first, 'ann');
  await expectSignedIn(first);
  const second = await open();
  await expectSignedIn(second);
  assert.equal(provider.counts.authorizations, 2);
  assert.equal(provider.offlineRequests, 0, "Dex would revoke the command line's refresh token");
  const stored = await second.evaluate('JSON.stringify([{ ...localStorage }, { ...sessionStorage }])');
  assert.equal(stored, '[{"conclave.provider":"acme"},{}]');

  await second.getByRole('button', { name: 'Account: acme/ann@acme.example' }).click();
  await checkAppearance(second, 'account-provider');
  await second.getByRole('button', { name: 'Sign out' }).click();
  for (const page of [first, second]) await expectText(page, 'Sign in with acme');
  assert.equal(provider.counts.authorizations, 2, 'signing out must not sign in again');
  assert.deepEqual(errors, []);
});

test('a failed sign-in says why, and never redirects again', options, async () => {
  const page = await open();
  await signInAs(page, 'nobody');
  await expectText(page.getByRole('alert'), 'canceled (access_denied)');
  await signInAs(page, 'guest');
  await expectText(page.getByRole('alert'), 'no rule matches the JWT with the subject guest@acme.example');
  await checkAppearance(page, 'sign-in-refused');
  await page.reload();
  await expectText(page, 'Sign in with acme');
  assert.equal(provider.counts.authorizations, 2);
});

test("a link with someone else's code signs nobody in, and Back leaves the provider", options, async () => {
  const page = await open('?code=attacker&state=attacker');
  await expectText(page.getByRole('alert'), 'not started in this tab');
  await page.evaluate("localStorage.setItem('conclave.provider', 'acme')");
  await page.getByRole('button', { name: 'Sign in with acme' }).click();
  await page.getByLabel('Name').waitFor();
  await page.goto(`${url}?code=attacker&state=attacker&iss=${provider.issuer}`);
  await expectText(page.getByRole('alert'), 'unexpected "state"');

  await page.getByRole('button', { name: 'Sign in with acme' }).click();
  await page.getByLabel('Name').waitFor();
  await page.goBack({ waitUntil: 'commit' });
  await expectText(page, 'Sign in with acme');
  assert.equal(provider.counts.authorizations, 2);
});

test('the page says if the list of providers fails or is slow, and shows a late one', options, async () => {
  const page = await open('icon.svg');
  await page.route('**/v1/sign-in', async (route) => route.fulfill({ status: 502 }), { times: 1 });
  await page.goto(url);
  await expectText(page, 'Cannot load the identity providers: HTTP status 502');

  const held = new Promise<Route>((resolve) => void page.route('**/v1/sign-in', resolve));
  await page.reload();
  await expectText(page, 'Still loading the identity providers');
  await page.getByLabel('Access token').waitFor();
  await (await held).continue();
  await expectText(page, 'Sign in with acme');
});

test('an access token still works while the provider is down', options, async () => {
  const page = await open();
  await signInAs(page, 'ann');
  await expectSignedIn(page);
  provider.isDown = true;
  await page.reload();
  await expectText(page.getByRole('alert'), 'cannot sign in with acme');
  await page.getByRole('button', { name: 'Use an access token' }).click();
  await checkAppearance(page, 'sign-in-outage');
  await submitToken(page, cluster.adminToken);
  await expectSignedIn(page);
  await page.goto(`${url}#/access?show=issuers`);
  await expectText(page, 'offline_access');
  await checkAppearance(page, 'issuers-sign-in');
});

test('a short ID token is renewed without a warning, until the provider refuses', options, async () => {
  Object.assign(provider, { idTokenSeconds: 8, alwaysIssuesRefreshTokens: true });
  const page = await open();
  await signInAs(page, 'bo');
  await expectSignedIn(page);
  await waitFor(
    () => provider.counts.refreshes >= 2,
    60_000,
    () => 'the tab does not refresh its token',
  );
  assert.equal(await page.getByText('Your token expires').count(), 0);
  await expectSignedIn(page);
  assert.equal(provider.offlineRequests, 0, 'Keycloak would end its own session');
  provider.deactivated.add('bo');
  await expectText(page, 'You were signed out');
});

test('a tab asks for offline access once it knows that a login is short without it', options, async () => {
  Object.assign(provider, { idTokenSeconds: 3_600, impliesConsent: true });
  const first = await open();
  await signInAs(first, 'ann');
  await expectSignedIn(first);
  await expectSignedIn(await open());
  assert.deepEqual([provider.counts.authorizations, provider.offlineRequests], [3, 2]);
  await first.getByRole('button', { name: 'Account: acme/ann@acme.example' }).click();
  await expectText(first, 'This tab renews it automatically');
});

test('without a refresh token, the warning offers to sign in again', options, async () => {
  provider.idTokenSeconds = 240;
  const page = await open();
  await signInAs(page, 'ann');
  await page.getByRole('button', { name: 'sign in again' }).click();
  await expectText(page, 'Sign in with acme');
  await checkAppearance(page, 'sign-in-again');
  provider.idTokenSeconds = 3_600;
  await page.getByRole('button', { name: 'Sign in with acme' }).click();
  await page.getByText('Your token expires').waitFor({ state: 'detached' });
  await expectSignedIn(page);
});
