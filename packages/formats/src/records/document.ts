import { check, type Rule } from '../arguments/rules.ts';
import { ConclaveError } from '../errors.ts';
import { findShapeProblem } from '../json/cost.ts';
import { findBigInts, parseJson, readJson } from '../json/exact.ts';
import { sizeLimits } from '../size-limits.ts';
import { toExactText, truncateUtf8 } from '../text.ts';
import { hideCiphertext } from './secret-fields.ts';
import type { SchemaIssue, Validates } from './standard-schema.ts';

/** A validated document, or its validation issues. */
export type Document = Parsed | { readonly issues: readonly SchemaIssue[] };

interface Parsed {
  readonly text: string;
  readonly value: unknown;
  readonly hasBigInt: boolean;
  readonly issues: null;
}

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
/** The path of every issue can repeat a field name that is as long as the document. */
const maxIssueCharacters = 1_000;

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

/** Parses a document. Everything that follows one starts here, because this bounds the work of all later steps. */
export function parseDocument(content: string | Uint8Array | null): Document {
  if (content === null) return invalid('there is no document');
  // The etcd API can store a larger value, and parsing that would block the event loop for seconds.
  if (content.length > sizeLimits.maxValueBytes)
    return invalid(`the document has more than ${sizeLimits.maxValueBytes} bytes`);
  const text = typeof content === 'string' ? content : toExactText(content);
  if (text === null) return invalid('the document is not valid UTF-8');
  try {
    const { hasBigInt, value } = readJson(text);
    const problem = findShapeProblem(value);
    return problem === null ? { text, value, hasBigInt, issues: null } : invalid(`the document ${problem}`);
  } catch (error) {
    return invalid((error as Error).message);
  }
}

/** Parses and validates a document. Never throws: missing content and exceptions become issues. */
export async function readDocument(content: string | Uint8Array | null, { schema }: DocumentSpec): Promise<Document> {
  const document = parseDocument(content);
  if (document.issues !== null) return document;
  try {
    const verify = guardDocument(document, schema);
    const result = verify(await schema['~standard'].validate(document.value));
    if (result.issues !== undefined) return { issues: result.issues.slice(0, maxIssues) };
    return { ...document, value: result.value };
  } catch (error) {
    return invalid(error instanceof Error ? error.message : 'validation failed');
  }
}

type Result<T> = Awaited<ReturnType<Validates<T>['~standard']['validate']>>;

/** Marks the `~standard` of a schema that is meant to get ciphertext. */
export const decrypts = { conclaveDecrypts: true } as const;

/** Call this before `schema` gets `document.value`, and pass its result through the returned function. */
export function guardDocument<T>(document: Parsed, schema: Validates<T>): (result: Result<T>) => Result<T> {
  const findCiphertext = 'conclaveDecrypts' in schema['~standard'] ? () => null : hideCiphertext(document);
  return (result) => {
    const issue = findCiphertext(result.issues === undefined ? result.value : null);
    return issue === null ? keepDigits(document, result) : { issues: [issue] };
  };
}

/** Turns a schema's result into issues if the schema has rounded a whole number, as `z.coerce.number()` does. */
function keepDigits<T>({ hasBigInt, text }: Parsed, result: Result<T>): Result<T> {
  if (result.issues !== undefined || !hasBigInt) return result;
  // The schema may have changed its input.
  for (const [path, exact] of findBigInts(parseJson(text))) {
    const output = path.reduce((part: unknown, name) => (Object(part) as Record<string, unknown>)[name], result.value);
    if (output === Number(exact))
      return { issues: [{ path, message: 'is too long for a number: read it as a bigint' }] };
  }
  return result;
}

function invalid(message: string): Document {
  return { issues: [{ message }] };
}

/** The error of a reader that cannot use the version of a document with that revision. */
export function refusalError(name: string, revision: number, issues: readonly SchemaIssue[]): ConclaveError {
  const message = `config ${name} at revision ${revision}: ${formatIssues(issues)}`;
  return new ConclaveError('INVALID_ARGUMENT', message, { details: { revision } });
}

export function formatIssues(issues: readonly SchemaIssue[]): string {
  const format = ({ message, path = [] }: SchemaIssue): string =>
    [...path.map(formatSegment), message].join(': ').slice(0, maxIssueCharacters);
  return issues.slice(0, maxIssues).map(format).join('; ');
}

function formatSegment(part: PropertyKey | { readonly key: PropertyKey }): string {
  return String(typeof part === 'object' ? part.key : part);
}

/** The record that all readers of a document share. */
export interface Refusal {
  /** The `modRevision` of the document. The record says nothing about another one. */
  readonly revision: number;
  readonly reason: string;
  /** When a reader last refused it, by that reader's clock. */
  readonly atMs: number;
}

/** Follows the document's whole key. It lies among the keys of instances, which an application may write. */
export const refusalSuffix = '@refused';
/** An older record does not count, because the application may have been changed to accept the document. */
export const refusalLifetimeMs = 300_000;
/** Returns `null` for a record that is missing or malformed. Applications write it without a review. */
export function readRefusal(value: Uint8Array | undefined): Refusal | null {
  try {
    const { atMs, reason, revision } = JSON.parse(new TextDecoder().decode(value)) as Refusal;
    if (!Number.isFinite(atMs) || typeof reason !== 'string' || !Number.isSafeInteger(revision)) return null;
    return { revision, reason: truncateUtf8(reason, sizeLimits.maxReasonBytes), atMs };
  } catch {
    return null;
  }
}
