import { configLimits } from '@conclave/config/internal';
import { findRepeatedField } from '@conclave/protocol';

const decoder = new TextDecoder('utf-8', { fatal: true });

/** Matches a string, or a bracket outside of one. */
const tokenPattern = /"[^"\\]*(?:\\.[^"\\]*)*"|[[\]{}]/g;

/** Parses JSON, ignoring a byte order mark. The message of its `SyntaxError` has a position, but no part of a value. */
export function parseJson(bytes: Uint8Array): unknown {
  return parseText(decode(bytes));
}

/** Like `parseJson`, but refuses what programs could read differently or not at all. */
export function parseStrictJson(bytes: Uint8Array): unknown {
  const text = decode(bytes);
  const value = parseText(text);
  const { maxJsonDepth } = configLimits;
  let depth = 0;
  for (const [token] of text.matchAll(tokenPattern)) {
    if (token === ']' || token === '}') depth--;
    else if ((token === '[' || token === '{') && ++depth > maxJsonDepth)
      throw new SyntaxError(`has more than ${maxJsonDepth} levels of nesting`);
  }
  const repeated = findRepeatedField(text);
  if (repeated !== null) throw new SyntaxError(`has the field ${JSON.stringify(repeated)} twice`);
  return value;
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
    return JSON.parse(text);
  } catch (error) {
    // V8 gives either a position or an excerpt.
    const position = /^[^"]* at position (\d+)/.exec((error as Error).message)?.[1];
    const line = position === undefined ? '' : ` in line ${text.slice(0, Number(position)).split('\n').length}`;
    throw new SyntaxError(`is not valid JSON${line}`);
  }
}
