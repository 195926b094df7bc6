// The flags of a document, changed by an editor and read by an application's provider. The tests run in order.
import assert from 'node:assert/strict';
import { after, afterEach, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { createToken, listTokens, revokeToken } from '@conclave/client/admin';
import { inspectConfig, updatePolicy } from '@conclave/config';
import { requires } from '@conclave/harness/processes/requires';
import { ConclaveProvider } from '@conclave/openfeature/server';
import { type EvaluationContext, OpenFeature } from '@openfeature/server-sdk';
import type { Locator, Page } from 'playwright-core';
import { checkAppearance, editorText, expectText, replaceText, submitToken } from './harness.ts';
import { startTeam, type Team } from './team.ts';

const skip = requires('chromium');
const options = { skip, timeout: 180_000 };

const boolean = '"state": "ENABLED", "variants": {"on": true, "off": false}';
const custom = '{"some":[{"var":"groups"},{"==":[{"var":""},"qa"]}]}';
const original = `{"flags": {
  "new-checkout": {${boolean}, "defaultVariant": "off", "description": "The checkout on one page",
    "targeting": {"if": [{"ends_with": [{"var": "email"}, "@example.com"]}, "on",
      {"fractional": [["on", 25], ["off", 75]]}]}},
  "dark-mode": {${boolean}, "defaultVariant": "on"},
  "fast-search": {${boolean}, "defaultVariant": "off", "targeting": {"if": [${custom}, "on"]}},
  "page-size": {"state": "ENABLED", "variants": {"small": 20, "medium": 50, "large": 100}, "defaultVariant": "small"}
}}`;
const users = Array.from({ length: 400 }, (_, i) => ({ targetingKey: `büyer-${i}` }));

let team: Team;
/** The editor's client and tab. */
let client: Client;
let page: Page;

before(async () => {
  if (skip !== false) return;
  team = await startTeam();
  await updatePolicy(team.owner, 'flags', () => ({ schema: 'flagd' }), { initialText: original });
  ({ client, page } = await team.join('alice', ['shop-editor'], 'config?key=shop/config/flags'));
});

after(async () => team?.[Symbol.asyncDispose]());

// A dialog that a failed test left open would block the following ones.
afterEach(async () => page?.keyboard.press('Escape'));

const row = (name: string): Locator => page.getByRole('listitem', { name });
const dialog = (): Locator => page.getByRole('dialog');
const button = (name: string, where: Page | Locator = page): Locator =>
  where.getByRole('button', { name, exact: true });
const storedText = async (): Promise<string> => (await inspectConfig(client, 'flags')).text ?? '';

async function confirm(action: string): Promise<void> {
  await button(action, dialog()).click();
  await dialog().waitFor({ state: 'detached' });
}

/** Returns those for whom a newly started application turns the flag on. Its code defaults to `true`. */
async function enabledFor<T extends EvaluationContext>(flag: string, contexts: readonly T[]): Promise<T[]> {
  await OpenFeature.setProviderAndWait(new ConclaveProvider(team.app, 'flags'));
  const flags = OpenFeature.getClient();
  const values = await Promise.all(contexts.map(async (context) => flags.getBooleanValue(flag, true, context)));
  await OpenFeature.clearProviders();
  return contexts.filter((_, index) => values[index]);
}

test('flags are described in words, and a test user gets what the provider returns', options, async () => {
  await expectText(row('new-checkout'), 'If email ends with @example.com: on');
  await expectText(row('new-checkout'), 'Everyone else: 25% get on, 75% get off');
  await expectText(row('page-size'), 'Everyone: small: 20');
  const enabled = await enabledFor('new-checkout', users);
  await button('Test a user').click();
  for (const user of users.slice(0, 12)) {
    await page.getByLabel('targetingKey').fill(user.targetingKey);
    await expectText(row('new-checkout'), `This user gets ${enabled.includes(user) ? 'on' : 'off'}`);
  }
  await page.getByLabel('groups').fill('["qa"]');
  await expectText(row('fast-search'), 'This user gets on');
  await page.getByLabel('email').fill('ana@example.com');
  await expectText(row('new-checkout'), 'This user gets on');
  await checkAppearance(page, 'flags');
});

test('the switch turns a flag off for everyone, and back on with its rules', options, async () => {
  await row('new-checkout').getByRole('switch').click();
  await expectText(dialog(), 'Switch off new-checkout in shop/config/flags?');
  await checkAppearance(page, 'flags-switch');
  await confirm('Switch off');
  await expectText(row('new-checkout'), 'These rules are kept');
  await expectText(row('new-checkout'), 'This user gets off');
  assert.deepEqual(await enabledFor('new-checkout', [...users, { email: 'ana@example.com' }, {}]), []);
  await button('Test a user').click();
  await checkAppearance(page, 'flags-off');
  await row('new-checkout').getByRole('switch').click();
  await confirm('Switch on');
  assert.equal(await storedText(), original);
});

test('a higher percentage keeps its users, and a concurrent change to another flag survives', options, async () => {
  const earlier = await enabledFor('new-checkout', users);
  await button('Rules: new-checkout').click();
  await page.getByLabel('Percent for on').fill('');
  await page.getByLabel('Percent for on').pressSequentially('50.05');
  await client.put('config/flags', original.replace('"small": 20', '"small": 10'));
  await expectText(row('page-size'), 'small: 10');
  await checkAppearance(page, 'flags-rules');
  await confirm('Save');
  await expectText(row('new-checkout'), '50.05% get on, 49.95% get off');
  assert.match(await storedText(), /"small": 10/);
  const later = await enabledFor('new-checkout', users);
  assert.ok(later.length > earlier.length && earlier.every((user) => later.includes(user)), 'users lost the feature');
});

test('members accept every kind of condition, and a rule in JSON survives the edit', options, async () => {
  const conditions = [
    ['beta', 'is', 'true'],
    ['plan', 'is not', 'free'],
    ['targetingKey', 'is one of', '7, 8'],
    ['company.country', 'is none of', 'DE, FR'],
    ['email', 'contains', '+test'],
    ['email', 'starts with', 'ana'],
    ['age', 'is at least', '18'],
    ['age', 'is less than', '65'],
    ['app', 'is at least version', '2.1'],
    ['app', 'is below version', '2.10.0'],
  ] as const;
  await button('Rules: fast-search').click();
  await button('Add rule').click();
  const rule = page.getByRole('group', { name: 'Rule 2' });
  // An incomplete condition cannot be saved.
  await button('Save', dialog()).click();
  for (const [attribute, operator, value] of conditions) {
    await button('Add condition', rule).click();
    await rule.getByLabel('Attribute').last().fill(attribute);
    await rule.getByLabel('Operator').last().selectOption(operator);
    await rule.getByLabel('Value').last().fill(value);
  }
  await button('Remove condition', rule).first().click();
  await button('Move up', rule).click();
  await confirm('Save');
  assert.ok((await storedText()).includes(custom), 'the rule in JSON was lost');
  const company = { country: 'US' };
  const ana = { targetingKey: '7', beta: true, plan: 'pro', company, email: 'ana+test@x.org', age: 18, app: '2.9.0' };
  const tester = { groups: ['qa'] };
  const others = [{ targetingKey: '9' }, { company: { country: 'DE' } }, { age: 65 }, { app: '2.10.0' }];
  const contexts = [ana, tester, ...others.map((other) => ({ ...ana, ...other }))];
  assert.deepEqual(await enabledFor('fast-search', contexts), [ana, tester]);
});

test('shares above 100% cannot be saved, and a flag without false is disabled with a warning', options, async () => {
  await button('Rules: page-size').click();
  await page.getByLabel('Everyone gets').selectOption('split');
  await page.getByLabel('Percent for medium').fill('30');
  await button('Save', dialog()).click();
  await page.getByLabel('Percent for small').fill('60');
  await confirm('Save');
  await expectText(row('page-size'), '60% get small: 10, 30% get medium: 50, 10% get large: 100');
  await row('page-size').getByRole('switch').click();
  await expectText(dialog(), 'Each application gets the default that its code passes.');
  await confirm('Switch off');
  await expectText(row('page-size'), 'Disabled');
});

test('a form does not overwrite a concurrent change to its flag', options, async () => {
  await button('Rules: dark-mode').click();
  await page.getByLabel('Everyone gets').selectOption('split');
  await page.getByLabel('Percent for on').fill('90');
  const switchedOff = (await storedText()).replace('"defaultVariant": "on"', '"defaultVariant": "off"');
  await client.put('config/flags', switchedOff);
  await expectText(dialog(), 'This flag has changed meanwhile.');
  assert.equal(await button('Save', dialog()).isDisabled(), true);
});

test('a form creates a flag, takes a pasted list, and retires the flag', options, async () => {
  const earlier = await storedText();
  await button('New flag').click();
  const name = dialog().getByRole('textbox', { name: 'Name' });
  await name.fill('dark-mode');
  await expectText(dialog(), 'The flag dark-mode already exists.');
  await name.fill('gift-cards');
  await page.getByLabel('Description').fill('Sold from December');
  await checkAppearance(page, 'flags-new');
  await confirm('Create');
  await button('Rules: gift-cards').click();
  await button('Add rule').click();
  await page.getByLabel('Attribute').fill('userId');
  await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
  await page.evaluate(`navigator.clipboard.writeText(${JSON.stringify('ana\r\n 7,\n\nNew York\n')})`);
  await page.getByLabel('Value', { exact: true }).press('ControlOrMeta+v');
  await expectText(dialog(), 'If userId is one of ana, 7, New York: on');
  await page.getByLabel('Value', { exact: true }).pressSequentially('\n1001\n007');
  await checkAppearance(page, 'flags-list');
  await confirm('Save');
  const listed = ['ana', '7', 7, 'New York', '1001', 1001, '007'].map((userId) => ({ userId }));
  assert.deepEqual(await enabledFor('gift-cards', [...listed, { userId: 'bo' }, { userId: 100 }, {}]), listed);
  await button('Retire: gift-cards').click();
  await checkAppearance(page, 'flags-retire');
  await confirm('Retire');
  assert.equal(await storedText(), earlier);
  await button('History').click();
  await expectText(page, 'gift-cards retired');
  await page.getByRole('button', { name: 'gift-cards switched on' }).click();
  await expectText(page.locator('.added'), 'If userId is one of');
  await checkAppearance(page, 'flags-history');
  await button('Value').click();
});

test('an edit survives the end of a sign-in, but only for its author', options, async () => {
  const { admin } = team.cluster;
  const signInAgain = async (from: string, to: string): Promise<void> => {
    for (const { id, principal } of await listTokens(admin)) if (principal === from) await revokeToken(admin, id);
    await expectText(page, 'Sign in again in this tab to continue your edit.');
    await submitToken(page, (await createToken(admin, to, { roles: ['shop-editor'] })).token);
    await page.getByRole('heading', { level: 2, name: 'shop/config/flags', exact: true }).waitFor();
    assert.equal(await page.evaluate("sessionStorage.getItem('conclave.edits')"), null);
  };
  await button('Rules: new-checkout').click();
  await page.getByLabel('Percent for on').fill('70');
  await page.getByLabel('Reason').fill('most users');
  await signInAgain('alice', 'alice');
  assert.equal(await page.getByLabel('Reason').inputValue(), 'most users');
  await confirm('Save');
  await expectText(row('new-checkout'), '70% get on');

  await button('Edit').click();
  await replaceText(page.getByLabel('New value'), '{"flags": unfinished');
  await signInAgain('alice', 'alice');
  await page.locator('.cm-line').waitFor();
  assert.equal(await editorText(page.getByLabel('New value')), '{"flags": unfinished');
  assert.equal(await page.getByText('The key was changed').count(), 0);
  await signInAgain('alice', 'bo');
  await row('new-checkout').waitFor();
  assert.doesNotMatch(await page.content(), /unfinished/);
});

test('a policy can forbid the kill switch, and an open release is explained before a refusal', options, async () => {
  await updatePolicy(team.owner, 'flags', () => ({ schema: 'flagd', approval: 'shop-reviewer', killSwitch: false }));
  await row('new-checkout').getByRole('switch').click();
  await expectText(dialog(), 'The policy forbids the kill switch');
  await checkAppearance(page, 'flags-forbidden');
  await confirm('Propose');
  await expectText(page, 'new-checkout switched off');
  await checkAppearance(page, 'flags-release');
  await button('Value').click();
  await expectText(page, 'A release by bo is open. You can propose another change once it has ended.');
  await checkAppearance(page, 'flags-open-release');
  await button('Rules: fast-search').click();
  await expectText(dialog(), 'A release by bo is open.');
  assert.match(
    await dialog().innerText(),
    /^Rules of fast-search .*\s+In the namespace shop\/\s+A release by bo is open/,
  );
  assert.equal(await button('Propose', dialog()).isDisabled(), true);
  await checkAppearance(page, 'flags-blocked');
  assert.deepEqual(team.problems.flat(), []);
});
