import assert from 'node:assert/strict';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { saveSnapshot } from './snapshot-output.ts';

const directory = await mkdtemp(join(tmpdir(), 'conclave-snapshot-'));
after(async () => rm(directory, { recursive: true }));

test('a snapshot that fails halfway leaves the earlier file and nothing else', async () => {
  const path = join(directory, 'backup');
  await saveSnapshot(path, async (sink) => sink.write(Buffer.from('old')));
  const gone = new Error('gone');
  const saving = saveSnapshot(path, async (sink) => {
    await sink.write(Buffer.from('new'));
    throw gone;
  });
  await assert.rejects(saving, (error) => error === gone);
  assert.equal(await readFile(path, 'utf8'), 'old');
  assert.deepEqual(await readdir(directory), ['backup']);
});

test("an I/O error names the file and the system's reason", async () => {
  const path = join(directory, 'missing', 'file');
  await assert.rejects(
    saveSnapshot(path, async () => {}),
    { message: new RegExp(`^cannot write ${path}: ENOENT`) },
  );
});
