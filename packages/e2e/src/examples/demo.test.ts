// dashboard/incidents.test.ts stages all incidents, on a secured cluster.
import assert from 'node:assert/strict';
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { Child } from '@conclave/harness/processes/child';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { waitFor } from '@conclave/harness/processes/wait-for';
import { root } from '@conclave/tooling/workspace';
import { Books } from '../../../../docs/examples/shop/demo/books.ts';
import { Ledger } from '../../../../docs/examples/shop/ledger.ts';

const timeoutMs = 120_000;
const read = (path: string): string => readFileSync(join(root, path), 'utf8');

test('npm run demo stages incidents by flag and menu, and Ctrl-C checks the ledger and cleans up', async () => {
  using folder = temporaryDirectory();
  const [build, start] = String(JSON.parse(read('package.json')).scripts.demo).split(' && ');
  assert.equal(build, 'node packages/tooling/bin/prepare.mjs build');
  const env = { TMPDIR: folder.path, CONCLAVE_ENDPOINTS: 'ws://127.0.0.1:1', CONCLAVE_TOKEN: 'for another cluster' };
  const script = `${start} --stage bad-release <<END\n2\nEND`;
  await using demo = new Child(['-c', script], { program: 'sh', cwd: root, env });

  const address = (await demo.line(/^Dashboard: /, timeoutMs)).replace('Dashboard: ', '');
  assert.doesNotMatch(address, /:7[45]0\d/, 'npm start needs these ports');
  assert.match(await (await fetch(address)).text(), /<title>Conclave/);
  await demo.line(/6 +lost-quorum/, timeoutMs);
  await demo.line(/the release rolled back/, timeoutMs);
  await demo.line(/web-3: .*orders\/77: fence \d+ is stale/, timeoutMs);

  demo.signal('SIGINT');
  assert.equal((await demo.waitForExit(timeoutMs)).code, 0, demo.output());
  assert.match(demo.output(), /The ledger is right: [1-9]\d* payments, \d+ orders, [1-9]\d* shipments\.$/);
  await waitFor(
    () => demo.runningPids.length === 0,
    timeoutMs,
    () => `${demo.runningPids.join()} still run`,
  );
  const isCompilerCache = (name: string): boolean => /^(tsx-|node-compile-cache)/.test(name);
  assert.deepEqual(
    readdirSync(folder.path).filter((name) => !isCompilerCache(name)),
    [],
  );
});

test('the check of the ledger notices a missing, an overwritten and a refused payment', () => {
  const lock = { name: 'orders/1', fence: 1 };
  const check = (status: number, paidCents: number | null): string => {
    using folder = temporaryDirectory();
    const file = join(folder.path, 'ledger.db');
    using ledger = new Ledger(file);
    const books = new Books();
    const payment = { id: 'a', order: 1, cents: 5 };
    if (paidCents !== null) ledger.record(lock, payment, paidCents);
    books.note(payment, status);
    return books.checkLedger(file);
  };
  assert.match(check(200, 5), /is right/);
  assert.throws(() => check(200, null), /order 1 has 0 cents, with 0 in payments and 5 confirmed/);
  assert.throws(() => check(500, 0), /order 1 has 0 cents, with 5 in payments/);
  assert.throws(() => check(503, 5), /and 0 confirmed/);
});

test('the shop imports only public entry points', () => {
  const shop = 'docs/examples/shop';
  const files = readdirSync(join(root, shop), { recursive: true, encoding: 'utf8' }).filter((name) =>
    name.endsWith('.ts'),
  );
  const imported = files.flatMap(
    (name) => read(`${shop}/${name}`).match(/(?<=from '(@conclave|.*packages)\/)[^']+/g) ?? [],
  );
  assert.deepEqual(
    new Set(imported),
    new Set(['client', 'client/jobs', 'config', 'openfeature/flags.schema.json', 'openfeature/server']),
  );
});
