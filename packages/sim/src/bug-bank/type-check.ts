// Type-checks the bug patches. After a refactoring, a patch may still apply but call a method that no longer exists.
import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Bug, PatchDoesNotApply } from './bug.ts';
import { PlantedCopy, patchedSources, repository } from './planted-copy.ts';

type Planted = Pick<Bug, 'name' | 'edits'>;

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
    lib: ['ES2023', 'ESNext.Disposable', 'DOM'],
    types: ['node'],
  },
  include: ['packages/*/src'],
  references: [],
};

/**
 * Compiles the sources with the bugs in them. Returns the errors of the bugs that do not compile or whose patches do
 * not apply, by name.
 *
 * A compilation takes about two seconds of CPU time, so non-overlapping patches are compiled together. They are
 * compiled one by one only if that fails.
 */
export async function brokenBugs(bugs: readonly Planted[]): Promise<Map<string, string>> {
  const broken = new Map<string, string>();
  const applicable = bugs.filter((bug) => {
    const error = findConflict([bug]) ?? findUnsafeCast(bug);
    if (error !== null) broken.set(bug.name, error);
    return error === null;
  });
  for (const group of groupsOf(applicable)) {
    const errors = await compile(group);
    if (errors === '') continue;
    const unrelated = await compile([]);
    if (unrelated !== '') throw new Error(`the sources do not compile without a planted bug:\n${unrelated}`);
    // The compiler nearly always reports an error in a file that the bug changes. If not, every bug of the group can be
    // the cause.
    const near = group.filter(({ edits }) => edits.some(({ file }) => errors.includes(`packages/${file}(`)));
    const found = await compileEach(near);
    for (const [name, own] of found.length > 0 ? found : await compileEach(group)) broken.set(name, own);
  }
  return broken;
}

/** Returns the names and errors of the bugs that do not compile alone. */
async function compileEach(bugs: readonly Planted[]): Promise<(readonly [name: string, errors: string])[]> {
  const found: (readonly [string, string])[] = [];
  for (const bug of bugs) {
    const errors = await compile([bug]);
    if (errors !== '') found.push([bug.name, errors]);
  }
  return found;
}

/** Divides the bugs into groups that can be planted into one copy. */
function groupsOf(bugs: readonly Planted[]): Planted[][] {
  const groups: Planted[][] = [];
  for (const bug of bugs) {
    const group = groups.find((others) => findConflict([...others, bug]) === null);
    if (group === undefined) groups.push([bug]);
    else group.push(bug);
  }
  return groups;
}

/** Returns why the bugs cannot be planted into one copy, or null if they can. */
function findConflict(bugs: readonly Planted[]): string | null {
  const edits = bugs.flatMap((bug) => bug.edits);
  try {
    const sources = patchedSources(namesOf(bugs), edits);
    const lost = edits.find(({ file, replace }) => sources.get(file)?.includes(replace) !== true);
    return lost === undefined ? null : `${lost.file}: another patch changes the same text`;
  } catch (error) {
    if (error instanceof PatchDoesNotApply) return error.message;
    throw error;
  }
}

/** Returns an error if the compiler could not check the patch, because it casts to or from any type. */
function findUnsafeCast({ edits }: Planted): string | null {
  for (const { file, find, replace } of edits) {
    const [cast] = replace.match(/\bas (any|never|unknown)\b|: any\b|@ts-\w+/) ?? [];
    if (cast !== undefined && !find.includes(cast)) return `${file}: "${cast}" in the patch turns off the type check`;
  }
  return null;
}

/** Returns the errors of the compiler, or an empty string. */
async function compile(bugs: readonly Planted[]): Promise<string> {
  using copy = new PlantedCopy(
    namesOf(bugs),
    bugs.flatMap(({ edits }) => edits),
  );
  writeFileSync(join(copy.directory, 'tsconfig.json'), JSON.stringify(configuration));
  const compiler = join(repository, 'node_modules/.bin/tsc');
  // The copy must exist until the compiler has ended.
  return await new Promise((resolve, reject) => {
    execFile(
      compiler,
      ['--singleThreaded', '--project', copy.directory],
      { cwd: copy.directory },
      (error, stdout, stderr) => {
        // The compiler prints type errors to standard output. Without them it has failed in another way.
        if (error !== null && stdout === '') reject(new Error(`${error.message}\n${stderr}`));
        else resolve(stdout);
      },
    );
  });
}

function namesOf(bugs: readonly Planted[]): string {
  return bugs.map(({ name }) => name).join(', ');
}
