import { parseJson as parseExactly } from '@conclave/client/internal';
import { configLimits } from '@conclave/config/internal';
import { findRepeatedField, scanJson } from '@conclave/protocol';

const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/**
 * Parses JSON as the SDK does, if it has at most `maxItems` array items and fields. The message of its
 * `SyntaxError` completes a sentence, and never quotes a value.
 */
export function parseJson(bytes: Uint8Array, maxItems: number = Number.POSITIVE_INFINITY): unknown {
  const { maxJsonDepth } = configLimits;
  const scan = scanJson(bytes, maxItems, maxJsonDepth);
  if (scan === 'depth') throw new SyntaxError(`has more than ${maxJsonDepth} levels of nesting`);
  if (scan === 'items') throw new SyntaxError(`has more than ${maxItems} items and fields`);
  return parseText(decode(bytes));
}

/** Like `parseJson`, but also refuses a repeated field, which programs could read differently. */
export function parseStrictJson(bytes: Uint8Array, maxItems?: number): unknown {
  const value = parseJson(bytes, maxItems);
  const repeated = findRepeatedField(decode(bytes));
  if (repeated !== null) throw new SyntaxError(`has the field ${JSON.stringify(repeated)} twice`);
  return value;
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function decode(bytes: Uint8Array): string {
  try {
    return decoder.decode(bytes);
  } catch {
    throw new SyntaxError('is not valid UTF-8');
  }
}

function parseText(text: string): unknown {
  try {
    return parseExactly(text);
  } catch (error) {
    // V8 gives either a position or an excerpt.
    const position = /^[^"]* at position (\d+)/.exec((error as Error).message)?.[1];
    const line = position === undefined ? '' : ` in line ${text.slice(0, Number(position)).split('\n').length}`;
    // oxlint-disable-next-line preserve-caught-error -- the cause quotes the value, which may be secret
    throw new SyntaxError(`is not valid JSON${line}`);
  }
}
