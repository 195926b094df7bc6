// Runtime validation of arguments. Types do not catch values from JSON, environment variables and casts.

import { isBytes } from '../bytes.ts';
import { ConclaveError } from '../errors.ts';
import { isObject } from '../json/exact.ts';
import { isSimilar } from '../similar-name.ts';
import { sizeLimits } from '../size-limits.ts';
import { utf8Length } from '../text.ts';
import { sdkVersion } from '../version.ts';
import { findOtherVersion } from './handles.ts';

/** The values that one argument or option accepts. */
export interface Rule {
  /** Completes "timeoutMs must be …". */
  readonly expected: string;
  readonly accepts: (value: unknown) => boolean;
  /** An option that is present as `undefined` is rejected instead of ignored. */
  readonly needsValue?: boolean;
  /** Error messages do not list this option. */
  readonly isHidden?: boolean;
}

/** One rule per option, so that a missing rule is a compile error. */
export type Rules<Options> = { readonly [Name in keyof Options]-?: Rule };

type RuleTable = Readonly<Record<string, Rule>>;

/** Throws INVALID_ARGUMENT unless the rule accepts the value. `name` is the argument's name in the message. */
export function check(name: string, value: unknown, { accepts, expected }: Rule): void {
  if (!accepts(value)) throw invalidArgument(name, expected, value);
}

/**
 * Throws INVALID_ARGUMENT if a public call received more than `max` arguments. A wrapper may forward `undefined`. The
 * message shows no value, because a misplaced argument may be a secret.
 */
export function checkArgumentCount(call: string, given: ArrayLike<unknown>, max: number): void {
  if (given.length <= max || Array.from(given).every((value, index) => index < max || value === undefined)) return;
  const expected = max === 0 ? 'no arguments' : `at most ${max} argument${max === 1 ? '' : 's'}`;
  throw new ConclaveError('INVALID_ARGUMENT', `${call}() takes ${expected}, got ${given.length}`);
}

/** Returns `call` with the check of `checkArgumentCount`, for a synchronous function that is a property. */
export function limitArguments<Given extends unknown[], Result>(
  name: string,
  max: number,
  call: (...given: Given) => Result,
): (...given: Given) => Result {
  return (...given) => {
    checkArgumentCount(name, given, max);
    return call(...given);
  };
}

/** Throws INVALID_ARGUMENT if an option has an invalid value or an unknown name. */
export function checkOptions(options: object, rules: RuleTable): void {
  check('options', options, object);
  for (const name in options) {
    if (Object.hasOwn(rules, name)) checkProperty('', options, name, rules);
    else throw unknownOption(name, rules);
  }
}

/** Like `checkOptions`, for an object within an argument. `name` is its path, such as `then[0]`. */
export function checkPart(name: string, part: object, rules: RuleTable): void {
  check(name, part, object);
  for (const property in part) {
    if (Object.hasOwn(rules, property)) checkProperty(`${name}.`, part, property, rules);
    else
      throw new ConclaveError(
        'INVALID_ARGUMENT',
        `${name} must have only the properties ${listNames(rules)}, got ${property}`,
      );
  }
}

function checkProperty(prefix: string, owner: object, name: string, rules: RuleTable): void {
  const value = (owner as Readonly<Record<string, unknown>>)[name];
  const rule = rules[name] as Rule;
  if (value !== undefined || rule.needsValue === true) check(`${prefix}${name}`, value, rule);
}

function listNames(rules: RuleTable): string {
  return Object.keys(rules)
    .filter((name) => rules[name]?.isHidden !== true)
    .join(', ');
}

/** Checks the ID of a lock request. It may be part of a larger object, such as a holder from `inspectLock`. */
export function checkRequestId(name: string, id: { readonly session: number; readonly sequence: number }): void {
  check(name, id, object);
  check(`${name}.session`, id.session, integer(1));
  check(`${name}.sequence`, id.sequence, integer(1));
}

/** Creates the error for an argument of the wrong type or outside its range. `expected` completes "must be …". */
export function invalidArgument(name: string, expected: string, value: unknown, advice?: string): ConclaveError {
  const problem = `${name} must be ${expected}, got ${describeValue(value)}`;
  return new ConclaveError('INVALID_ARGUMENT', advice === undefined ? problem : `${problem}. ${advice}`);
}

/** Throws TOO_LARGE above `max` bytes and INVALID_ARGUMENT below `min`. */
export function checkSize(name: string, value: string | Uint8Array, min: number, max: number): void {
  const { length } = value;
  if (length >= min && length <= max) return;
  const found = typeof value === 'string' ? `${length} characters` : length;
  const message = `${name} must have ${min === 0 ? 'at most' : `${min} to`} ${max} bytes, got ${found}`;
  if (length < min) throw new ConclaveError('INVALID_ARGUMENT', message);
  throw new ConclaveError('TOO_LARGE', message, { details: { limit: max } });
}

/** Returns a function that adds up the sizes of the parts of a request, and throws TOO_LARGE past the limit. */
export function createSizeCheck(name: string): (bytes: number) => void {
  const limit = sizeLimits.maxOperationBytes;
  let total = 0;
  return (bytes) => {
    total += bytes;
    if (total <= limit) return;
    throw new ConclaveError('TOO_LARGE', `${name} must have at most ${limit} bytes in total`, { details: { limit } });
  };
}

