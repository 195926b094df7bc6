// Checks the rules that all pages and dialogs share, on those that a crawl finds. The tests share one cluster, and run
// in order. If a new page or dialog appears only in some state of the cluster, add that state to seed.ts.
import assert from 'node:assert/strict';
import { after, before, test } from 'node:test';
import { type Client, connect } from '@conclave/client';
import { createToken, listLocks, listMembers, setAccessMode, whoami } from '@conclave/client/admin';
import { openBrowser } from '@conclave/harness/processes/browser';
import { ProcessCluster } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';
import type { BrowserContext } from 'playwright-core';
import { buildDashboard, checkAppearance, expectText, saveEveryLook } from '../harness.ts';
import { waitTimeoutMs } from '../team.ts';
import { type Crawl, crawl, isLasting, kindOf, parseHash } from './crawl.ts';
import { addEntrances, dismiss, type Entrance, enter, formOf, type Path, readFields, submitOf } from './forms.ts';
import type { Write } from './gate.ts';
import { expectFrozen, expectLive } from './outage.ts';
import { seed, seedMany } from './seed.ts';
import { Tab } from './tab.ts';
import { type FormCoverage, recordForms } from './unreached-forms.ts';

const skip = requires('chromium');
const options = { skip, timeout: 900_000 };
/** The longest that a form gets to show a conflict, before the test submits it again. */
const rereadMs = 2_000;

const resources: AsyncDisposable[] = [];
let cluster: ProcessCluster;
let browser: BrowserContext;
let author: Client;
let admin: Client;
let token: string;
let first: Tab;
let second: Tab;
let found: Crawl;
let coverage: FormCoverage;
/** The kinds of buttons, by name. */
const entrances = new Map<string, Entrance>();
/** Those that lead to a write. */
const writers = new Map<string, readonly Path[]>();
/** Addresses for a member that never starts. */
let unusedUrls: string[];

before(async () => {
  if (skip !== false) return;
  await buildDashboard();
  cluster = keep(await ProcessCluster.start({ proxied: 'everything' }));
  await using anonymous = await cluster.connect();
  const enroll = async (name: string): Promise<[string, Client]> => {
    const { token: credentials } = await createToken(anonymous, name, { roles: ['admin'] });
    const settings = { credentials, preferLeader: false, timeoutMs: waitTimeoutMs, onError: () => {} };
    return [credentials, keep(await connect({ endpoints: cluster.endpoints, ...settings }))];
  };
  [, author] = await enroll('abe');
  [token, admin] = await enroll('adele');
  await anonymous.close();
  await setAccessMode(admin, 'enforce');
  const urls = (await stablePorts(4)).map((port) => `ws://127.0.0.1:${port}`);
  unusedUrls = urls.slice(2);
  await seed(author, admin, urls);
  browser = keep(await openBrowser(`${cluster.directory.path}/profile`));
  [first, second] = [await openTab(''), await openTab('')];
  found = await crawl(first);
});

after(async () => {
  for (const resource of resources.toReversed()) await resource[Symbol.asyncDispose]();
});

function keep<T extends AsyncDisposable>(resource: T): T {
  resources.push(resource);
  return resource;
}

async function openTab(hash: string): Promise<Tab> {
  const tab = await Tab.open(browser, token);
  await tab.load(`${cluster.urlsOf(1)[0].replace('ws', 'http')}/${hash}`);
  return tab;
}

/** Checks all items even if one fails, so that one run shows every fault. */
async function checkEach<T>(
  items: Iterable<T>,
  describe: (item: T) => string,
  check: (item: T) => Promise<void>,
): Promise<void> {
  assert.notEqual([...items].length, 0);
  const faults: string[] = [];
  for (const item of items) await check(item).catch((error) => faults.push(`${describe(item)}: ${error}`));
  assert.equal(faults.length, 0, faults.join('\n\n'));
}

const byHash = ({ hash }: { readonly hash: string }): string => hash;
const byName = ([name]: readonly [string, unknown]): string => name;

