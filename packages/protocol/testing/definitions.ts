// Pairs each exported schema with its doc comments, for docs/internals/protocol.md. TypeScript 7 has no compiler API,
// so the comments are found with regular expressions in the formatted source.
import { readdirSync, readFileSync } from 'node:fs';
import type { Schema } from '../src/schema/schema.ts';

export interface Definition {
  readonly name: string;
  /** Path relative to src. */
  readonly file: string;
  readonly schema: Schema;
  readonly comment: string;
  /** Source text of the declaration. */
  readonly source: string;
}

const sourceFolder = new URL('../src/', import.meta.url);
const registries = new Set(['operations/operation.ts', 'messages/message.ts']);
const files = readdirSync(sourceFolder, { recursive: true, encoding: 'utf8' }).filter(
  (file) => /(?<!\.test)\.ts$/.test(file) && !registries.has(file),
);

/** All named schemas, in source order within each file. */
export const definitions: readonly Definition[] = (await Promise.all(files.map(loadDefinitions))).flat();

export function readSource(file: string): string {
  return readFileSync(new URL(file, sourceFolder), 'utf8');
}

async function loadDefinitions(file: string): Promise<Definition[]> {
  const text = readSource(file);
  const schemas = (await import(new URL(file, sourceFolder).href)) as Readonly<Record<string, Schema>>;
  // A declaration ends at the next blank line.
  return [...text.matchAll(/^export const ([A-Z]\w+) =(?:.+\n)+/gm)].map(([source, name = '']) => {
    const comment = findComment(text, `export (?:interface|type) ${name}\\b`);
    return { name, file, schema: schemas[name]!, comment, source };
  });
}

/** Returns the doc comment before the first commented match of `pattern` as one line, or '' if there is none. */
export function findComment(source: string, pattern: string): string {
  const comment = new RegExp(String.raw`/\*\*((?:(?!\*/)[^])*)\*/\s*${pattern}`).exec(source)?.[1] ?? '';
  return comment.replaceAll(/(?:\n *\*?)+ */g, ' ').trim();
}

export function findName(schema: Schema): string | undefined {
  return definitions.find((definition) => definition.schema === schema)?.name;
}
