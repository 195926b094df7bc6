import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { closeSync, constants, createReadStream, mkdtempSync, openSync, readSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { type TestContext, test } from 'node:test';
import { LineWriter } from './line-writer.ts';

function openPipe(context: TestContext) {
  const folder = mkdtempSync(join(tmpdir(), 'conclave-lines-'));
  context.after(() => rmSync(folder, { recursive: true }));
  const path = join(folder, 'pipe');
  execFileSync('mkfifo', [path]);
  const openReader = (): number => openSync(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const reader = openReader();
  const descriptor = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
  const writer = new LineWriter(descriptor);
  writer.onResume = (lines) => writer.write(`dropped ${lines}\n`);
  return { descriptor, openReader, path, reader, writer };
}

test('a stalled reader costs a bounded queue, and learns later how many lines it missed', async (context) => {
  const { descriptor, path, reader, writer } = openPipe(context);
  for (let i = 0; i < 5_000; i++) writer.write(`${'x'.repeat(1_023)}\n`);
  // A Socket would wait with kqueue on macOS, which does not report the end of a named pipe.
  const received = text(createReadStream(path));
  await writer.flush();
  for (const open of [reader, descriptor]) closeSync(open);
  const lines = (await received).trimEnd().split('\n');
  assert.equal(lines.pop(), `dropped ${writer.droppedLines}`);
  assert.deepEqual([lines.length, writer.droppedLines], [1_025, 3_975]);
});

test('lines that fail are counted, and writing resumes on a new line', async (context) => {
  const { descriptor, openReader, reader, writer } = openPipe(context);
  closeSync(reader);
  for (const line of ['a\n', 'b\n']) writer.write(line);
  await writer.flush();
  const next = openReader();
  writer.write('c\n');
  await writer.flush();
  const buffer = Buffer.alloc(100);
  assert.equal(buffer.toString('utf8', 0, readSync(next, buffer)), '\nc\ndropped 2\n');
  for (const open of [next, descriptor]) closeSync(open);
});
