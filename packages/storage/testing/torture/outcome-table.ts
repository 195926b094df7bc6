// Damages one file of a data directory at a time and opens it. This generates the table in
// docs/internals/durability.md.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { cp, readdir, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { TestContext } from 'node:test';
import type { Entry, LogPosition } from '@conclave/core';
import { initStorage } from '../../src/init.ts';
import type { StateStore, Storage } from '../../src/storage.ts';
import { StorageError, type StorageErrorCode } from '../../src/storage-error.ts';
import { bytes, entries, entry, founders, index, job, member, plain, position, text } from '../conformance/fixtures.ts';
import { fingerprint, identity, killedCopy, newestFile, reopen, temporaryDirectory } from './directories.ts';

/** The acceptable results of opening a damaged directory. Anything else fails the test. */
export type Outcome =
  | StorageErrorCode
  /** The directory opens, but reading the state fails. */
  | 'corrupt on load'
  /** The directory opens with all its data. */
  | 'intact'
  /** The directory opens with an older checkpoint, and the log has every entry after it. */
  | 'replayed';

export const damages = [
  'truncated',
  'flipped',
  'zeroed',
  'deleted',
  'from another member',
  'from an older copy',
] as const;
export type Damage = (typeof damages)[number];

/** A kind of file, and how to find its current instance. */
interface FileKind {
  readonly name: string;
  readonly find: (directory: string) => Promise<string>;
}

const state = 'state-1';

const kinds: readonly FileKind[] = [
  ...['log', state].flatMap((folder): FileKind[] => [
    { name: `${folder}/CURRENT`, find: async (directory) => join(directory, folder, 'CURRENT') },
    { name: `${folder}/MANIFEST-N`, find: async (directory) => newestFile(join(directory, folder), 'MANIFEST-') },
    { name: `${folder}/N.log`, find: async (directory) => newestFile(join(directory, folder), '.log') },
    { name: `${folder}/N.ldb`, find: async (directory) => newestFile(join(directory, folder), '.ldb') },
    { name: `${folder}/LOG`, find: async (directory) => join(directory, folder, 'LOG') },
    { name: `${folder}/LOCK`, find: async (directory) => join(directory, folder, 'LOCK') },
  ]),
  { name: `${state}/N.blob`, find: async (directory) => newestFile(join(directory, state), '.blob') },
  ...['anchor', 'member.json', 'reserve'].map(
    (name): FileKind => ({ name, find: async (directory) => join(directory, name) }),
  ),
];

const reserveBytes = 100_000;
const options = { reserveBytes, lowSpaceBytes: 1 };
const zeroedBytes = 4096;

/** A member that received a snapshot, took writes, restarted, compacted its log, and was killed. */
export interface Victim {
  readonly directory: string;
  /** A copy from before the last restart. */
  readonly older: string;
  /** Another member of the cluster with a directory of the same shape. */
  readonly other: string;
  readonly log: readonly Entry[];
  readonly values: ReadonlyMap<string, string>;
  readonly applied: number;
}

export async function makeVictim(context: TestContext): Promise<Victim> {
  const root = await temporaryDirectory(context);
  const source = await createMember(join(root, 'source'), 3);
  await source.log.persist([job({ term: 1, commit: 20, entries: entries(1, 20, 1) })]);
  await checkpoint(source, 20, 1, 0);
  const exported = await source.snapshots.export();
  const chunks: Uint8Array[] = [];
  for await (const chunk of exported.chunks()) chunks.push(chunk);
  await source.close();
  const copies: string[] = [];
  for (const [name, id] of [
    ['other', 2],
    ['member', 1],
  ] as const) {
    const directory = join(root, name);
    let storage = await createMember(directory, id);
    const staging = await storage.snapshots.stage(exported.meta);
    for (const chunk of chunks) await staging.write(chunk);
    await staging.finish();
    await storage.log.persist([job({ term: 1, commit: 20, tail: 20, snapshot: exported.meta })]);
    await write(storage, id, 21, 120, position(20, 1));
    await storage.close();
    storage = await reopen(directory, { ...options, memberId: member(id) });
    await write(storage, id, 121, 160, position(100, 1));
    const older = await killedCopy(directory);
    await storage.close();
    storage = await reopen(directory, { ...options, memberId: member(id) });
    await write(storage, id, 161, 260, position(110, 1));
    copies.push(older, await killedCopy(directory));
    await storage.close();
  }
  const [, other, older, directory] = copies as [string, string, string, string];
  const values = new Map([['key 0', valueOf(1, 0)]]);
  for (let round = 30; round <= 260; round += 10) values.set(`key ${round / 10}`, valueOf(1, round));
  return { directory, older, other, log: entries(111, 260, 1, 700), values, applied: 259 };
}

