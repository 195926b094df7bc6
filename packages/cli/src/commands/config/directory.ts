// The files of `export` and `apply`: DIR/documents/NAME.json and DIR/policies/NAME.json.
import { readdir } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { NegativeResult } from '../../exit.ts';
import { warnOnce } from '../../output.ts';

export type Folder = 'documents' | 'policies';

const extension = '.json';
/** The limit of common file systems. */
const maxFileNameBytes = 255;

export function fileOf(directory: string, folder: Folder, name: string): string {
  return join(directory, folder, name + extension);
}

/** Returns the names that have a file, or `null` if the folder does not exist. Hidden files do not count. */
export async function namesIn(directory: string, folder: Folder): Promise<string[] | null> {
  const root = join(directory, folder);
  const entries = await readdir(root, { recursive: true, withFileTypes: true }).catch((error: unknown) => {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return null;
    throw error;
  });
  if (entries === null) return null;
  const names: string[] = [];
  for (const entry of entries) {
    const parts = relative(root, join(entry.parentPath, entry.name)).split(sep);
    if (entry.isDirectory() || parts.some((part) => part.startsWith('.'))) continue;
    if (entry.name.endsWith(extension)) names.push(parts.join('/').slice(0, -extension.length));
    else warnOnce(`${join(root, ...parts)} is ignored, because its name does not end in ${extension}`);
  }
  return names.toSorted();
}

/** Throws unless each name has a file of its own inside the directory, from which `namesIn` gets the name back. */
export function checkNames(names: Iterable<string>): void {
  const seen = new Map<string, string>();
  for (const name of names) {
    // The file systems of macOS and Windows ignore these differences, and git takes the files there.
    const folded = name.normalize().toLowerCase();
    const twin = seen.get(folded);
    const problem = twin === undefined ? problemAsPath(name) : `could be the same file as ${JSON.stringify(twin)}`;
    if (problem !== null) throw new NegativeResult(`nothing was exported: the name ${JSON.stringify(name)} ${problem}`);
    seen.set(folded, name);
  }
}

function problemAsPath(name: string): string | null {
  if (/(?:^|\/)(?:\.|\/|$)/.test(name)) return 'has a part that is empty or starts with a dot';
  if (/[\\\p{Cc}\uFFFD]/u.test(name)) return 'has a backslash, a control character or invalid UTF-8';
  if (name.includes(`${extension}/`)) return `has a folder that ends in ${extension}`;
  const isTooLong = (name + extension).split('/').some((part) => Buffer.byteLength(part) > maxFileNameBytes);
  return isTooLong ? `needs a file name of more than ${maxFileNameBytes} bytes` : null;
}
