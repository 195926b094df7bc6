// The life of one bad change, with nothing faked: an identity provider, two browsers, a webhook and two instances.
// The document has a secret, which must leave no trace although Ann and the canary are careless with it.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import type { StandardSchema } from '@conclave/client';
import { instance, listInstances, updatePolicy } from '@conclave/config';
import { encryptSecret } from '@conclave/config/internal';
import { secretConfig } from '@conclave/config/secrets';
import { openBrowser } from '@conclave/harness/processes/browser';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { assertNoPlaintext } from '@conclave/harness/processes/plaintext-search';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { WebhookReceiver } from '@conclave/harness/processes/webhook-receiver';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import type { BrowserContext, Locator, Page } from 'playwright-core';
import { buildDashboard, desktop, expectText, replaceText, saveScreenshot } from '../dashboard/harness.ts';
import { IdentityProvider, signInAs } from './identity-provider.ts';

interface Limits {
  readonly perSecond: number;
  readonly password: string;
}

const Limits: StandardSchema<unknown, Limits> = {
  '~standard': { version: 1, vendor: 'test', validate: (value) => ({ value: value as Limits }) },
};
const [ann, bo] = ['acme/ann@acme.example', 'acme/bo@acme.example'];
const options = { skip: requires('chromium'), timeout: 300_000 };
const waitTimeoutMs = 60_000;
const [password, typedPassword] = ['Vq3x-stored-9KzmT4wHb7', 'Jd8w-typed-2PfyN6cXs'];
const identity = await generateIdentity();
/** The WebSocket frames that the browsers have received. */
const frames: string[] = [];

test(
  'one person proposes, another is told and approves, the canary fails, and everyone can see it',
  options,
  async () => {
    await using receiver = await WebhookReceiver.start();
    const member = { dashboard: await buildDashboard(), webhooks: [receiver.webhook] };
    await using cluster = await SecureCluster.start({ members: 3, member });
    const dashboards = cluster.endpoints.map((endpoint) => `${endpoint.replace('wss:', 'https:')}/`);
    await using _provider = await IdentityProvider.start(cluster, dashboards);
    const encrypted = await createDocument(cluster);
    await config(cluster, 'policy limits --approval reviewer --people acme --steps tier=canary,100% --bake 1m');
    const seen = { canary: await startInstance(cluster, 'canary'), main: await startInstance(cluster, 'main') };

    // Ann signs in and proposes. Her first attempt has a new password in plain text.
    await using annsBrowser = await browserOf(cluster, 'ann');
    const editor = await openTab(annsBrowser, `${dashboards[0]}#/config?key=config%2Flimits`);
    await signInAs(editor, 'ann');
    await button(editor, 'Edit').click();
    await editor.getByLabel('Reason').fill('summer sale');
    await replaceText(editor.getByLabel('New value'), JSON.stringify({ perSecond: 5_000, password: typedPassword }));
    await button(editor, 'Propose').click();
    await expectText(editor, 'has plaintext in the secret field /password');
    await replaceText(editor.getByLabel('New value'), JSON.stringify({ perSecond: 5_000, password: encrypted }));
    await button(editor, 'Propose').click();
    await expectText(editor, `${ann} is its author, and a second person from acme`);

    // The receiver returns only events whose signature the library `standardwebhooks` has accepted.
    const { data: proposed } = await receiver.next('release.proposed');
    assert.deepEqual([proposed['author'], proposed['reason'], proposed['approval']], [ann, 'summer sale', 'reviewer']);

    // Bo has used the dashboard before, so the link's new tab asks him for nothing.
    await using bosBrowser = await browserOf(cluster, 'bo');
    const earlier = await openTab(bosBrowser, new URL('/', proposed.url).href);
    await signInAs(earlier, 'bo');
    await button(earlier, `Account: ${bo}`).waitFor();
    await earlier.close();
    const reviewer = await openTab(bosBrowser, proposed.url);
    await expectText(reviewer.locator('.added'), '5000');
    assert.equal(reviewer.url(), proposed.url);
    await saveScreenshot(reviewer, 'story-proposed');
    await button(reviewer, 'Approve').click();
    await button(reviewer.getByRole('dialog'), 'Approve').click();
    assert.equal((await receiver.next('release.approved')).data['approver'], bo);

    // The canary fails.
    const { data: failed } = await receiver.next('release.rolled-back');
    assert.deepEqual([failed['cause'], failed['step'], failed['author'], failed['approver']], ['failed', 1, ann, bo]);
    await expectText(reviewer.getByRole('status'), 'Rolled back');
    await waitFor(
      () => seen.canary.length === 2,
      waitTimeoutMs,
      () => `the canary saw ${seen.canary.join()}`,
    );
    assert.deepEqual(seen, { canary: [5_000, 10], main: [] });

    // The history says so, on the dashboard and on the command line.
    await button(editor, 'History').click();
    await button(editor, /Rolled back summer sale/).click();
    const entry = editor.getByRole('listitem').filter({ hasText: 'summer sale' });
    for (const text of [ann, bo, 'the health check failed']) await expectText(entry, text);
    await saveScreenshot(editor, 'story-history');
    const history = JSON.parse(await config(cluster, 'history limits --json')) as {
      revisions: Record<string, string>[];
    };
    const [{ approver, author, outcome = '', type } = {}] = history.revisions;
    assert.deepEqual([type, author, approver], ['rolled-back', ann, bo]);
    assert.match(outcome, /the health check failed$/);

    await assertNoTrace(cluster, receiver);
  },
);

