// Reads the API of an entry point from the .d.ts files that tsc emits. TypeScript 7 has no JavaScript API, but its
// output is regular enough to parse line by line. API Extractor brings an older compiler that can read these files, but
// it takes several seconds per entry point, and prints the protocol's schemas instead of the types that they stand for.
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import * as protocol from '@conclave/protocol';
import { definitions } from '@conclave/protocol/testing/definitions.ts';
import { root } from '../workspace/packages.ts';

export interface Declaration {
  readonly name: string;
  readonly file: string;
  /** `true` for a function, class or constant, and `false` for a type. */
  readonly isValue: boolean;
  /** Doc comment without its delimiters. */
  readonly comment: string;
  /** Source text without members that are private or tagged `@hidden`. */
  readonly text: string;
}

/** The declarations of a .d.ts file, and the names that it takes from other files of the workspace. */
interface Module {
  readonly declarations: readonly Declaration[];
  readonly bindings: readonly Binding[];
}

/** One name of an `import` or `export … from` statement. `export *` has the name `*`. */
interface Binding {
  readonly isExport: boolean;
  readonly name: string;
  readonly original: string;
  readonly file: string;
}

const protocolFolder = join(root, 'packages/protocol/');
const modules = new Map<string, Module>();

/** Returns the exported declarations of a .d.ts file, following re-exports. */
export function exportsOf(file: string): readonly Declaration[] {
  const { bindings, declarations } = moduleOf(file);
  const reexported = bindings
    .filter(({ isExport }) => isExport)
    .flatMap((binding) => {
      if (binding.name === '*') return exportsOf(binding.file);
      const found = binding.name === binding.original ? resolveExport(binding.file, binding.name) : [];
      if (found.length === 0) throw new Error(`${file}: ${binding.name} is not declared in ${binding.file}`);
      return found;
    });
  return [...declarations.filter(({ text }) => text.startsWith('export ')), ...reexported];
}

/** Returns the other declarations that those in `roots` refer to, directly or not. Does not enter those in `known`. */
export function reachedFrom(roots: readonly Declaration[], known: ReadonlySet<Declaration>): readonly Declaration[] {
  const reached = new Set(roots);
  // The set grows while the loop runs.
  for (const declaration of reached) {
    for (const other of referencesOf(declaration)) if (!known.has(other)) reached.add(other);
  }
  return [...reached].slice(roots.length);
}

/**
 * Returns the text of a declaration. The SDK shares numbers and sets of names with the wire protocol, and these are
 * spelled out. It must not share a structure, or a new field on the wire would become public API.
 */
export function textOf(declaration: Declaration): string {
  const { name, text } = declaration;
  const source = isOnWire(declaration) ? /typeof (\w+)/.exec(text)?.[1] : undefined;
  if (source === undefined) return text;
  const shape = definitions.find((definition) => definition.name === source)?.schema.shape;
  if (shape?.kind === 'integer') return `export type ${name} = number;`;
  if (shape !== undefined && shape.kind !== 'choice') throw new Error(`${name} of the wire protocol is in the API`);
  const values = shape?.numbers ?? (protocol as Readonly<Record<string, unknown>>)[source];
  const names = Array.isArray(values) ? (values as string[]) : Object.keys(values as object);
  return `export type ${name} =\n${names.map((one) => `  | '${one}'`).join('\n')};`;
}

function isOnWire({ file, name }: Declaration): boolean {
  return file.startsWith(protocolFolder) || name === 'ErrorCode';
}

export function withoutComments(text: string): string {
  return text.replaceAll(/^ *\/\*\*(?:(?!\*\/)[^])*\*\/\n/gm, '');
}

/** Matches a type, a namespace, a value after `typeof`, or an inline import. Strings match without a name. */
const reference = /(?:import\(["'](?<from>[^"']+)["']\)\.|typeof |\b(?=[A-Z]|\w+\.[A-Z]))(?<name>\w+)|'[^']*'|"[^"]*"/g;

