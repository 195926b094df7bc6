import assert from 'node:assert/strict';
import { EventEmitter, once } from 'node:events';
import { mkdtemp, mkdtempDisposable, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';
import {
  entries,
  entry,
  founders,
  hasCode,
  index,
  job,
  member,
  plain,
  position,
} from '../../testing/conformance/fixtures.ts';
import { createDatabase } from '../leveldb/database.ts';
import { AnchorFile, createAnchor } from './anchor.ts';
import { DiskLog } from './disk-log.ts';
import { initialChain } from './meta.ts';
import { initialVotingState } from './voting-state.ts';

const owner = { clusterId: 'log', memberId: member(1), storeUuid: '01234567-89ab-4cde-8f01-23456789abcd' };

/** Creates a log whose writes are visible to readers at once, but resolve only when the gate opens. */
async function gatedLog(directory: string) {
  const db = await createDatabase({
    directory: join(directory, 'log'),
    name: 'log',
    writeBufferBytes: 1 << 20,
    cacheBytes: 1 << 20,
  });
  await createAnchor(join(directory, 'anchor'), owner);
  const anchor = await AnchorFile.open(join(directory, 'anchor'));
  const head = {
    hardState: { term: initialVotingState.term, vote: null, commit: index(0) },
    acknowledged: initialVotingState.acknowledged,
    base: position(0, 0),
    tail: index(0),
    terms: [],
    configuration: founders,
  };
  const chain = initialChain(owner.storeUuid);
  const meta = { ...owner, ...head, chainAtBase: chain, chainAtTail: chain, stateGeneration: 0, peerStores: new Map() };
  const gate = { closed: Promise.resolve(), seen: () => undefined as void };
  const begin = db.batch.bind(db) as () => ReturnType<typeof db.batch>;
  Object.assign(db, {
    batch: () => {
      const batch = begin();
      const write = batch.write.bind(batch) as (options: object) => Promise<void>;
      return Object.assign(batch, {
        write: async (options: object): Promise<void> => {
          await write(options);
          gate.seen();
          await gate.closed;
        },
      });
    },
  });
  const stateSwitch = { checkpointed: position(9, 1), claim: () => assert.fail(), adopt: () => assert.fail() };
  return { log: new DiskLog({ db, anchor, meta, recovered: head, firstIndexes: [], stateSwitch }), gate };
}

test('a read during a truncation waits for the new tail', async (context) => {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-log-'));
  const { log, gate } = await gatedLog(directory);
  context.after(async () => {
    await log.close();
    await rm(directory, { recursive: true });
  });
  await log.persist([job({ term: 1, entries: entries(1, 9, 1) })]);
  const reached = new Promise<void>((resolve) => (gate.seen = resolve));
  const closed = new EventEmitter();
  gate.closed = once(closed, 'open').then(() => undefined);
  const write = log.persist([job({ term: 2, entries: [entry(4, 2)] })]);
  await reached;
  const reads = [log.read(index(1), index(9), 1e6), log.read(index(8), index(9), 1e6)];
  closed.emit('open');
  assert.deepEqual((await Promise.all(reads)).map(plain), [[...entries(1, 3, 1), entry(4, 2)], []]);
  await write;
});

test('a read during a compaction waits for the new base', async (context) => {
  const directory = await mkdtemp(join(tmpdir(), 'conclave-log-'));
  const { log, gate } = await gatedLog(directory);
  context.after(async () => {
    await log.close();
    await rm(directory, { recursive: true });
  });
  for (let i = 1; i <= 9; i++) await log.persist([job({ term: 1, commit: i, entries: [entry(i, 1)] })]);
  const reached = new Promise<void>((resolve) => (gate.seen = resolve));
  const closed = new EventEmitter();
  gate.closed = once(closed, 'open').then(() => undefined);
  const write = log.persist([job({ term: 1, commit: 9, tail: 9, base: position(5, 1) })]);
  await reached;
  const reads = [log.read(index(3), index(9), 1e6), log.read(index(6), index(9), 1e6)];
  closed.emit('open');
  assert.deepEqual((await Promise.all(reads)).map(plain), [[], entries(6, 9, 1)]);
  await write;
});

test('close rejects new calls and waits for the in-flight write', async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), 'conclave-log-'));
  const { log } = await gatedLog(directory.path);
  const write = log.persist([job({ term: 1, entries: entries(1, 2, 1) })]);
  const closed = log.close();
  await assert.rejects(log.read(index(1), index(1), 1), hasCode('closed'));
  await Promise.all([write, closed]);
  assert.equal(log.tail, 2);
});
