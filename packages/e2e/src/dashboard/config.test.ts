// The Configuration page. The tests share one member and a tab for each person, and depend on running in order.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { createToken } from '@conclave/client/admin';
import {
  deleteConfig,
  inspectConfig,
  instance,
  listInstances,
  rollbackConfig,
  setConfigs,
  updatePolicy,
} from '@conclave/config';
import { requires } from '@conclave/harness/processes/requires';
import type { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { Locator, Page } from 'playwright-core';
import {
  checkAppearance,
  editorText,
  expectConflict,
  expectText,
  phone,
  replaceText,
  saveScreenshot,
} from './harness.ts';
import { button, confirm, startTeam, type Team, waitTimeoutMs } from './team.ts';

const skip = requires('chromium');
const options = { skip, timeout: 180_000 };

const key = 'shop/config/limits';
const limits = (perSecond: number | string): string =>
  `{\n  "account": 9007199254740993,\n  "perSecond": ${perSecond},\n  "burst": 1.50\n}\n`;
/** The editor shows line feeds, and must store what the document had. */
const stored = (perSecond: number): string => limits(perSecond).replaceAll('\n', '\r\n');
const schema = { properties: { perSecond: { type: 'integer' } } };

let team: Team;
let cluster: SecureCluster;
/** The client of another editor. */
let shop: Client;
/** An editor. */
let alice: Page;
let reviewer: Page;
/** Only policies, force and the list of all namespaces need the admin. */
let admin: Page;

before(async () => {
  if (skip !== false) return;
  team = await startTeam();
  ({ cluster } = team);
  await cluster.admin.put('config/logging', '{"level":"info"}', { reason: 'less noise' });
  await cluster.admin.put('search/config/ranking', '{"freshness":0.4}', { reason: 'prefer newer results' });
  await cluster.admin.put('search/config/synonyms', '{}', { reason: 'reset after the reindex' });
  await updatePolicy(team.owner, 'limits', () => ({ schema }), { initialText: stored(10) });
  const { token } = await createToken(cluster.admin, 'carol', { roles: ['shop-editor'] });
  shop = (await cluster.connect(token)).namespace('shop/');
  alice = (await team.join('alice', ['shop-editor'], 'config')).page;
  reviewer = (await team.join('reviewer', ['shop-reviewer'], 'config')).page;
  admin = await team.openTab(cluster.adminToken, `config?key=${key}`);
});

after(async () => team?.[Symbol.asyncDispose]());

function rows(page: Page): Locator {
  return page.getByRole('region', { name: 'Documents' }).getByRole('link');
}

async function expectState(page: Page, state: string): Promise<void> {
  await expectText(page.getByRole('status'), state);
}

async function textOf(name: string): Promise<string | null> {
  return (await inspectConfig(shop, name)).text;
}

function schemaOf<Validate>(validate: Validate): { '~standard': { version: 1; vendor: string; validate: Validate } } {
  return { '~standard': { version: 1, vendor: 'test', validate } };
}

async function propose(perSecond: number, reason: string): Promise<void> {
  await replaceText(alice.getByLabel('New value'), limits(perSecond));
  await alice.getByLabel('Reason').fill(reason);
  await button(alice, 'Propose').click();
  await expectState(alice, 'Proposed');
}

test('an edit survives a syntax error, a refusal, another page and a concurrent change', options, async () => {
  await rows(alice).click();
  await button(alice, 'Edit').click();
  const editor = alice.getByLabel('New value');
  await replaceText(editor, limits('oops'));
  await expectText(alice.locator('.problem-line'), 'oops');
  await replaceText(editor, limits('"many"'));
  await button(alice, 'Save').click();
  await expectText(alice.getByRole('alert'), /at \/perSecond: expected type "integer"/);
  assert.equal(await alice.locator('.problem').innerText(), '"many"');
  assert.equal(await textOf('limits'), stored(10));
  await checkAppearance(alice, 'config-refused');

  await alice.getByRole('link', { name: 'Events' }).click();
  await shop.put('config/limits', stored(11));
  await alice.goBack();
  await expectText(alice, 'This has changed since you opened it.');
  assert.equal(await editorText(editor), limits('"many"'));
  await button(alice, 'Continue with my change').click();
  // The digits are also shortcuts to other pages. Tab must lead out of the editor.
  await editor.focus();
  for (const stroke of ['Control+Home', 'ArrowDown', 'ArrowDown', 'End', 'ArrowLeft']) await editor.press(stroke);
  for (const _ of '"many"') await editor.press('Backspace');
  await editor.pressSequentially('12');
  await editor.press('Tab');
  await alice.keyboard.type('a little more');
  await alice.keyboard.press('Enter');
  await expectText(rows(alice), 'alice: a little more');
  assert.equal(await textOf('limits'), stored(12));
});

test('only the admin edits the policy, and sees where it is wrong', options, async () => {
  for (const page of [alice, admin]) await button(page, 'Policy').click();
  await expectText(alice, 'Read-only');
  await button(admin, 'Edit policy').click();
  await admin.getByLabel(/^Approval/).fill('shop-reviewer');
  await admin.getByLabel(/^Steps/).fill('canary');
  await button(admin, 'Save').click();
  await expectText(admin.getByRole('alert'), 'must be a label such as tier=canary');
  await admin.getByLabel(/^Steps/).fill('tier=canary, 50%');
  await admin.getByLabel(/^Bake time/).fill('0');
  await checkAppearance(admin, 'config-policy-form');
  await button(admin, 'Save').click();
  await expectText(alice, 'by a second principal with the role shop-reviewer');
  await checkAppearance(alice, 'config-policy');
  const rollout = { steps: ['tier=canary', '50%', '100%'], bakeMs: 0, maxFailedPercent: 5 };
  assert.deepEqual((await inspectConfig(shop, 'limits')).policy, { schema, approval: 'shop-reviewer', rollout });
});

test('an approval or a rejection applies only to the release that was shown', options, async () => {
  await button(alice, 'Value').click();
  await button(alice, 'Edit').click();
  await propose(50, 'a first try');
  assert.equal(await button(alice, 'Approve').count(), 0);
  await expectText(alice, 'You cannot approve it: alice is its author');
  await reviewer.setViewportSize(phone);
  await rows(reviewer).filter({ hasText: 'Proposed' }).click();
  await button(reviewer, 'Approve').click();
  await rollbackConfig(shop, 'limits');
  await setConfigs(shop, [{ name: 'limits', text: stored(666) }]);
  const dialog = reviewer.getByRole('dialog');
  await expectConflict(reviewer, 'the new version', 'Approve');
  await expectText(dialog, '/perSecond: 666');
  await confirm(reviewer, 'Cancel');
  await button(reviewer, 'Reject').click();
  await rollbackConfig(shop, 'limits');
  await setConfigs(shop, [{ name: 'limits', text: stored(777) }]);
  await expectConflict(reviewer, 'the new version', 'Reject');
  await expectText(dialog, '/perSecond: 777');
  await button(dialog, 'Decide on the new version').click();
  await dialog.getByLabel('Reason').fill('the database cannot take it');
  await checkAppearance(reviewer, 'config-reject');
  await reviewer.setViewportSize(phone);
  await confirm(reviewer, 'Reject');
  await expectState(alice, 'Rejected');
  await expectText(alice, 'rejected by reviewer: the database cannot take it');

  await button(alice, 'Edit').click();
  await propose(60, 'a typo');
  await button(alice, 'Withdraw').click();
  await confirm(alice, 'Withdraw');
  await expectState(reviewer, 'Withdrawn');
});

test('a phone approves a rollout, follows it until it fails or completes, and undoes it', options, async () => {
  const validate = (value: unknown): { value: { perSecond: number } } => ({ value: value as { perSecond: number } });
  for (let i = 1; i <= 8; i++) {
    const tier = i <= 2 ? 'canary' : 'main';
    const health = (): void => {
      if (tier === 'main' && config.value.perSecond > 100) throw new Error('error rate is 14%, limit is 1%');
    };
    const rollout = instance({ id: `api-${i}`, labels: { tier }, health });
    const config = await team.app.config('limits', schemaOf(validate), { rollout });
  }
  // This canary never reports, which holds the rollout at its first step.
  const presence = JSON.stringify({ bucket: 0, labels: { tier: 'canary' } });
  const slow = await cluster.admin.announce(`conclave/instances/${key}@live/slow`, presence);
  await waitFor(
    async () => (await listInstances(shop, 'limits')).length === 9,
    waitTimeoutMs,
    () => 'the instances did not appear',
  );
  const approve = async (): Promise<void> => {
    await button(reviewer, 'Approve').click();
    await reviewer.getByLabel('Reason').fill('load test passed');
    await confirm(reviewer, 'Approve');
    await expectText(reviewer, 'reviewer: load test passed');
  };
  await setConfigs(shop, [{ name: 'limits', text: stored(20) }]);
  await approve();
  await expectText(reviewer, 'slow pending');
  await button(reviewer, 'Roll back').click();
  await rollbackConfig(shop, 'limits');
  await expectText(reviewer, 'stopped early');
  assert.equal(await reviewer.getByText('pending').count(), 0);
  await setConfigs(shop, [{ name: 'limits', text: stored(21) }]);
  await expectConflict(reviewer, 'the new version', 'Roll back');
  await expectText(reviewer.getByRole('dialog'), '/perSecond: 21');
  await confirm(reviewer, 'Cancel');
  await rollbackConfig(shop, 'limits');
  await expectState(reviewer, 'Withdrawn');

  await button(alice, 'Edit').click();
  await propose(500, 'summer sale');
  await approve();
  await expectText(reviewer, '2 passed · 1 pending · 6 not selected');
  await expectText(reviewer.getByRole('listitem'), 'slow pending');
  const { id } = (await inspectConfig(shop, 'limits')).release ?? {};
  await cluster.admin.put(`conclave/instances/${key}@${id}/gone`, '{"session":1,"result":"left","departures":1}');
  await expectText(reviewer, 'Clean exits during this release: 1. More than 6 roll it back.');
  await saveScreenshot(reviewer, 'config-rolling-phone');
  await slow.close();
  await expectState(reviewer, 'Rolled back');
  await expectText(reviewer.getByRole('listitem'), 'error rate is 14%');
  await expectState(alice, 'Rolled back');
  await checkAppearance(alice, 'config-rolled-back');

  await button(alice, 'Revise').click();
  assert.equal(await editorText(alice.getByLabel('New value')), limits(500));
  await propose(100, 'a smaller sale');
  await approve();
  await expectState(reviewer, 'Completed');
  assert.equal(await textOf('limits'), stored(100));
  await button(alice, 'Value').click();
  await expectText(alice, /in revision \d+ by alice, approved by reviewer: a smaller sale/);
  await button(reviewer, 'Roll back').click();
  await confirm(reviewer, 'Roll back');
  assert.equal(await textOf('limits'), stored(12));
});

test('the history lists failed and rejected releases with their changes, and follows new ones', options, async () => {
  await button(alice, 'History').click();
  await button(alice, /Rolled back summer sale alice/).click();
  const failed = alice.getByRole('listitem').filter({ hasText: 'summer sale' });
  await expectText(failed, 'error rate is 14%');
  await expectText(failed.locator('.removed'), '/perSecond: 12');
  await expectText(failed.locator('.added'), '/perSecond: 500');
  assert.match(await failed.innerText(), /Approved by\s+reviewer: load test passed/);
  assert.equal(await button(failed, 'Restore this revision').count(), 0);
  await button(alice, /Rejected a first try/).waitFor();
  await setConfigs(shop, [{ name: 'limits', text: stored(30) }], { reason: 'while the history is open' });
  await rollbackConfig(shop, 'limits');
  await button(alice, /Withdrawn while the history is open/).waitFor();
  await checkAppearance(alice, 'config-history');
});

test('a restore proposes a release, and the list of all namespaces keeps its order', options, async () => {
  await button(reviewer, 'History').click();
  await button(reviewer, /\d a smaller sale alice, approved by reviewer/).click();
  await expectText(reviewer, 'Approved by reviewer: load test passed');
  await button(reviewer, 'Restore this revision').click();
  await expectText(reviewer, 'This proposes a release');
  assert.equal(await reviewer.getByLabel('Emergency').count(), 0);
  await confirm(reviewer, 'Propose');
  await expectState(reviewer, 'Proposed');

  await cluster.admin.put('config/logging', '{"level":"debug"}', { reason: 'incident 4711' });
  await cluster.admin.put('nginx/config/site.conf', 'server {}');
  await cluster.admin.put('search/config/synonyms', '{}', { reason: 'after nginx' });
  await expectText(rows(admin), 'after nginx');
  await expectText(rows(admin).first(), 'root: incident 4711');
  await rows(admin).filter({ hasText: 'Proposed' }).waitFor();
  assert.deepEqual(await rows(admin).locator('strong').allInnerTexts(), [
    'config/logging',
    'search/config/ranking',
    'search/config/synonyms',
    key,
  ]);
  await checkAppearance(admin, 'config');

  // The member that served the page may be down by the time the editor is needed.
  await admin.route(/codemirror/, async (route) => route.fulfill({ contentType: 'text/javascript', body: 'throw 1' }));
  await admin.reload();
  await rows(admin).filter({ hasText: 'config/logging' }).click();
  await button(admin, 'Edit').click();
  await admin.locator('textarea').fill('{"level":"warn"}');
  await button(admin, 'Save').click();
  await expectText(admin, 'Saved config/logging');
});

test('a new document replaces no other, and JSON on one line is edited indented', options, async () => {
  await button(alice, 'New document').click();
  const dialog = alice.getByRole('dialog');
  const refusals = [
    ['shop/', 'limits', 'shop/config/limits already exists'],
    ['search', 'ranking', 'do not allow you to create search/config/ranking'],
    ['shop/', 'lim\u200bits', 'invisible'],
    ['shop/', 'a@b', 'must not contain @'],
  ] as const;
  assert.equal(await dialog.getByLabel('Namespace').inputValue(), 'shop/');
  for (const [namespace, name, refusal] of refusals) {
    await dialog.getByLabel('Namespace').fill(namespace);
    await dialog.getByPlaceholder('limits').fill(name);
    await button(dialog, 'Continue').click();
    await expectText(dialog.getByRole('alert'), refusal);
  }
  await dialog.getByPlaceholder('limits').fill('shipping');
  await checkAppearance(alice, 'config-new');
  await confirm(alice, 'Continue');
  const editor = alice.getByRole('textbox', { name: /value$/i });
  await replaceText(editor, 'free');
  await expectText(alice, 'This is not valid JSON');
  await replaceText(editor, '{"freeFrom":50}');
  await shop.put('config/shipping', '{"freeFrom":40}');
  await expectText(alice, 'This has changed since you opened it.');
  await button(alice, 'Continue with my change').click();
  await button(alice, 'Save').click();
  await expectText(alice, /in revision \d+ by alice/);
  assert.doesNotMatch(await alice.getByRole('main').innerText(), /Hex|Lease/);
  await checkAppearance(alice, 'config-value');

  await button(alice, 'Edit').click();
  assert.equal(await editorText(editor), '{\n  "freeFrom": 50\n}');
  assert.equal(await button(alice, 'Hex').count(), 0);
  await replaceText(editor, '{\n  "freeFrom": 60\n}');
  await button(alice, 'Save').click();
  await expectText(alice.getByLabel('Value', { exact: true }), '"freeFrom": 60');
  assert.equal(await textOf('shipping'), '{"freeFrom":60}');
});

test('a policy is created from an empty form and deleted, and a deleted document is restored', options, async () => {
  await rows(admin).filter({ hasText: 'ranking' }).click();
  for (const name of ['Policy', 'Edit policy', 'Save']) await button(admin, name).click();
  await expectText(admin, 'any JSON');
  await button(admin, 'Delete policy').click();
  await confirm(admin, 'Delete');
  await expectText(admin, 'No policy');

  // Nothing is left of this namespace.
  const search = cluster.admin.namespace('search/');
  for (const name of ['ranking', 'synonyms']) await deleteConfig(search, name, { reason: 'by mistake' });
  await cluster.admin.delete('nginx/config/site.conf');
  await admin.goto(admin.url().replace(/#.*/, '#/config'));
  await button(admin, 'Deleted').click();
  await rows(admin)
    .filter({ hasText: /ranking.*by mistake/ })
    .click();
  await button(admin, /prefer newer results/).click();
  await checkAppearance(admin, 'config-deleted');
  assert.equal(await rows(admin).count(), 2);
  await button(admin, 'Restore this revision').click();
  await confirm(admin, 'Restore');
  assert.equal((await inspectConfig(search, 'ranking')).text, '{"freshness":0.4}');
  await rows(admin).filter({ hasText: 'ranking' }).waitFor({ state: 'detached' });
  await button(admin, 'Current').click();
});

test('an instance that rejects the stable value is shown with its reason', options, async () => {
  await shop.put('config/pool', '1');
  const validate = (value: unknown) => (value === 1 ? { value } : { issues: [{ message: 'the pool is too large' }] });
  const rollout = instance({ id: 'worker-1' });
  await using pool = await team.app.config('pool', schemaOf(validate), { rollout });
  pool.on('invalid', () => {});
  await shop.put('config/pool', '2');
  await rows(alice).filter({ hasText: 'pool' }).click();
  await expectText(alice.getByRole('listitem'), /worker-1 .*the pool is too large/);
});

test('a review of a large document shows its few changes in any script, and opens the new value', options, async () => {
  const routes = Array.from({ length: 6_000 }, (_, i) => ({
    path: `/api/r${i}`,
    upstream: `web-${i % 9}`,
    timeoutMs: 100,
  }));
  const notes = Array.from({ length: 400 }, (_, i) => `note ${i}`);
  const stable = { banner: '今夜メンテナンスを行います。', greetings: ['שלום'], notes: notes.join('\n'), routes };
  const proposed = {
    banner: '明日の朝メンテナンスを行います。',
    greetings: ['שלום', ['תודה', 'בבקשה']],
    notes: notes.with(250, 'Grüße').join('\n'),
    routes: routes.toSpliced(7, 2, { ...routes[8]!, timeoutMs: 250 }),
  };
  const initialText = JSON.stringify(stable, null, 2);
  await updatePolicy(team.owner, 'routes', () => ({ approval: 'shop-reviewer' }), { initialText });
  await setConfigs(shop, [{ name: 'routes', text: JSON.stringify(proposed, null, 2) }], { reason: 'お知らせ\u200b' });
  await reviewer.evaluate(`location.hash = '#/config?key=shop/config/routes&show=release'`);
  await expectText(reviewer, 'お知らせ\\u200b');
  await expectText(reviewer, '/routes/7/timeoutMs: 250');
  assert.deepEqual(
    (await reviewer.locator('.difference').innerText())
      .split('\n')
      .map((line) => line.trim())
      .filter(Boolean),
    [
      '−/banner: "今夜メンテナンスを行います。"',
      '+/banner: "明日の朝メンテナンスを行います。"',
      '+/greetings/1: ["תודה","בבקשה"]',
      '/notes at line 251',
      '−"note 250"',
      '+"Grüße"',
      '−/routes/7: {"path":"/api/r7","upstream":"web-7","timeoutMs":100}',
      '−/routes/7/timeoutMs: 100',
      '+/routes/7/timeoutMs: 250',
    ],
  );
  assert.equal(await reviewer.getByText('There is no document').count(), 0);
  await checkAppearance(reviewer, 'config-large-review');
  await reviewer.getByText('Show the new value').click();
  await expectText(reviewer.locator('details[open]'), '"path": "/api/r6"');
  await button(reviewer, /These are 5,000 of 30,\d+ lines/).click();
  await expectText(reviewer.locator('details[open]'), '"path": "/api/r1500"');
  await saveScreenshot(reviewer, 'config-large-value');
  await rollbackConfig(shop, 'routes');
});

test('a review shows a look-alike letter in a rule, and the admin forces another value', options, async () => {
  const flagsOf = (domain: string, defaultVariant: string): string => {
    const targeting = { if: [{ ends_with: [{ var: 'email' }, domain] }, 'on'] };
    const beta = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant, targeting };
    return JSON.stringify({ flags: { beta } }, null, 2);
  };
  const [initialText, forced] = [flagsOf('@example.com', 'off'), flagsOf('@example.org', 'off').replaceAll(/\s/g, '')];
  await updatePolicy(team.owner, 'flags', () => ({ approval: 'shop-reviewer' }), { initialText });
  await setConfigs(shop, [{ name: 'flags', text: flagsOf('@ex\u0430mple.com', 'on') }], { reason: 'open the beta' });
  await reviewer.evaluate(`location.hash = '#/config?key=shop/config/flags&show=release'`);
  await expectText(reviewer, '/flags/beta/targeting/if/0/ends_with/1: "@ex\\u0430mple.com"');
  await reviewer.getByText('Show in context').click();
  await expectText(reviewer.locator('details[open]'), '"@ex\\u0430mple.com"');
  await checkAppearance(reviewer, 'config-flags-review');
  await rows(admin).filter({ hasText: 'flags' }).click();
  await admin.getByRole('heading', { level: 2, name: 'shop/config/flags', exact: true }).waitFor();
  await button(admin, 'Value').click();
  await saveScreenshot(admin, 'config-flags');
  await button(admin, 'Edit').click();
  await replaceText(admin.getByLabel('New value'), forced);
  await admin.getByLabel('Emergency').check();
  await checkAppearance(admin, 'config-force');
  await button(admin, 'Force now').click();
  await expectText(admin, 'Saved shop/config/flags');
  const { release, text } = await inspectConfig(shop, 'flags');
  assert.deepEqual([release?.state, text], ['rolled-back', forced]);
  assert.deepEqual(team.problems.flat(), []);
});