/** Converts each element of an array argument, including its holes. Throws TOO_LARGE above `max` elements. */
export function mapList<T, Result>(
  name: string,
  list: readonly T[],
  max: number,
  convert: (element: T, path: string) => Result,
): Result[] {
  check(name, list, array);
  if (list.length <= max) return Array.from(list, (element, index) => convert(element, `${name}[${index}]`));
  const message = `${name} must have at most ${max} elements, got ${list.length}`;
  throw new ConclaveError('TOO_LARGE', message, { details: { limit: max } });
}

/** Longer strings are truncated in error messages. */
const maxShownCharacters = 64;

function describeValue(value: unknown): string {
  if (typeof value === 'string') {
    const isLong = value.length > maxShownCharacters;
    return JSON.stringify(isLong ? value.slice(0, maxShownCharacters) : value) + (isLong ? '…' : '');
  }
  if (typeof value === 'function') return 'a function';
  if (typeof value !== 'object' || value === null) return String(value);
  if ('then' in value && typeof value.then === 'function') return 'a Promise. Is an await missing?';
  const other = findOtherVersion([value].flat());
  if (other !== undefined) return `one from @conclave/client ${other}, but this is ${sdkVersion}. Install one version`;
  return Array.isArray(value) ? 'an array' : 'an object';
}

export const object: Rule = { expected: 'an object', accepts: isObject };
/** A key, a name or a value. `toBytes` also checks the characters. */
export const textOrBytes: Rule = {
  expected: 'a string or a Uint8Array',
  accepts: (value) => typeof value === 'string' || isBytes(value),
};
/** Accepts any value. For properties that are validated on conversion, as keys are by `toBytes`. */
export const checkedLater: Rule = { expected: '', accepts: () => true };
export const array: Rule = { expected: 'an array', accepts: Array.isArray };
export const boolean: Rule = { expected: 'a boolean', accepts: (value) => typeof value === 'boolean' };
export const callback: Rule = { expected: 'a function', accepts: (value) => typeof value === 'function' };

export function integer(min: number, max: number = Number.MAX_SAFE_INTEGER): Rule {
  return {
    expected: max === Number.MAX_SAFE_INTEGER ? `an integer of at least ${min}` : `an integer from ${min} to ${max}`,
    accepts: (value) => Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max,
  };
}

export const revisionNumber: Rule = integer(0);

/** Fractions and Infinity are allowed. */
export const milliseconds: Rule = {
  expected: 'a number of at least 0',
  accepts: (value) => typeof value === 'number' && value >= 0,
};

export function oneOf(...names: readonly string[]): Rule {
  return {
    expected: `one of ${names.map((name) => JSON.stringify(name)).join(', ')}`,
    accepts: (value) => names.some((name) => name === value),
  };
}

/** Accepts a well-formed string without a leading byte order mark. The bounds are in bytes of UTF-8. */
export function shortText(maxBytes: number, minBytes = 0): Rule {
  return {
    expected: `a well-formed string of ${minBytes === 0 ? 'at most' : `${minBytes} to`} ${maxBytes} bytes`,
    accepts: (value) => {
      if (typeof value !== 'string' || value.length > maxBytes || value.startsWith('\ufeff')) return false;
      const bytes = utf8Length(value);
      return bytes >= minBytes && bytes <= maxBytes;
    },
  };
}

/** Accepts an object of strings. `maxBytes` limits its names and values together. */
export function textRecord(maxBytes: number): Rule {
  const { accepts } = shortText(maxBytes);
  return {
    expected: `an object of well-formed strings with at most ${maxBytes} bytes`,
    accepts: (value) => {
      if (!object.accepts(value)) return false;
      const strings = Object.entries(value as object).flat();
      return strings.every((string) => accepts(string)) && accepts(strings.join(''));
    },
  };
}

/** Also accepts polyfills. */
export const abortSignal: Rule = {
  expected: 'an AbortSignal',
  accepts: (value) => {
    const signal = value as Partial<AbortSignal> | null;
    return typeof signal?.aborted === 'boolean' && typeof signal.removeEventListener === 'function';
  },
};

/**
 * Rejects an explicit `undefined`. For options that restrict a call, such as `ifRevision`, where an unset variable
 * would otherwise make the call do more than intended.
 */
export function needsValue(rule: Rule): Rule {
  return { ...rule, needsValue: true };
}

/** Rejects an option that users expect from elsewhere. `advice` says what to do instead. */
export function unsupported(advice: string): Rule {
  return { expected: `omitted (${advice})`, accepts: (value) => value === undefined, isHidden: true };
}

export function orNull({ accepts, expected }: Rule): Rule {
  return { expected: `${expected}, or null`, accepts: (value) => value === null || accepts(value) };
}

function unknownOption(name: string, rules: RuleTable): ConclaveError {
  const intended = Object.keys(rules).find((candidate) => isMisspelled(name, candidate));
  const hint = intended === undefined ? `the options are ${listNames(rules)}` : `did you mean ${intended}?`;
  return new ConclaveError('INVALID_ARGUMENT', `unknown option ${name}: ${hint}`);
}

/** Suffixes that are ignored when names are compared, so that `timeout_seconds` matches `timeoutMs`. */
const unit = /_?(?:s|secs?|seconds|ms|millis|milliseconds|bytes)$/;
/** Shorter names are often similar by coincidence, such as `node` and `mode`. */
const minSimilarCharacters = 5;

function isMisspelled(name: string, known: string): boolean {
  const [a, b] = [name, known].map((candidate) => candidate.toLowerCase().replace(unit, '')) as [string, string];
  return a === b || (Math.min(a.length, b.length) >= minSimilarCharacters && isSimilar(a, b));
}