test('the URL holds every search, tab, filter and order', options, async (context) => {
  context.diagnostic(`${found.views.length} views, ${found.choices.length} choices`);
  // Nobody uses the controls of the second tab, so it knows only the URL.
  await checkEach(found.choices, byHash, async ({ controls, hash }) => {
    const lasting = (all: typeof controls): unknown => all.filter(({ type }) => isLasting(hash, type));
    assert.deepEqual(lasting((await second.show(hash)).controls), lasting(controls));
  });
  assert.deepEqual([...first.errors, ...second.errors], []);
  assert.deepEqual(first.gate.held, [], 'a link or a control has sent a write');
});

test('no value of a parameter gives a blank or broken page', options, async () => {
  const hashes = new Map<string, string>();
  for (const { hash } of [...found.views, ...found.choices]) {
    const { page, query } = parseHash(hash);
    for (const name of query.keys()) {
      for (const value of ['', '__proto__', '-1e99 \0<(\\%\u202e/']) {
        const changed = new URLSearchParams({ ...Object.fromEntries(query), [name]: value });
        const what = `${page} ${name} ${value}`;
        hashes.getOrInsert(what, `#/${page}?${changed.toString()}`);
      }
    }
  }
  await checkEach([...hashes.values()], String, async (hash) => {
    const { parts, text } = await second.show(hash);
    assert.deepEqual(second.errors.splice(0), []);
    assert.doesNotMatch(text, /cannot be shown/);
    assert.ok(parts.includes('section.panel') || parts.includes('div.callout'), `it shows only: ${text}`);
  });
});

test('every kind of view is accessible, and fits a phone', options, async () => {
  const kinds = new Map(found.views.toReversed().map(({ hash }) => [kindOf(hash), hash]));
  await checkEach([...kinds], byName, async ([kind, hash]) => {
    await second.show(hash);
    await checkAppearance(second.page, kind);
  });
});

test('without a quorum or a connection, every panel is dated, stopped and off', options, async (context) => {
  const tabs: Tab[] = [];
  context.after(async () => Promise.all(tabs.map(async ({ page }) => page.close())));
  for (const { hash } of found.views) tabs.push(await openTab(hash));
  const saveAll = async (state: string): Promise<void> => {
    for (const [index, { page }] of tabs.entries())
      await saveEveryLook(page, `walk/${state}/${kindOf(new URL(page.url()).hash)}-${index}`);
  };
  await expectLive(tabs);
  await saveAll('healthy');

  await cluster.kill(2, 3);
  try {
    await expectFrozen(tabs, 'No leader');
    await saveAll('no-quorum');
  } finally {
    for (const id of [2, 3]) cluster.run(id);
  }
  await expectLive(tabs);

  // The connections stay open, but go silent.
  for (const proxy of cluster.clientProxies.values()) proxy.cut();
  try {
    await expectFrozen(tabs, 'Disconnected');
  } finally {
    for (const proxy of cluster.clientProxies.values()) proxy.heal();
  }
  await expectLive([...tabs, first, second]);
  // The browser logs each failed connection, and the SDK an outage that lasts.
  const errors = tabs
    .flatMap((tab) => tab.errors)
    .filter((text) => !/^(?:WebSocket connection to|conclave: reconnecting)/.test(text));
  assert.deepEqual(errors, []);
});

/** Goes to the write behind a kind of button. Each kind gets a name of its own for what it creates. */
async function reach(
  tab: Tab,
  kind: string,
  paths: readonly Path[],
  person: 0 | 1,
): Promise<[Path, Write | undefined]> {
  return enter(tab, paths, { name: `new-${[...entrances.keys()].indexOf(kind)}`, urls: unusedUrls, person });
}

/** Returns the state of the keys, access rules, members and locks. */
async function readState(): Promise<unknown> {
  const { revision } = await admin.txn({ then: [] });
  const state: unknown[] = [revision, (await whoami(admin)).rulesIndex, await listMembers(admin)];
  for await (const lock of listLocks(admin)) state.push(lock);
  return state;
}

