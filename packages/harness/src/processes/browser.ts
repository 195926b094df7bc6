// Launches the system's Chromium for browser tests.
import { type BrowserContext, chromium, type Page } from 'playwright-core';
import { programPath } from './requires.ts';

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
  return chromium.launchPersistentContext(profile, {
    executablePath,
    args: [...flags, `--disable-features=${disabledFeatures.join()}`, ...extraFlags],
    timeout: startTimeoutMs,
  });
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
