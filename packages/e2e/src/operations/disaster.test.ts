// Backups and restores on loopback. deploy/systemd.test.ts runs the commands in docs/operations/disaster.md.
import assert from 'node:assert/strict';
import { existsSync, readFileSync, rmSync, truncateSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { type Client, ConclaveError, connect, type WatchBatch } from '@conclave/client';
import type { Child } from '@conclave/harness/processes/child';
import { conclave, runConclave } from '@conclave/harness/processes/conclave-program';
import { hashFiles } from '@conclave/harness/processes/fingerprint';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { waitFor } from '@conclave/harness/processes/wait-for';

const timeout = 120_000;
const logFlags = ['--log-level', 'warn'];

/** A cluster that is restored from a backup of a `ProcessCluster`. Its member IDs are those after a replacement. */
class RestoredCluster implements AsyncDisposable {
  readonly ids: readonly number[];
  readonly #directory: string;
  readonly #ports: readonly number[];
  readonly #running: Child[] = [];

  private constructor(directory: string, ids: readonly number[], ports: readonly number[]) {
    this.ids = ids;
    this.#directory = directory;
    this.#ports = ports;
  }

  static async create(directory: string, ids: readonly number[] = [1, 2, 4]): Promise<RestoredCluster> {
    return new RestoredCluster(directory, ids, await stablePorts(2 * ids.length));
  }

  get endpoints(): string[] {
    return this.ids.map((_, i) => `ws://127.0.0.1:${this.#ports[i]}`);
  }

  get file(): string {
    return this.data('test.snapshot');
  }

  data(name: string): string {
    return join(this.#directory, name);
  }

  /** Returns the flags that `snapshot restore` and `server` share. */
  flags(id: number, data = this.data(`new-${id}`)): string[] {
    const members = this.ids.map((member, i) => ({
      id: member,
      clientUrl: this.endpoints[i],
      peerUrl: `ws://127.0.0.1:${this.#ports[i + this.ids.length]}`,
    }));
    writeFileSync(this.data(`${id}.json`), JSON.stringify({ id, cluster: 'test', members }));
    return ['--config', this.data(`${id}.json`), '--data', data];
  }

  async restoreAndStart(env: Readonly<Record<string, string>> = {}): Promise<void> {
    for (const id of this.ids) {
      const choices = ['--incarnation=2', '--keep-tokens'];
      assert.match(
        await succeed('snapshot', 'restore', this.file, ...choices, ...this.flags(id)),
        /~[0-9a-f]{8}, incarnation 2/,
      );
      this.#running.push(conclave(['server', ...this.flags(id), ...logFlags], { env }));
    }
  }

  output(): string {
    return this.#running.map((child) => child.output()).join('\n');
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#running.map(async (child) => child[Symbol.asyncDispose]()));
  }
}

async function succeed(...args: readonly string[]): Promise<string> {
  const { code, stderr, stdout } = await runConclave(args);
  assert.equal(code, 0, `${args.join(' ')}: ${stderr}`);
  return stdout;
}

async function status(endpoints: readonly string[]): Promise<Awaited<ReturnType<Client['status']>>> {
  await using client = await connect({ endpoints });
  return await client.status();
}

async function describeNextBatch(batches: AsyncIterator<WatchBatch>): Promise<string[]> {
  for (;;) {
    const { done, value } = await batches.next();
    if (done === true) return ['ended'];
    if (value.type === 'snapshot') return [value.reason, ...value.entries.map(({ key }) => key)];
    if (value.type === 'events') return ['events'];
  }
}

test('a backup taken under load restores all earlier writes into a cluster with a new ID and higher fences', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using target = await RestoredCluster.create(cluster.directory.path);
  await using client = await cluster.connect();
  const acknowledged: string[] = [];
  const load = { isOver: false };
  const writing = (async () => {
    for (let index = 0; !load.isOver; index++) {
      await client.put(`k/${index}`, 'x'.repeat(2_000));
      acknowledged.push(`k/${index}`);
    }
  })();
  const lock = await client.lock('held');
  await waitFor(
    () => acknowledged.length > 100,
    waitTimeoutMs,
    () => 'no writes',
  );
  // Back up through a follower, which must first catch up with everything that the leader has acknowledged.
  const [follower = 0] = await cluster.followers();
  const before = [...acknowledged];
  await succeed('snapshot', 'save', target.file, '--data', cluster.directoryOf(follower));
  load.isOver = true;
  await writing;
  const { fence } = lock;

  await target.restoreAndStart();
  await using survivor = await connect({ endpoints: target.endpoints, timeoutMs: waitTimeoutMs });
  const found = new Set<string>();
  for await (const { key } of survivor.list({ prefix: 'k/' })) found.add(key);
  assert.deepEqual(
    before.filter((key) => !found.has(key)),
    [],
  );
  const after = await survivor.lock('held');
  assert.ok(after.fence >= fence + 2 ** 40, `${after.fence} after ${fence}`);
  const [{ members, ...current }, previous] = await Promise.all([status(target.endpoints), status(cluster.endpoints)]);
  assert.equal(current.incarnation, previous.incarnation + 1);
  assert.match(current.clusterId, new RegExp(`^${previous.clusterId}~[0-9a-f]{8}$`));
  await waitFor(
    async () => (await status(target.endpoints)).members.every(({ role }) => role === 'leader' || role === 'follower'),
    waitTimeoutMs,
    () => target.output(),
  );
  assert.equal(members.length, 3);
});

test('after two of three members are lost, data and clients move from the survivor to a new cluster', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  await using target = await RestoredCluster.create(cluster.directory.path);
  await using writer = await cluster.connect();
  await using client = await connect({ endpoints: [...cluster.endpoints, ...target.endpoints] });
  await using watch = await client.watch({ prefix: 'k/' }, { initial: 'snapshot' });
  const batches = watch[Symbol.asyncIterator]();
  assert.deepEqual(await describeNextBatch(batches), ['initial']);
  await using strict = await client.watch({ prefix: 'k/' }, { onCompacted: 'throw' });
  const session = await client.session({ ttlMs: 10_000 });
  const leader = await cluster.leader();
  const old = cluster.directoryOf(leader);
  const running = await runConclave(['data', 'export', old, target.file]);
  assert.equal(running.code, 3);
  assert.match(running.stderr, /in use/);
  assert.ok(!existsSync(target.file));
  // With one follower down, every quorum includes the leader, so each acknowledged write is on the leader's disk.
  const killed = cluster.ids.find((id) => id !== leader) ?? leader;
  await cluster.kill(killed);
  const last = 20;
  for (let index = 1; index <= last; index++) await writer.put(`k/${index}`, `${index}`);
  await cluster.kill(...cluster.ids.filter((id) => id !== killed));
  for (const id of cluster.ids) if (id !== leader) rmSync(cluster.directoryOf(id), { recursive: true });

  const untouched = hashFiles(old);
  const verified = await succeed('data', 'verify', old, '--json');
  const { intact } = JSON.parse(verified) as { readonly intact: boolean };
  assert.ok(intact, verified);
  await succeed('data', 'export', old, target.file);
  assert.deepEqual(hashFiles(old), untouched, 'verify and export must not modify the directory');
  await target.restoreAndStart();

  const found = await client.get(`k/${last}`, { timeoutMs: waitTimeoutMs });
  assert.equal(Buffer.from(found?.value ?? []).toString(), `${last}`, 'the last acknowledged write is missing');
  let restored = await describeNextBatch(batches);
  while (restored[0] === 'events') restored = await describeNextBatch(batches);
  assert.equal(restored[0], 'restored');
  assert.equal(restored.length, 1 + last);
  await assert.rejects(
    async () => {
      for await (const _ of strict) continue;
    },
    (error) => ConclaveError.is(error, 'COMPACTED'),
  );
  await waitFor(
    () => session.state !== 'active' && session.state !== 'jeopardy',
    waitTimeoutMs,
    () => `the session is ${session.state}`,
  );
  await client.put('k/after', 'written by a client of the old cluster');

  // A member of the old cluster does not link to the new one, even with the new cluster's configuration.
  const elsewhere = ['--listen', '127.0.0.1:0', '--listen-peer', '127.0.0.1:0'];
  await using started = conclave(['server', ...target.flags(Math.min(leader, 2), old), ...elsewhere, ...logFlags]);
  await started.line(/has a different key than before|belongs to another cluster/, waitTimeoutMs);
});

