// Damages LevelDB's files while the member is stopped. In most of these cases, LevelDB alone would open without an
// error and lose data.
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import { cp, mkdtemp, readFile, rm, stat, truncate, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { after, before, type TestContext, test } from 'node:test';
import { initStorage } from '../../src/init.ts';
import { maskedCrc32c } from '../../src/leveldb/crc32c.ts';
import { AnchorFile } from '../../src/log/anchor.ts';
import { StorageError } from '../../src/storage-error.ts';
import { bytes, entries, founders, hasCode, index, job, plain, position } from '../conformance/fixtures.ts';
import {
  fingerprint,
  flipByte,
  identity,
  killedCopy,
  newDirectory,
  newestFile,
  reopen,
  temporaryDirectory,
} from './directories.ts';

const written = 300;

let pristineMember = '';

// A killed member with one 1 KB entry per batch (ten blocks of write-ahead log) and a checkpoint every ten entries.
before(async () => {
  const root = await mkdtemp(join(tmpdir(), 'conclave-torture-'));
  const directory = join(root, 'member');
  await initStorage({ directory, ...identity, reserveBytes: 0, configuration: founders });
  const storage = await reopen(directory);
  for (let i = 1; i <= written; i++) {
    await storage.log.persist([job({ term: 1, commit: i - 1, entries: entries(i, i, 1, 1000) })]);
    if (i % 10 > 0) continue;
    const changes = [{ key: bytes(`key ${i}`), value: new Uint8Array(5000).fill(i) }];
    await storage.state.checkpoint({
      position: position(i - 1, 1),
      configuration: founders,
      digest: bytes(''),
      changes,
    });
  }
  pristineMember = await killedCopy(directory);
  await storage.close();
});

after(async () => rm(dirname(pristineMember), { recursive: true }));

async function killedMember(context: TestContext): Promise<string> {
  const directory = join(await temporaryDirectory(context), 'killed');
  await cp(pristineMember, directory, { recursive: true });
  return directory;
}

async function expectOpenError(directory: string): Promise<StorageError> {
  const error: unknown = await reopen(directory).then(
    async (storage) => storage.close(),
    (reason: unknown) => reason,
  );
  assert.ok(error instanceof StorageError, `expected a StorageError, got ${String(error)}`);
  return error;
}

test('a killed member recovers all its data', async (context) => {
  const directory = await killedMember(context);
  const storage = await reopen(directory);
  assert.equal(storage.log.tail, written);
  assert.deepEqual(plain(await storage.log.read(index(1), index(written), 1e9)), entries(1, written, 1, 1000));
  assert.equal(storage.state.checkpointed?.position.index, written - 1);
  assert.deepEqual(storage.notes, []);
  await storage.close();
});

for (const name of ['log', 'state'] as const) {
  test(`a flipped byte before the last batch of ${name}/*.log is detected on every open`, async (context) => {
    const killed = await killedMember(context);
    const file = await newestFile(join(killed, name), '.log');
    const pristine = await readFile(file);
    const last = name === 'log' ? 1500 : 5500;
    for (let at = 3; at < pristine.length - last; at += Math.floor(pristine.length / 40)) {
      await flipByte(file, at);
      for (let attempt = 0; attempt < 2; attempt++) {
        const error = await expectOpenError(killed);
        assert.equal(error.code, 'corrupt', `byte ${at}: ${error.message}`);
        assert.match(error.message, new RegExp(`${name}/\\d+\\.log is damaged at byte \\d+`));
      }
      await writeFile(file, pristine);
    }
    await (await reopen(killed)).close();
  });
}

test('a flipped byte in the last acknowledged batch is detected and not dropped as torn', async (context) => {
  const killed = await killedMember(context);
  const pristine = `${killed}-pristine`;
  await cp(killed, pristine, { recursive: true });
  for (const at of [-1, -500, -1000, -1200]) {
    await rm(killed, { recursive: true });
    await cp(pristine, killed, { recursive: true });
    await flipByte(await newestFile(join(killed, 'log'), '.log'), at);
    for (let attempt = 0; attempt < 2; attempt++) {
      const error = await expectOpenError(killed);
      assert.ok(['lost-acknowledged', 'corrupt'].includes(error.code), `byte ${at}: ${error.message}`);
    }
  }
});

for (const [name, witness] of [
  ['log', 'the anchor'],
  ['log', 'the state'],
  ['state', 'the log'],
] as const) {
  test(`a refused start keeps a damaged last batch of the ${name} that ${witness} misses`, async (context) => {
    const directory = await newDirectory(context);
    const storage = await reopen(directory);
    const oldAnchor = await readFile(join(directory, 'anchor'));
    const last = position(2, 1);
    await storage.log.persist([job({ term: 1, commit: 2, entries: entries(1, 2, 1) })]);
    await storage.state.checkpoint({ position: last, configuration: founders, digest: bytes(''), changes: [] });
    if (name === 'state')
      await storage.log.persist([job({ term: 1, entries: entries(3, 3, 1), commit: 2, base: last })]);
    const killed = await killedCopy(directory);
    await storage.close();
    if (witness === 'the state') await writeFile(join(killed, 'anchor'), oldAnchor);
    const file = await newestFile(join(killed, name), '.log');
    await flipByte(file, -1);
    const evidence = await fingerprint(killed);
    assert.match((await expectOpenError(killed)).message, new RegExp(`The ${name} has lost data: .* but ${witness} `));
    assert.deepEqual(await fingerprint(killed), evidence);
    // If the byte was only misread, the next start works.
    await flipByte(file, -1);
    await (await reopen(killed)).close();
  });
}

test('a refused start keeps the table of an interrupted flush, whose number LevelDB uses again', async (context) => {
  const [killed, flushed] = [await killedMember(context), await killedMember(context)];
  await (await reopen(flushed)).close();
  const table = await newestFile(join(flushed, 'log'), '.ldb');
  await writeFile(table.replace(flushed, killed), 'the start of a table');
  await rm(join(killed, 'state', 'CURRENT'));
  const evidence = await fingerprint(killed);
  await expectOpenError(killed);
  assert.deepEqual(await fingerprint(killed), evidence);
});

test('truncating acknowledged batches by any amount is reported as lost-acknowledged', async (context) => {
  const killed = await killedMember(context);
  const pristine = `${killed}-pristine`;
  await cp(killed, pristine, { recursive: true });
  for (const cut of [1, 7, 600, 2000, 100_000]) {
    await rm(killed, { recursive: true });
    await cp(pristine, killed, { recursive: true });
    const file = await newestFile(join(killed, 'log'), '.log');
    await truncate(file, (await stat(file)).size - cut);
    assert.equal((await expectOpenError(killed)).code, 'lost-acknowledged', `${cut} bytes`);
    assert.equal((await expectOpenError(killed)).code, 'lost-acknowledged', `${cut} bytes, again`);
  }
});

// Ways in which a crash can tear an in-flight batch. LevelDB drops some of them silently and logs others.
const unfinished: Readonly<Record<string, (whole: Buffer) => Buffer>> = {
  'a header cut off': () => Buffer.of(1, 2, 3),
  'the beginning of a record': (whole) => whole.subarray(whole.length - 1300, whole.length - 700),
  'a whole record of wrong bytes': () => physicalRecord(1, Buffer.alloc(500, 7)),
  'zeros, where the pages were never written': () => Buffer.alloc(9000),
  'the middle of a batch of several blocks without its beginning': (whole) => {
    const room = 32_768 - (whole.length % 32_768);
    const first = physicalRecord(2, Buffer.alloc(Math.max(0, room - 7), 7)).fill(0, 0, 40);
    return Buffer.concat([
      first,
      physicalRecord(3, Buffer.alloc(32_761, 8), true),
      physicalRecord(4, Buffer.alloc(99, 9), true),
    ]);
  },
};

for (const [what, rest] of Object.entries(unfinished)) {
  test(`a torn, unacknowledged batch is dropped with a note: ${what}`, async (context) => {
    const killed = await killedMember(context);
    const file = await newestFile(join(killed, 'log'), '.log');
    const whole = await readFile(file);
    await writeFile(file, Buffer.concat([whole, rest(whole)]));
    const storage = await reopen(killed);
    assert.equal(storage.log.tail, written);
    assert.match(storage.notes.join(), /log\/\d+\.log ends with \d+ bytes of an unfinished batch/);
    await storage.close();
    await (await reopen(killed)).close();
  });
}

test('after a crash between batch and anchor, opening updates the anchor', async (context) => {
  const directory = await newDirectory(context);
  let storage = await reopen(directory);
  await storage.log.persist([job({ term: 4, entries: entries(1, 2, 4) })]);
  await storage.close();
  const anchor = await readFile(join(directory, 'anchor'));
  storage = await reopen(directory);
  await storage.log.persist([job({ term: 5, vote: 3, entries: entries(3, 4, 5) })]);
  await storage.close();
  await writeFile(join(directory, 'anchor'), anchor);
  // Raft can repeat a vote or acknowledgement without writing again, so opening itself must update the anchor.
  storage = await reopen(directory);
  assert.deepEqual(storage.log.recovered.hardState, { term: 5, vote: 3, commit: 0 });
  await cp(join(directory, 'anchor'), `${directory}-anchor`);
  await storage.close();
  const reader = await AnchorFile.open(`${directory}-anchor`);
  assert.deepEqual(reader.newest.votingState, { term: 5, vote: 3, acknowledged: { term: 5, index: 4 } });
  await reader.close();
});

test('a state whose last checkpoints were cut off is brought up to date from the log', async (context) => {
  const killed = await killedMember(context);
  const file = await newestFile(join(killed, 'state'), '.log');
  await truncate(file, (await stat(file)).size - 20_000);
  const storage = await reopen(killed);
  const at = storage.state.checkpointed?.position.index ?? 0;
  assert.ok(at > 0 && at < written - 1, `checkpoint at ${at}`);
  assert.equal((await storage.log.read(index(at + 1), index(written), 1e9)).length, written - at);
  await storage.close();
});

for (const name of ['log', 'state']) {
  for (const file of ['.log', 'CURRENT', 'MANIFEST-', '.ldb']) {
    test(`a deleted ${name}/${file} is detected and not recreated`, async (context) => {
      const killed = await killedMember(context);
      await rm(await newestFile(join(killed, name), file));
      for (let attempt = 0; attempt < 2; attempt++) {
        const error = await expectOpenError(killed);
        assert.equal(error.code, 'corrupt', error.message);
        assert.match(error.message, new RegExp(`${name}/.*(is missing|names no)`));
      }
    });

    // An emptied write-ahead log looks like a new one. For the state that is harmless, because the log is replayed.
    if (name === 'state' && file === '.log') continue;
    test(`an emptied ${name}/${file} is rejected`, async (context) => {
      const killed = await killedMember(context);
      await truncate(await newestFile(join(killed, name), file), 0);
      assert.equal((await expectOpenError(killed)).code, file === '.log' ? 'lost-acknowledged' : 'corrupt');
    });
  }
}

test('a flipped byte or truncation in a MANIFEST is detected or harmless', async (context) => {
  const killed = await killedMember(context);
  const manifest = await newestFile(join(killed, 'log'), 'MANIFEST-');
  const pristine = await readFile(manifest);
  const copy = `${killed}-pristine`;
  await cp(killed, copy, { recursive: true });
  for (let at = 0; at < pristine.length; at += 5) {
    for (const damaged of [pristine.subarray(0, at), flipped(pristine, at)]) {
      await rm(killed, { recursive: true });
      await cp(copy, killed, { recursive: true });
      await writeFile(manifest, damaged);
      const opened = await reopen(killed).catch((error: unknown) => error);
      if (opened instanceof Error) {
        assert.ok(hasCode('corrupt')(opened) || hasCode('lost-acknowledged')(opened), String(opened));
        continue;
      }
      const storage = opened as Awaited<ReturnType<typeof reopen>>;
      assert.equal(storage.log.tail, written, `byte ${at}`);
      await storage.close();
    }
  }
});

test('a flipped byte in a log table is detected or harmless', async (context) => {
  const directory = await killedMember(context);
  // An open and a close move the log into a table.
  await (await reopen(directory)).close();
  const pristine = `${directory}-pristine`;
  await cp(directory, pristine, { recursive: true });
  const size = (await stat(await newestFile(join(directory, 'log'), '.ldb'))).size;
  let rejected = 0;
  for (let at = 100; at < size - 100; at += Math.floor(size / 12)) {
    await rm(directory, { recursive: true });
    await cp(pristine, directory, { recursive: true });
    await flipByte(await newestFile(join(directory, 'log'), '.ldb'), at);
    const opened = await reopen(directory).catch((error: unknown) => error);
    if (opened instanceof Error) {
      assert.ok(hasCode('corrupt')(opened) || hasCode('lost-acknowledged')(opened), String(opened));
      rejected++;
      continue;
    }
    // The flipped byte was not part of any live data.
    const storage = opened as Awaited<ReturnType<typeof reopen>>;
    assert.deepEqual(plain(await storage.log.read(index(1), index(written), 1e9)), entries(1, written, 1, 1000));
    await storage.close();
  }
  assert.ok(rejected >= 8, `${rejected} rejected`);
});

test('a value damaged at run time fails with an error that names its key', async (context) => {
  const directory = await newDirectory(context);
  let storage = await reopen(directory);
  const changes = ['a', 'b', 'c'].map((key) => ({ key: bytes(key), value: randomBytes(3000) }));
  await storage.state.checkpoint({ position: position(0, 0), configuration: founders, digest: bytes(''), changes });
  await storage.close();
  storage = await reopen(directory);
  const table = await newestFile(join(directory, 'state'), '.ldb');
  const at = (await readFile(table)).indexOf(changes[1]!.value.subarray(100, 200));
  assert.ok(at > 0, 'the table contains the raw value');
  await flipByte(table, at + 3);

  assert.throws(() => storage.state.get(bytes('b')), namesKey);
  await assert.rejects(async () => {
    for await (const _ of storage.state.scan());
  }, namesKey);
  assert.deepEqual(storage.state.get(bytes('a')), changes[0]!.value);
  assert.match((await storage.scrub(async () => {})) ?? '', /state\/\d+\.ldb is damaged/);
  await storage.close();
  await assert.rejects(
    reopen(directory),
    /state\/\d+\.ldb is damaged: the checksum of the block at byte \d+ does not match/,
  );
});

test('the anchor detects a log restored from an old copy', async (context) => {
  const directory = await newDirectory(context);
  let storage = await reopen(directory);
  await storage.log.persist([job({ term: 1, entries: entries(1, 10, 1) })]);
  await storage.close();
  await cp(join(directory, 'log'), `${directory}-old`, { recursive: true });
  storage = await reopen(directory);
  await storage.log.persist([job({ term: 1, entries: entries(11, 12, 1) })]);
  await storage.close();
  await rm(join(directory, 'log'), { recursive: true });
  await cp(`${directory}-old`, join(directory, 'log'), { recursive: true });
  const error = await expectOpenError(directory);
  assert.equal(error.code, 'lost-acknowledged');
  assert.match(error.message, /index 10 in term 1, but the anchor has index 12 in term 1/);
});

function namesKey(error: unknown): boolean {
  return hasCode('corrupt')(error) && /state.* key 0x62 /.test((error as Error).message);
}

/** Encodes a physical record of LevelDB's log, with a wrong checksum unless `valid`. */
function physicalRecord(type: number, payload: Buffer, valid = false): Buffer {
  const record = Buffer.concat([Buffer.alloc(6), Buffer.of(type), payload]);
  record.writeUInt32LE(valid ? maskedCrc32c(record.subarray(6)) : 1, 0);
  record.writeUInt16LE(payload.length, 4);
  return record;
}

function flipped(pristine: Buffer, at: number): Buffer {
  const damaged = Buffer.from(pristine);
  damaged[at]! ^= 0x55;
  return damaged;
}
