// The activities of a store. For the arguments, see `sweep`.
import assert from 'node:assert/strict';
import { cpSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from '@node-rs/crc32';
import { stateGarbageBytes } from '../../src/bounds.ts';
import { initStorage } from '../../src/init.ts';
import { ChunkDecoder } from '../../src/snapshot/chunk-decoder.ts';
import type { StateRecord, Storage } from '../../src/storage.ts';
import { StorageError } from '../../src/storage-error.ts';
import { bytes, entries, founders, index, job, plain, position, text } from '../conformance/fixtures.ts';
import { identity, reopen } from '../torture/directories.ts';
import { errorOf, sweep, type Trial } from './sweep.ts';

const root = process.argv[2] ?? '';
const entryBytes = 20_000;
const keys = 24;
const keysPerStep = 4;

/** Returns the expected state after a number of steps. Each step replaces a few values, some in a blob file. */
function stateAfter(steps: number): Map<string, string> {
  return new Map(Array.from({ length: steps }, (_, step) => changesOf(step + 1)).flat());
}

function changesOf(step: number): [string, string][] {
  const keyOf = (i: number): string => `key ${(step * keysPerStep + i) % keys}`;
  return Array.from({ length: keysPerStep }, (_, i) => [keyOf(i), `${step} `.repeat(i === 0 ? 60_000 : 45_000)]);
}

/** A store, and the steps that it has acknowledged. */
class Subject {
  logged: number;
  checkpointed: number;
  base = position(0, 0);
  storage: Storage | null = null;
  readonly directory = join(mkdtempSync(join(root, 'subject-')), 'member');

  /** Copies a closed store, or starts without a directory. */
  constructor(original: Subject | null) {
    this.logged = this.checkpointed = original?.logged ?? 0;
    if (original !== null) cpSync(original.directory, this.directory, { recursive: true });
  }

  /** With `bufferScale` 0, LevelDB's write buffers have their smallest size, 64 KiB. */
  async open(bufferScale = 1): Promise<Storage> {
    return (this.storage = await reopen(this.directory, { bufferScale, lowSpaceBytes: 0 }));
  }

  async append(): Promise<void> {
    const step = this.logged + 1;
    const added = entries(step, step, 1, entryBytes);
    await this.storage!.log.persist([job({ term: 1, commit: step, entries: added, base: this.base })]);
    this.logged = step;
  }

  async checkpoint(freedBytes = 0): Promise<void> {
    const step = this.checkpointed + 1;
    const changes = changesOf(step).map(([key, value], i) => ({
      key: bytes(key),
      value: bytes(value),
      freedBytes,
      isBulk: i > 0,
    }));
    const digest = bytes('');
    await this.storage!.state.checkpoint({ position: position(step, 1), configuration: founders, digest, changes });
    this.checkpointed = step;
  }

  async advance(steps: number, freedBytes = 0): Promise<void> {
    for (let left = steps; left > 0; left--) {
      await this.append();
      await this.checkpoint(freedBytes);
    }
  }

  async close(): Promise<void> {
    const { storage } = this;
    this.storage = null;
    await storage?.close();
  }

  /** Checks everything that the store returns. */
  async read(): Promise<void> {
    const { log, state } = this.storage!;
    const step = state.checkpointed?.position.index ?? 0;
    assert.ok(log.tail >= this.logged && step >= this.checkpointed, 'an acknowledged write is lost');
    for (let next = log.recovered.base.index + 1; next <= log.tail; next += 2) {
      const last = Math.min(next + 1, log.tail);
      const found = plain(await log.read(index(next), index(last), 3 * entryBytes));
      assert.deepEqual(found, entries(next, last, 1, entryBytes), 'wrong entries');
    }
    for (const [key, value] of stateAfter(step)) assert.ok(text(state.get(bytes(key))) === value, `wrong ${key}`);
    const records: StateRecord[] = [];
    for await (const batch of state.scan()) records.push(...batch);
    assertState(records, step);
  }
}

function assertState(records: readonly StateRecord[], step: number): void {
  const found = new Map(records.map(({ key, value }) => [text(key), text(value)]));
  assert.deepEqual(found, stateAfter(step), 'wrong records');
}

/** Returns a copy of a store that has run once more. Each start turns the write-ahead logs into tables. */
async function afterSession(original: Subject): Promise<Subject> {
  const subject = new Subject(original);
  await subject.open();
  await subject.advance(3);
  await subject.close();
  return subject;
}

/** Returns a store with two write-ahead logs in each database, as a crash during a flush leaves them. */
async function afterInterruptedFlush(original: Subject): Promise<Subject> {
  const [subject, later] = [new Subject(original), await afterSession(original)];
  for (const database of ['log', 'state']) {
    for (const name of readdirSync(join(later.directory, database)).filter((file) => /\.(log|blob)$/.test(file)))
      cpSync(join(later.directory, database, name), join(subject.directory, database, name));
  }
  subject.logged = subject.checkpointed = later.logged;
  return subject;
}

const empty = new Subject(null);
await initStorage({ directory: empty.directory, ...identity, reserveBytes: 0, configuration: founders });
const ordinary = await afterSession(await afterSession(await afterSession(empty)));
const interrupted = await afterInterruptedFlush(ordinary);
const ahead = await afterSession(ordinary);
const source = await ahead.open();

const damageCodes = new Set(['corrupt', 'lost-acknowledged', 'wrong-member', 'not-initialized', 'misuse']);

/** `work` runs with the fault, on a copy of the template. The store is open, unless `bufferScale` is `null`. */
function trial(template: Subject, bufferScale: number | null, work: (subject: Subject) => Promise<void>): Trial {
  return async (withFault) => {
    const subject = new Subject(template);
    if (bufferScale !== null) await subject.open(bufferScale);
    const failure = await withFault(subject.directory, async () => {
      const error = await errorOf(work(subject));
      await errorOf(subject.close());
      if (error !== null) throw error;
    });
    if (failure instanceof assert.AssertionError) throw failure;
    if (failure instanceof StorageError && damageCodes.has(failure.code)) throw failure;
    try {
      await subject.open();
      await subject.read();
    } finally {
      await subject.close();
    }
    rmSync(subject.directory, { recursive: true });
  };
}

async function start(subject: Subject): Promise<void> {
  await subject.open();
  await subject.read();
  await subject.advance(1);
}

async function receiveSnapshot(subject: Subject): Promise<void> {
  const { log, snapshots } = subject.storage!;
  const exported = await source.snapshots.export();
  try {
    const staging = await snapshots.stage(exported.meta);
    for await (const chunk of exported.chunks()) await staging.write(chunk);
    await staging.finish();
  } finally {
    await exported.release();
  }
  await log.persist([job({ term: 1, commit: ahead.logged, tail: ahead.logged, snapshot: exported.meta })]);
  subject.logged = subject.checkpointed = ahead.logged;
  subject.base = exported.meta.position;
  await subject.advance(1);
}

async function backUp({ checkpointed, storage }: Subject): Promise<void> {
  const exported = await storage!.snapshots.export();
  const decoder = new ChunkDecoder({ clusterId: identity.clusterId, meta: exported.meta }, crc32);
  const records: StateRecord[] = [];
  for await (const chunk of exported.chunks()) records.push(...decoder.take(chunk));
  assertState(records, checkpointed);
}

/** Fails only the calls on one file of each copy. */
function only(file: string, wholeTrial: Trial): Trial {
  return async (withFault, fault) => wholeTrial(async (prefix, work) => withFault(join(prefix, file), work), fault);
}

const oldestLog = `log/${readdirSync(join(ordinary.directory, 'log')).find((name) => name.endsWith('.log'))}`;

await sweep({
  start: trial(ordinary, null, start),
  'start after an interrupted flush': trial(interrupted, null, start),
  'reading the only write-ahead log': only(oldestLog, trial(ordinary, null, start)),
  'reading the first of two write-ahead logs': only(oldestLog, trial(interrupted, null, start)),
  'writes and checkpoints': trial(ordinary, 1, async (subject) => subject.advance(2)),
  compaction: trial(ordinary, 0, async (subject) => subject.advance(5)),
  // A write that fails meanwhile can crash LevelDB (docs/internals/durability.md#failed-calls), so there is none.
  'reclaiming space': trial(ordinary, 1, async (subject) => subject.advance(1, stateGarbageBytes)),
  reads: trial(ordinary, 1, async (subject) => subject.read()),
  snapshot: trial(ordinary, 1, receiveSnapshot),
  scrub: trial(ordinary, 1, async ({ storage }) => assert.equal(await storage!.scrub(async () => {}), null)),
  backup: trial(ordinary, 1, backUp),
});
