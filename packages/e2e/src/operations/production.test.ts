// Follows the operator's guides in order on one set of machines. Each step runs in a new shell.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { readOutput } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { programPath, requires } from '@conclave/harness/processes/requires';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { chromium } from 'playwright-core';
import { Machines } from './machines.ts';
import { shellBlocks } from './shell-blocks.ts';

const dashboard = 'https://10.0.0.1:7400/';
const [loadSession = ''] = shellBlocks('disaster.md');

/** Follows a configuration document, and takes a lock again whenever it is lost. */
const application = `
  import { once } from 'node:events';
  import { readFile } from 'node:fs/promises';
  import { connect } from '@conclave/client';

  const credentials = await readFile('billing.token', 'utf8');
  const client = await connect({ credentials, namespace: 'payments/' });
  const config = await client.config('limits', { '~standard': { version: 1, validate: (value) => ({ value }) } });
  setInterval(() => console.log('limit', config.value.limit), 200);
  for (;;) {
    const lock = await client.lock('run', { ttlMs: 10_000 }).catch(console.error);
    if (lock === undefined) continue;
    console.log('fence', lock.fence);
    await once(lock.signal, 'abort');
  }`;

test('the guides lead from empty servers through a replacement, an upgrade and two restores', {
  skip: requires('namespaces', 'setpriv', 'chromium'),
  timeout: 280_000,
}, async (context) => {
  await using machines = new Machines();
  await machines.start(['10.0.0.1', '10.0.0.2', '10.0.0.3', '10.0.0.4']);
  const read = (path: string): string => readFileSync(join(machines.home, path), 'utf8');
  const logs = (): string =>
    readdirSync(machines.home)
      .filter((name) => name.endsWith('.log'))
      .map(read)
      .join('\n');
  const run = async (...blocks: readonly string[]): Promise<string> => {
    const shell = machines.run(blocks.join('\n'));
    assert.equal((await shell.waitForExit(120_000)).code, 0, `${shell.output()}\n${logs()}`);
    return readOutput(shell, 'stdout');
  };
  const setLimit = async (limit: number): Promise<string> =>
    run(loadSession, `conclave put payments/config/limits '{"limit":${limit}}'`);
  const loseDisks = async (servers: string): Promise<string> =>
    run(loadSession, `for s in ${servers}; do ssh root@$s 'systemctl kill conclave; rm -r /var/lib/conclave'; done`);

  await context.test('production.md leads to a signed-in dashboard', async () => {
    const lines = (await run(...shellBlocks('production.md'))).split('\n');
    const expected = ['ready', 'denied with exit code 7', 'conclave_has_leader 1', 'billing holds the lock', dashboard];
    for (const line of expected) assert.ok(lines.includes(line), `missing "${line}" in:\n${lines.join('\n')}`);
    // Each member has loaded its first certificate and the renewed one.
    await waitFor(() => logs().match(/loaded a TLS certificate/g)?.length === 6, waitTimeoutMs, logs);
    await signIn(machines, read('conclave-admin/dashboard.token').trim());
  });

  await setLimit(1);
  writeFileSync(join(machines.home, 'conclave-admin/application.mjs'), application);
  const app = machines.run(`${loadSession}\nexec node application.mjs`);
  const latest = (label: string): number =>
    Number([...readOutput(app, 'stdout').matchAll(new RegExp(`^${label} (\\d+)\\n`, 'gm'))].at(-1)?.[1]);
  /** Each restore raises the fences by 2^40. */
  const waitForApplication = async (limit: number, restores: number): Promise<boolean> =>
    waitFor(
      () => latest('limit') === limit && Math.floor(latest('fence') / 2 ** 40) === restores,
      waitTimeoutMs,
      () => `${app.output()}\n${logs()}`,
    );
  await waitForApplication(1, 0);

  await context.test('upgrading.md replaces a member and upgrades the cluster', async () => {
    await loseDisks('$S3');
    assert.match(await run(...shellBlocks('upgrading.md', 'Replacing a member')), /^member 4 has replaced member 3$/m);
    await run(...shellBlocks('upgrading.md', 'Rolling upgrade'));
    assert.match(await run(loadSession, ...shellBlocks('upgrading.md', 'Finalize the upgrade')), /already at level/);
    await setLimit(2);
    await waitForApplication(2, 0);
  });

  await context.test('disaster.md restores a backup after all disks are lost', async () => {
    await run(
      loadSession,
      ...['Take a backup', 'Schedule backups'].flatMap((name) => shellBlocks('disaster.md', name)),
    );
    await setLimit(3);
    await waitForApplication(3, 0);
    await loseDisks('$S1 $S2 $S3');
    await run(loadSession, ...shellBlocks('disaster.md', 'Restore a backup'));
    await waitForApplication(2, 1);
  });

  await context.test('disaster.md recovers from a lost majority', async () => {
    // A write needs the first member once the third is down.
    await loseDisks('$S3');
    await setLimit(4);
    await loseDisks('$S2');
    const [_chooseBackup, ...restore] = shellBlocks('disaster.md', 'Restore a backup');
    await run(loadSession, ...shellBlocks('disaster.md', 'Recover from a lost majority'), ...restore);
    await waitForApplication(4, 2);
  });
});

async function signIn(machines: Machines, token: string): Promise<void> {
  await using browser = await chromium.launch({
    executablePath: machines.onWorkstation(programPath('chromium') ?? ''),
    args: ['--no-proxy-server', '--disable-gpu'],
  });
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  await page.goto(dashboard);
  await page.getByLabel('Access token').fill(token);
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
  await page
    .getByText(/\bana\b/)
    .first()
    .waitFor();
  await page.getByRole('navigation').getByRole('link', { name: 'Cluster' }).click();
  await page.getByText('10.0.0.3:7400').first().waitFor();
}
