// The life of a flag, on phones: staging, promotion, a proposal, a kill switch, an approval, a disaster and a rollback.
import assert from 'node:assert/strict';
import { rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { updatePolicy } from '@conclave/config';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { requires } from '@conclave/harness/processes/requires';
import type { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { ConclaveProvider } from '@conclave/openfeature/server';
import { createNamespace } from '@conclave/operator';
import { OpenFeature } from '@openfeature/server-sdk';
import type { Page } from 'playwright-core';
import { expectText, phone, saveScreenshot } from './harness.ts';
import { button, confirm, startTeam, waitTimeoutMs } from './team.ts';

const options = { skip: requires('chromium'), timeout: 300_000 };
const production = 'config?key=shop/config/flags';
const payments = { state: 'ENABLED', variants: { on: true, off: false }, defaultVariant: 'on' };
const initialText = JSON.stringify({ flags: { payments } });
const users = Array.from({ length: 400 }, (_, i) => ({ targetingKey: `user-${i}` }));

test('a flag is promoted, approved and rolled back after a restore, and a killed one stays off', options, async (t) => {
  await using team = await startTeam();
  const { cluster } = team;
  await createNamespace(cluster.admin, 'staging/shop/');
  await updatePolicy(cluster.admin.namespace('staging/shop/'), 'flags', () => ({ schema: 'flagd' }), { initialText });
  await updatePolicy(team.owner, 'flags', () => ({ schema: 'flagd', approval: 'shop-reviewer' }), { initialText });
  await OpenFeature.setProviderAndWait(new ConclaveProvider(team.app, 'flags'));
  t.after(async () => OpenFeature.clearProviders());
  const ann = await team.join('ann', ['staging-shop-editor', 'shop-editor'], 'config?key=staging/shop/config/flags');
  const cy = await team.join('cy', ['shop-editor'], production);
  const bo = await team.join('bo', ['shop-reviewer'], 'overview');
  for (const { page } of [ann, cy, bo]) await page.setViewportSize(phone);
  const review = async (change: string, name: string): Promise<void> => {
    await visit(bo.page, 'overview');
    await bo.page
      .getByRole('region', { name: 'Waiting for your approval' })
      .getByRole('link', { name: change })
      .click();
    await button(bo.page, 'Approve').waitFor();
    await saveScreenshot(bo.page, `story-${name}-phone`);
    await button(bo.page, 'Approve').click();
    await expectText(bo.page.getByRole('dialog'), change);
    assert.doesNotMatch(await bo.page.getByRole('dialog').innerText(), /payments/);
    await confirm(bo.page, 'Approve');
    await expectText(bo.page.getByRole('status'), 'Completed');
  };

  // Ann creates the flag in staging, and promotes it as docs/guides/environments.md does.
  await button(ann.page, 'New flag').click();
  await ann.page.getByRole('textbox', { name: 'Name' }).fill('checkout');
  await confirm(ann.page, 'Create');
  await promote(cluster, ann.token);
  await review('checkout created (off for everyone)', 'promotion');

  await visit(ann.page, production);
  await ann.page.getByRole('heading', { level: 2, name: 'shop/config/flags', exact: true }).waitFor();
  await button(ann.page, 'Rules: checkout').click();
  await ann.page.getByLabel('Everyone gets').selectOption('split');
  await ann.page.getByLabel('Percent for on').fill('25');
  await ann.page.getByLabel('Reason').fill('a first quarter');
  await confirm(ann.page, 'Propose');

  // While that waits, Cy switches the other flag off.
  await expectShares({ checkout: 0, payments: 100 });
  await cy.page.getByRole('switch', { name: 'payments' }).click();
  await expectText(cy.page, 'The release by ann stays open');
  await cy.page.getByLabel('Reason').fill('cards are charged twice');
  await saveScreenshot(cy.page, 'story-kill-switch-phone');
  await confirm(cy.page, 'Switch off');
  await expectShares({ checkout: 0, payments: 0 });

  // A new page must find the amended proposal too.
  await bo.page.reload();
  await review('checkout switched on (25% on, 75% off)', 'proposal');
  await expectShares({ checkout: 25, payments: 0 });

  await loseDisksAndRestore(cluster);
  await ann.page.reload();
  await button(ann.page, 'History').click();
  await button(ann.page, /a first quarter.*checkout switched on/).waitFor();
  await saveScreenshot(ann.page, 'story-history-phone');
  await button(ann.page, /Kill switch cards are charged twice cy .*payments switched off/).click();
  await button(ann.page, 'Restore this revision').click();
  await expectText(ann.page.getByRole('dialog'), 'checkout switched off');
  await confirm(ann.page, 'Propose');
  await review('checkout switched off', 'rollback');
  await expectShares({ checkout: 0, payments: 0 });
  // The tabs have reported their failed connections during the outage.
  assert.deepEqual(
    team.problems.flat().filter((problem) => !problem.startsWith('WebSocket connection')),
    [],
  );
});

async function visit(page: Page, route: string): Promise<void> {
  await page.evaluate(`location.hash = '#/${route}'`);
}

/** Waits until the application turns each flag on for this percentage of users, rounded to a quarter. */
async function expectShares(expected: Readonly<Record<string, number>>): Promise<void> {
  const shares: Record<string, number> = {};
  const matches = async (): Promise<boolean> => {
    for (const flag of Object.keys(expected)) {
      // The default is true, so that a missing flag does not pass for one that is off.
      const values = await Promise.all(
        users.map(async (user) => OpenFeature.getClient().getBooleanValue(flag, true, user)),
      );
      const count = values.filter(Boolean).length;
      shares[flag] = count === 0 ? 0 : 25 * Math.max(1, Math.round((4 * count) / users.length));
    }
    return JSON.stringify(shares) === JSON.stringify(expected);
  };
  await waitFor(matches, waitTimeoutMs, () => `the application has ${JSON.stringify(shares)}`, 100);
}

async function succeed(args: readonly string[], env: Readonly<Record<string, string>> = {}): Promise<string> {
  const { code, stderr, stdout } = await runConclave(args, { env });
  assert.equal(code, 0, stderr);
  return stdout;
}

async function promote(cluster: SecureCluster, token: string): Promise<void> {
  const path = (name: string): string => join(cluster.directory.path, name);
  writeFileSync(path('ann.token'), token, { mode: 0o600 });
  const env = { ...cluster.environment, CONCLAVE_TOKEN_FILE: path('ann.token') };
  const printed = await succeed('config promote flags --source staging/shop/ --namespace shop/'.split(' '), env);
  assert.match(printed, /flag checkout created \(off for everyone\)/);
}

async function loseDisksAndRestore(cluster: SecureCluster): Promise<void> {
  const backup = join(cluster.directory.path, 'backup');
  await succeed(['snapshot', 'save', backup], cluster.environment);
  await cluster.member(1).stop();
  const { cluster: name, directory, members } = cluster.optionsOf(1);
  rmSync(directory, { recursive: true });
  const addresses = members.flatMap(({ clientUrl, id, peerUrl }) => ['--member', `${id}=${clientUrl},${peerUrl}`]);
  await succeed(['snapshot', 'restore', backup, '--data', directory, '--id', '1', '--cluster', name, ...addresses]);
  await cluster.run(1);
}
