import assert from 'node:assert/strict';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, test } from 'node:test';
import type { Client } from '@conclave/client';
import { perform } from '@conclave/client/internal';
import { Child } from '@conclave/harness/processes/child';
import { conclave, conclaveArguments, readOutput, runConclave } from '@conclave/harness/processes/conclave-program';
import { isRunning } from '@conclave/harness/processes/family';
import { outlastTtl } from '@conclave/harness/processes/outlast-ttl';
import { ProcessCluster, waitTimeoutMs } from '@conclave/harness/processes/process-cluster';
import { waitFor } from '@conclave/harness/processes/wait-for';

const timeout = 60_000;

let cluster: ProcessCluster;
let client: Client;
let endpoints: readonly string[] = [];

before(async () => {
  cluster = await ProcessCluster.start();
  client = await cluster.connect();
  endpoints = ['--endpoints', cluster.endpoints.join(',')];
});

after(async () => {
  await client?.close();
  await cluster?.[Symbol.asyncDispose]();
});

function file(name: string): string {
  return join(cluster.directory.path, name);
}

function script(source: string): string[] {
  return [process.execPath, '--input-type=module', '--eval', source];
}

/** Returns a gate for a script. `passed` is the source of a promise that resolves after the test calls `open`. */
function gate(name: string): { readonly passed: string; open(): void } {
  const path = JSON.stringify(file(name));
  return {
    passed: `new Promise((resolve) => {
      const timer = setInterval(() => { if (existsSync(${path})) resolve(clearInterval(timer)); }, 10);
    })`,
    open: () => writeFileSync(file(name), ''),
  };
}

async function countWaiters(name: string): Promise<number> {
  const { lock } = await perform(client, {
    type: 'lock',
    name: { kind: 'lock', name: new TextEncoder().encode(name) },
  });
  return lock.queue.length;
}

test('an idle holder keeps its lock beyond the TTL', { timeout }, async () => {
  const ttlMs = 1_500;
  const end = gate('end of long');
  const source = `import { existsSync } from 'node:fs'; console.log('holds'); await ${end.passed};`;
  await using holder = conclave(['lock', 'long', '--ttl', `${ttlMs}ms`, ...endpoints, '--', ...script(source)]);
  await holder.line(/holds/, waitTimeoutMs);
  await outlastTtl(client, ttlMs);
  end.open();
  assert.deepEqual(await holder.waitForExit(waitTimeoutMs), { code: 0, signal: null }, holder.output());
});

test('get --json reads a put through every member, and watch --json prints one line per revision', {
  timeout,
}, async () => {
  await using watch = conclave(['watch', '--prefix', 'g', '--from', '1', '--json', ...endpoints]);
  const put = await runConclave(['put', 'greeting', 'hello', '--json', ...endpoints]);
  assert.equal(put.code, 0, put.stderr);
  const { revision } = JSON.parse(put.stdout) as { readonly revision: number };
  assert.deepEqual(JSON.parse(put.stdout), { revision });
  for (const endpoint of cluster.endpoints) {
    const { code, stdout } = await runConclave(['get', 'greeting', '--json', '--endpoints', endpoint]);
    assert.equal(code, 0);
    const entry = { key: 'greeting', value: 'hello', createRevision: revision, modRevision: revision, version: 1 };
    assert.deepEqual(JSON.parse(stdout), entry);
  }
  const line = await watch.line(/hello/, waitTimeoutMs);
  assert.deepEqual(JSON.parse(line), { revision, events: [{ type: 'put', key: 'greeting', value: 'hello' }] });
  await client.put('other', 'outside the prefix');
  const two = await client.txn({
    then: [
      { put: 'g/1', value: 'a' },
      { put: 'g/2', value: 'b' },
    ],
  });
  const both = JSON.parse(await watch.line(/g\/1/, waitTimeoutMs)) as { readonly events: readonly { key: string }[] };
  assert.deepEqual(
    [both.events.map(({ key }) => key), Object.keys(both)],
    [
      ['g/1', 'g/2'],
      ['revision', 'events'],
    ],
  );
  assert.equal((both as unknown as { revision: number }).revision, two.revision);
  watch.signal('SIGINT');
  assert.deepEqual(await watch.waitForExit(waitTimeoutMs), { code: 0, signal: null });
  assert.equal(readOutput(watch, 'stdout').split('\n').length, 2, 'the watch printed a key outside its prefix');
});

