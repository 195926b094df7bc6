import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { updatePolicy } from '@conclave/config';
import { createDecrypt, decryptSecrets, replaceDocument } from '@conclave/config/internal';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { assertNoPlaintext } from '@conclave/harness/processes/plaintext-search';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { generateIdentity, identityToRecipient } from 'age-encryption';
import { buildDashboard, checkAppearance, desktop, expectConflict, expectText, submitToken } from './harness.ts';

const options = { skip: requires('chromium'), timeout: 180_000 };

test('a secret is encrypted in the browser, and shown only as changed', options, async () => {
  await using cluster = await SecureCluster.start({ member: { dashboard: await buildDashboard() } });
  await using browser = await openBrowser(join(cluster.directory.path, 'profile'), ['--ignore-certificate-errors']);
  const [identity, other] = [await generateIdentity(), await generateIdentity()];
  const recipients = [await identityToRecipient(identity), await identityToRecipient(other)];
  const marked = { type: 'string', writeOnly: true };
  const schema = { properties: { password: marked, tls: { properties: { key: marked } } } };
  const [shop, key, host] = [cluster.admin.namespace('shop/'), 'shop/config/db', 'db1.internal.example'];
  await updatePolicy(shop, 'db', () => ({ schema, recipients }), { initialText: `{"host":"${host}"}` });

  const page = await browser.newPage();
  page.setDefaultTimeout(60_000);
  await page.setViewportSize(desktop);
  const errors = await collectPageErrors(page);
  const sent: string[] = [];
  page.on('websocket', (socket) => socket.on('framesent', ({ payload }) => sent.push(payload.toString('latin1'))));
  await page.goto(`https://127.0.0.1:${cluster.member(1).clientPort}/#/config?key=${encodeURIComponent(key)}`);
  await submitToken(page, cluster.adminToken);
  const dialog = page.getByRole('dialog');
  const enter = async (button: string, secret: string): Promise<void> => {
    await page.getByRole('button', { name: button }).click();
    await dialog.getByRole('textbox', { name: 'Secret' }).fill(secret);
  };
  const submit = async (action: string): Promise<void> => {
    await dialog.getByRole('button', { name: action }).click();
    await dialog.waitFor({ state: 'detached' });
  };

  const [password, line] = ['Vq3x-typed-9KzmT4wHb7', 'Jd8w-pasted-2PfyN6cXs'];
  await enter('Set /password', `${password}\n`);
  await submit('Save');
  await expectText(page, '"password": (secret)');
  await checkAppearance(page, 'config-secrets');
  await enter('Set /tls/key', `BEGIN\n${line}\nEND\n`);
  await shop.put('config/db', (await shop.get('config/db'))!.text().replace('{', '{"port":5432,'));
  await expectConflict(page, '/port: 5432', 'Save');
  await dialog.getByRole('button', { name: 'Continue with my change' }).click();
  await submit('Save');
  const stored = (await shop.get('config/db'))?.text() ?? '';
  assert.deepEqual(JSON.parse(await decryptSecrets(key, stored, await createDecrypt(identity))), {
    host,
    port: 5_432,
    password,
    tls: { key: `BEGIN\n${line}\nEND\n` },
  });

  await enter('Replace /password', password);
  const [base, seenPolicy] = [await shop.get('config/db'), await cluster.admin.get(`conclave/policy/${key}`)];
  await updatePolicy(shop, 'db', () => ({ schema, recipients: recipients.slice(1), approval: 'admin' }));
  const late = await replaceDocument(shop, 'db', base, base!.value, { ifPolicy: seenPolicy!.modRevision });
  assert.deepEqual(late, { ok: false });
  await expectText(page, 'For earlier recipients');
  await expectConflict(page, '/approval: "admin"', 'Propose');
  await dialog.getByRole('button', { name: 'Continue with my change' }).click();
  await checkAppearance(page, 'config-secret-dialog');
  await submit('Propose');
  await expectText(page, '/password: (new secret)');
  await page.getByText('Show in context').click();
  await expectText(page, '"key": (secret)');
  await checkAppearance(page, 'config-secret-release');

  await assertNoPlaintext([password, line], {
    frames: { texts: sent, control: host },
    page: { texts: [await page.content()], control: host },
    disk: { path: cluster.optionsOf(1).directory, control: host },
  });
  assert.deepEqual(errors, []);
});
