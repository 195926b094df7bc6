import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ProcessMemory, watchResidentMemory } from './process-memory.ts';

const mib = 2 ** 20;
/** One share of this is 1,000 MiB. */
const memory = new ProcessMemory({ processBytes: 1_128 * mib, heapBytes: Number.POSITIVE_INFINITY });

test('buffers count while they are in use, and not once they are collected', async () => {
  const before = await memory.collect();
  const buffers = [new Uint8Array(200 * mib)];
  assert.ok((await memory.collect()) > before + 0.15, `${buffers.length} buffer is not counted`);
  buffers.pop();
  while ((await memory.collect()) > before + 0.1);
});

test('the memory of a child process counts', { skip: process.platform !== 'linux' }, async (context) => {
  const before = await memory.collect();
  const program = `globalThis.kept = Buffer.alloc(${200 * mib}, 1); console.log(); process.stdin.resume();`;
  const child = spawn(process.execPath, ['--eval', program]);
  context.after(async () => {
    child.kill();
    await once(child, 'exit');
  });
  await once(child.stdout, 'data');
  assert.ok(memory.usedShare() > before + 0.15, `the share rose only from ${before} to ${memory.usedShare()}`);
});

test('resident memory calls for relief when it grows near the limit, but not when it stays', {
  skip: process.platform !== 'linux',
}, (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const residentBytes = 1_024 * Number(/RssAnon:\s+(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))?.[1]);
  let reliefs = 0;
  // Relief begins after another 100 MiB, although that is far below 75%.
  using _ = watchResidentMemory((residentBytes + 228 * mib) / 0.85, (isUrgent) => (reliefs += Number(!isUrgent)));
  const kept: Buffer[] = [];
  const reliefsAfter = (bytes: number): number => {
    kept.push(Buffer.alloc(bytes, 1));
    context.mock.timers.tick(1_000);
    return reliefs;
  };
  assert.deepEqual([0, 200 * mib, 0, 100 * mib].map(reliefsAfter), [0, 1, 1, 2]);
});

test('resident memory calls for gentle relief first, and then for urgent relief with each percent', (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const cgroup = mkdtempSync(join(tmpdir(), 'conclave-cgroup-'));
  context.after(() => rmSync(cgroup, { recursive: true }));
  const reliefs: boolean[] = [];
  using _ = watchResidentMemory(200_000 * mib, (isUrgent) => reliefs.push(isUrgent), cgroup);
  for (const percent of [70, 80, 80, 85, 92.5]) {
    writeFileSync(join(cgroup, 'memory.stat'), `sock ${percent * 1_000 * mib}\n`);
    context.mock.timers.tick(1_000);
  }
  assert.deepEqual(reliefs, [false, false, false, true, true, true]);
});

test('the socket buffers of a container call for relief before they fill it', (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const cgroup = mkdtempSync(join(tmpdir(), 'conclave-cgroup-'));
  context.after(() => rmSync(cgroup, { recursive: true }));
  let reliefs = 0;
  using _ = watchResidentMemory(100_000 * mib, (isUrgent) => (reliefs += Number(isUrgent)), cgroup);
  const reliefsWith = (socketBytes: number): number => {
    writeFileSync(join(cgroup, 'memory.stat'), `anon 4096\npercpu 72\nsock ${socketBytes}\nvmalloc 0\n`);
    context.mock.timers.tick(1_000);
    return reliefs;
  };
  assert.deepEqual([mib, 45_200 * mib].map(reliefsWith), [0, 1]);
});

test('resident memory is measured more often when little is free', (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const cgroup = mkdtempSync(join(tmpdir(), 'conclave-cgroup-'));
  context.after(() => rmSync(cgroup, { recursive: true }));
  let reliefs = 0;
  using _ = watchResidentMemory(100_000 * mib, (isUrgent) => (reliefs += Number(!isUrgent)), cgroup);
  const reliefsWith = (socketMib: number, waitedMs: number): number => {
    writeFileSync(join(cgroup, 'memory.stat'), `sock ${socketMib * mib}\n`);
    context.mock.timers.tick(waitedMs);
    return reliefs;
  };
  assert.deepEqual([reliefsWith(0, 5), reliefsWith(50_000, 994)], [0, 0]);
  assert.deepEqual([reliefsWith(50_000, 6), reliefsWith(60_000, 5)], [1, 2]);
});

test('resident memory is measured within a turn that keeps the timer from firing', async (context) => {
  context.mock.timers.enable({ apis: ['setTimeout'] });
  const now = context.mock.method(performance, 'now', () => 0).mock;
  const cgroup = mkdtempSync(join(tmpdir(), 'conclave-cgroup-'));
  context.after(() => rmSync(cgroup, { recursive: true }));
  writeFileSync(join(cgroup, 'memory.stat'), `sock ${40_000 * mib}\n`);
  const reliefs: number[] = [];
  using watch = watchResidentMemory(100_000 * mib, () => reliefs.push(performance.now()), cgroup);
  for (const nowMs of [4, 5]) {
    now.mockImplementation(() => nowMs);
    watch.catchUp();
    await Promise.resolve();
  }
  assert.deepEqual(reliefs, [5]);
});
