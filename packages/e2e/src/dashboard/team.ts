// The setup that the docs recommend: a secured cluster, a namespace with its roles, and people who are not admins.
import { join } from 'node:path';
import { createNamespace } from '@conclave/admin-tasks';
import type { Client } from '@conclave/client';
import { createToken } from '@conclave/client/admin';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import type { BrowserContext, Locator, Page } from 'playwright-core';
import { buildDashboard, desktop, submitToken } from './harness.ts';

export const waitTimeoutMs = 60_000;

export interface Person {
  readonly page: Page;
  readonly token: string;
  /** Works in the namespace `shop/`. */
  readonly client: Client;
}

export interface Team extends AsyncDisposable {
  readonly cluster: SecureCluster;
  /** The admin in the namespace `shop/`, who sets policies. */
  readonly owner: Client;
  /** Has the role `shop-app`. */
  readonly app: Client;
  /** The uncaught errors of each tab, and the responses that name a missing permission. */
  readonly problems: readonly (readonly string[])[];
  /** Opens a tab at `route`, such as `config`, and signs in. */
  readonly openTab: (token: string, route: string) => Promise<Page>;
  readonly join: (name: string, roles: readonly string[], route: string) => Promise<Person>;
}

export async function startTeam(): Promise<Team> {
  const cluster = await SecureCluster.start({ member: { dashboard: await buildDashboard() } });
  let browser: BrowserContext | undefined;
  const close = async (): Promise<void> => {
    await browser?.close();
    await cluster[Symbol.asyncDispose]();
  };
  const problems: string[][] = [];
  const openTab: Team['openTab'] = async (token, route) => {
    browser ??= await openBrowser(join(cluster.directory.path, 'profile'), ['--ignore-certificate-errors']);
    const page = await browser.newPage();
    page.setDefaultTimeout(waitTimeoutMs);
    await page.setViewportSize(desktop);
    const errors = await collectPageErrors(page);
    problems.push(errors);
    page.on('websocket', (socket) =>
      socket.on('framereceived', ({ payload }) => {
        if (payload.includes('permission')) errors.push(payload.toString());
      }),
    );
    await page.goto(`https://127.0.0.1:${cluster.member(1).clientPort}/#/${route}`);
    await submitToken(page, token);
    await page.getByLabel('Access token').waitFor({ state: 'detached' });
    await page
      .getByRole('heading', { level: 1, name: /Overview|Config/, includeHidden: true })
      .waitFor({ state: 'attached' });
    return page;
  };
  const enroll = async (name: string, roles: readonly string[]): Promise<Omit<Person, 'page'>> => {
    const { token } = await createToken(cluster.admin, name, { roles });
    return { token, client: (await cluster.connect(token)).namespace('shop/') };
  };
  try {
    await createNamespace(cluster.admin, 'shop/');
    return {
      cluster,
      owner: cluster.admin.namespace('shop/'),
      app: (await enroll('shop', ['shop-app'])).client,
      problems,
      openTab,
      async join(name, roles, route) {
        const person = await enroll(name, roles);
        return { ...person, page: await openTab(person.token, route) };
      },
      [Symbol.asyncDispose]: close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}

export function button(where: Page | Locator, name: string | RegExp): Locator {
  return where.getByRole('button', { name, exact: typeof name === 'string' });
}

/** Submits the open dialog, and waits until it has closed. */
export async function confirm(page: Page, action: string): Promise<void> {
  await button(page.getByRole('dialog'), action).click();
  await page.getByRole('dialog').waitFor({ state: 'detached' });
}