async function createMember(directory: string, id: number): Promise<Storage> {
  await initStorage({
    directory,
    clusterId: identity.clusterId,
    memberId: member(id),
    reserveBytes,
    configuration: founders,
  });
  return reopen(directory, { ...options, memberId: member(id) });
}

/** Appends entries one by one, with a checkpoint after every tenth. */
async function write(storage: Storage, id: number, from: number, to: number, base: LogPosition): Promise<void> {
  for (let i = from; i <= to; i++) {
    await storage.log.persist([job({ term: 1, commit: i - 1, entries: [entry(i, 1, 700)], base })]);
    if (i % 10 === 0) await checkpoint(storage, i - 1, id, i);
  }
}

async function checkpoint(storage: Storage, appliedIndex: number, id: number, round: number): Promise<void> {
  const key = `key ${round / 10}`;
  await storage.state.checkpoint({
    position: position(appliedIndex, 1),
    configuration: founders,
    digest: bytes(`${appliedIndex}`),
    changes: [{ key: bytes(key), value: bytes(valueOf(id, round)), isBulk: true }],
  });
}

/** Values differ between members but have the same length, so file sizes match. Two are large enough for blob files. */
function valueOf(id: number, round: number): string {
  return `${id} at ${round} `.repeat(round === 130 || round === 170 ? 30_000 : 400);
}

/** Returns the outcome of each variant of the damage, or `null` if it does not apply to an empty file. */
async function outcomesOf(victim: Victim, kind: FileKind, damage: Damage): Promise<readonly Outcome[] | null> {
  const file = await kind.find(victim.directory);
  const { size } = await stat(file);
  if (size === 0 && (damage === 'truncated' || damage === 'flipped' || damage === 'zeroed')) return null;
  const outcomes: Outcome[] = [];
  for (const damaged of await variants(victim, kind, damage, file, size)) {
    const broken = `${victim.directory}-broken`;
    await rm(broken, { recursive: true, force: true });
    await cp(victim.directory, broken, { recursive: true });
    const target = join(broken, file.slice(victim.directory.length));
    if (damaged === null) await rm(target);
    else await writeFile(target, damaged);
    outcomes.push(await outcomeOf(broken, victim, `${kind.name} ${damage}`));
  }
  return outcomes;
}

/** Returns the file damaged at its start, middle and end, where position matters. `null` means deleted. */
async function variants(
  victim: Victim,
  kind: FileKind,
  damage: Damage,
  file: string,
  size: number,
): Promise<readonly (Buffer | null)[]> {
  const original = await readFile(file);
  const middle = Math.floor(size / 2);
  switch (damage) {
    case 'truncated':
      return [0, middle, size - 1].map((to) => original.subarray(0, to));
    case 'flipped':
      return [0, middle, size - 1].map((offset) => {
        const flipped = Buffer.from(original);
        flipped[offset]! ^= 0x55;
        return flipped;
      });
    case 'zeroed':
      return [0, middle, Math.max(0, size - zeroedBytes)].map((offset) =>
        Buffer.from(original).fill(0, offset, Math.min(size, offset + zeroedBytes)),
      );
    case 'deleted':
      return [null];
    case 'from another member':
      return [await readFile(await kind.find(victim.other))];
    case 'from an older copy':
      return [await readFile(await kind.find(victim.older))];
  }
}