test('get prints the raw value, watch prints one line per event, and --json encodes binary as base64', {
  timeout,
}, async () => {
  const { revision } = await client.put('plain', 'two words');
  const { code, stdout } = await runConclave(['get', 'plain', ...endpoints]);
  assert.deepEqual([code, stdout], [0, 'two words']);
  await using watch = conclave(['watch', 'plain', '--from', `${revision}`, ...endpoints]);
  assert.equal(await watch.line(/two/, waitTimeoutMs), `${revision}\tput\tplain\ttwo words`);
  const deletion = await client.delete('plain');
  assert.equal(await watch.line(/delete/, waitTimeoutMs), `${deletion.revision}\tdelete\tplain`);
  await client.put('bytes', Uint8Array.from([0xff, 0x00]));
  const bytes = JSON.parse((await runConclave(['get', 'bytes', '--json', ...endpoints])).stdout) as object;
  assert.deepEqual({ ...bytes, value: '/wA=', encoding: 'base64' }, bytes);
});

test('list --json returns sorted entries and a more flag, and delete --prefix deletes them all', {
  timeout,
}, async () => {
  for (const [key, value] of [
    ['l/b', 'two'],
    ['l/a', 'one'],
    ['l/c', 'three'],
    ['m', 'outside the prefix'],
  ] as const) {
    await client.put(key, value);
  }
  const all = await runConclave(['list', 'l/', '--json', ...endpoints]);
  const listed = JSON.parse(all.stdout) as {
    readonly revision: number;
    readonly entries: readonly { readonly key: string; readonly value: string }[];
    readonly more: boolean;
  };
  assert.deepEqual(Object.keys(listed), ['revision', 'entries', 'more']);
  assert.deepEqual(
    listed.entries.map(({ key, value }) => [key, value]),
    [
      ['l/a', 'one'],
      ['l/b', 'two'],
      ['l/c', 'three'],
    ],
  );
  assert.equal(listed.more, false);
  const one = await runConclave(['list', 'l/', '--limit', '1', '--json', ...endpoints]);
  const page = JSON.parse(one.stdout) as typeof listed;
  assert.deepEqual([page.entries.map(({ key }) => key), page.more], [['l/a'], true]);
  const removed = await runConclave(['delete', '--prefix', 'l/', '--json', ...endpoints]);
  assert.equal((JSON.parse(removed.stdout) as { readonly deleted: number }).deleted, 3);
  assert.deepEqual((await client.list({ prefix: 'l/' })).entries, []);
  assert.equal((await client.get('m'))?.text(), 'outside the prefix');
  const none = await runConclave(['delete', '--prefix', 'l/', ...endpoints]);
  assert.equal(none.code, 1, 'deleting nothing must exit with 1');
});

test('delete --in-batches deletes a prefix that is too large for one revision', { timeout }, async () => {
  const lowered = await runConclave(['quota', 'set', '--delete-keys', '1024', ...endpoints]);
  assert.match(lowered.stdout, /cluster +delete-keys +- +1024/);
  await Promise.all(Array.from({ length: 1_100 }, async (_, i) => client.put(`large/small/${i}`, '')));
  await client.put('large0', 'just behind the prefix');
  const refused = await runConclave(['delete', '--prefix', 'large/', ...endpoints]);
  assert.match(
    refused.stderr,
    /deletes 1100 keys; the limit is 1024\. .*--delete-keys.*Nothing was deleted: pass --in-batches/,
  );
  const { stdout } = await runConclave(['delete', '--prefix', 'large/', '--in-batches', ...endpoints]);
  assert.equal(stdout.trim(), '1100 deleted');
  assert.deepEqual(
    (await client.list('large')).entries.map(({ key }) => key),
    ['large0'],
  );
});

test('put --if-revision writes only if the revision matches', { timeout }, async () => {
  const { revision } = await client.put('guarded', 'one');
  const lost = await runConclave(['put', 'guarded', 'two', '--if-revision', `${revision - 1}`, ...endpoints]);
  assert.deepEqual([lost.code, (await client.get('guarded'))?.text()], [1, 'one']);
  assert.match(lost.stderr, new RegExp(`guarded was not written: it was last modified at revision ${revision}`));
  const won = await runConclave(['put', 'guarded', 'two', '--if-revision', `${revision}`, ...endpoints]);
  assert.deepEqual([won.code, (await client.get('guarded'))?.text()], [0, 'two']);
});

