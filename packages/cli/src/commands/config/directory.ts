// The files of `export` and `apply`: DIR/documents/NAME.json and DIR/policies/NAME.json, or NAME.yaml or NAME.yml.
import { statSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { join, relative, sep } from 'node:path';
import { suggestName } from '@conclave/formats';
import { NegativeResult, UsageError } from '../../exit.ts';
import { printError, warnOnce } from '../../output.ts';

export type Folder = 'documents' | 'policies';

const folders: readonly Folder[] = ['documents', 'policies'];
/** That of new files. */
const extension = '.json';
const extensions = [extension, '.yaml', '.yml'];
const expectedNames = 'NAME.json, NAME.yaml or NAME.yml';
/** The limit of common file systems. */
const maxFileNameBytes = 255;

/** Returns the path that a new file gets. */
export function fileOf(directory: string, folder: Folder, name: string): string {
  return join(directory, folder, name + extension);
}

/** Returns the path of the name's file, or `null`. Throws if it has several. */
export function findFile(directory: string, folder: Folder, name: string): string | null {
  const isFile = (path: string): boolean => statSync(path, { throwIfNoEntry: false })?.isDirectory() === false;
  const paths = extensions.map((ending) => join(directory, folder, name + ending)).filter(isFile);
  if (paths.length > 1) throw new UsageError(`${paths.join(' and ')} have the same name: delete all but one`);
  return paths[0] ?? null;
}

/** Returns the names that have a file. */
export async function namesIn(directory: string, folder: Folder): Promise<string[]> {
  return toNames(await filesIn(directory, folder));
}

/** Like `namesIn` for both folders, but throws if `apply` would read nothing, or skip a file that is meant for it. */
export async function namesToApply(directory: string): Promise<Record<Folder, Set<string>>> {
  const problems = await findMisplaced(directory);
  const names = { documents: new Set<string>(), policies: new Set<string>() };
  for (const folder of folders) {
    const files = await filesIn(directory, folder);
    names[folder] = new Set(toNames(files));
    for (const file of files.filter((each) => nameOf(each) === null && !each.endsWith('.md'))) {
      const path = join(directory, folder, file);
      // The source or the backup of a file that is read, such as limits.cue or limits.json~ beside limits.json.
      const isRelated = names[folder].has(file.replace(/\.(?:json|ya?ml)[^/]+$|\.[^./]*$/, ''));
      if (isRelated && nameOf(file.toLowerCase()) === null)
        warnOnce(`${path} is ignored, because it is not named ${expectedNames}`);
      else problems.push(`${path} is not named ${expectedNames}: convert, rename or move it`);
    }
  }
  for (const problem of problems) printError(problem);
  if (names.documents.size + names.policies.size === 0)
    throw new UsageError(`${directory} has no documents/NAME.json or policies/NAME.json, nor such YAML files`);
  if (problems.length > 0) throw new NegativeResult(`${directory} cannot be applied, so nothing changed`);
  return names;
}

/** Describes what lies beside the two folders, but seems to belong in one. */
async function findMisplaced(directory: string): Promise<string[]> {
  const entries = (await readdir(directory).catch(ignoreMissing)).filter((name) => !name.startsWith('.'));
  // The root of a project has JSON and YAML files of its own.
  if (!entries.includes('package.json'))
    for (const file of entries.filter((name) => /\.(?:json|ya?ml)$/i.test(name)))
      warnOnce(`${join(directory, file)} is ignored, because it is not in documents/ or policies/`);
  return entries.flatMap((name) => {
    const lower = name.toLowerCase().replace(/^policy$/, 'policies');
    const meant = folders.find(
      (folder) => name !== folder && (lower === folder || suggestName(lower, [folder]) !== ''),
    );
    return meant === undefined ? [] : `${join(directory, name)} is not read: the folder must be named ${meant}`;
  });
}

/** Returns the paths inside a folder, with slashes. Hidden files do not count, nor do those that Windows hides. */
async function filesIn(directory: string, folder: Folder): Promise<string[]> {
  const root = join(directory, folder);
  const entries = await readdir(root, { recursive: true, withFileTypes: true }).catch(ignoreMissing);
  return entries
    .filter((entry) => !entry.isDirectory())
    .map((entry) => relative(root, join(entry.parentPath, entry.name)).split(sep))
    .filter((parts) => !parts.some((part) => /^\.|^(?:thumbs\.db|desktop\.ini)$/i.test(part)))
    .map((parts) => parts.join('/'));
}

function ignoreMissing(error: unknown): never[] {
  if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
  throw error;
}

function nameOf(file: string): string | null {
  const ending = extensions.find((each) => file.endsWith(each));
  return ending === undefined ? null : file.slice(0, -ending.length);
}

function toNames(files: readonly string[]): string[] {
  return [...new Set(files.flatMap((file) => nameOf(file) ?? []))].toSorted();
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
