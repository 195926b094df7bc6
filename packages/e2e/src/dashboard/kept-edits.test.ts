import assert from 'node:assert/strict';
import { test } from 'node:test';
import { createToken, listTokens, revokeToken } from '@conclave/client/admin';
import { requires } from '@conclave/harness/processes/requires';
import { editorText, expectText, replaceText, submitToken } from './harness.ts';
import { button, startTeam } from './team.ts';

const options = { skip: requires('chromium'), timeout: 180_000 };

test('an edit survives the end of a sign-in, but only for its author', options, async () => {
  await using team = await startTeam();
  const { admin } = team.cluster;
  await team.owner.put('config/limits', '{"perSecond":10}');
  const { page } = await team.join('alice', ['shop-editor'], 'config?key=shop/config/limits');
  const signInAgain = async (from: string, to: string): Promise<void> => {
    for (const { id, principal } of await listTokens(admin)) if (principal === from) await revokeToken(admin, id);
    await expectText(page, 'Sign in again in this tab to continue your edit.');
    await submitToken(page, (await createToken(admin, to, { roles: ['shop-editor'] })).token);
    await page.getByRole('heading', { level: 2, name: 'shop/config/limits', exact: true }).waitFor();
    assert.equal(await page.evaluate("sessionStorage.getItem('conclave.edits')"), null);
  };
  await button(page, 'Edit').click();
  await replaceText(page.getByLabel('New value'), '{"perSecond": unfinished');
  await signInAgain('alice', 'alice');
  await page.locator('.cm-line').waitFor();
  assert.equal(await editorText(page.getByLabel('New value')), '{"perSecond": unfinished');
  assert.equal(await page.getByText('This has changed').count(), 0);
  await signInAgain('alice', 'bo');
  await expectText(page, 'perSecond');
  assert.doesNotMatch(await page.content(), /unfinished/);
});