test('status --json has exactly the expected fields and identifies the leader', {
  timeout,
}, async () => {
  const readStatus = async (): Promise<Status | null> => {
    const { code, stdout } = await runConclave(['status', '--json', ...endpoints]);
    assert.equal(code, 0);
    const status = JSON.parse(stdout) as Status;
    return status.members.every(({ pid }) => pid !== null) ? status : null;
  };
  const status = await waitFor(readStatus, waitTimeoutMs, () => 'not every member has reported its pid');
  const parts = ['clusterId', 'term', 'leader', 'revision', 'members', 'views', 'unreachable'];
  assert.deepEqual(Object.keys(status), parts);
  const fields = ['id', 'name', 'role', 'clientUrl', 'peerUrl', 'applied', 'commit', 'durable', 'pid'];
  for (const member of status.members) assert.deepEqual(Object.keys(member).toSorted(), fields.toSorted());
  assert.deepEqual(
    status.members.map(({ clientUrl, id, pid }) => [id, clientUrl, pid]),
    cluster.ids.map((id) => [id, cluster.endpoint(id), cluster.member(id).pid]),
  );
  const leader = await cluster.leader();
  assert.equal(status.leader, leader);
  assert.deepEqual(
    status.members.filter(({ role }) => role === 'leader').map(({ id }) => id),
    [leader],
  );
  const plain = await runConclave(['status', ...endpoints]);
  assert.match(plain.stdout, new RegExp(`^cluster .*leader ${leader}$`, 'm'));
});

interface Status {
  readonly leader: number | null;
  readonly members: readonly {
    readonly id: number;
    readonly role: string;
    readonly clientUrl: string;
    readonly pid: number | null;
  }[];
}

test('two commands under one lock run in sequence with increasing fences', { timeout }, async () => {
  const log = file('deploy');
  const end = gate('end of deploy');
  const source = `import { appendFileSync, existsSync } from 'node:fs';
    const record = (phase) => appendFileSync(${JSON.stringify(log)}, phase + ' ' + process.env.CONCLAVE_LOCK + ' ' + process.env.CONCLAVE_FENCE + '\\n');
    record('begin'); await ${end.passed}; record('end');`;
  const start = (): Child => conclave(['lock', 'deploy', ...endpoints, '--', ...script(source)]);
  await using one = start();
  await using two = start();
  await waitFor(
    async () => existsSync(log) && (await countWaiters('deploy')) === 1,
    waitTimeoutMs,
    () => `the lock has no waiter\n${one.output()}\n${two.output()}`,
  );
  end.open();
  assert.deepEqual(
    (await Promise.all([one.waitForExit(waitTimeoutMs), two.waitForExit(waitTimeoutMs)])).map(({ code }) => code),
    [0, 0],
  );
  const lines = readFileSync(log, 'utf8')
    .trim()
    .split('\n')
    .map((line) => line.split(' '));
  assert.deepEqual(
    lines.map(([phase]) => phase),
    ['begin', 'end', 'begin', 'end'],
  );
  assert.ok(lines.every(([, name]) => name === 'deploy'));
  const fences = lines.map(([, , fence]) => Number(fence));
  assert.ok((fences[0] ?? 0) === fences[1] && (fences[1] ?? 0) < (fences[2] ?? 0), fences.join());
});

test('lock --json prints the name and fence, and releases the lock on SIGINT', { timeout }, async () => {
  await using holder = conclave(['lock', 'json', '--hold', '--json', ...endpoints]);
  const grant = JSON.parse(await holder.line(/^\{/, waitTimeoutMs)) as {
    readonly name: string;
    readonly fence: number;
  };
  assert.deepEqual([Object.keys(grant), grant.name], [['name', 'fence'], 'json']);
  await using waiting = conclave(['lock', 'json', '--hold', '--max-wait', '50ms', ...endpoints]);
  assert.equal((await waiting.waitForExit(waitTimeoutMs)).code, 1, 'the lock must still be held');
  holder.signal('SIGINT');
  assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 0);
  const exit = await runConclave(['lock', 'json', '--max-wait', '20s', ...endpoints, '--', 'sh', '-c', 'exit 7']);
  assert.equal(exit.code, 7, "expected the command's exit code");
});

