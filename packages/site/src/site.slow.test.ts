// Builds the site once, serves it as GitHub Pages would, and reads it in Chromium.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { extname, join } from 'node:path';
import { test } from 'node:test';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { Child } from '@conclave/harness/processes/child';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';

const base = '/conclave/';
const buildTimeoutMs = 280_000;
const vueLookalike = 'A Promise<T> of {{ name }} or {{{ for { id }';
/** Searches of a reader in a hurry, and the page that answers each. */
const firstResults = {
  corrupt: 'operations/runbooks/data-lost',
  'environment variables': 'reference/environment',
  Unleash: 'guides/flags',
  'disk full': 'operations/runbooks/disk-low',
  'restore backup': 'operations/disaster',
  'lost admin token': 'operations/security',
  'add a member': 'operations/upgrading',
  'stuck lock': 'guides/locks',
};
const contentTypes: Record<string, string> = {
  '.html': 'text/html',
  '.js': 'text/javascript',
  '.css': 'text/css',
  '.svg': 'image/svg+xml',
};

test('a dead link or anchor fails the build', async () => {
  const { code, output } = await build('[file](missing.md), [heading](fencing.md#missing)', '/nowhere');
  assert.equal(code, 1);
  assert.match(output, /dead link in docs\/guides\/locks\.md: missing\.md: no such file/);
  assert.match(output, /dead link in docs\/guides\/locks\.md: fencing\.md#missing: no such heading/);
});

test('the site', { skip: requires('chromium') }, async (t) => {
  using dist = temporaryDirectory();
  const { code, output } = await build(vueLookalike, dist.path);
  assert.equal(code, 0, output);

  const server = createServer((request, response) => {
    const file = fileAt(dist.path, new URL(request.url ?? '', 'http://site').pathname);
    if (file === undefined) response.writeHead(404).end();
    else response.setHeader('content-type', contentTypes[extname(file)] ?? 'text/plain').end(readFileSync(file));
  }).listen(0, '127.0.0.1');
  t.after(() => server.close());
  await once(server, 'listening');
  const site = `http://127.0.0.1:${(server.address() as AddressInfo).port}${base}`;

  using profile = temporaryDirectory();
  await using browser = await openBrowser(profile.path);
  const page = await browser.newPage();
  const errors = await collectPageErrors(page);
  const requests: string[] = [];
  page.on('request', (request) => requests.push(request.url()));
  const heading = (name: string) => page.getByRole('heading', { name, level: 1 }).waitFor();
  const sidebarLink = (name: string) => page.locator('.VPSidebar').getByRole('link', { name, exact: true });
  const open = async (path: string) => {
    await page.goto(site + path);
    await page.locator('#app:has(.VPSwitchAppearance[title^=Switch])').waitFor();
  };

  await t.test('has a file and a heading for every link in its HTML', () => {
    const pages = readdirSync(dist.path, { recursive: true, encoding: 'utf8' }).filter((name) =>
      name.endsWith('.html'),
    );
    const links = pages.flatMap((name) =>
      Array.from(
        readFileSync(join(dist.path, name), 'utf8').matchAll(/<(?:a|img) [^>]*?(?:href|src)="([^"]+)"/g),
        ([, href = '']) => new URL(href, site + name).href,
      ),
    );
    const dead = [...new Set(links)].filter((link) => {
      const { origin, pathname, hash } = new URL(link);
      if (!site.startsWith(origin)) return false;
      const file = fileAt(dist.path, pathname);
      return file === undefined || (hash !== '' && !readFileSync(file, 'utf8').includes(`id="${hash.slice(1)}"`));
    });
    assert.ok(links.length > pages.length, 'found too few links');
    assert.deepEqual(dead, []);
  });

  await t.test('leads through the sidebar to a guide and its example, without Mermaid', async () => {
    await open('');
    await page.getByRole('link', { name: 'Get started', exact: true }).click();
    await sidebarLink('Locks').click();
    await page.getByText(vueLookalike).waitFor();
    await sidebarLink('Fencing').click();
    await page.locator('main a[href$="fencing/postgres-ts"]').first().click();
    await heading('postgres.ts');
    assert.doesNotMatch(requests.join(), /mermaid/);
  });

  await t.test('lists the right page first in a search, and no page for contributors', async () => {
    await page.getByRole('button', { name: 'Search' }).click();
    const results = page.locator('.VPLocalSearchBox .results');
    for (const [query, path] of Object.entries(firstResults)) {
      await page.getByRole('searchbox').fill('');
      await results.locator('.result').first().waitFor({ state: 'detached' });
      await page.getByRole('searchbox').fill(query);
      const href = await results.locator('.result').first().getAttribute('href');
      assert.equal(href?.split('#')[0], `${base}docs/${path}`, query);
      const forContributors = results.locator('.result:is([href*="/internals/"], [href*="/decisions/"])');
      assert.equal(await forContributors.count(), 0, query);
    }
  });

  await t.test('draws a diagram, and again in the dark theme', async () => {
    await open('docs/internals/architecture');
    const diagram = page.locator('.diagram svg', { hasText: 'state-machine' });
    const lightId = await diagram.getAttribute('id');
    await page.getByRole('switch').click();
    await diagram.and(page.locator(`:not([id="${lightId}"])`)).waitFor();
  });

  await t.test('mounts the playground on its page, and unmounts it on leaving', async () => {
    await open('');
    await page.getByRole('link', { name: 'Open the playground' }).click();
    await page.locator('#playground-root button').first().waitFor();
    const element = await page.locator('#playground-root').elementHandle();
    await page.getByRole('link', { name: 'Documentation', exact: true }).click();
    await heading('Documentation');
    assert.equal(await element?.innerHTML(), '');
  });

  await t.test('fits a phone', async () => {
    await page.setViewportSize({ width: 360, height: 740 });
    for (const [path, content] of [
      ['', '.VPHero'],
      ['docs/internals/architecture', '.diagram svg'],
      ['docs/reference/server-configuration', 'table'],
      ['playground', '#playground-root button'],
    ] as const) {
      await open(path);
      await page.locator(content).first().waitFor();
      assert.equal(await page.evaluate('document.documentElement.scrollWidth'), 360, `/${path} overflows`);
    }
  });

  await t.test('logs no error, and requests nothing from another host', () => {
    assert.deepEqual(errors, []);
    assert.deepEqual(
      requests.filter((url) => !url.startsWith(site)),
      [],
    );
  });
});

