// Tasks that must be possible on the page alone, and what a dialog says about its own write.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { after, before, test } from 'node:test';
import { requestRun } from '@conclave/admin-tasks';
import { compact } from '@conclave/client/admin';
import { cron, inspectCron } from '@conclave/client/jobs';
import { inspectConfig, setConfigs, updatePolicy } from '@conclave/config';
import { requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import type { Locator, Page } from 'playwright-core';
import { checkAppearance, desktop, expectText, phone, replaceText, saveScreenshot } from './harness.ts';
import { button, confirm, startTeam, type Team, waitTimeoutMs } from './team.ts';

const options = { skip: requires('chromium'), timeout: 240_000 };

let team: Team;
let admin: Page;
/** May edit and approve documents and change jobs, but owns no policy. */
let staff: Page;

before(async () => {
  if (options.skip !== false) return;
  team = await startTeam();
  admin = (await team.join('adele', ['admin'], 'config')).page;
  staff = (await team.join('steve', ['shop-editor', 'shop-reviewer', 'shop-oncall'], 'config')).page;
});
after(async () => team?.[Symbol.asyncDispose]());

async function open(page: Page, route: string): Promise<void> {
  await page.bringToFront();
  await page.evaluate(`location.hash = '#/${route}'`);
}

const dialogOf = (page: Page): Locator => page.getByRole('dialog');

test('a run that waits is called accepted, can be withdrawn, and the timeline has every action', options, async () => {
  const fail = (): never => assert.fail('no disk');
  const job = cron(team.app, 'report', '0 0 29 2 *', fail, { maxAttempts: 1, onError: () => {} });
  const read = async () => inspectCron(team.app, 'report');
  await waitFor(read, waitTimeoutMs, () => 'the job was not registered');
  await requestRun(team.app, 'report');
  await waitFor(
    async () => (await read())?.troubledAt,
    waitTimeoutMs,
    () => 'the job has not failed',
  );
  await job.close();
  await open(staff, 'jobs?prefix=shop/&job=report');
  await button(staff, 'Run').click();
  await button(dialogOf(staff), 'Run').click();
  await expectText(dialogOf(staff), /was accepted: no instance has started.*“Withdraw run”/);
  await expectText(staff, 'waiting for');
  assert.doesNotMatch(await dialogOf(staff).innerText(), /Nothing was written/);
  await checkAppearance(staff, 'tasks-run');
  await confirm(staff, 'Close');
  for (const action of ['Withdraw run', 'Pause', 'Resume', 'Delete']) {
    await button(staff, action).click();
    await staff.getByLabel('Reason').fill(`time to ${action}`);
    await confirm(staff, action);
    assert.equal((await read())?.requestedAt ?? null, null);
  }
  await open(staff, 'timeline');
  for (const verb of ['Withdrawn', 'Paused', 'Resumed']) await expectText(staff, `${verb} by steve: time to`);
  await expectText(staff, /Deleted by steve: time to Delete. Its last failure was .*no disk/);
  await checkAppearance(staff, 'tasks-timeline');
});

test('a run that follows a stop says what it waits for', options, async () => {
  await using _job = cron(team.app, 'export', '0 0 29 2 *', async ({ signal }) => once(signal, 'abort'), {
    onError: () => {},
  });
  await open(staff, 'jobs?prefix=shop/&job=export');
  for (const action of ['Run', 'Stop']) {
    await button(staff, action).click();
    await confirm(staff, action);
    await button(staff, 'Stop').waitFor({ state: action === 'Run' ? 'visible' : 'detached' });
  }
  await button(staff, 'Run').click();
  await button(dialogOf(staff), 'Run').click();
  await expectText(dialogOf(staff), /was accepted: .*It starts once the stopped run/);
  await confirm(staff, 'Close');
});

test('an owner deletes and restores a document with a policy, and others see that they cannot', options, async () => {
  await updatePolicy(team.owner, 'old', () => ({ approval: 'shop-reviewer' }), { initialText: '{"max":1}' });
  await open(staff, 'config?key=shop/config/old');
  await expectText(staff, 'Only an owner can delete it');
  await checkAppearance(staff, 'tasks-not-owner');
  await open(admin, 'config?key=shop/config/old');
  await button(admin, 'Delete').click();
  await confirm(admin, 'Delete');
  assert.partialDeepStrictEqual(await inspectConfig(team.owner, 'old'), {
    text: null,
    policy: { approval: 'shop-reviewer' },
  });
  for (const page of [staff, admin]) {
    await open(page, 'config?key=shop/config/old&show=history');
    await page
      .locator('.history-row')
      .filter({ hasNotText: /Policy|Deleted/ })
      .click();
  }
  await button(admin, 'Restore this revision').click();
  await expectText(staff, 'Only an owner, who may edit the policy, can restore it');
  assert.equal(await button(staff, 'Restore this revision').count(), 0);
  await confirm(admin, 'Restore');
  assert.equal((await inspectConfig(team.owner, 'old')).text, '{"max":1}');
});

test('the policy form makes a field secret, and its errors name its controls', options, async () => {
  await setConfigs(team.owner, [{ name: 'db', text: '{"password":"hunter2"}' }]);
  await open(admin, 'config?key=shop/config/db&show=policy');
  await button(admin, 'Edit policy').click();
  const schema = { properties: { password: { type: 'string', writeOnly: true } }, required: ['password'] };
  await replaceText(admin.getByRole('textbox', { name: 'Schema' }), JSON.stringify(schema));
  await button(admin, 'Save').click();
  await expectText(admin, 'fill in “Recipients” first');
  await admin.getByLabel('Recipients').fill(await identityToRecipient(await generateIdentity()));
  await button(admin, 'Save').click();
  await expectText(admin, 'Select “Encrypt the stored values”');
  await admin.getByLabel('Encrypt the stored values').check();
  await saveScreenshot(admin, 'tasks-encrypt', true);
  await button(admin, 'Save').click();
  await expectText(admin, 'still have /password of shop/config/db in plain text');
  assert.match((await inspectConfig(team.owner, 'db')).text ?? '', /^{"password":"age:v1:/);
  await button(admin, 'Dismiss').click();
});

test('the editor refuses a repeated field', options, async () => {
  await setConfigs(team.owner, [{ name: 'rate', text: '{"perSecond":10}' }]);
  await open(staff, 'config?key=shop/config/rate');
  await button(staff, 'Edit').click();
  await replaceText(staff.getByRole('textbox', { name: 'New value' }), '{"perSecond":20,"perSecond":30}');
  await button(staff, 'Save').click();
  await expectText(staff, 'has the field "perSecond" twice');
  await team.owner.put('config/rate', '{"perSecond":11}');
  await button(staff, 'Continue with my change').click();
  await staff.locator('.callout.bad').waitFor({ state: 'detached' });
  await button(staff, 'Cancel').click();
});

test('Approve stays off until every change has been in view', options, async () => {
  const toText = (word: string): string => {
    const fields = Array.from({ length: 80 }, (_, index) => [`field-${index}`, word]);
    const filler = 'All prices include tax. '.repeat(400);
    return JSON.stringify({ terms: `${filler}Refunds take ${word} days. ${filler}`, ...Object.fromEntries(fields) });
  };
  await updatePolicy(team.owner, 'terms', () => ({ approval: 'shop-reviewer' }), { initialText: toText('two') });
  await setConfigs(team.owner, [{ name: 'terms', text: toText('ninety') }], { reason: 'new terms' });
  await open(staff, 'config?key=shop/config/terms&show=release');
  await button(staff, 'Approve').click();
  const dialog = dialogOf(staff);
  await expectText(dialog, '81 changes');
  assert.deepEqual((await dialog.locator('mark').allTextContents()).slice(0, 2), ['two', 'ninety']);
  await expectText(dialog, /^9,\d+ unchanged characters$/);
  await checkAppearance(staff, 'tasks-approve');
  await staff.setViewportSize(phone);
  // A jump to the end leaves out the middle.
  await dialog.getByLabel('Reason').fill('checked');
  await expectText(dialog, /changes? left to see/);
  assert.equal(await button(dialog, 'Approve').isDisabled(), true);
  const showNext = async (): Promise<boolean> => {
    await dialog.locator('.review-bar button').evaluateAll((all) => (all[0] as unknown as { click(): void })?.click());
    return button(dialog, 'Approve').isEnabled();
  };
  await waitFor(showNext, waitTimeoutMs, () => 'some changes never come into view');
  await confirm(staff, 'Approve');
  await staff.setViewportSize(desktop);
  await expectText(staff, 'Approved by');
});

test('Enter opens the exact name or the only match, and a search finds a key that comes later', options, async () => {
  const enter = async (page: string, label: string, text: string): Promise<void> => {
    await open(admin, page);
    await admin.getByLabel(label).fill(text);
    await admin.getByLabel(label).press('Enter');
  };
  await using _lock = await team.app.lock('tenant:42:import');
  await enter('locks', 'Search locks', 'shop/tenant:42');
  await admin.getByRole('heading', { level: 1, name: 'shop/tenant:42:import' }).waitFor();
  await enter('locks', 'Search locks', 'shop/tenant:43');
  await expectText(admin, 'Unknown name');
  await checkAppearance(admin, 'tasks-unknown-lock');
  await enter('config', 'Search documents', 'term');
  await admin.getByRole('heading', { level: 2, name: 'shop/config/terms' }).waitFor();
  await enter('keys', 'Search keys', 'banner');
  await expectText(admin, /^0 found in \d+ keys(?!…)/);
  await team.owner.put('banner/top', 'Sale');
  await expectText(admin, /^1 found/);
  await admin.getByLabel('Search keys').press('Enter');
  await admin.getByRole('heading', { level: 2, name: 'shop/banner/top' }).waitFor();
});

test('Events shows what a quiet cluster has kept, marks a gap, and leads to all rows', options, async () => {
  const write = async (count: number): Promise<number> => {
    const then = Array.from({ length: count }, (_, index) => ({ put: `feed/${index}`, value: '' }));
    return (await team.owner.txn({ then })).revision;
  };
  await write(1);
  const oldest = await write(1);
  await compact(team.cluster.admin, oldest);
  await write(400);
  await open(admin, 'events?prefix=shop/feed/');
  await expectText(admin, `The list starts at revision ${oldest}`);
  await button(admin, 'Show more').click();
  await admin.locator('.feed tbody tr').nth(400).waitFor();

  // While the page is stopped, the restart cuts its connection.
  const debugging = await admin.context().newCDPSession(admin);
  await debugging.send('Debugger.enable');
  await debugging.send('Debugger.pause');
  await team.cluster.member(1).stop();
  await team.cluster.run(1);
  for (let i = 0; i < 3; i++) await write(1);
  await compact(team.cluster.admin, await write(1));
  await debugging.detach();
  await expectText(admin, /Revisions \d+ to \d+ were compacted/);
  await admin.evaluate('scrollTo(0, 0)');
  await checkAppearance(admin, 'tasks-events');

  await button(admin, 'Pause').click();
  await open(admin, 'events?prefix=shop/banner/');
  await button(admin, 'Pause').waitFor();
});
