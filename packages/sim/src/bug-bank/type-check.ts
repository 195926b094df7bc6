// Type-checks the bug patches. After a refactoring, a patch may still apply but call a method that no longer exists.
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Bug, PatchDoesNotApply } from './bug.ts';
import { PlantedCopy, patchedSources, repository } from './planted-copy.ts';

type Patch = Pick<Bug, 'name' | 'edits'>;

/** As strict as the workspace, except that a bug may leave something unused. */
const configuration = {
  extends: join(repository, 'tsconfig.json'),
  compilerOptions: {
    composite: false,
    declarationMap: false,
    sourceMap: false,
    isolatedDeclarations: false,
    noEmit: true,
    rewriteRelativeImportExtensions: false,
    allowImportingTsExtensions: true,
    noUnusedLocals: false,
    noUnusedParameters: false,
    allowUnreachableCode: true,
    lib: ['ES2026', 'ESNext.Disposable', 'DOM'],
    types: ['node'],
  },
  include: ['packages/*/src'],
  // The simulator runs only the server's HTTP API, which is checked because it is imported.
  exclude: ['packages/server'],
  references: [],
};

/**
 * Type-checks the patched sources. Returns the errors by bug name, for each patch that does not apply or compile.
 *
 * A compilation takes about two seconds of CPU time, so non-overlapping patches are compiled together. They are
 * compiled one by one only if that fails.
 */
export async function findBrokenBugs(bugs: readonly Patch[]): Promise<Map<string, string>> {
  const broken = new Map<string, string>();
  const applicable = bugs.filter((bug) => {
    const error = findConflict([bug]) ?? findUnsafeCast(bug);
    if (error !== null) broken.set(bug.name, error);
    return error === null;
  });
  for (const group of groupCompatible(applicable)) {
    const errors = await compile(group);
    if (errors === '') continue;
    const unrelated = await compile([]);
    if (unrelated !== '') throw new Error(`the sources do not compile without a planted bug:\n${unrelated}`);
    // Errors are nearly always in a patched file, so try those bugs first. Otherwise, try the whole group.
    const suspects = group.filter(({ edits }) => edits.some(({ file }) => errors.includes(`packages/${file}(`)));
    const failures = await compileEach(suspects);
    for (const [name, bugErrors] of failures.length > 0 ? failures : await compileEach(group))
      broken.set(name, bugErrors);
  }
  return broken;
}

/** Returns the names and errors of the bugs that do not compile alone. */
async function compileEach(bugs: readonly Patch[]): Promise<(readonly [name: string, errors: string])[]> {
  const failures: (readonly [string, string])[] = [];
  for (const bug of bugs) {
    const errors = await compile([bug]);
    if (errors !== '') failures.push([bug.name, errors]);
  }
  return failures;
}

/** Divides the bugs into groups that can be planted into one copy. */
function groupCompatible(bugs: readonly Patch[]): Patch[][] {
  const groups: Patch[][] = [];
  for (const bug of bugs) {
    const group = groups.find((others) => findConflict([...others, bug]) === null);
    if (group === undefined) groups.push([bug]);
    else group.push(bug);
  }
  return groups;
}

/** Returns why the bugs cannot be planted into one copy, or null if they can. */
function findConflict(bugs: readonly Patch[]): string | null {
  const edits = bugs.flatMap((bug) => bug.edits);
  try {
    const sources = patchedSources(namesOf(bugs), edits);
    const overwritten = edits.find(({ file, replace }) => sources.get(file)?.includes(replace) !== true);
    return overwritten === undefined ? null : `${overwritten.file}: another patch changes the same text`;
  } catch (error) {
    if (error instanceof PatchDoesNotApply) return error.message;
    throw error;
  }
}

/** Returns an error if the patch evades the type check with a cast or a compiler directive. */
function findUnsafeCast({ edits }: Patch): string | null {
  for (const { file, find, replace } of edits) {
    const [cast] = replace.match(/\bas (any|never|unknown)\b|: any\b|@ts-\w+/) ?? [];
    if (cast !== undefined && !find.includes(cast)) return `${file}: "${cast}" in the patch turns off the type check`;
  }
  return null;
}

/** Returns the compiler's errors, or an empty string if there are none. */
async function compile(bugs: readonly Patch[]): Promise<string> {
  using copy = new PlantedCopy(
    namesOf(bugs),
    bugs.flatMap(({ edits }) => edits),
  );
  writeFileSync(join(copy.directory, 'tsconfig.json'), JSON.stringify(configuration));
  const compiler = join(repository, 'node_modules/.bin/tsc');
  // Await here, so that the copy is not disposed before the compiler exits.
  return await new Promise((resolve, reject) => {
    execFile(
      compiler,
      ['--singleThreaded', '--project', copy.directory],
      { cwd: copy.directory },
      (error, stdout, stderr) => {
        // Type errors go to stdout. A failure without any means that the compiler itself did not run properly.
        if (error !== null && stdout === '') reject(new Error(`${error.message}\n${stderr}`));
        else resolve(stdout);
      },
    );
  });
}

function namesOf(bugs: readonly Patch[]): string {
  return bugs.map(({ name }) => name).join(', ');
}