/** Throws if the directory opens with missing or wrong data, or if a refusal changes it. */
async function outcomeOf(directory: string, victim: Victim, label: string): Promise<Outcome> {
  const evidence = await fingerprint(directory);
  const opened = await reopen(directory, options).catch((error: unknown) => error);
  if (opened instanceof Error) {
    assert.ok(opened instanceof StorageError, `${label}: ${String(opened)}`);
    assert.deepEqual(await fingerprint(directory), evidence, `${label}: the refusal changed the directory`);
    return opened.code;
  }
  const storage = opened as Storage;
  try {
    const { log, state: store } = storage;
    assert.deepEqual(plain(await log.read(index(111), log.tail, 1e9)), victim.log, label);
    const appliedIndex = store.checkpointed?.position.index ?? 0;
    if (appliedIndex < victim.applied) {
      assert.ok(appliedIndex >= log.recovered.base.index, label);
      return 'replayed';
    }
    const content = await contentOf(store).catch((error: unknown) => error);
    if (content instanceof StorageError && content.code === 'corrupt') return 'corrupt on load';
    assert.ok(content instanceof Map, String(content));
    assert.deepEqual(content, victim.values, label);
    return 'intact';
  } finally {
    await storage.close();
  }
}

async function contentOf(store: StateStore): Promise<Map<string, string>> {
  const content = new Map<string, string>();
  for await (const batch of store.scan()) for (const { key, value } of batch) content.set(text(key)!, text(value)!);
  return content;
}

/** Lists the files that `kinds` does not cover. */
export async function unknownFiles(victim: Victim): Promise<string[]> {
  const known = new Set(kinds.map(({ name }) => name));
  const names = await readdir(victim.directory, { recursive: true });
  const uncovered: string[] = [];
  for (const name of names) {
    if ((await stat(join(victim.directory, name))).isDirectory()) continue;
    const folder = dirname(name);
    const kind = basename(name)
      .replace(/^MANIFEST-\d+$/, 'MANIFEST-N')
      .replace(/^\d+\.(log|ldb|blob)$/, 'N.$1')
      .replace('LOG.old', 'LOG');
    if (!known.has(folder === '.' ? kind : `${folder}/${kind}`)) uncovered.push(name);
  }
  return uncovered;
}

export const document: string = new URL('../../../../docs/internals/durability.md', import.meta.url).pathname;

const begin = '<!-- outcomes: npm run regenerate, in packages/storage -->\n';
const end = '<!-- end of outcomes -->';

/** Applies each kind of damage to each file and returns the outcomes as a Markdown table. */
export async function outcomeTable(victim: Victim): Promise<string> {
  const rows = [['File', ...damages], Array.from({ length: damages.length + 1 }, () => '---')];
  for (const kind of kinds) {
    const row = [`\`${kind.name}\``];
    for (const damage of damages) {
      const outcomes = await outcomesOf(victim, kind, damage);
      row.push(outcomes === null ? '—' : cell(outcomes));
    }
    rows.push(row);
  }
  return rows.map((row) => `| ${row.join(' | ')} |\n`).join('');
}

/** Collapses the outcomes for start, middle and end if they are equal. */
function cell(outcomes: readonly Outcome[]): string {
  return new Set(outcomes).size === 1 ? outcomes[0]! : outcomes.join(', ');
}

export function readDocument(): string {
  return readFileSync(document, 'utf8');
}

export function tableIn(markdown: string): string {
  return markdown.slice(markdown.indexOf(begin) + begin.length, markdown.indexOf(end));
}

export function withTable(markdown: string, table: string): string {
  return markdown.slice(0, markdown.indexOf(begin) + begin.length) + table + markdown.slice(markdown.indexOf(end));
}
