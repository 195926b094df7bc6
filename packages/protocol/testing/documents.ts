// Generates the reference sections of docs/internals/protocol.md and docs/reference/errors.md from the schemas and
// their doc comments.
import { join } from 'node:path';
import { type ErrorCode, errorCodes } from '@conclave/formats';
import { errorDescriptions } from '../src/error.ts';
import { limits, wireLimits } from '../src/limits.ts';
import type { Schema, StructShape } from '../src/schema/schema.ts';
import { type Definition, definitions, findComment, findName, readSource } from './definitions.ts';

const folder = join(import.meta.dirname, '../../../docs');
export const protocolDocument = join(folder, 'internals/protocol.md');
export const errorsDocument = join(folder, 'reference/errors.md');

/** Replaces the text between each `<!-- generated: FILE -->` and `<!-- end -->`. */
export function regenerate(document: string): string {
  return document.replaceAll(/<!-- generated: (\S+) -->.*?<!-- end -->/gs, (_, file: string) => {
    return `<!-- generated: ${file} -->\n\n${formatFile(file)}\n\n<!-- end -->`;
  });
}

function formatFile(file: string): string {
  if (file === 'error.ts') return formatErrors();
  if (file === 'limits.ts') return formatLimits();
  return definitions
    .filter((definition) => definition.file === file)
    .map(formatDefinition)
    .join('\n\n');
}

function formatErrors(): string {
  const rows = Object.entries(errorCodes).map(
    ([code, { number, retryable }]) =>
      `| ${number} | \`${code}\` | ${retryable ? 'yes' : 'no'} | ${errorDescriptions[code as ErrorCode]} |`,
  );
  return ['| Number | Code | Retryable | Meaning |', '|---|---|---|---|', ...rows].join('\n');
}

function formatLimits(): string {
  const source = readSource('limits.ts');
  return Object.entries({ ...limits, ...wireLimits })
    .map(([name, value]) => wrap(`- \`${name}\`: ${value}. ${findComment(source, `${name}:`)}`, '  '))
    .join('\n');
}

function formatDefinition({ comment, name, schema, source }: Definition): string {
  const { shape } = schema;
  const paragraphs = [`#### ${name}`];
  if (shape.kind === 'struct') {
    const tag = shape.tag === null ? '' : `Tag ${shape.tag.number}, \`${shape.tag.name}\`.`;
    paragraphs.push(wrap(`${tag} ${comment}`), formatFields(shape, source, ''));
  } else if (shape.kind === 'union') {
    const variants = shape.variants.map((variant) => formatVariant(variant, source));
    paragraphs.push(wrap(`${comment} One of:`), variants.join('\n'));
  } else paragraphs.push(wrap(`${comment} Encoding: ${formatType(schema)}.`));
  return paragraphs.filter((paragraph) => paragraph !== '').join('\n\n');
}

function formatVariant(variant: Schema & { readonly shape: StructShape }, unionSource: string): string {
  if (findName(variant) !== undefined) return `- ${formatReference(variant)}`;
  const { name, number } = variant.shape.tag!;
  const marker = `'${name}', ${number},`;
  const source = unionSource.split(/\bvariant(?:By)?\(/).find((part) => part.includes(marker)) ?? '';
  const title = wrap(`- Tag ${number}, \`${name}\`. ${findComment(unionSource, `variant.*${marker}`)}`, '  ');
  return `${title}\n${formatFields(variant.shape, source, '  ')}`.trimEnd();
}

/** Formats the fields as a list whose numbers are their array indexes. */
function formatFields({ fields, reserved, tag }: StructShape, source: string, indent: string): string {
  const items = Object.entries(fields).map(
    ([name, field]) => `\`${name}\`: ${formatReference(field)}. ${findComment(source, `${name}[:,]`)}`,
  );
  items.push(...Array.from({ length: reserved }, () => 'Reserved: null.'));
  const first = tag === null ? 0 : 1;
  return items.map((item, i) => indent + wrap(`${first + i}. ${item}`, `${indent}   `)).join('\n');
}

function formatReference(schema: Schema): string {
  const name = findName(schema);
  return name === undefined ? formatType(schema) : `[${name}](#${name.toLowerCase()})`;
}

function formatType({ shape }: Schema): string {
  switch (shape.kind) {
    case 'boolean':
      return 'bool';
    case 'integer':
      if (shape.max < Number.MAX_SAFE_INTEGER) return `int(${shape.min}..${shape.max})`;
      return shape.min === 0 ? 'int' : `int(≥${shape.min})`;
    case 'bytes':
      return shape.min === shape.max ? `bytes(${shape.min})` : `bytes(${shape.min}..${shape.max})`;
    case 'string':
      return `string(≤${shape.maxBytes})`;
    case 'record':
      return `record(≤${shape.maxBytes}) of strings${shape.allowsIntegers ? ' and ints' : ''}`;
    case 'choice':
      return Object.entries(shape.numbers)
        .map(([name, number]) => `${number} \`${name}\``)
        .join(', ');
    case 'nullable':
      return `nullable ${formatReference(shape.inner)}`;
    case 'refined':
      return `${formatReference(shape.inner)}, ${shape.rule}`;
    case 'list':
      return `list(≤${shape.max}) of ${formatReference(shape.inner)}`;
    case 'union':
      return shape.variants.map(formatReference).join(' or ');
    case 'struct':
      throw new Error(`export the struct with the fields ${Object.keys(shape.fields).join(', ')} to document it`);
  }
}

/** Wraps at column 120 and indents the continuation lines. */
function wrap(text: string, indent = ''): string {
  const lines = text.trim().match(new RegExp(`\\S.{0,${119 - indent.length}}(?= |$)`, 'g')) ?? [];
  return lines.join(`\n${indent}`);
}
