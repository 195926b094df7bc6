// Data directories for the tests that damage them.
import { cpSync, existsSync } from 'node:fs';
import promises, { cp, mkdtemp, open, readdir, readFile, rm, stat } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { crc32 } from '@node-rs/crc32';
import { initStorage } from '../../src/init.ts';
import { type OpenOptions, openStorage } from '../../src/open.ts';
import type { Identity, Storage } from '../../src/storage.ts';
import { founders, member } from '../conformance/fixtures.ts';

export const identity: Identity = { clusterId: 'torture', memberId: member(1) };

/** Creates an empty directory that is deleted after the test. */
export async function temporaryDirectory(context: TestContext): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'conclave-torture-'));
  context.after(async () => rm(root, { recursive: true, force: true }));
  return root;
}

/** Initializes a member's directory without opening it. */
export async function newDirectory(context: TestContext, owner: Identity = identity): Promise<string> {
  const directory = join(await temporaryDirectory(context), 'member');
  await initStorage({ directory, ...owner, reserveBytes: 0, configuration: founders });
  return directory;
}

export async function reopen(directory: string, options: Partial<OpenOptions> = {}): Promise<Storage> {
  return openStorage({ directory, ...identity, reserveBytes: 0, ...options });
}

/** Copies an open directory, which gives the same files as kill -9 at this moment. */
export async function killedCopy(directory: string): Promise<string> {
  const copy = `${directory}-killed-${killedCopies++}`;
  await cp(directory, copy, { recursive: true });
  return copy;
}
let killedCopies = 0;

/** Returns the newest non-empty file whose name contains `kind`, such as `.ldb`. */
export async function newestFile(folder: string, kind: string): Promise<string> {
  const names = (await readdir(folder)).filter((name) => name.includes(kind)).toSorted();
  for (const name of names.toReversed()) {
    if ((await stat(join(folder, name))).size > 0) return join(folder, name);
  }
  throw new Error(`${folder} has no non-empty ${kind} file`);
}

/** Lists every path with the checksum of its contents. LevelDB's lock and diagnostic logs hold no data. */
export async function fingerprint(directory: string): Promise<string[]> {
  const lines: string[] = [];
  for (const name of (await readdir(directory, { recursive: true })).toSorted()) {
    if (/(LOCK|LOG|LOG\.old)$/.test(name)) continue;
    const path = join(directory, name);
    lines.push((await stat(path)).isDirectory() ? name : `${name} ${crc32(await readFile(path))}`);
  }
  return lines;
}

/** Corrupts a byte in place, so that memory mappings see it. A negative `position` counts from the end. */
export async function flipByte(file: string, position: number): Promise<void> {
  const handle = await open(file, 'r+');
  try {
    const offset = position < 0 ? (await handle.stat()).size + position : position;
    const byte = Buffer.alloc(1);
    await handle.read(byte, 0, 1, offset);
    byte[0]! ^= 0x55;
    await handle.write(byte, 0, 1, offset);
  } finally {
    await handle.close();
  }
}

/** The file system calls with which this package changes a directory. LevelDB's own writes fall between them. */
const steps = ['mkdir', 'open', 'rename', 'rm', 'chmod'] as const;

/** Runs `work` and copies the directory before each step. Each copy is what kill -9 at that point would leave. */
export async function collectCrashStates(directory: string, work: () => Promise<void>): Promise<string[]> {
  const copies: string[] = [];
  const real = Object.fromEntries(steps.map((name) => [name, promises[name]]));
  const crash = (): void => {
    const copy = `${directory}-crash-${copies.length}`;
    if (existsSync(directory)) cpSync(directory, copy, { recursive: true });
    copies.push(copy);
  };
  try {
    for (const name of steps) {
      Object.assign(promises, {
        [name]: (...args: unknown[]) => {
          crash();
          return (real[name] as (...args: unknown[]) => unknown)(...args);
        },
      });
    }
    syncBuiltinESMExports();
    await work();
  } finally {
    Object.assign(promises, real);
    syncBuiltinESMExports();
  }
  return copies;
}