/** Returns the ciphertext of the password. */
async function createDocument(cluster: SecureCluster): Promise<string> {
  const recipients = [await identityToRecipient(identity)];
  const schema = { properties: { password: { type: 'string', writeOnly: true } } };
  const encrypted = await encryptSecret({ key: 'config/limits', path: '/password' }, password, recipients);
  const initialText = JSON.stringify({ perSecond: 10, password: encrypted });
  await updatePolicy(cluster.admin, 'limits', () => ({ schema, recipients }), { initialText });
  return encrypted;
}

async function assertNoTrace(cluster: SecureCluster, receiver: WebhookReceiver): Promise<void> {
  const [exported, backup] = [join(cluster.directory.path, 'export'), join(cluster.directory.path, 'backup')];
  await config(cluster, `export ${exported}`);
  assert.equal((await runConclave(['snapshot', 'save', backup], { env: cluster.environment })).code, 0);
  const token = cluster.adminToken;
  const json = { value: JSON.stringify({ password: typedPassword }) };
  const responses = [await cluster.request('/v1/keys/config/limits', { method: 'PUT', token, json })];
  for (const path of ['/v1/keys?prefix=config/', '/v1/keys?prefix=conclave/', '/metrics'])
    responses.push(await cluster.request(path, { token }));
  assert.deepEqual(
    responses.map(({ status }) => status),
    [422, 200, 200, 200],
  );
  const control = 'perSecond';
  const disks = [1, 2, 3].map((id) => [`member ${id}`, { path: cluster.optionsOf(id).directory, control }]);
  await assertNoPlaintext([password, typedPassword], {
    ...Object.fromEntries(disks),
    logs: { texts: cluster.log, control: 'plaintext in the secret field' },
    export: { path: exported, control },
    backup: { path: backup, control },
    responses: { texts: responses.map(({ body }) => body), control },
    frames: { texts: frames, control },
    webhooks: { texts: receiver.events.map((event) => JSON.stringify(event)), control: 'summer sale' },
  });
}

async function config(cluster: SecureCluster, line: string): Promise<string> {
  const { code, stderr, stdout } = await runConclave(['config', ...line.split(' ')], { env: cluster.environment });
  assert.equal(code, 0, stderr);
  return stdout;
}

/** Starts an application that cannot bear more than 1,000 requests per second. Returns the values that it gets. */
async function startInstance(cluster: SecureCluster, tier: string): Promise<readonly number[]> {
  const seen: number[] = [];
  const health = (): void => {
    if ((seen.at(-1) ?? 0) > 1_000) throw new Error(`postgres://app:${password}@db1 is overloaded`);
  };
  const grants = ['keys read config/', 'keys read conclave/release/', 'keys read,write conclave/instances/'];
  const client = await cluster.connect(await cluster.tokenFor(tier, ...grants));
  const limits = await secretConfig(client, 'limits', Limits, {
    identity,
    rollout: instance({ id: tier, labels: { tier }, health }),
  });
  assert.equal(limits.value.password, password);
  limits.on('change', ({ value }) => void seen.push(value.perSecond));
  const isLive = async (): Promise<boolean> =>
    (await listInstances(cluster.admin, 'limits')).some(({ id }) => id === tier);
  await waitFor(isLive, waitTimeoutMs, () => `the instance ${tier} did not appear`);
  return seen;
}

async function browserOf(cluster: SecureCluster, name: string): Promise<BrowserContext> {
  return openBrowser(join(cluster.directory.path, `browser-${name}`), ['--ignore-certificate-errors']);
}

async function openTab(browser: BrowserContext, url: string): Promise<Page> {
  const page = await browser.newPage();
  page.setDefaultTimeout(waitTimeoutMs);
  await page.setViewportSize(desktop);
  page.on('websocket', (socket) =>
    socket.on('framereceived', ({ payload }) => frames.push(payload.toString('latin1'))),
  );
  // The page may leave for the provider before it has loaded.
  await page.goto(url, { waitUntil: 'commit' });
  return page;
}

function button(where: Page | Locator, name: string | RegExp): Locator {
  return where.getByRole('button', { name, exact: typeof name === 'string' });
}