test('failures print a reason and exit with 1 (negative result), 2 (usage), 3 (unavailable) or 5 (limit)', {
  timeout,
}, async () => {
  const member = cluster.commandOf(1);
  const busy = member.map((part) => (part === cluster.directoryOf(1) ? file('new') : part));
  const cases: readonly (readonly [readonly string[], number, RegExp])[] = [
    [['get', 'nothing', ...endpoints], 1, /key nothing not found/],
    [['put', 'greeting', 'x', '--if-revision', '999999', ...endpoints], 1, /greeting was not written/],
    [['put', 'a', 'b', '--wrong'], 2, /--wrong/],
    [['put', 'a', ...endpoints], 2, /missing VALUE \(usage: conclave put KEY VALUE\)/],
    [['get', 'a', '--timeout', '0'], 2, /--timeout must be from 1ms to 1h, got "0"/],
    [['get', 'a', '--endpoints', 'here'], 2, /--endpoints must be URLs such as .*, got "here"/],
    [['lock', 'a', '--ttl', '999ms'], 2, /--ttl must be from 1s to 5m, got "999ms"/],
    [['watch', 'a', '--from', '0'], 2, /--from must be an integer of at least 1, got "0"/],
    [['server', '--id', '1'], 2, /data is required: set --data/],
    [['snapshot', 'save', '/no/such/folder/backup', ...endpoints], 2, /no\/such/],
    [['config', 'export', '/dev/null/folder', ...endpoints], 2, /dev\/null/],
    [['data', 'verify', '/no/such/folder'], 2, /no\/such\/folder/],
    [['status', '--data', '/no/such/folder', '--timeout', '200ms'], 2, /folder is not a member's data directory/],
    [['status', '--data', import.meta.dirname, '--timeout', '200ms'], 2, /cli is not a member's data directory/],
    [
      ['get', 'a', '--token-file', join(import.meta.dirname, '../../package.json'), ...endpoints],
      2,
      /--token-file .*json must be a token/,
    ],
    [['fly'], 2, /unknown command "fly"/],
    [['get', 'a', '--endpoints', 'ws://127.0.0.1:1', '--timeout', '500ms'], 3, /connect: timed out/],
    [['put', 'k'.repeat(5_000), 'v', ...endpoints], 5, /key must have 1 to 4096 bytes, got 5000/],
    [member, 3, new RegExp(`${cluster.directoryOf(1)}.*Stop the process that has it open`, 's')],
    [busy, 3, /EADDRINUSE: address already in use 127\.0\.0\.1:\d+: is another member running there/],
  ];
  for (const [args, expected, message] of cases) {
    const { code, stderr } = await runConclave(args);
    assert.equal(code, expected, `${args.slice(0, 3).join(' ')}: ${stderr}`);
    assert.match(stderr, message);
  }
});

test('an oversized value exits with 5, and the message states the size and the limit', {
  timeout,
}, async () => {
  const size = 1_572_865;
  const put = [process.execPath, ...conclaveArguments(['put', 'large', '-', ...endpoints])];
  await using child = new Child(['-c', `head -c ${size} /dev/zero | "$@"`, 'sh', ...put], { program: 'sh' });
  assert.equal((await child.waitForExit(waitTimeoutMs)).code, 5, child.output());
  assert.match(readOutput(child, 'stderr'), /cannot read the value: it exceeds the limit of 1572864 bytes/);
  assert.equal(await client.get('large'), null);
});

test("a member rejects another member's directory and names the owner", { timeout }, async () => {
  const [follower = 0, other = 0] = await cluster.followers();
  await cluster.kill(follower);
  const wrong = cluster
    .commandOf(other)
    .map((part) => (part === cluster.directoryOf(other) ? cluster.directoryOf(follower) : part));
  const { code, stderr } = await runConclave(wrong);
  assert.equal(code, 3, stderr);
  assert.match(stderr, new RegExp(`${cluster.directoryOf(follower)}.*member ${follower}\\b`, 's'));
  cluster.run(follower);
  await cluster.ready(follower);
});

test('an error about the data directory is printed only once', { timeout }, async () => {
  const { stderr } = await runConclave(cluster.commandOf(1));
  assert.equal(stderr.split('Stop the process that has it open').length, 2, stderr);
});

test("without a quorum, writes fail and a lock holder's process tree gets SIGTERM, then SIGKILL", {
  timeout,
}, async () => {
  const source = `import { spawn } from 'node:child_process';
      import { appendFileSync } from 'node:fs';
      const grandchild = spawn(process.execPath, ['--eval', 'process.on("SIGTERM", () => {}); setInterval(() => {}, 1000)']);
      process.on('SIGTERM', () => appendFileSync(${JSON.stringify(file('term'))}, 'TERM'));
      appendFileSync(${JSON.stringify(file('pids'))}, process.pid + ' ' + grandchild.pid);
      setInterval(() => {}, 1000);`;
  await using holder = conclave(['lock', 'lost', '--ttl', '3s', ...endpoints, '--', ...script(source)]);
  await waitFor(
    () => existsSync(file('pids')),
    waitTimeoutMs,
    () => holder.output(),
  );
  const pids = readFileSync(file('pids'), 'utf8').split(' ').map(Number);
  const leader = await cluster.leader();
  using _paused = cluster.pause(...(await cluster.followers()));
  const put = await runConclave(['put', 'in doubt', 'x', '--endpoints', cluster.endpoint(leader), '--timeout', '1s']);
  // 4 (outcome unknown) if the leader proposed the write before it stepped down, otherwise 3 (not applied).
  assert.ok(put.code === 3 || put.code === 4, `${put.code}: ${put.stderr}`);
  assert.equal((await holder.waitForExit(waitTimeoutMs)).code, 6, readOutput(holder, 'stderr'));
  assert.equal(readFileSync(file('term'), 'utf8'), 'TERM');
  await waitFor(
    () => pids.every((pid) => !isRunning(pid)),
    waitTimeoutMs,
    () => `still running: ${pids.join()}`,
  );
});
