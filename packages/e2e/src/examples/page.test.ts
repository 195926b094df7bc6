// A browser as a client: Debian's Chromium against a real cluster.
import assert from 'node:assert/strict';
import { test } from 'node:test';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { Page } from 'playwright-core';
import { program, waitForOutput } from './program.ts';

const timeoutMs = 20_000;

test('a page mirrors and edits keys, and misses no change when it is frozen or loses its member', {
  skip: requires('chromium'),
}, async () => {
  await using server = program('page/serve.ts', ['0']);
  const pageUrl = await waitForOutput(server, /the page is at (\S+)/);
  await using cluster = await ProcessCluster.start({ allowOrigin: pageUrl });
  await using client = await cluster.connect();
  await client.put('flags/dark', 'off');
  await client.put('other', 'unseen');

  using profile = temporaryDirectory();
  await using browser = await openBrowser(profile.path);
  const page = await browser.newPage();
  const pageErrors = await collectPageErrors(page);
  let socketUrl = '';
  page.on('websocket', (socket) => socket.on('framereceived', () => (socketUrl = socket.url())));
  /** Returns the member that the page last heard from. A later socket may be a parallel attempt that never opened. */
  const member = (): number => cluster.ids.find((id) => socketUrl.startsWith(cluster.endpoint(id))) ?? 0;
  // Pass a single endpoint, so the page has to discover the others.
  const [first = ''] = cluster.endpoints;
  await page.goto(`${pageUrl}/?${new URLSearchParams({ endpoints: first, prefix: 'flags/' }).toString()}`);
  await waitForText(page, 'keys', 'flags/dark off');
  await waitForText(page, 'state', 'ready');
  await waitForText(page, 'changes', '');

  /** Expected list of changes, newest first. */
  const changes: string[] = [];
  const put = async (key: string, value: string): Promise<void> => {
    const { revision } = await client.put(key, value);
    changes.unshift(`${revision}: ${key} = ${value} (test)`);
  };
  const edit = async (value: string): Promise<void> => {
    await page.locator('#key').fill('flags/page');
    await page.locator('#value').fill(value);
    await page.locator('#edit button').click();
    const entry = await waitFor(
      async () => {
        const found = await client.get('flags/page');
        return found?.text() === value && found;
      },
      timeoutMs,
      () => `the page has not saved ${value}`,
    );
    changes.unshift(`${entry.modRevision}: flags/page = ${value} (a page)`);
  };

  await put('flags/dark', 'on');
  await put('flags/new', '<img src=x onerror=alert(1)>');
  await waitForText(page, 'keys', 'flags/dark on flags/new <img src=x onerror=alert(1)>');
  assert.equal(await page.locator('#keys img, #changes img').count(), 0, 'a value is text');
  const { revision } = await client.delete('flags/new');
  changes.unshift(`${revision}: flags/new deleted (test)`);
  await edit('1');
  await waitForText(page, 'keys', 'flags/dark on flags/page 1');
  await waitForText(page, 'changes', changes.join(' '));
  assert.equal(pageErrors.join('\n'), '');

  // The debugger freezes the page, because Playwright keeps it visible, and Chromium freezes only hidden pages.
  const developer = await browser.newCDPSession(page);
  await developer.send('Debugger.enable');
  await developer.send('Debugger.pause');
  const before = changes.join(' ');
  for (let i = 1; i <= 20; i++) await put('flags/dark', `while it is frozen ${i}`);
  const { result } = await developer.send('Runtime.evaluate', {
    expression: "document.querySelector('#changes').innerText",
  });
  assert.equal(String(result.value).replaceAll(/\s+/g, ' ').trim(), before, 'it is not frozen');
  await developer.send('Debugger.disable');
  await waitForText(page, 'changes', changes.join(' '));
  await edit('2');

  const lost = member();
  await cluster.kill(lost);
  for (let i = 1; i <= 5; i++) await put('flags/dark', `without its member ${i}`);
  await edit('3');
  await waitForText(page, 'changes', changes.join(' '));
  await waitForText(page, 'keys', 'flags/dark without its member 5 flags/page 3');
  await waitForText(page, 'state', 'ready');
  assert.notEqual(member(), lost);
  // Freezing the page and killing its member both close a WebSocket. No other error is expected.
  const others = pageErrors.filter((text) => !/^WebSocket connection to '\S+' failed/.test(text));
  assert.deepEqual(others, []);
});

test('a page from a foreign origin is rejected, and the close reason says why', {
  skip: requires('chromium'),
}, async () => {
  await using server = program('page/serve.ts', ['0']);
  const pageUrl = await waitForOutput(server, /the page is at (\S+)/);
  await using cluster = await ProcessCluster.start({ members: 1 });
  using profile = temporaryDirectory();
  const context = await openBrowser(profile.path);
  try {
    const page = await context.newPage();
    const refused = page
      .waitForEvent('websocket', { timeout: timeoutMs })
      .then(async (socket) => socket.waitForEvent('close'));
    await page.goto(`${pageUrl}/?endpoints=${cluster.endpoints.join(',')}`);
    await refused;
    const reason = await page.evaluate<string>(`new Promise((resolve) => {
      const socket = new WebSocket('${cluster.endpoint(1)}', 'conclave.v1');
      socket.onclose = ({ code, reason }) => resolve(code + ' ' + reason);
    })`);
    assert.equal(reason, `1008 Origin "${pageUrl}" is not allowed. Allow it with --allow-origin`);
    await page.locator('#state', { hasText: `Origin "${pageUrl}" is not allowed` }).waitFor({ timeout: timeoutMs });
  } finally {
    await context.close();
  }
});

async function waitForText(page: Page, id: string, expected: string): Promise<void> {
  let text = '';
  await waitFor(
    async () => {
      text = await textOf(page, id);
      return text === expected;
    },
    timeoutMs,
    () => `#${id} does not show ${expected}, but ${text}`,
  );
}

/** Returns the text of an element with whitespace collapsed. Also works on a frozen page. */
async function textOf(page: Page, id: string): Promise<string> {
  const text = await page.evaluate<string>(`document.getElementById('${id}').innerText`);
  return text.replaceAll(/\s+/g, ' ').trim();
}
