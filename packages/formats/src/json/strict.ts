// Reads JSON from people and from other programs, whose cost and meaning must be certain.
import { sizeLimits } from '../size-limits.ts';
import { toExactText, withoutByteOrderMark } from '../text.ts';
import { parseJson } from './exact.ts';

/** Its message completes a sentence about the text, and never quotes a value. */
export class JsonError extends SyntaxError {
  readonly problem: 'limit' | 'syntax' | 'repeated';
  readonly #detail: string;

  constructor(problem: JsonError['problem'], message: string, detail = '') {
    super(message);
    this.problem = problem;
    this.#detail = detail;
  }

  /** Includes the message of `JSON.parse`, which can quote the input. Show it only to the sender of the input. */
  get detailedMessage(): string {
    return this.#detail === '' ? this.message : `${this.message}: ${this.#detail}`;
  }
}

const maxShownCharacters = 64;

interface JsonRules {
  /** Array items and fields. Default: no limit. */
  readonly maxItems?: number;
  /** Programs could read a repeated field differently. Default: `false`. */
  readonly allowsRepeats?: boolean;
  /** Whether a long whole number becomes a `bigint`, as in `parseJson`. Default: `true`. */
  readonly keepsDigits?: boolean;
}

/** Parses UTF-8 JSON with an optional byte order mark. Throws `JsonError`. */
export function parseStrictJson(json: Uint8Array, rules: JsonRules = {}): unknown {
  const { allowsRepeats = false, keepsDigits = true, maxItems = Number.POSITIVE_INFINITY } = rules;
  const scan = scanJson(json, maxItems, sizeLimits.maxJsonDepth);
  if (scan === 'depth') throw new JsonError('limit', `has more than ${sizeLimits.maxJsonDepth} levels of nesting`);
  if (scan === 'items') throw new JsonError('limit', `has more than ${maxItems} items and fields`);
  const text = toExactText(json);
  if (text === null) throw new JsonError('syntax', 'is not valid UTF-8');
  let value: unknown;
  try {
    value = keepsDigits ? parseJson(text) : JSON.parse(withoutByteOrderMark(text));
  } catch (error) {
    // V8 gives either a position or an excerpt, which may be secret.
    const position = /^[^"]* at position (\d+)/.exec((error as Error).message)?.[1];
    const line = position === undefined ? '' : ` in line ${text.slice(0, Number(position)).split('\n').length}`;
    throw new JsonError('syntax', `is not valid JSON${line}`, (error as Error).message);
  }
  // Counting is several times faster than comparing the names.
  const repeated = allowsRepeats || countFields(value) === scan.fields ? null : findRepeatedField(text);
  if (repeated === null) return value;
  const shown = repeated.length > maxShownCharacters ? `${repeated.slice(0, maxShownCharacters)}…` : repeated;
  throw new JsonError('repeated', `has the field ${JSON.stringify(shown)} twice`);
}

/** The depth of `value` must be limited. */
function countFields(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0;
  const parts: readonly unknown[] = Array.isArray(value) ? value : Object.values(value);
  let count = parts === value ? 0 : parts.length;
  for (const part of parts) count += countFields(part);
  return count;
}

interface JsonScan {
  /** The end of each top-level object or array. */
  readonly ends: readonly number[];
  readonly fields: number;
}

const [quote, backslash, colon, comma, openArray, closeArray, openObject, closeObject] = Array.from(
  '"\\:,[]{}',
  (character) => character.charCodeAt(0),
);

/**
 * Checks the size of UTF-8 JSON before `JSON.parse`, which cannot be interrupted, and takes far longer for brackets
 * than for a string. Returns the limit that the text exceeds, if any.
 */
export function scanJson(json: Uint8Array, maxItems: number, maxDepth: number): JsonScan | 'items' | 'depth' {
  const ends: number[] = [];
  let [depth, items, fields, isInString] = [0, 0, 0, false];
  for (let i = 0; i < json.length; i++) {
    const byte = json[i];
    if (byte === quote) isInString = !isInString;
    else if (isInString) i += byte === backslash ? 1 : 0;
    else if (byte === colon) fields++;
    else if (byte === openArray || byte === openObject || byte === comma) {
      if (++items > maxItems) return 'items';
      if (byte !== comma && ++depth > maxDepth) return 'depth';
    } else if ((byte === closeArray || byte === closeObject) && --depth === 0) ends.push(i + 1);
  }
  return { ends, fields };
}

/**
 * Returns the first field name that occurs twice in one object, or `null`. `JSON.parse` silently keeps the last value
 * of such a field. The text must be valid JSON.
 */
export function findRepeatedField(json: string): string | null {
  const openObjects: Set<string>[] = [];
  let [start, end, hasEscape] = [0, 0, false];
  for (let i = 0; i < json.length; i++) {
    const character = json[i];
    if (character === '"') {
      hasEscape = false;
      for (start = i++; i < json.length && json[i] !== '"'; i++) {
        if (json[i] !== '\\') continue;
        hasEscape = true;
        i++;
      }
      end = i;
    } else if (character === ':') {
      // The last string was a field name.
      const name = hasEscape ? (JSON.parse(json.slice(start, end + 1)) as string) : json.slice(start + 1, end);
      const names = openObjects.at(-1);
      if (names?.has(name) === true) return name;
      names?.add(name);
    } else if (character === '{') openObjects.push(new Set());
    else if (character === '}') openObjects.pop();
  }
  return null;
}
