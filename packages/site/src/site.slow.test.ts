// Builds the site once, serves it as GitHub Pages would, and reads it in Chromium.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { appendFileSync, cpSync, existsSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { basename, extname, join } from 'node:path';
import { test } from 'node:test';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { Child } from '@conclave/harness/processes/child';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { root } from '@conclave/tooling/workspace';

const base = '/conclave/';
/** The build runs at a low priority, so beside other tests it takes several times as long as alone. */
const buildTimeoutMs = 1_200_000;
const desktop = { width: 1_280, height: 800 };
const phone = { width: 390, height: 844 };
const vueLookalike = 'A Promise<T> of {{ name }} or {{{ for { id }';
/** Searches of a reader in a hurry, and the page that answers each. */
const firstResults = {
  corrupt: 'operations/runbooks/data-lost',
  'environment variables': 'guides/environment-variables',
  targetingKey: 'guides/flags',
  'disk full': 'operations/runbooks/disk-low',
  'restore backup': 'operations/disaster',
  'lost admin token': 'operations/security',
  'add a member': 'operations/upgrading',
  'stuck lock': 'operations/runbooks/locks',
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
    else
      response
        .setHeader('content-type', contentTypes[extname(file)] ?? 'application/octet-stream')
        .end(readFileSync(file));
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
  const story = page.getByRole('region', { name: 'Story' });
  const openFromSidebar = async (group: string, name: string) => {
    const link = page.locator('.VPSidebar').getByRole('link', { name, exact: true });
    if (await link.isHidden()) await page.locator('.VPSidebar h2').getByText(group, { exact: true }).click();
    await link.click();
  };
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

  await t.test('shows what Conclave is, the tested example and the playground on its first screen', async () => {
    const example = page.locator('.example pre');
    const firstButton = story.getByRole('button', { name: 'Pause Alice' });
    for (const [viewport, playground] of [
      [phone, firstButton],
      [desktop, page.locator('#playground-root')],
    ] as const) {
      await page.setViewportSize(viewport);
      await open('');
      await firstButton.waitFor();
      for (const part of [page.getByRole('heading', { name: 'Distributed locks' }), example, playground]) {
        const box = await part.boundingBox();
        assert.ok(box !== null && box.y + box.height <= viewport.height, `${String(part)} is below the first screen`);
      }
    }
    assert.equal(`${await example.textContent()}\n`, readFileSync(join(root, 'docs/examples/ten-lines.ts'), 'utf8'));
    assert.ok(await example.evaluate((pre) => pre.scrollWidth === pre.clientWidth), 'the example is too wide');
  });

  await t.test('reaches the rejected late write in two clicks, and says when there is no majority', async () => {
    for (const name of ['Pause Alice', 'Resume Alice']) await story.getByRole('button', { name }).click();
    await story.getByText('The late write was rejected').waitFor();
    for (const name of ['Kill member 2', 'Kill member 3']) await page.getByRole('button', { name }).click();
    await story.getByText('There is no majority').waitFor();
  });

  await t.test('keeps the place of the playground while that loads, and says if it fails to', async () => {
    const place = page.locator('.playground');
    const loaded = await place.boundingBox();
    await using withoutPlayground = await browser.newPage();
    await withoutPlayground.setViewportSize(desktop);
    await withoutPlayground.route('**/assets/chunks/src.*.js', (route) => route.abort());
    await withoutPlayground.goto(site);
    await withoutPlayground.getByText('The playground did not load').waitFor();
    assert.deepEqual(await withoutPlayground.locator('.playground').boundingBox(), loaded);
  });

  await t.test('leads through the sidebar to Kubernetes, stability and the files that a deployment needs', async () => {
    await open('docs/');
    await openFromSidebar('Reference', 'Stability');
    await heading('Stability');
    await openFromSidebar('Reference', 'Security policy');
    await page.waitForURL('**/SECURITY');
    await openFromSidebar('Deploy', 'Run on Kubernetes');
    await heading('Run on Kubernetes');
    for (const [from, name, file] of [
      ['Deployment files', 'values.yaml', 'deploy/helm/conclave/values.yaml'],
      ['Deployment files', 'compose.yaml', 'deploy/docker/compose.yaml'],
      ['Deploy to production', 'the unit', 'packages/cli/systemd/conclave.service'],
    ] as const) {
      await openFromSidebar('Deploy', from);
      await page.getByRole('link', { name }).first().click();
      await heading(basename(file));
      const [download] = await Promise.all([
        page.waitForEvent('download'),
        page.getByRole('link', { name: 'Download' }).click(),
      ]);
      assert.equal(download.suggestedFilename(), basename(file));
      assert.equal(readFileSync(await download.path(), 'utf8'), readFileSync(join(root, file), 'utf8'));
    }
  });

  await t.test('leads through the sidebar to a guide and its example, without Mermaid', async () => {
    await open('');
    await page.getByRole('link', { name: 'Get started', exact: true }).click();
    await openFromSidebar('Locks and leaders', 'Locks');
    await page.getByText(vueLookalike).waitFor();
    await openFromSidebar('Locks and leaders', 'Fencing');
    await page.locator('main a[href$="fencing/sqlite-ts"]').first().click();
    await heading('sqlite.ts');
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
    await page.getByRole('link', { name: 'See their Raft logs' }).click();
    await page.getByRole('table').waitFor();
    const element = await page.locator('#playground-root').elementHandle();
    await page.getByRole('link', { name: 'Documentation', exact: true }).click();
    await heading('Documentation');
    assert.equal(await element?.innerHTML(), '');
  });

  await t.test('fits a phone', async () => {
    await page.setViewportSize({ width: 360, height: 740 });
    for (const [path, content] of [
      ['', '#playground-root button'],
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