test('a deleted password stays in new backups as history, until compact removes it', { timeout }, async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  const file = join(cluster.directory.path, 'test.snapshot');
  const endpoints = ['--endpoints', cluster.endpoint(1)];
  await succeed('put', 'password', 'hunter2', ...endpoints);
  await succeed('delete', 'password', ...endpoints);
  await succeed('snapshot', 'save', file, ...endpoints);
  assert.ok(readFileSync(file).includes('hunter2'), 'the history is missing');
  await succeed('compact', '--keep=0', ...endpoints);
  await succeed('snapshot', 'save', file, ...endpoints);
  assert.equal(readFileSync(file).includes('hunter2'), false);
});

test('check reports only the split while a cluster runs beside its restored successor', { timeout }, async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using target = await RestoredCluster.create(cluster.directory.path, [4]);
  await succeed('snapshot', 'save', target.file, '--endpoints', cluster.endpoints.join(','));
  await target.restoreAndStart();
  await succeed('put', 'k', 'v', '--timeout', '60s', '--endpoints', target.endpoints.join(','));
  const { code, stdout } = await runConclave([
    'check',
    '--endpoints',
    [...cluster.endpoints, ...target.endpoints].join(','),
  ]);
  assert.equal(code, 1, stdout);
  assert.match(
    stdout,
    /^problem .*incarnation 2 at ws:.*incarnation 1 at ws:.*\n +Do not replace .*split-cluster.md\)$/,
  );
});

