// The kinds of flags. A declaration gives a flag its help, its completions, its checks and its TypeScript type.
import { durationProblem, formatDuration, parseBytes, parseDuration } from '@conclave/formats';
import { UsageError } from '../exit.ts';

export interface Flag<Value> {
  readonly help: string;
  /** Stands for the value in the help, such as `DIR`. A flag without one takes no value. */
  readonly placeholder?: string;
  readonly short?: string;
  /** Values that shell completion offers. */
  readonly choices?: readonly string[];
  /** Describes the default in the help. Use `withDefault` unless the command has to compute it. */
  readonly defaultHelp?: string;
  /** Environment variable that supplies the value if the flag is absent. */
  readonly variable?: string;
  /** Flags that cannot be combined with this one, by their keys in the table. */
  readonly conflicts?: readonly string[];
  readonly isRepeatable?: true;
  /** Turns the texts of all occurrences into the value. `label` names their source in a `UsageError`. */
  readonly read: (label: string, texts: readonly string[]) => Value;
}

/** Declares one flag per field of `Values`. The key `keysOnly` declares `--keys-only`, and `ttlMs` `--ttl`. */
export type FlagTable<Values = Record<string, unknown>> = { readonly [Key in keyof Values]: Flag<Values[Key]> };

/** The values that a table of flags yields. */
export type ValuesOf<Table> = { readonly [Key in keyof Table]: Table[Key] extends Flag<infer Value> ? Value : never };

export function flagName(key: string): string {
  return `--${key.replace(/Ms$/, '').replaceAll(/[A-Z]/g, '-$&').toLowerCase()}`;
}

/** Declares a flag that takes no value. */
export function toggle(help: string): Flag<boolean> {
  return { help, read: (_label, texts) => texts.length > 0 };
}

/** Declares a flag whose value `parse` converts. */
export function parsed<Value>(
  placeholder: string,
  help: string,
  parse: (label: string, text: string) => Value,
): Flag<Value | undefined> {
  const read = (label: string, texts: readonly string[]): Value | undefined => {
    if (texts.includes('')) throw emptyError(label);
    for (const one of texts) checkPath(placeholder, label, one);
    const { size } = new Set(texts);
    if (size > 1) throw new UsageError(`${label} takes one value, but was given ${size}`);
    return texts[0] === undefined ? undefined : parse(label, texts[0]);
  };
  return { placeholder, help, read };
}

export function text(placeholder: string, help: string): Flag<string | undefined> {
  return parsed(placeholder, help, (_label, value) => value);
}

export function integer(placeholder: string, help: string, min: number, max?: number): Flag<number | undefined> {
  return parsed(placeholder, help, (label, value) => parseInteger(label, value, min, max));
}

/** Node.js timers overflow at about 24.8 days. */
const maxTimerMs = 24 * 86_400_000;

/** Declares a flag that takes a duration such as `15s`, and yields milliseconds. Its key must end in `Ms`. */
export function duration(help: string, minMs: number, maxMs: number = maxTimerMs): Flag<number | undefined> {
  return parsed('DURATION', help, (label, value) => {
    const problem = durationProblem(value, minMs, maxMs);
    if (problem !== null) throw new UsageError(`${label} ${problem}`);
    return parseDuration(value);
  });
}

export function choice<const Choice extends string>(
  placeholder: string,
  help: string,
  choices: readonly Choice[],
): Flag<Choice | undefined> {
  return { ...parsed(placeholder, help, (label, value) => parseChoice(label, value, choices)), choices };
}

export function parseChoice<Choice extends string>(label: string, value: string, choices: readonly Choice[]): Choice {
  if (choices.includes(value as Choice)) return value as Choice;
  throw new UsageError(`${label} must be one of ${choices.join(', ')}, got ${JSON.stringify(value)}`);
}

export function withDefault<Value>(flag: Flag<Value | undefined>, fallback: NoInfer<Value>): Flag<Value> {
  const defaultHelp = flag.placeholder === 'DURATION' ? formatDuration(Number(fallback)) : String(fallback);
  return { ...flag, defaultHelp, read: (label, texts) => flag.read(label, texts) ?? fallback };
}

export function repeatable<Value>(flag: Flag<Value | undefined>): Flag<Value[]> {
  const read = (label: string, texts: readonly string[]): Value[] => texts.map((one) => flag.read(label, [one])!);
  return { ...flag, help: `${flag.help} (repeatable)`, isRepeatable: true, read };
}

export function required<Value>(flag: Flag<Value | undefined>): Flag<Value> {
  const read = (label: string, texts: readonly string[]): Value => {
    if (texts.length === 0) throw new UsageError(`${label} is required`);
    return flag.read(label, texts)!;
  };
  return { ...flag, help: `${flag.help} (required)`, read };
}

/** Parses a decimal integer from `min` to `max`, inclusive. */
export function parseInteger(label: string, value: string, min: number, max: number = Number.MAX_SAFE_INTEGER): number {
  const number = /^\d+$/.test(value) ? Number(value) : Number.NaN;
  if (number >= min && number <= max) return number;
  const range = max === Number.MAX_SAFE_INTEGER ? `of at least ${min}` : `from ${min} to ${max}`;
  throw new UsageError(`${label} must be an integer ${range}, got ${JSON.stringify(value)}`);
}

/** Parses a number of bytes, such as 4096 or 64MiB. */
export function parseSize(label: string, value: string): number {
  const bytes = parseBytes(value);
  if (Number.isSafeInteger(bytes)) return bytes;
  throw new UsageError(`${label} must be an integer with optional KiB, MiB or GiB, got ${value}`);
}

/** Throws if `placeholder` stands for a path and `value` is none. `-` and `s3://bucket` would create odd files. */
export function checkPath(placeholder: string, label: string, value: string): void {
  if (value === '-' && /^(?:DIR|FILE|PATH)\b/.test(placeholder)) {
    const example = placeholder.startsWith('FILE') ? ', such as /dev/stdin or /dev/stdout for a pipe' : '';
    throw new UsageError(`${label} must be a path${example}, got -`);
  }
  // The rest of a URL can hold a password.
  const scheme = /^(?:DIR|FILE|PATH)$/.test(placeholder) ? /^[a-z][\w+.-]+:\/\//i.exec(value)?.[0] : undefined;
  if (scheme !== undefined) throw new UsageError(`${label} must be a local path, got a URL that starts with ${scheme}`);
}

export function emptyError(label: string): UsageError {
  return new UsageError(`${label} must not be empty: is a shell variable unset?`);
}

/** Returns the fields that have a value, because the types of the SDK's options do not allow `undefined`. */
export function given<Values extends object>(values: Values): { [Key in keyof Values]?: NonNullable<Values[Key]> } {
  return Object.fromEntries(Object.entries(values).filter(([, value]) => value !== undefined)) as never;
}
