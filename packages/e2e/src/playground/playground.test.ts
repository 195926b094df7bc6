import assert from 'node:assert/strict';
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import { gzipSync } from 'node:zlib';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';
import { build } from 'vite';
import { checkAppearance, desktop } from '../dashboard/harness.ts';

/**
 * An alarm, about 4% above the size when it was set. A whole member and the SDK make up 95% of the size. The site
 * loads the playground after a page has appeared.
 */
const maxGzippedBytes = 279_000;

const directory = temporaryDirectory();
const dist = join(directory.path, 'dist');
after(() => directory[Symbol.dispose]());

before(async () => {
  const html = `<!doctype html><html lang="en"><title>Playground</title>
    <meta name="viewport" content="width=device-width"><style>:root { color-scheme: light dark }</style>
    <main><h1>Playground</h1><div></div></main>
    <script type="module">
      import { mountPlayground } from ${JSON.stringify(join(root, 'packages/playground/src/index.ts'))};
      window.unmount = mountPlayground(document.querySelector('div'), { showsLogs: true });
    </script>`;
  writeFileSync(join(directory.path, 'index.html'), html);
  const resolve = { conditions: ['conclave-source', 'browser', 'module', 'import'] };
  await build({ root: directory.path, configFile: false, logLevel: 'error', resolve });
});

test('the playground stays small', (context) => {
  const files = readdirSync(join(dist, 'assets')).map((name) => readFileSync(join(dist, 'assets', name)));
  const bytes = files.reduce((sum, file) => sum + gzipSync(file, { level: 9 }).length, 0);
  context.diagnostic(`${bytes} bytes gzipped`);
  assert.ok(bytes <= maxGzippedBytes, `${bytes} bytes gzipped, the limit is ${maxGzippedBytes}`);
});

test('a visitor plays the story with the keyboard', { skip: requires('chromium') }, async () => {
  await using browser = await openBrowser(join(directory.path, 'profile'));
  const page = await browser.newPage();
  const errors = await collectPageErrors(page);
  await page.setViewportSize(desktop);
  await page.route('**/*', (route) => {
    const { pathname } = new URL(route.request().url());
    return route.fulfill({ path: join(dist, pathname.startsWith('/assets/') ? pathname : 'index.html') });
  });
  await page.goto('http://playground.test/');
  await page.getByLabel('Speed').selectOption('Real time');

  // The story's button keeps the focus from the first step to the last.
  const story = page.getByRole('region', { name: 'Story' });
  await story.getByRole('button').first().focus();
  const press = async (...names: string[]): Promise<void> => {
    for (const name of names) {
      await story.getByRole('button', { name }).waitFor();
      await page.keyboard.press('Enter');
    }
  };
  await press('Pause Alice', 'Resume Alice');
  await story.getByText('The late write was rejected').waitFor();
  await page.getByRole('cell', { name: 'Alice: write if fence' }).nth(2).waitFor();
  await page.getByRole('button', { name: 'Stop time' }).click();
  await checkAppearance(page, 'playground');
  await story.getByRole('button').focus();

  const outage = page.getByText('No majority', { exact: true });
  await press('Kill member');
  await story.getByText('Bob keeps the lock').waitFor();
  await press('Kill member');
  await outage.waitFor();
  await press('Restart member');
  await story.getByText('The cluster is back').waitFor();
  await outage.waitFor({ state: 'detached' });
  await press('Start over');
  await story.getByText('Try to break the lock').waitFor();

  for (const id of [1, 2, 3]) await page.getByRole('button', { name: `Kill member ${id}` }).click();
  await story.getByText('There is no majority').waitFor();
  await page.getByRole('button', { name: 'Stop time' }).click();
  await checkAppearance(page, 'playground-outage');
  for (const name of ['Restart member 1', 'Restart member 2', 'Return to the story', 'Pause Alice']) {
    await story.getByRole('button', { name }).click();
  }

  await page.evaluate('unmount()');
  await story.waitFor({ state: 'detached' });
  assert.deepEqual(errors, []);
});
