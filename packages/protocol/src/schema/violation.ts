import { isBytes } from '@conclave/formats';

/** Thrown when a value does not match its schema. */
export class SchemaViolation extends Error {
  override readonly name = 'SchemaViolation';
  readonly problem: string;
  /** The size limit that was exceeded, or `null` for any other problem. */
  readonly limit: number | null;
  /** Path to the offending field, such as `txn.then[3].put.key`. */
  path: string;

  constructor(problem: string, limit: number | null = null, path = '') {
    super(path === '' ? problem : `${path}: ${problem}`);
    this.problem = problem;
    this.limit = limit;
    this.path = path;
  }
}

/** Adds the enclosing field to a violation's path. Paths are built while unwinding, so valid input pays nothing. */
export function prependPath(error: unknown, segment: string): unknown {
  if (!(error instanceof SchemaViolation)) return error;
  const separator = error.path === '' || error.path.startsWith('[') ? '' : '.';
  error.path = `${segment}${separator}${error.path}`;
  error.message = `${error.path}: ${error.problem}`;
  return error;
}

export function invalidField(path: string, problem: string): SchemaViolation {
  return new SchemaViolation(problem, null, path);
}

export function tooLarge(size: number, unit: string, limit: number): SchemaViolation {
  return new SchemaViolation(`${size} ${unit}, the limit is ${limit}`, limit);
}

export function wrongType(expected: string, value: unknown): SchemaViolation {
  return new SchemaViolation(`expected ${expected}, got ${describeValue(value)}`);
}

function describeValue(value: unknown): string {
  if (value === null || typeof value === 'number') return String(value);
  if (isBytes(value)) return 'bytes';
  return Array.isArray(value) ? 'an array' : typeof value;
}
