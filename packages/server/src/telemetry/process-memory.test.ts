import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import { ProcessMemory } from './process-memory.ts';

const mib = 2 ** 20;
/** One share of this is 1,000 MiB. */
const limits = { processBytes: 1_128 * mib, heapBytes: Number.POSITIVE_INFINITY };
const memory = new ProcessMemory(limits);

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

test('resident memory includes what the process has touched', { skip: process.platform !== 'linux' }, () => {
  const before = memory.resident().usedBytes;
  const kept = Buffer.alloc(200 * mib, 1);
  assert.ok(memory.resident().usedBytes > before + kept.length / 2);
});

test('the socket buffers of a container count twice', (context) => {
  const cgroup = mkdtempSync(join(tmpdir(), 'conclave-cgroup-'));
  context.after(() => rmSync(cgroup, { recursive: true }));
  writeFileSync(join(cgroup, 'memory.stat'), `anon 4096\npercpu 72\nsock ${40_000 * mib}\nvmalloc 0\n`);
  const { limitBytes, usedBytes } = new ProcessMemory({ ...limits, processBytes: 100_000 * mib }, cgroup).resident();
  assert.equal((usedBytes / limitBytes).toFixed(1), '0.8');
});
