// Whatever the cluster accepts, every consumer can handle. The first test stores extreme values, and the others feed
// them to members, the SDK, the CLI and the dashboard.
import assert from 'node:assert/strict';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { ConclaveError } from '@conclave/client';
import { createToken, listAuditEntries, listMembers, setPrincipal, whoami } from '@conclave/client/admin';
import { compileGrants, getAccessRules, perform } from '@conclave/client/internal';
import { collectPageErrors, openBrowser } from '@conclave/harness/processes/browser';
import { runConclave } from '@conclave/harness/processes/conclave-program';
import { waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { requires } from '@conclave/harness/processes/requires';
import { SecureCluster } from '@conclave/harness/processes/secure-cluster';
import { testRestore } from '@conclave/server';
import * as fc from 'fast-check';
import { buildDashboard, submitToken } from '../dashboard/harness.ts';
import { extremeOperations, terminalEscapes, texts } from './extreme-operations.ts';

const cluster = await SecureCluster.start({ member: { dashboard: await buildDashboard(), logFormat: 'text' } });
after(async () => cluster[Symbol.asyncDispose]());
const { admin } = cluster;
const call = { timeoutMs: waitTimeoutMs };
const { directory } = cluster.optionsOf(1);

const deepJson = (depth: number): string => '['.repeat(depth) + ']'.repeat(depth);
/** A character that manipulates a terminal, or a trace of a value that could not be formatted. */
const garbled = /[^\P{Cc}\n\t]|\p{Bidi_Control}|\bNaN\b|\bundefined\b|Invalid Date/u;

function assertReadable(text: string, where: string): void {
  const line = text.split('\n').find((candidate) => garbled.test(candidate));
  assert.equal(line?.slice(0, 300), undefined, where);
}

/** Resolves to false if validation or a limit refuses the request. */
async function isAccepted(request: Promise<unknown>): Promise<boolean> {
  try {
    await request;
    return true;
  } catch (error) {
    const refusals = ['INVALID_ARGUMENT', 'TOO_LARGE', 'NOT_FOUND', 'LIMIT_EXCEEDED'];
    if (ConclaveError.is(error) && refusals.includes(error.code)) return false;
    throw error;
  }
}

async function conclave(...args: readonly string[]): Promise<string> {
  const { code, stderr, stdout } = await runConclave(args, { env: cluster.environment });
  assert.equal(code, 0, `${args.join(' ')}: ${stderr}`);
  assertReadable(`${stdout}\n${stderr}`, args.join(' '));
  return stdout;
}

/** Stores what the SDK encodes in keys and sessions: announcements, documents and job records. */
async function storeApplicationData(): Promise<void> {
  const run = { by: terminalEscapes, fence: 2 ** 52, attempt: 2 ** 52, startedAt: '0000-01-01T00:00:00.000Z' };
  const ended = { ...run, endedAt: '9999-12-31T23:59:59.999Z' };
  const record = (fields: object): string => JSON.stringify({ ...ended, ...fields });
  for (const [name, depth] of Object.entries({ done: 90, deep: 40_000 }))
    await admin.put(`jobs/once/${name}`, record({ state: 'done', result: 'deep' }).replace('"deep"', deepJson(depth)));
  await admin.put('jobs/once/failed', record({ state: 'failed', error: terminalEscapes }));
  const state = { schedule: terminalEscapes, timezone: '', last: ended.endedAt, next: run.startedAt, running: null };
  await admin.put('jobs/cron/odd', JSON.stringify(state));
  await admin.put(`jobs/runs/odd/${run.startedAt}`, record({ state: 'done', firing: run.startedAt }));
  for (const text of texts) {
    const session = await admin.session({ ttlMs: 300_000, metadata: { [text]: text } });
    await admin.announce(`services/${text}`, text, { ttlMs: 300_000 });
    await admin.put('config/app', JSON.stringify({ [text]: text }), { reason: text });
    await admin.put(`jobs/cron/${text}x`, text);
    await isAccepted(admin.lock(`${text}jobs/cron/x`, { session }));
  }
  await admin.put('config/app', deepJson(100_000));
}

test('the cluster accepts or refuses each extreme value', async (context) => {
  const seed = process.env['CONCLAVE_TEST_SOAK'] ? Date.now() : 1;
  context.diagnostic(`seed ${seed}`);
  await storeApplicationData();
  await setPrincipal(admin, 'app', []);
  const keySource = {
    keys: null,
    keysUrl: 'https://127.0.0.1:1',
    ca: null,
    bearerFile: null,
    subjectClaim: null,
    signInScope: null,
  };
  const issuer = { name: 'idp', issuer: 'idp', audience: 'a', ...keySource, rules: [] };
  await perform(admin, { type: 'rulesSet', changes: [{ type: 'issuerSet', issuer }], ifIndex: null });
  for (const [kind, arbitrary] of extremeOperations()) {
    const operations = (await fc.sample(arbitrary, { seed, numRuns: 1 })).flat();
    // One at a time, because the member shares this thread, and a batch of large changes would look like an outage.
    let accepted = 0;
    for (const operation of operations) if (await isAccepted(perform(admin, operation, call))) accepted++;
    assert.ok(accepted > 0, `no ${kind} was accepted`);
  }
});

test('members serve pages and metrics, and log nothing that manipulates a terminal', async () => {
  const token = cluster.adminToken;
  for (const path of ['/metrics', '/v1/fence-keys', '/v1/keys?prefix=']) {
    assert.equal((await cluster.request(path, { token })).status, 200, path);
  }
  for (const headers of [{ origin: 'https://example.com' }, { host: 'example.com' }]) {
    assert.equal((await cluster.request('/', { headers, servername: '' })).status, 403);
  }
  assertReadable(cluster.log.join(''), 'the log');
});

test('the SDK returns valid dates, URLs and grants', async () => {
  const { roles, tokens } = await getAccessRules(admin);
  for (const { expiresAt } of tokens) expiresAt?.toISOString();
  for (const { grants } of roles) compileGrants(grants);
  for (const { time } of await listAuditEntries(admin, { limit: 1_000 })) time.toISOString();
  for (const { clientUrl, peerUrl } of await listMembers(admin)) {
    for (const url of [clientUrl, peerUrl]) assert.ok(url.startsWith(new URL(url).protocol), url);
  }
  const longest = roles.toSorted((a, b) => b.grants.join().length - a.grants.join().length).slice(0, 32);
  const { token } = await createToken(admin, 'everything', { roles: longest.map(({ name }) => name) });
  await using reader = await cluster.connect(token);
  await whoami(reader);
});

test('the CLI shows everything, with control characters escaped', async () => {
  const commands = [
    ['status', 'member list', 'cluster inspect', 'quota list', 'list', 'locks list', 'session list', 'lease list'],
    ['config history app --limit 100', 'config diff app', 'config diff app --json', 'once done --json -- true'],
    ['auth status', 'role list', 'principal list', 'token list', 'issuer list', 'audit list'],
  ];
  await Promise.all(
    commands.map(async (group) => {
      for (const command of group) await conclave(...command.split(' '));
    }),
  );
});

test('every page of the dashboard renders', { skip: requires('chromium') }, async () => {
  await using browser = await openBrowser(join(cluster.directory.path, 'profile'), ['--ignore-certificate-errors']);
  const page = await browser.newPage();
  const errors = await collectPageErrors(page);
  await page.goto(`https://127.0.0.1:${cluster.member(1).clientPort}/`);
  await submitToken(page, cluster.adminToken);
  await page.getByRole('link', { name: 'Access' }).waitFor();
  /** Each route, and something that it shows once it has loaded. */
  const routes = {
    overview: 'text=Unreadable',
    timeline: '[aria-label=Entries] .entry',
    cluster: 'tr[data-member="2"]',
    keys: 'a.key-row',
    'keys?prefix=config/&key=config/app': 'text=[[[[',
    locks: 'a.row-link',
    'locks?show=sessions': 'text=constructor',
    'locks?lock=__proto__': 'text=/fence \\d/',
    jobs: 'text=Unreadable',
    'jobs?job=odd': '.runs li',
    'jobs?show=once&job=done': '.runs li',
    services: '.services',
    clients: 'td >> text=root',
    access: 'text=everything',
    'access?show=roles': 'text=__proto__',
    'access?show=issuers': 'text=Audience',
    'access?show=audit': 'text=create token',
  };
  for (const [route, selector] of Object.entries(routes)) {
    await page.evaluate(`location.hash = ${JSON.stringify(`#/${route}`)}`);
    const failure = await page.waitForSelector(selector).then(
      () => [],
      (error: Error) => [error.message],
    );
    // The overview also announces alarms, such as a slow disk.
    const alerts = await page.getByRole('alert').filter({ hasNotText: 'needs attention' }).allTextContents();
    assert.deepEqual([...errors, ...alerts, ...failure], [], route);
    assert.doesNotMatch(await page.innerText('main'), /\bNaN\b|\bundefined\b|Invalid Date/, route);
  }
});

test('a backup can be restored, and the member restarts from its data', async () => {
  const file = join(cluster.directory.path, 'backup');
  await conclave('snapshot', 'save', file);
  await testRestore(file, cluster.directory.path);
  const members = await listMembers(admin);
  await admin.close();
  await cluster.member(1).stop();
  await conclave('data', 'verify', directory);
  await cluster.run(1);
  await using client = await cluster.connect(cluster.adminToken);
  assert.deepEqual(await listMembers(client), members);
});

test('an operator can recover admin access', async () => {
  const token = await conclave('auth', 'recover', 'rescuer', '--revoke-others', '--data', directory);
  assert.deepEqual((await whoami(await cluster.connect(token))).roles, ['admin']);
});