/** Runs `npm run docs:build` in a copy of the repository whose guide to locks ends with `paragraph`. */
async function build(paragraph: string, outDir: string): Promise<{ code: number | null; output: string }> {
  using copy = temporaryDirectory();
  for (const name of readdirSync(root)) {
    if (name === 'docs') cpSync(join(root, name), join(copy.path, name), { recursive: true });
    else symlinkSync(join(root, name), join(copy.path, name));
  }
  appendFileSync(join(copy.path, 'docs/guides/locks.md'), `\n${paragraph}\n`);
  await using npm = new Child(['run', 'docs:build', '--', '--outDir', outDir], {
    program: 'npm',
    cwd: copy.path,
    // The install may need the certificates, which `Child` removes by default.
    env: { ...process.env, CONCLAVE_SITE_BASE: base, GITHUB_REPOSITORY: undefined },
  });
  const { code } = await npm.waitForExit(buildTimeoutMs);
  return { code, output: npm.lines.map(({ text }) => text).join('\n') };
}

/** Returns the file that GitHub Pages would serve for a URL's path. */
function fileAt(dist: string, pathname: string): string | undefined {
  if (!pathname.startsWith(base)) return undefined;
  const path = join(dist, pathname.slice(base.length));
  return [path, `${path}.html`, join(path, 'index.html')].find((file) => existsSync(file) && statSync(file).isFile());
}
