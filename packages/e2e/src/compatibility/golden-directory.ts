import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { gunzipSync, gzipSync } from 'node:zlib';
import type { VerifiedData } from '@conclave/server';

/** A data directory and a backup written by one release, with their expected contents. */
export interface GoldenData {
  /** File contents by path, gzipped and in base64. The disk reserve is omitted. */
  readonly files: Readonly<Record<string, string>>;
  /** A backup of the same cluster, encoded like `files`. */
  readonly snapshot: string;
  readonly expected: {
    readonly data: VerifiedData;
    /** Hex digest of the state after the last log entry. */
    readonly digest: string;
    readonly snapshot: { readonly digest: string; readonly revision: number; readonly keys: number };
  };
}

const folder = join(import.meta.dirname, '../../golden');

export function goldenPath(format: number): string {
  return join(folder, `data-${format}.json`);
}

export function readGoldenData(format: number): GoldenData {
  return JSON.parse(readFileSync(goldenPath(format), 'utf8')) as GoldenData;
}

export function packFile(bytes: Uint8Array): string {
  return gzipSync(bytes, { level: 9 }).toString('base64');
}

export function unpackFile(text: string): Buffer {
  return gunzipSync(Buffer.from(text, 'base64'));
}

export function packDirectory(directory: string): Record<string, string> {
  const entries = readdirSync(directory, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map(({ name, parentPath }) => join(parentPath, name));
  return Object.fromEntries(
    paths
      .map((path) => relative(directory, path))
      .filter((path) => path !== 'reserve' && !/\/LOG(\.old)?$/.test(path))
      .toSorted()
      .map((path) => [path, packFile(readFileSync(join(directory, path)))]),
  );
}

export function unpackDirectory(files: GoldenData['files'], directory: string): void {
  for (const [path, text] of Object.entries(files)) {
    mkdirSync(dirname(join(directory, path)), { recursive: true, mode: 0o700 });
    writeFileSync(join(directory, path), unpackFile(text), { mode: 0o600 });
  }
}
