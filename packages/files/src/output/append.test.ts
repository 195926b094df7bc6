import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { constants, createReadStream } from 'node:fs';
import { mkdtempDisposable, open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text as readText } from 'node:stream/consumers';
import { test } from 'node:test';
import { appendToFile } from './output-file.ts';

test('appending to /dev/stdout works if it is a socket, as under systemd', () => {
  const module = JSON.stringify(import.meta.resolve('./output-file.ts'));
  const script = `import(${module}).then(({ appendToFile }) => appendToFile('/dev/stdout', 'line'))`;
  // Node.js connects a child's output to a socket.
  assert.equal(execFileSync(process.execPath, ['--import', 'tsx', '-e', script], { encoding: 'utf8' }), 'line');
});

test('appending to a full pipe waits for a slow reader, but not for one that has stalled', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'conclave-output-'));
  const [path, text] = [join(folder.path, 'pipe'), 'x'.repeat(200_000)];
  execFileSync('mkfifo', [path]);
  await using _stalled = await open(path, constants.O_RDONLY | constants.O_NONBLOCK);
  const slowReader = createReadStream(path, { highWaterMark: 1_024 });
  const [content] = await Promise.all([readText(slowReader), appendToFile(path, text)]);
  assert.equal(content.length, text.length);
  await assert.rejects(appendToFile(path, text), { code: 'EAGAIN' });
});