test('snapshot and data commands explain a bad file or directory and use the right exit code', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start({ members: 1 });
  await using target = await RestoredCluster.create(cluster.directory.path);
  await using client = await cluster.connect();
  await client.put('k', 'v');
  const endpoints = ['--endpoints', cluster.endpoints.join(',')];
  const run = async (code: number, message: RegExp, ...args: readonly string[]): Promise<string> => {
    const result = await runConclave(args);
    assert.equal(result.code, code, `${args.join(' ')}: ${result.stderr}`);
    assert.match(result.stderr, message);
    return result.stdout;
  };
  const saved = JSON.parse(await run(0, /^$/, 'snapshot', 'save', target.file, '--json', ...endpoints)) as object;
  assert.deepEqual(JSON.parse(await run(0, /^$/, 'snapshot', 'inspect', target.file, '--json')), saved);
  const memberFlags = ['--id', '1', '--cluster', 'test', '--member', '1=ws://127.0.0.1:7401,ws://127.0.0.1:7501'];
  const data = cluster.directoryOf(1);
  const restore = ['snapshot', 'restore', target.file, '--incarnation=2'];
  await run(2, /already belongs to a member/, ...restore, '--data', data, ...memberFlags);
  await run(3, /is in use/, ...restore, '--replace', '--data', data, ...memberFlags);
  await run(
    2,
    /incarnation must be an integer from 2 to/,
    'snapshot',
    'restore',
    target.file,
    '--data',
    target.data('x'),
    ...memberFlags,
    '--incarnation',
    '1',
  );
  await run(2, /data is required/, 'snapshot', 'restore', target.file, ...memberFlags);
  await run(2, /unknown command "take"/, 'snapshot', 'take', target.file);
  await run(2, /usage: conclave data verify DIR/, 'data', 'verify');
  await run(2, /There is no directory/, 'data', 'verify', target.data('none'));
  truncateSync(target.file, readFileSync(target.file).length - 1);
  const cut = await run(1, /is not a valid snapshot/, 'snapshot', 'inspect', target.file, '--json');
  assert.equal((JSON.parse(cut) as { intact: boolean }).intact, false);
  await run(
    1,
    /is not a valid snapshot/,
    'snapshot',
    'restore',
    target.file,
    '--data',
    target.data('y'),
    ...memberFlags,
  );
  assert.ok(!existsSync(target.data('y')), 'restore must verify the file before it creates the directory');
  await cluster.kill(1);
  await run(0, /^$/, 'data', 'verify', data);
  // An export needs no key, so the directory still counts as intact.
  truncateSync(join(data, 'identity.key'), 100);
  assert.match(await run(0, /^$/, 'data', 'verify', data), /The file identity.key is damaged/);
  truncateSync(join(data, 'anchor'), 100);
  const damaged = await run(1, /The directory|anchor/, 'data', 'verify', data, '--json');
  assert.equal((JSON.parse(damaged) as { intact: boolean }).intact, false);
});

