import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

export const root: string = join(import.meta.dirname, '../../../..');

/** One import or export statement of a module. */
export interface ImportStatement {
  readonly specifier: string;
  /** Erased by the compiler: `import type … from`, `export type … from`. */
  readonly typeOnly: boolean;
}

export interface SourceFile {
  /** Relative to the workspace's root, with forward slashes. */
  readonly path: string;
  /** Whether the file is a test, or a helper in the package's `testing` folder. Neither is published. */
  readonly isTest: boolean;
  readonly text: string;
  readonly imports: readonly ImportStatement[];
}

export interface WorkspacePackage {
  /** Folder name under packages/, which is also the package name without `@conclave/`. */
  readonly name: string;
  readonly manifest: {
    readonly name: string;
    readonly private?: boolean;
    readonly exports?: object;
    readonly dependencies?: Readonly<Record<string, string>>;
    readonly devDependencies?: Readonly<Record<string, string>>;
    readonly peerDependencies?: Readonly<Record<string, string>>;
  };
  readonly files: readonly SourceFile[];
}

export function workspacePackages(): WorkspacePackage[] {
  return readdirSync(join(root, 'packages'))
    .filter((name) => existsSync(join(root, 'packages', name, 'package.json')))
    .map((name) => ({
      name,
      manifest: JSON.parse(readFileSync(join(root, 'packages', name, 'package.json'), 'utf8')) as never,
      files: ['src', 'testing'].flatMap((folder) => sourceFiles(`packages/${name}/${folder}`)),
    }));
}

function sourceFiles(folder: string): SourceFile[] {
  if (!existsSync(join(root, folder))) return [];
  return readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.tsx?$/.test(name) && !basename(name).startsWith('.'))
    .map((name) => {
      const text = readFileSync(join(root, folder, name), 'utf8');
      const isTest = folder.endsWith('/testing') || /\.test\.tsx?$/.test(name);
      return { path: `${folder}/${name}`, isTest, text, imports: importStatements(text) };
    });
}

/** Finds static imports, re-exports and literal dynamic imports. Assumes that the source is formatted. */
export function importStatements(text: string): ImportStatement[] {
  const statements: ImportStatement[] = [];
  for (const match of text.matchAll(/^(?:import|export)\s+(type\s)?[^'";]*?from\s+'([^']+)'/gm)) {
    statements.push({ specifier: match[2] as string, typeOnly: match[1] !== undefined });
  }
  for (const match of text.matchAll(/^import\s+'([^']+)'|\bimport\('([^']+)'\)/gm)) {
    statements.push({ specifier: (match[1] ?? match[2]) as string, typeOnly: false });
  }
  return statements;
}
