import { chmodSync, cpSync, readdirSync, readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { hashFiles } from '@conclave/harness/processes/fingerprint';
import type { Sample } from '@conclave/protocol/testing/golden.ts';
import type { VerifiedData } from '@conclave/server';

const frozenFolder = join(import.meta.dirname, '../../frozen');

/** The JSON output of commands, by their command line. */
export type Answers = Readonly<Record<string, unknown>>;

/** Credentials that exist only for the frozen cluster. */
export interface Credentials {
  /** The access token of `ann`, an admin. */
  readonly admin: string;
  /** The access token of `bo`, who approves releases. */
  readonly reviewer: string;
}

/** The contents that the release itself read from its files. */
export interface Expected {
  readonly credentials: Credentials;
  readonly verified: VerifiedData;
  /** Hex digest of the state after the last log entry. */
  readonly digest: string;
  /** The output of `snapshot inspect`. */
  readonly backup: unknown;
  /** The answers of a member that runs on the data directory. */
  readonly started: Answers;
  /** The answers of a member that runs on the restored backup. */
  readonly restored: Answers;
}

/** The files that `npm run freeze` has written for one release. */
export class FrozenRelease {
  readonly version: string;
  readonly folder: string;
  /** The data directory of a member that crashed. Use it only through `copyData`. */
  readonly data: string;
  readonly backup: string;
  readonly encryptedBackup: string;
  /** The age key that decrypts the backup and the secret field. */
  readonly identityFile: string;
  readonly expectedFile: string;
  readonly framesFile: string;
  readonly namesFile: string;
  /** Lists all other files, in the format of `sha256sum`. */
  readonly checksumFile: string;

  constructor(version: string, folder: string = join(frozenFolder, version)) {
    this.version = version;
    this.folder = folder;
    this.data = join(folder, 'data');
    this.backup = join(folder, 'backup.snapshot');
    this.encryptedBackup = join(folder, 'backup.snapshot.age');
    this.identityFile = join(folder, 'identity.txt');
    this.expectedFile = join(folder, 'expected.json');
    this.framesFile = join(folder, 'frames.jsonl');
    this.namesFile = join(folder, 'names.txt');
    this.checksumFile = join(folder, 'SHA256SUMS');
  }

  get expected(): Expected {
    return JSON.parse(readFileSync(this.expectedFile, 'utf8')) as Expected;
  }

  /** `kind` names the codec of each sample. */
  get frames(): (Sample & { readonly kind: string })[] {
    return readLines(this.framesFile).map((line) => JSON.parse(line));
  }

  get names(): string[] {
    return readLines(this.namesFile);
  }

  /** Copies the data directory, and makes it private again, because git keeps no modes. */
  copyData(directory: string, source: string = this.data): void {
    cpSync(source, directory, { recursive: true });
    chmodSync(directory, 0o700);
    for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true }))
      chmodSync(join(entry.parentPath, entry.name), entry.isDirectory() ? 0o700 : 0o600);
  }

  /** Returns the lines of `checksumFile` for the files as they are now. */
  computeChecksums(): string[] {
    const hashes = Object.entries(hashFiles(this.folder))
      .filter(([path]) => path !== this.checksumFile)
      .toSorted(([a], [b]) => (a < b ? -1 : 1));
    return hashes.map(([path, hash]) => `${hash}  ${relative(this.folder, path)}`);
  }
}

/** Only its data is promised to open, so it has no frames or names. */
export const rc3: FrozenRelease = new FrozenRelease('1.0.0-rc.3');

export function listFrozenReleases(): FrozenRelease[] {
  const folders = readdirSync(frozenFolder, { withFileTypes: true }).filter((entry) => entry.isDirectory());
  return folders.map(({ name }) => new FrozenRelease(name));
}

export function readLines(file: string): string[] {
  return readFileSync(file, 'utf8').trimEnd().split('\n');
}
