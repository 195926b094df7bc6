// Reads the exports of an entry point from the .d.ts files that tsc emits. TypeScript 7 has no JavaScript API, but its
// output is regular enough to parse line by line.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { root } from '../workspace/packages.ts';

export interface Declaration {
  readonly name: string;
  /** `true` for a function, class or constant, and `false` for a type. */
  readonly isValue: boolean;
  /** Doc comment without its delimiters. */
  readonly comment: string;
  /** Source text without private members. */
  readonly text: string;
}

/** Returns the exported declarations of a .d.ts file, following re-exports. */
export function exportsOf(entry: string): readonly Declaration[] {
  const text = readFileSync(entry, 'utf8');
  const statements = [...text.matchAll(/^export (?:type )?\{(?<names>[^}]*)\} from '(?<from>[^']+)';/gm)];
  const named = statements.flatMap(({ groups }) => {
    const file = fileOf(groups?.['from'] ?? '', entry);
    const byName = new Map(exportsOf(file).map((declaration) => [declaration.name, declaration]));
    const names = (groups?.['names'] ?? '').split(',').map((name) => name.replace(/^\s*type /, '').trim());
    return names.filter(Boolean).map((name) => {
      const declaration = byName.get(name);
      if (declaration === undefined) throw new Error(`${entry}: ${name} is not declared in ${file}`);
      return declaration;
    });
  });
  const starExports = [...text.matchAll(/^export (?:type )?\* from '(?<from>[^']+)';/gm)];
  const reexported = starExports.flatMap(({ groups }) => exportsOf(fileOf(groups?.['from'] ?? '', entry)));
  return [...declarationsOf(text), ...named, ...reexported];
}

function fileOf(specifier: string, importer: string): string {
  const packageName = /^@conclave\/(?<name>[\w-]+)$/.exec(specifier)?.groups?.['name'];
  if (packageName !== undefined) return join(root, 'packages', packageName, 'dist/index.d.ts');
  return join(dirname(importer), specifier.replace(/\.ts$/, '.d.ts'));
}

const head = /^export (?:declare )?(?:abstract )?(?<kind>interface|type|class|function|const) (?<name>\w+)/;

function declarationsOf(text: string): readonly Declaration[] {
  const declarations: Declaration[] = [];
  const lines = text.split('\n');
  let comment: string[] = [];
  for (let i = 0; i < lines.length; i++) {
    const line = lines[i] ?? '';
    if (line.startsWith('/**')) {
      comment = [];
      while (!(lines[i] ?? '').endsWith('*/')) comment.push(lines[i++] ?? '');
      comment.push(lines[i] ?? '');
      continue;
    }
    const { kind = '', name = '' } = head.exec(line)?.groups ?? {};
    if (name !== '') {
      const end = endOf(lines, i, kind);
      const body = lines.slice(i, end + 1).filter((bodyLine) => bodyLine.trim() !== '#private;');
      const isValue = kind !== 'interface' && kind !== 'type';
      const code = body.map(reindent).join('\n');
      // A protocol type is followed by its schema, a constant of the same name that is not public.
      const isSchema = kind === 'const' && declarations.at(-1)?.name === name;
      if (!isSchema) declarations.push({ name, isValue, comment: stripDelimiters(comment), text: code });
      i = end;
    }
    comment = [];
  }
  return declarations;
}

/** Returns the index of the last line of the declaration that begins at `start`. */
function endOf(lines: readonly string[], start: number, kind: string): number {
  let depth = 0;
  for (let i = start; i < lines.length; i++) {
    const line = (lines[i] ?? '').replace(/^\s*(?:\/\*\*|\*).*$/, '');
    for (const character of line) depth += '{(['.includes(character) ? 1 : '})]'.includes(character) ? -1 : 0;
    if (depth === 0 && (line.endsWith(';') || (line.endsWith('}') && kind !== 'type'))) return i;
  }
  throw new Error(`no end of ${lines[start]}`);
}

/** Converts tsc's four-space indentation to two spaces. */
function reindent(line: string): string {
  const indent = /^ */.exec(line)?.[0] ?? '';
  return ' '.repeat(Math.ceil(indent.length / 2)) + line.trimStart();
}

function stripDelimiters(comment: readonly string[]): string {
  return comment
    .map((line) => line.replace(/^\s*(?:\/\*\*|\*(?!\/))?\s?/, '').replace(/\s*\*\/$/, ''))
    .join('\n')
    .trim();
}