test('every write starts at an action, and Cancel withdraws it even after it was sent', options, async (context) => {
  await using tab = await Tab.open(browser, token);
  const stopRecording = await recordForms(tab.page);
  await using _coverage = { [Symbol.asyncDispose]: async () => void (coverage = await stopRecording()) };
  await tab.load(second.page.url());
  for (const view of found.visited) addEntrances(entrances, view);
  await checkEach(entrances, byName, async ([kind, { isAction, paths }]) => {
    await using _form = closing(tab);
    const state = await readState();
    const [path, write] = await reach(tab, kind, paths, 0);
    if (write === undefined) {
      // A row that expands or a dialog that asks for a name leads to more buttons. This loop gets to those too.
      const [view, known] = [await tab.settle(), entrances.size];
      addEntrances(entrances, view, view.hash === path.hash ? path.labels : []);
      return assert.ok(!isAction || entrances.size > known, 'this action leads to no write');
    }
    assert.ok(isAction, 'a button that leads to a write must be an ActionButton');
    writers.set(kind, paths);
    const form = formOf(tab);
    if (writers.size % 2 === 0 && (await tab.page.getByRole('dialog').count()) > 0)
      await tab.page.keyboard.press('Escape');
    else await form.getByRole('button', { name: 'Cancel' }).click();
    // A transfer of leadership is not in the log, so nothing can withdraw it or tell what became of it.
    if (write.type === 'transferLeadership') return await expectText(form, 'may or may not have taken effect');
    await expectText(form, 'The outcome is unknown');
    await tab.gate.deliver(await nextWrite(tab));
    tab.gate.applied = 0;
    await tab.gate.deliver(write);
    await expectText(form, 'Nothing was changed');
    assert.equal(tab.gate.applied, 0, 'the write took effect after its withdrawal');
    assert.deepEqual(await readState(), state);
  });
  context.diagnostic(`${writers.size} forms`);
});

test('the walk has reached every form in the bundle', options, () => {
  assert.ok(coverage.total > 10, `the bundle seems to have only ${coverage.total} forms`);
  assert.deepEqual(coverage.unreached, []);
});

function closing(...tabs: readonly Tab[]): AsyncDisposable {
  return {
    async [Symbol.asyncDispose](): Promise<void> {
      for (const tab of tabs) await dismiss(tab);
    },
  };
}

async function nextWrite({ gate }: Tab): Promise<Write> {
  return waitFor(
    () => gate.held?.[1],
    waitTimeoutMs,
    () => 'the write was not withdrawn',
  );
}

test('a dialog says so if its write arrives before the withdrawal', options, async () => {
  await admin.put('doomed', '');
  const [, write] = await reach(first, '', [{ hash: '#/keys?key=doomed', labels: ['Delete'] }], 0);
  assert.ok(write, 'it sent no write');
  await formOf(first).getByRole('button', { name: 'Cancel' }).click();
  const withdrawal = await nextWrite(first);
  first.gate.held = null;
  for (const message of [write, withdrawal]) await first.gate.deliver(message);
  await expectText(formOf(first), 'took effect');
  assert.equal(await admin.get('doomed'), null);
  await dismiss(first);
});

test('a notice takes over the outcome if a second Escape closes the dialog at once', options, async () => {
  await admin.put('spared', '');
  await reach(first, '', [{ hash: '#/keys?key=spared', labels: ['Delete'] }], 0);
  await first.page.getByRole('dialog').evaluate((dialog) => {
    for (const type of ['cancel', 'close']) (dialog as unknown as EventTarget).dispatchEvent(new Event(type));
  });
  const notices = first.page.locator('.notices');
  await expectText(notices, 'The outcome is unknown');
  await first.gate.deliver(await nextWrite(first));
  await expectText(notices, 'Nothing was changed');
  await notices.getByRole('button', { name: 'Dismiss' }).click();
});

