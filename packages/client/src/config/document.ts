import { check, type Rule } from '../argument.ts';
import { parseJson, toExactText } from '../text.ts';
import { findShapeProblem } from './document-shape.ts';
import type { SchemaIssue, Validates } from './standard-schema.ts';

/** A validated document, or its validation issues. */
export type Document =
  | { readonly text: string; readonly value: unknown; readonly issues: null }
  | { readonly issues: readonly SchemaIssue[] };

export interface DocumentSpec {
  readonly name: string;
  readonly key: string;
  readonly schema: Validates<unknown>;
  /** The default value, or `null` if the document is required. */
  readonly fallback: { readonly value: unknown } | null;
}

/** Builds the application's value from the documents that it consists of. */
export interface Shape<T> {
  readonly documents: readonly DocumentSpec[];
  readonly assemble: (values: readonly unknown[]) => T;
}

/** A schema can report an issue for every value of a document. */
const maxIssues = 100;

const nonEmptyText: Rule = {
  expected: 'a string that is not empty',
  accepts: (value) => typeof value === 'string' && value !== '',
};

/** Does not require an object, because some libraries' schemas are functions. */
export const standardSchema: Rule = {
  expected: 'a Standard Schema such as z.object() from Zod',
  accepts: (value) => {
    const { validate } = (value as Partial<Validates<unknown>> | null)?.['~standard'] ?? {};
    return typeof validate === 'function';
  },
};

/** Returns the key of a document. All documents have the same prefix, so that they can be listed together. */
export function documentKey(name: string): string {
  check('name', name, nonEmptyText);
  return `config/${name}`;
}

/** Parses and validates a document. Never throws: missing content and exceptions become issues. */
export async function readDocument(content: string | Uint8Array | null, { schema }: DocumentSpec): Promise<Document> {
  if (content === null) return { issues: [{ message: 'there is no document' }] };
  const text = typeof content === 'string' ? content : toExactText(content);
  if (text === null) return { issues: [{ message: 'the document is not valid UTF-8' }] };
  try {
    const json = parseJson(text);
    const problem = findShapeProblem(json);
    if (problem !== null) return { issues: [{ message: `the document ${problem}` }] };
    const result = await schema['~standard'].validate(json);
    if (result.issues !== undefined) return { issues: result.issues.slice(0, maxIssues) };
    return { text, value: result.value, issues: null };
  } catch (error) {
    return { issues: [{ message: error instanceof Error ? error.message : 'validation failed' }] };
  }
}

export function formatIssues(issues: readonly SchemaIssue[]): string {
  return issues.map(({ message, path = [] }) => [...path.map(formatSegment), message].join(': ')).join('; ');
}

function formatSegment(part: PropertyKey | { readonly key: PropertyKey }): string {
  return String(typeof part === 'object' ? part.key : part);
}
