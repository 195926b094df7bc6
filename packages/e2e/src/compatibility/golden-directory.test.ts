// Every release must open the data directories and backups of earlier releases. See docs/internals/durability.md.
import assert from 'node:assert/strict';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { test } from 'node:test';
import { connect } from '@conclave/client';
import { hashFiles } from '@conclave/harness/processes/fingerprint';
import { stablePorts } from '@conclave/harness/processes/stable-ports';
import { temporaryDirectory } from '@conclave/harness/processes/temporary-directory';
import { exportData, inspectSnapshot, startMember, verifyData } from '@conclave/server';
import { readGoldenData, unpackDirectory, unpackFile } from './golden-directory.ts';

/** All released formats, and the current one. */
const formats = [1];

for (const format of formats) {
  test(`a format ${format} directory has the expected digest, and inspecting it does not modify it`, async () => {
    using temporary = temporaryDirectory();
    const { expected, files } = readGoldenData(format);
    const directory = join(temporary.path, 'member');
    unpackDirectory(files, directory);
    const before = hashFiles(directory);
    assert.deepEqual(await verifyData(directory), expected.data);
    const { head } = await exportData(directory, join(temporary.path, 'export'));
    assert.equal(Buffer.from(head.digest).toString('hex'), expected.digest);
    assert.deepEqual(hashFiles(directory), before);
  });

  test(`a format ${format} backup has the expected contents`, async () => {
    using temporary = temporaryDirectory();
    const { expected, snapshot } = readGoldenData(format);
    const file = join(temporary.path, 'backup');
    writeFileSync(file, unpackFile(snapshot));
    const { contents, head } = await inspectSnapshot(file);
    const { keys, revision } = contents;
    assert.deepEqual({ digest: Buffer.from(head.digest).toString('hex'), revision, keys }, expected.snapshot);
  });

  test(`a member starts on a format ${format} directory`, async () => {
    using temporary = temporaryDirectory();
    const { expected, files } = readGoldenData(format);
    const directory = join(temporary.path, 'member');
    unpackDirectory(files, directory);
    const member = await start(directory);
    try {
      await using client = await connect({ endpoints: [`ws://127.0.0.1:${member.clientPort}`] });
      assert.equal((await client.get('last'))?.text(), '1');
      assert.equal((await client.get('first/0')) ?? null, null);
      assert.equal((await client.get('second/leased'))?.text(), '1');
      const { revision } = await client.put('later', '1');
      assert.ok(revision > expected.data.contents.revision);
      const held = await client.tryLock('held');
      assert.equal(held, null, 'the lock is still held');
    } finally {
      await member.stop();
    }
  });
}

test('a directory of a newer level is rejected and left unmodified', async () => {
  using temporary = temporaryDirectory();
  const { files } = readGoldenData(1);
  const directory = join(temporary.path, 'member');
  unpackDirectory(files, directory);
  const path = join(directory, 'member.json');
  writeFileSync(path, readFileSync(path, 'utf8').replace('"level": 1', '"level": 99'));
  const before = hashFiles(directory);
  const expectedError = {
    code: 'unknown-format',
    message:
      /is at level 99, but this release supports up to level \d+\. Run the release that wrote it, or a newer one/,
  };
  await assert.rejects(start(directory), expectedError);
  await assert.rejects(verifyData(directory), expectedError);
  await assert.rejects(exportData(directory, join(temporary.path, 'export')), expectedError);
  assert.deepEqual(hashFiles(directory), before);
});

async function start(directory: string): ReturnType<typeof startMember> {
  const [clientPort, peerPort] = await stablePorts(2);
  const urls = { clientUrl: `ws://127.0.0.1:${clientPort}`, peerUrl: `ws://127.0.0.1:${peerPort}` };
  return startMember({
    directory,
    id: 1,
    cluster: 'test',
    members: [{ id: 1, ...urls }],
    electionMs: 100,
    heartbeatMs: 20,
    logLevel: 'silent',
  });
}