test('no form overwrites what somebody else has just changed, and each keeps what was typed', options, async () => {
  // Forms that remove an item come last, so that the others still find it.
  const rankOf = ([kind]: readonly [string, unknown]): number =>
    ['Revoke', 'Remove', 'Delete'].indexOf(kind.slice(0, 6));
  await checkEach(
    [...writers].toSorted((a, b) => rankOf(a) - rankOf(b)),
    byName,
    async ([kind, paths]) => {
      await using _forms = closing(first, second);
      const write = await overtake(kind, paths);
      const typed = await readFields(first);
      await first.page.bringToFront();
      await first.gate.deliver(write);
      // Both asked for the same leader, so the second transfer changes nothing.
      if (write.type === 'transferLeadership') return;
      const expectRefusal = async (): Promise<void> => {
        await waitForResult(first);
        assert.equal(first.gate.applied, 0, 'it wrote');
        assert.equal(await formOf(first).count(), 1, 'it closed');
        assert.notEqual(await formOf(first).locator('.callout:is(.bad, :has(button))').count(), 0, 'it gave no reason');
        // A list of lines may have gained those that the other person added.
        const fields = (await readFields(first)).map((text, index) => text.slice(0, typed[index]?.length));
        assert.deepEqual(fields, typed);
      };
      await expectRefusal();
      // Once the tab has read the other change, it must not take that for what the person saw.
      await submitOf(first)
        .and(first.page.locator(':disabled'))
        .waitFor({ timeout: rereadMs })
        .catch(() => {});
      await submitOf(first).evaluate((button) => (button as unknown as { click(): void }).click());
      await expectRefusal();
    },
  );
});

/** Submits the same form in both tabs, and lets the second one make its change. Returns the first one's held write. */
async function overtake(kind: string, paths: readonly Path[]): Promise<Write> {
  const [path, write] = await reach(first, kind, paths, 0);
  const [, other] = await reach(second, kind, [path], 1);
  assert.ok(write && other, 'it sent no write');
  for (const { gate } of [first, second]) [gate.held, gate.applied] = [null, 0];
  await second.gate.deliver(other);
  await waitForResult(second);
  await expectTruth(second);
  if (second.gate.applied > 0) return write;
  // An earlier change rules this one out for this item.
  await closing(first, second)[Symbol.asyncDispose]();
  return overtake(kind, paths.slice(paths.indexOf(path) + 1));
}

/** Compares what a form says in the end with what the cluster has done. */
async function expectTruth(tab: Tab): Promise<void> {
  let text = '';
  const hasEnded = async (): Promise<boolean> => {
    text = (await formOf(tab).allInnerTexts()).join();
    return !text.includes('Working…');
  };
  await waitFor(hasEnded, waitTimeoutMs, () => `the form is still busy: ${text}`);
  const claimsEffect = text === '' || /was accepted/.test(text);
  assert.equal(claimsEffect, tab.gate.applied > 0, `after ${tab.gate.applied} writes, the form says: ${text}`);
  assert.doesNotMatch(text, claimsEffect ? /Nothing was/ : /`conclave |conclave\/(?:policy|release)\//);
}

async function waitForResult(tab: Tab): Promise<void> {
  await tab.settle();
  const isOver = async (): Promise<boolean> =>
    tab.gate.applied > 0 || !(await formOf(tab).getByText('Working…').isVisible());
  await waitFor(isOver, waitTimeoutMs, () => 'the form is still busy');
}

test('with 1,000 namespaces, an idle tab makes fewer than 10 requests per second', options, async (context) => {
  await seedMany(author, admin);
  const pages = new Set(found.views.map(({ hash }) => `#/${parseHash(hash).page}`));
  await Promise.all([first, second].map(async (tab) => tab.page.close()));
  const tabs: Tab[] = [];
  for (const hash of pages) tabs.push(await openTab(hash));
  const measure = async ({ gate, page }: Tab): Promise<void> => {
    let rate = 0;
    const isQuiet = async (): Promise<boolean> => {
      const startedMs = await page.evaluate<number>('performance.now()');
      const sentBefore = gate.sent;
      await page.waitForTimeout(5_000);
      const sent = gate.sent - sentBefore;
      rate = (1_000 * sent) / ((await page.evaluate<number>('performance.now()')) - startedMs);
      return rate < 10;
    };
    // The first load may cost more, and may still be under way.
    await waitFor(isQuiet, 20_000, () => `${page.url()} sends ${rate} messages per second`);
    context.diagnostic(`${new URL(page.url()).hash}: ${rate.toFixed(1)} per second`);
  };
  await Promise.all(tabs.map(measure));
});
