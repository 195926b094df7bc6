import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import axe from 'axe-core';
import type { Locator, Page } from 'playwright-core';

const folder = join(root, 'packages/dashboard');
const waitTimeoutMs = 120_000;
const maxShownLength = 1_500;

/** Returns the directory of the built dashboard, after rebuilding it if its sources have changed. */
export async function buildDashboard(): Promise<string> {
  await waitFor(
    async () => isBuilt() || (await build()),
    waitTimeoutMs,
    () => 'timed out waiting for a concurrent dashboard build',
  );
  return join(folder, 'dist');
}

function isBuilt(): boolean {
  const built = join(folder, 'dist/index.html');
  if (!existsSync(built)) return false;
  const sources = ['dashboard', 'client', 'config', 'admin-tasks', 'formats', 'protocol'].map((name) =>
    join(root, 'packages', name, 'src'),
  );
  if (sources.some((source) => latestMtime(source) > statSync(built).mtimeMs)) return false;
  // A concurrent build may not have written all assets yet.
  const parts = readFileSync(built, 'utf8').matchAll(/"\.\/(assets\/[^"]+)"/g);
  return [...parts].every(([, part = '']) => existsSync(join(folder, 'dist', part)));
}

/** Returns false if another build is already running. */
async function build(): Promise<boolean> {
  try {
    await promisify(execFile)(join(folder, 'node_modules/.bin/vite'), ['build'], { cwd: folder });
    return true;
  } catch (error) {
    if (String(error).includes('another Vite build process')) return false;
    throw error;
  }
}

function latestMtime(source: string): number {
  const files = readdirSync(source, { recursive: true, encoding: 'utf8' }).filter((path) => !path.includes('.test.'));
  return Math.max(...files.map((path) => statSync(join(source, path)).mtimeMs));
}

/** With CONCLAVE_TEST_SCREENSHOTS set, saves a screenshot for manual review in a directory that git ignores. */
export async function saveScreenshot(page: Page, name: string, fullPage = false): Promise<void> {
  // The checks that follow a screenshot expect that the page has been drawn.
  await page.evaluate('new Promise((drawn) => requestAnimationFrame(() => requestAnimationFrame(drawn)))');
  if (!process.env['CONCLAVE_TEST_SCREENSHOTS']) return;
  await page.screenshot({ path: join(folder, 'screenshots', `${name}.png`), fullPage });
}

/** Waits until `text` is visible. The error of a timeout says what the page shows instead. */
export async function expectText(where: Page | Locator, text: string | RegExp): Promise<void> {
  const expected = where.getByText(text).filter({ visible: true }).first();
  try {
    await expected.waitFor();
  } catch (cause) {
    const shown = String(await expected.page().evaluate('document.body.innerText').catch(String));
    throw new Error(`${text} did not appear in: ${shown.replaceAll(/\s+/g, ' ').slice(0, maxShownLength)}`, { cause });
  }
}

/** Waits until the open dialog shows another change that includes `text`, and checks that `action` is off. */
export async function expectConflict(page: Page, text: string | RegExp, action: string): Promise<void> {
  const dialog = page.getByRole('dialog');
  await expectText(dialog.locator('.callout').filter({ hasText: 'This has changed' }), text);
  assert.equal(await dialog.getByRole('button', { name: action, exact: true }).isDisabled(), true);
}

/** Returns the text of a CodeMirror editor whose lines are all in view. */
export async function editorText(editor: Locator): Promise<string> {
  await editor.waitFor();
  return (await editor.locator('.cm-line').allTextContents()).join('\n');
}

/**
 * Replaces the text of a CodeMirror editor. `fill` would type over several lines, and Chromium then tries to add a
 * `style` attribute. The Content-Security-Policy blocks that without harm, but the page reports an error.
 */
export async function replaceText(editor: Locator, text: string): Promise<void> {
  await editor.press('ControlOrMeta+a');
  await editor.press('Backspace');
  await editor.page().keyboard.insertText(text);
}

/** Returns the visible elements that have the theme's color for problems. */
export async function findRed(page: Page): Promise<string[]> {
  return page.evaluate(`(() => {
    const probe = document.body.appendChild(document.createElement('i'));
    const reds = ['--bad', '--bad-fill'].map((token) => {
      probe.style.color = 'var(' + token + ')';
      return getComputedStyle(probe).color;
    });
    probe.remove();
    const isRed = ({ backgroundColor, color }) => reds.includes(color) || reds.includes(backgroundColor);
    return [...document.body.querySelectorAll('*')]
      .filter((element) => element.checkVisibility() && isRed(getComputedStyle(element)))
      .map((element) => element.parentElement.outerHTML.slice(0, 300));
  })()`);
}

/** Submits the sign-in form. */
export async function submitToken(page: Page, token: string): Promise<void> {
  await page.getByLabel('Access token').fill(token);
  await page.getByRole('button', { name: 'Sign in', exact: true }).click();
}

export const desktop = { width: 1_280, height: 800 } as const;
export const phone = { width: 390, height: 844 } as const;

/** Like `saveScreenshot`, for the whole page in both themes, on a desktop and on a phone. */
export async function saveEveryLook(page: Page, name: string): Promise<void> {
  if (!process.env['CONCLAVE_TEST_SCREENSHOTS']) return;
  await page.bringToFront();
  for (const [device, size] of Object.entries({ phone, desktop })) {
    await page.setViewportSize(size);
    for (const colorScheme of ['dark', 'light'] as const) {
      await page.emulateMedia({ colorScheme, reducedMotion: 'reduce' });
      await saveScreenshot(page, `${name}-${device}-${colorScheme}`, true);
    }
  }
}

/** Checks that the page is accessible and fits, on a desktop in light mode and on a phone in dark mode. */
export async function checkAppearance(page: Page, name: string): Promise<void> {
  await page.emulateMedia({ reducedMotion: 'reduce' });
  await page.getByText('Loading…').first().waitFor({ state: 'detached' });
  if (await page.evaluate('typeof axe === "undefined"')) await page.evaluate(axe.source);
  await saveScreenshot(page, name);
  assert.deepEqual(await violations(page, {}), [], name);
  try {
    await page.setViewportSize(phone);
    await page.emulateMedia({ colorScheme: 'dark' });
    await saveScreenshot(page, `${name}-phone`);
    assert.deepEqual(await violations(page, { runOnly: ['color-contrast'] }), [], `${name}, dark, on a phone`);
    const overflow = await page.evaluate('document.documentElement.scrollWidth - innerWidth');
    assert.equal(overflow, 0, `${name} is wider than a phone`);
  } finally {
    await page.setViewportSize(desktop);
    await page.emulateMedia({ colorScheme: 'light' });
  }
}

async function violations(page: Page, rules: axe.RunOptions): Promise<string[]> {
  // Collect details only for violations. Collecting them for passed checks too is slow.
  const options: axe.RunOptions = { ...rules, resultTypes: ['violations'], elementRef: true };
  return page.evaluate(async (given) => {
    const { violations: found } = await (globalThis as unknown as { axe: typeof axe }).axe.run(given);
    return found.flatMap(({ id, nodes }) =>
      nodes
        // axe takes the three boxes of a `RowName` for separate words, although they have no gap.
        .filter(({ element }) => id !== 'label-content-name-mismatch' || !element?.querySelector('.row-name'))
        .map(({ html }) => `${id}: ${html.slice(0, 120)}`),
    );
  }, options);
}
