// Parses and validates a history file. Files may come from other tools, so every error gives the line and the field.
import { readFileSync } from 'node:fs';
import type { HistoryRecord } from './record.ts';

export class HistoryError extends Error {
  override readonly name = 'HistoryError';
}

/** Returns `undefined` for a valid value, or else a description of what was expected. */
type Rule = (value: unknown) => string | undefined;
type Shape = Readonly<Record<string, Rule>>;

const text: Rule = (value) => (typeof value === 'string' ? undefined : 'a string');
const flag: Rule = (value) => (typeof value === 'boolean' ? undefined : 'true or false');
const number: Rule = (value) =>
  Number.isInteger(value) && (value as number) >= 0 ? undefined : 'an integer of zero or more';
const nothing: Rule = (value) => (value === null || value === undefined ? undefined : 'null');
const present: Rule = (value) => (value !== undefined && value !== null ? undefined : 'a value other than null');
const presentOrNull: Rule = (value) => (value !== undefined ? undefined : 'a value, or null for "absent"');
const type: Rule = (value) => (value === 'put' || value === 'delete' ? undefined : '"put" or "delete"');
const types: Rule = (value) =>
  Array.isArray(value) && value.every((item) => type(item) === undefined) ? undefined : 'a list of "put" and "delete"';
const status: Rule = (value) =>
  value === 'ok' || value === 'fail' || value === 'unknown' ? undefined : '"ok", "fail" or "unknown"';
const onlyUnknown: Rule = (value) => (value === undefined || value === 'unknown' ? undefined : '"unknown"');

function optional(rule: Rule): Rule {
  return (value) => (value === undefined ? undefined : rule(value));
}

const hold = { owner: text, token: number };
const change = { rev: number, key: text, type, value: optional(presentOrNull) };
const stream = { watch: text };

/** Operations with a call, a return and a status. */
const operations: Readonly<Record<string, { readonly in: Shape; readonly out: Shape }>> = {
  get: { in: {}, out: { value: presentOrNull, rev: optional(number) } },
  get_stale: { in: {}, out: { value: presentOrNull } },
  put: { in: { value: present }, out: { rev: optional(number), prev: optional(presentOrNull) } },
  cas: {
    in: { expect: presentOrNull, value: present },
    out: { swapped: flag, rev: optional(number), value: optional(presentOrNull) },
  },
  delete: { in: {}, out: { existed: optional(flag), rev: optional(number) } },
  acquire: { in: { owner: text, ttl_ns: optional(number) }, out: { token: number } },
  release: { in: hold, out: { released: flag } },
  holder: { in: {}, out: { owner: optional(text), token: optional(number) } },
  renew: { in: { owner: text }, out: {} },
  use: { in: hold, out: { accepted: flag, seq: number } },
};

/** Records written by the harness and by watches. */
const otherRecords: Readonly<Record<string, { readonly fields: Shape; readonly in?: Shape }>> = {
  init: { fields: { key: text }, in: { value: present } },
  lapse: {
    fields: { key: text, call_ns: number, status: onlyUnknown },
    in: { owner: text, token: (value) => nothing(value) && number(value) },
  },
  lost: { fields: { client: text, key: text, call_ns: number }, in: hold },
  crash: { fields: { client: text, call_ns: number } },
  event: { fields: { ...change, client: optional(text) } },
  watch: {
    fields: {
      ...stream,
      start_rev: number,
      prefix: optional(text),
      key: optional(text),
      from: optional(text),
      to: optional(text),
      types: optional(types),
    },
  },
  wevent: { fields: { ...stream, ...change, batch: optional(number), prev: optional(presentOrNull) } },
  wprogress: { fields: { ...stream, rev: number } },
  wresume: { fields: { ...stream, start_rev: number } },
  wcompacted: { fields: { ...stream, compact_rev: number } },
  wend: { fields: { ...stream, caught_up_rev: number } },
};

export function readHistory(path: string): HistoryRecord[] {
  return parseHistory(readFileSync(path, 'utf8'), path);
}

/** Parses JSON Lines, skipping blank lines. `name` is the prefix for error messages. */
export function parseHistory(content: string, name: string): HistoryRecord[] {
  const records: HistoryRecord[] = [];
  const lines = content.split('\n');
  for (const [index, line] of lines.entries()) {
    if (line.trim() === '') continue;
    const location = `${name}, line ${index + 1}`;
    let value: unknown;
    try {
      value = JSON.parse(line);
    } catch (cause) {
      const torn = index === lines.length - 1 ? ' (the last line may be truncated)' : '';
      throw new HistoryError(`${location}: not JSON${torn}`, { cause });
    }
    records.push(validateRecord(value, location));
  }
  return records;
}

function validateRecord(value: unknown, location: string): HistoryRecord {
  const record = expectObject(value, location, 'record');
  const op = record['op'];
  if (typeof op !== 'string') throw new HistoryError(`${location}: op must be a string, got ${formatValue(op)}`);
  const operation = Object.hasOwn(operations, op) ? operations[op] : undefined;
  if (operation !== undefined) return validateOperation(record, operation, op, location);
  const other = Object.hasOwn(otherRecords, op) ? otherRecords[op] : undefined;
  if (other === undefined) {
    const known = [...Object.keys(operations), ...Object.keys(otherRecords)].join(', ');
    throw new HistoryError(`${location}: op ${formatValue(op)} is not one of ${known}`);
  }
  expectShape(other.fields, record, '', location);
  if (other.in !== undefined) expectShape(other.in, expectObject(record['in'], location, 'in'), 'in.', location);
  if ((op === 'event' || op === 'wevent') && record['type'] === 'put') {
    expectShape({ value: present }, record, '', location);
  }
  return record as never;
}

function validateOperation(
  record: Readonly<Record<string, unknown>>,
  shape: { readonly in: Shape; readonly out: Shape },
  op: string,
  location: string,
): HistoryRecord {
  const key = op === 'renew' ? nothing : text;
  expectShape({ client: text, key, status, call_ns: number, return_ns: optional(number) }, record, '', location);
  const input = expectObject(record['in'] ?? {}, location, 'in');
  expectShape(shape.in, input, 'in.', location);
  if (record['status'] === 'ok') {
    expectShape({ return_ns: number }, record, '', location);
    const out = expectObject(record['out'] ?? {}, location, 'out');
    expectShape(shape.out, out, 'out.', location);
    if ((record['return_ns'] as number) < (record['call_ns'] as number)) {
      throw new HistoryError(
        `${location}: return_ns ${formatValue(record['return_ns'])} is before call_ns ${formatValue(record['call_ns'])}`,
      );
    }
    return { ...record, in: input, out } as never;
  }
  return { ...record, in: input } as never;
}

function expectObject(value: unknown, location: string, field: string): Readonly<Record<string, unknown>> {
  if (value !== null && typeof value === 'object' && !Array.isArray(value)) return value as Record<string, unknown>;
  throw new HistoryError(`${location}: ${field} must be an object, got ${formatValue(value)}`);
}

function expectShape(shape: Shape, value: Readonly<Record<string, unknown>>, path: string, location: string): void {
  for (const [field, rule] of Object.entries(shape)) {
    const expected = rule(value[field]);
    if (expected === undefined) continue;
    throw new HistoryError(`${location}: ${path}${field} must be ${expected}, got ${formatValue(value[field])}`);
  }
}

const maxShownCharacters = 60;

function formatValue(value: unknown): string {
  const json = JSON.stringify(value) ?? 'nothing';
  return json.length > maxShownCharacters ? `${json.slice(0, maxShownCharacters)}…` : json;
}
