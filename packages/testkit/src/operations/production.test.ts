import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { chromium } from 'playwright-core';
import { readOutput } from '../processes/conclave-program.ts';
import { programPath, requires } from '../processes/requires.ts';
import { waitTimeoutMs } from '../processes/test-cluster.ts';
import { waitFor } from '../processes/wait-for.ts';
import { Machines } from './machines.ts';
import { shellBlocks } from './shell-blocks.ts';

test('docs/production.md leads from three empty servers to a signed-in dashboard', {
  skip: requires('namespaces', 'setpriv', 'chromium'),
  timeout: 240_000,
}, async () => {
  await using machines = new Machines();
  await machines.start(['10.0.0.1', '10.0.0.2', '10.0.0.3']);
  const read = (path: string): string => readFileSync(join(machines.home, path), 'utf8');
  const logs = (): string =>
    readdirSync(machines.home)
      .filter((name) => name.endsWith('.log'))
      .map(read)
      .join('\n');

  const shell = machines.run(shellBlocks('production.md').join('\n'));
  assert.equal((await shell.waitForExit(180_000)).code, 0, `${shell.output()}\n${logs()}`);
  const lines = readOutput(shell, 'stdout').split('\n');
  const dashboard = 'https://10.0.0.1:7400/';
  for (const line of [
    'ready',
    'denied with exit code 7',
    'conclave_has_leader 1',
    'billing holds the lock',
    dashboard,
  ]) {
    assert.ok(lines.includes(line), `missing "${line}" in:\n${lines.join('\n')}`);
  }
  // Each member has loaded its first certificate and the renewed one.
  await waitFor(() => logs().match(/loaded a TLS certificate/g)?.length === 6, waitTimeoutMs, logs);

  await using browser = await chromium.launch({
    executablePath: machines.onWorkstation(programPath('chromium') ?? ''),
    args: ['--no-proxy-server', '--disable-gpu'],
  });
  const page = await browser.newPage({ ignoreHTTPSErrors: true });
  await page.goto(dashboard);
  await page.getByLabel('Access token').fill(read('conclave-admin/dashboard.token').trim());
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
  await page
    .getByText(/\bana\b/)
    .first()
    .waitFor();
  await page.getByText('10.0.0.3:7400').first().waitFor();
});