test('cluster set changes lease reads and retention, which cluster inspect shows and status leaves out', {
  timeout,
}, async () => {
  await using cluster = await ProcessCluster.start();
  const run = async (...args: readonly string[]): Promise<string> => {
    const { code, stderr, stdout } = await runConclave(args, { env: cluster.environment });
    assert.equal(code, 0, stderr);
    return stdout;
  };
  for (const [wanted, value] of [
    ['on', true],
    ['off', false],
  ] as const) {
    const set = await run('cluster', 'set', '--lease-reads', wanted, '--json');
    assert.deepEqual(JSON.parse(set), { leaseReads: value, changed: true });
    for (const id of cluster.ids) {
      await waitFor(
        async () => (await status([cluster.endpoint(id)])).leaseReads === value,
        waitTimeoutMs,
        () => `lease reads are not ${wanted}\n${cluster.output()}`,
      );
    }
    assert.doesNotMatch(await run('status'), /incarnation|level|lease reads/);
    assert.match(await run('cluster', 'inspect'), new RegExp(`incarnation +1\nlevel +\\d+\nlease reads +${wanted}`));
    const { clusterId, history, level, ...shown } = JSON.parse(await run('cluster', 'inspect', '--json')) as {
      readonly clusterId: string;
      readonly history: { readonly oldest: number; readonly ms: number };
      readonly level: number;
    };
    assert.match(clusterId, /^test-/);
    // The leader raises the level once all members have reported their versions.
    assert.ok(level >= 1, `${level}`);
    assert.deepEqual(shown, { incarnation: 1, leaseReads: value });
    assert.deepEqual([history.oldest, history.ms], [0, 86_400_000]);
  }
  const rules = [
    '--history-age',
    '1h',
    '--history-revisions',
    '0',
    '--extended-prefix',
    'a/',
    '--extended-prefix',
    'b/',
  ];
  await run('cluster', 'set', ...rules);
  const { history } = JSON.parse(await run('cluster', 'inspect', '--json')) as { readonly history: object };
  const extended = { prefixes: [{ prefix: 'a/' }, { prefix: 'b/' }], ms: 7_776_000_000, changes: 50_000 };
  assert.deepEqual(history, { oldest: 0, ms: 3_600_000, revisions: 0, bytes: 1_073_741_824, extended });
  const wrong = await runConclave(['cluster', 'set', '--lease-reads', 'maybe'], { env: cluster.environment });
  assert.equal(wrong.code, 2);
  assert.match(wrong.stderr, /must be one of on, off/);
});

/** Plants a bug in the state machine: it throws when it decodes the key `poison`. */
const bug = `const { fromCharCode } = String;
String.fromCharCode = (...codes) => {
  const text = fromCharCode(...codes);
  if (text === 'poison') throw new TypeError('a planted bug');
  return text;
};`;

test('if an entry stops every member, an export keeps all acknowledged writes while the bug is still there', {
  timeout,
}, async () => {
  const env = { NODE_OPTIONS: `--import data:text/javascript,${encodeURIComponent(bug).replaceAll("'", '%27')}` };
  await using cluster = await ProcessCluster.start({ members: 1, env });
  await using target = await RestoredCluster.create(cluster.directory.path, [1]);
  await using client = await cluster.connect();
  await client.put('before', 'opens the session');
  // These puts share a log entry, so the first one is acknowledged before the second fails.
  const [before] = await Promise.allSettled([
    client.put('before', 'kept'),
    client.put('poison', '', { timeoutMs: 2_000 }),
    client.put('after', '', { timeoutMs: 2_000 }),
  ]);
  assert.equal(before.status, 'fulfilled');
  for (const start of [() => cluster.member(1), () => cluster.run(1)]) {
    const child = start();
    await child.waitForExit(waitTimeoutMs);
    assert.match(child.output(), /with the author .*test.* cannot be applied: TypeError: a planted bug/);
    assert.match(child.output(), /disaster\.md#recover-from-a-bad-entry/);
  }

  const { code, stderr } = await runConclave(['data', 'export', cluster.directoryOf(1), target.file], { env });
  assert.equal(code, 0, stderr);
  assert.match(stderr, /warning: The export lacks the end of the log, because entry \d+ .* a planted bug/);
  await target.restoreAndStart(env);
  await using survivor = await connect({ endpoints: target.endpoints, timeoutMs: waitTimeoutMs });
  const entries: string[] = [];
  for await (const entry of survivor.list({ prefix: '' })) entries.push(`${entry.key} ${entry.text()}`);
  assert.deepEqual(entries, ['before kept']);
});
