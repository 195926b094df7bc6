import { readdir, readFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { logBlockCacheBytes, logWriteBufferBytes, stateBlockCacheBytes, stateWriteBufferBytes } from '../bounds.ts';
import { isClusterId, isMemberId, isUuid } from '../identity.ts';
import type { DatabaseOptions } from '../leveldb/database.ts';
import type { QuarantineCause, StoreIdentity } from '../storage.ts';
import { assertUse, StorageError } from '../storage-error.ts';
import { nullIfMissing } from './file-system.ts';

/** Paths in a member's data directory. */
export interface Layout {
  readonly directory: string;
  readonly memberFile: string;
  /** Renamed to `memberFile` as the last step of initialization. */
  readonly initializing: string;
  /** Like `initializing`, for a restore. The distinct name keeps a partial restore from passing as a new member. */
  readonly restoring: string;
  /** The marker for each cause of a quarantine. */
  readonly quarantined: Readonly<Record<QuarantineCause, string>>;
  /** Exists while a repair gives up this member's ID. */
  readonly repairing: string;
  /** The folder in which a repair keeps the old files. */
  readonly damaged: string;
  /** The folder in which a start checks copies of the databases. */
  readonly trial: string;
  readonly roster: string;
  readonly key: string;
  readonly anchor: string;
  readonly reserve: string;
  readonly log: DatabaseOptions;
  /** See `OpenOptions`. */
  readonly bufferScale: number;
}

export const keyFileName = 'identity.key';

const stateName = /^state(-[1-9]\d*)?$/;

/** Returns whether `name` is the state directory of any generation. */
export function isStateName(name: string): boolean {
  return stateName.test(name);
}

/** Locates a state database. Initialization creates generation 0, and each received snapshot creates the next. */
export function stateDatabase({ bufferScale, directory }: Layout, generation: number): DatabaseOptions {
  const name = generation === 0 ? 'state' : `state-${generation}`;
  return {
    directory: join(directory, name),
    name,
    writeBufferBytes: stateWriteBufferBytes * bufferScale,
    cacheBytes: stateBlockCacheBytes,
  };
}

export function layoutOf(directory: string, bufferScale = 1): Layout {
  return {
    directory,
    bufferScale,
    memberFile: join(directory, 'member.json'),
    initializing: join(directory, 'member.json.initializing'),
    restoring: join(directory, 'member.json.restoring'),
    quarantined: {
      'cluster-lost-writes': join(directory, 'member.json.keep'),
      diverged: join(directory, 'member.json.diverged'),
      'lost-acknowledged': join(directory, 'member.json.lost'),
      corrupt: join(directory, 'member.json.corrupt'),
    },
    repairing: join(directory, 'member.json.repairing'),
    damaged: join(directory, 'damaged'),
    trial: join(directory, 'trial'),
    roster: join(directory, 'roster.json'),
    key: join(directory, keyFileName),
    anchor: join(directory, 'anchor'),
    reserve: join(directory, 'reserve'),
    log: {
      directory: join(directory, 'log'),
      name: 'log',
      writeBufferBytes: logWriteBufferBytes * bufferScale,
      cacheBytes: logBlockCacheBytes,
    },
  };
}

/** The state of a data directory, inferred from the names of its files. */
export type DirectoryStatus =
  | { readonly kind: 'absent' }
  | { readonly kind: 'empty' }
  /** Initialization did not finish. The member never ran, so the contents can be discarded. */
  | { readonly kind: 'interrupted' }
  /** A restore did not finish. The directory must not be treated as empty. */
  | { readonly kind: 'half-restored' }
  | { readonly kind: 'initialized' }
  /** There is member data, but no member.json. */
  | { readonly kind: 'no-member-file'; readonly found: readonly string[] }
  | { readonly kind: 'foreign'; readonly found: readonly string[] };

/** The first is created by mkfs, and present in a mount point. The second is left by a crash as a repair begins. */
const ignoredNames = new Set(['lost+found', 'member.json.repairing.new']);

export async function classifyDirectory(layout: Layout): Promise<DirectoryStatus> {
  const found = await listDirectory(layout.directory);
  if (found === null) return { kind: 'absent' };
  if (found.includes(basename(layout.memberFile))) return { kind: 'initialized' };
  if (found.includes(basename(layout.restoring))) return { kind: 'half-restored' };
  if (found.includes(basename(layout.initializing))) return { kind: 'interrupted' };
  if (found.length === 0) return { kind: 'empty' };
  const parts = new Set(['log', basename(layout.anchor)]);
  return { kind: found.some((name) => isStateName(name) || parts.has(name)) ? 'no-member-file' : 'foreign', found };
}

async function listDirectory(directory: string): Promise<string[] | null> {
  const names = await readdir(directory).catch(nullIfMissing);
  return names?.filter((name) => !ignoredNames.has(name)).toSorted() ?? null;
}

/** The newest cluster level whose directories this release can open. It equals the protocol's `maxLevel`. */
const maxLevel = 3;

/** The contents of member.json. */
export interface MemberFile extends StoreIdentity {
  /** See `Storage.level`. */
  readonly level: number;
}

export function encodeMemberFile({ clusterId, level, memberId, storeUuid }: MemberFile): string {
  assertUse(level <= maxLevel, `level must be at most ${maxLevel}, got ${level}`);
  return `${JSON.stringify({ level, clusterId, memberId, storeUuid }, null, 2)}\n`;
}

/** Rejects with `corrupt` or `unknown-format`. */
export async function readMemberFile(path: string): Promise<MemberFile> {
  const { clusterId, level, memberId, storeUuid } = parse(await readFile(path, 'utf8'));
  if (isLevel(level) && level > maxLevel) {
    const problem = `The directory is at level ${level}, but this release supports up to level ${maxLevel}`;
    throw new StorageError('unknown-format', problem);
  }
  if (!isLevel(level) || !isClusterId(clusterId) || !isMemberId(memberId) || !isUuid(storeUuid)) {
    throw new StorageError('corrupt', 'The file member.json is damaged: a field is missing or invalid');
  }
  return { level, clusterId, memberId, storeUuid };
}

function isLevel(value: unknown): value is number {
  return Number.isInteger(value) && (value as number) > 0;
}

function parse(text: string): Readonly<Record<string, unknown>> {
  let value: unknown = null;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new StorageError('corrupt', 'The file member.json is damaged: invalid JSON', { cause: error });
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    throw new StorageError('corrupt', 'The file member.json is damaged: not a JSON object');
  }
  return value as Readonly<Record<string, unknown>>;
}