function referencesOf(declaration: Declaration): readonly Declaration[] {
  if (isOnWire(declaration)) return [];
  const { file, text } = declaration;
  return [...withoutComments(text).matchAll(reference)].flatMap(({ groups: { from, name } = {} }) => {
    const source = from === undefined ? file : fileOf(from, file);
    return source === null || name === undefined ? [] : resolve(source, name);
  });
}

/** Returns what a name means in a file: several declarations for overloads, none if it is not from the workspace. */
function resolve(file: string, name: string, { bindings, declarations } = moduleOf(file)): readonly Declaration[] {
  const local = declarations.filter((declaration) => declaration.name === name);
  if (local.length > 0) return local;
  const named = bindings.find((binding) => binding.name === name);
  if (named?.original === '*') throw new Error(`${file}: cannot follow the namespace ${name}`);
  if (named !== undefined) return resolveExport(named.file, named.original);
  return bindings.filter((binding) => binding.name === '*').flatMap((binding) => resolveExport(binding.file, name));
}

function resolveExport(file: string, name: string): readonly Declaration[] {
  const { bindings, declarations } = moduleOf(file);
  const exported = declarations.filter(({ text }) => text.startsWith('export '));
  return resolve(file, name, { bindings: bindings.filter(({ isExport }) => isExport), declarations: exported });
}

function moduleOf(file: string): Module {
  let module = modules.get(file);
  if (module === undefined) {
    const text = readFileSync(file, 'utf8');
    module = { declarations: declarationsOf(file, text), bindings: bindingsOf(file, text) };
    modules.set(file, module);
  }
  return module;
}

function bindingsOf(importer: string, text: string): readonly Binding[] {
  const statements = text.matchAll(/^(import|export) (?:type )?(.*) from ['"]([^'"]+)['"];/gm);
  return [...statements].flatMap(([statement, keyword, names = '', specifier = '']) => {
    const file = fileOf(specifier, importer);
    const isExport = keyword === 'export';
    if (file === null && !isExport) return [];
    if (file === null) throw new Error(`${importer}: cannot follow ${statement}`);
    return [...names.matchAll(/(?:type )?(\w+|\*)(?: as (\w+))?/g)].map(([, original = '', name = original]) => ({
      isExport,
      name,
      original,
      file,
    }));
  });
}

/** Returns the .d.ts file of a module, or `null` if it is not in the workspace. */
function fileOf(specifier: string, importer: string): string | null {
  if (specifier.startsWith('.')) return join(dirname(importer), specifier.replace(/\.[jt]s$/, '.d.ts'));
  return specifier.startsWith('@conclave/') ? declarationFile(specifier) : null;
}

/** Returns the .d.ts file of an entry point, such as `@conclave/client/admin`. */
export function declarationFile(specifier: string): string {
  const [, name = '', ...path] = specifier.split('/');
  const folder = join(root, 'packages', name);
  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as {
    readonly exports: Readonly<Record<string, Readonly<Record<string, string>>>>;
  };
  const source = exports[['.', ...path].join('/')]?.['conclave-source'];
  if (source === undefined) throw new Error(`${specifier} is not an entry point`);
  return join(folder, source.replace('src', 'dist').replace(/\.ts$/, '.d.ts'));
}

const head = /^(?:export )?(?:declare )?(?:abstract )?(?<kind>interface|type|class|function|const) (?<name>\w+)/;
const hiddenMember = /^ *(?:#private;|\/\*\* @hidden .*\*\/\n.*;)\n/gm;

function declarationsOf(file: string, text: string): readonly Declaration[] {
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
      const isValue = kind !== 'interface' && kind !== 'type';
      const code = lines
        .slice(i, end + 1)
        .map(reindent)
        .join('\n')
        .replaceAll(hiddenMember, '');
      // A protocol type is followed by its schema, a constant of the same name that is not public.
      const isSchema = kind === 'const' && declarations.at(-1)?.name === name;
      if (!isSchema) declarations.push({ name, file, isValue, comment: stripDelimiters(comment), text: code });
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
