// Launches the system's Chromium for browser tests.
import { type BrowserContext, chromium, type Page } from 'playwright-core';
import { Child } from './child.ts';
import { programPath } from './requires.ts';
import { startThirdParty } from './third-party.ts';

const startTimeoutMs = 60_000;

const disabledFeatures = [
  // Chromium would spend CPU time on processes that no test needs, such as one for its address bar.
  'InitialWebUI',
  'PreloadTopChromeWebUI',
  'SpareRendererForSitePerProcess',
  'WebUIOmniboxAimPopup',
  'WebUIOmniboxPopup',
  // This list replaces the one of Playwright, so it repeats those entries.
  'AimEnabled',
  'AvoidCorsURLLoaderRestartOnRedirect',
  'AvoidUnnecessaryBeforeUnloadCheckSync',
  'DestroyProfileOnBrowserClose',
  'HttpsFirstBalancedModeAutoEnable',
  'HttpsUpgrades',
  'LensOverlay',
  'MediaRouter',
  'NetworkTimeServiceQuerying',
  'OptimizationHints',
  'PaintHolding',
  'PreconnectToSearch',
  'ThirdPartyStoragePartitioning',
];

const flags = [
  '--headless',
  '--no-sandbox',
  '--disable-gpu',
  '--disable-quic',
  '--no-first-run',
  '--disable-background-networking',
  '--disable-component-update',
  '--disable-sync',
];

/** Opens a browser that keeps its profile in the directory `profile`. */
export async function openBrowser(profile: string, extraFlags: readonly string[] = []): Promise<BrowserContext> {
  const executablePath = programPath('chromium') as string;
  const launching = chromium.launchPersistentContext(profile, {
    executablePath,
    args: [...flags, `--disable-features=${disabledFeatures.join()}`, ...extraFlags],
    timeout: startTimeoutMs,
  });
  return startThirdParty('chromium', launching);
}

/**
 * Opens a browser whose pages can be frozen. Playwright keeps the pages of a browser that it launches visible, and
 * Chromium silently ignores `Page.setWebLifecycleState` for a visible page. So this attaches over CDP instead.
 */
export async function openFreezableBrowser(profile: string): Promise<AsyncDisposable & { context: BrowserContext }> {
  const extraFlags = ['--remote-debugging-port=0', `--user-data-dir=${profile}`, '--disable-dev-shm-usage'];
  const child = new Child([...flags, ...extraFlags], { program: programPath('chromium') as string });
  try {
    const line = await startThirdParty('chromium', child.line(/^DevTools listening on ws:/, startTimeoutMs));
    const endpoint = line.slice(line.indexOf('ws:'));
    const browser = await chromium.connectOverCDP(endpoint, { noDefaults: true, timeout: startTimeoutMs });
    const [context] = browser.contexts();
    if (context === undefined) throw new Error('the browser has no window');
    return {
      context,
      [Symbol.asyncDispose]: async () => {
        await browser.close();
        await child[Symbol.asyncDispose]();
      },
    };
  } catch (error) {
    await child[Symbol.asyncDispose]();
    throw error;
  }
}

/**
 * Returns a live list of the page's errors. It includes Content-Security-Policy violations, because a blocked `eval`
 * leaves no other trace if the page catches the error.
 */
export async function collectPageErrors(page: Page): Promise<string[]> {
  const errors: string[] = [];
  page.on('pageerror', (error) => errors.push(error.message));
  page.on('console', (message) => {
    if (message.type() === 'error') errors.push(message.text());
  });
  const listener = '({ blockedURI, violatedDirective }) => console.error(`${violatedDirective} forbids ${blockedURI}`)';
  await page.addInitScript({ content: `document.addEventListener('securitypolicyviolation', ${listener});` });
  return errors;
}
