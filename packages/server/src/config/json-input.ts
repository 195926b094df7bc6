// Parses the JSON that people write: the settings of a member, and the documents and schemas of the command line.

import { InputError } from '@conclave/files/input';
import { type JsonError, parseStrictJson } from '@conclave/formats';
import { createScanner } from '#json-scanner';

/** Throws `InputError`, which never quotes a value. */
export function parseJsonInput(text: string, keepsDigits = false): unknown {
  try {
    return parseStrictJson(Buffer.from(text), { keepsDigits });
  } catch (error) {
    const { message, problem } = error as JsonError;
    const reason = problem === 'syntax' ? `is not valid JSON: ${explainSyntaxError(text)}` : message;
    throw new InputError(problem === 'limit' ? 'limit' : 'content', `it ${reason}`);
  }
}

const expectations = {
  value: 'a value',
  name: 'a field name in double quotes',
  colon: 'a colon',
  separator: 'a comma or the closing bracket',
  end: 'the end of the text',
} as const;
type Expected = keyof typeof expectations;

/** The message of `JSON.parse` differs between versions of Node.js, may quote a secret, and often has no position. */
function explainSyntaxError(text: string): string {
  if (text.trim() === '') return 'it is empty';
  const scanner = createScanner(text);
  const closers: string[] = [];
  let expected: Expected = 'value';
  let previous = { token: '', line: 1 };
  for (;;) {
    scanner.scan();
    const token = text.slice(scanner.getTokenOffset(), scanner.getPosition());
    const line = scanner.getTokenStartLine() + 1;
    if (/^[ \t\r\n]/.test(token)) continue;
    if (token === '') return `it ends too early, in line ${previous.line}`;
    const closes = token === closers.at(-1);
    if (closes && previous.token === ',') return `line ${previous.line} has a trailing comma`;
    if (closes && (expected === 'separator' || previous.token === '{' || previous.token === '[')) {
      closers.pop();
      expected = closers.length === 0 ? 'end' : 'separator';
    } else {
      const next = advance(expected, token, closers);
      if (next === null) return `line ${line} ${explainToken(token, expected)}`;
      expected = next;
    }
    previous = { token, line };
  }
}

/** Returns what must follow the token, or `null` if it is out of place. Adds to `closers` if it opens a container. */
function advance(expected: Expected, token: string, closers: string[]): Expected | null {
  if (expected === 'end') return null;
  if (expected === 'colon') return token === ':' ? 'value' : null;
  if (expected === 'name') return token.startsWith('"') && isScalar(token) ? 'colon' : null;
  if (expected === 'value' && (token === '{' || token === '[')) closers.push(token === '{' ? '}' : ']');
  else if (expected === 'value') return isScalar(token) ? (closers.length === 0 ? 'end' : 'separator') : null;
  else if (token !== ',') return null;
  return closers.at(-1) === '}' ? 'name' : 'value';
}

function isScalar(token: string): boolean {
  try {
    JSON.parse(token);
    return true;
  } catch {
    return false;
  }
}

function explainToken(token: string, expected: Expected): string {
  if (/^(?:\/[/*]|#)/.test(token)) return 'has a comment';
  if (/^['‘’‚“”„«»]/.test(token)) return `has the quote ${token[0]} in place of "`;
  if (token.startsWith('"') && !isScalar(token))
    return 'has a string without its closing ", or with a tab or backslash that is not escaped';
  const invisible = token.startsWith('"') ? undefined : /[\p{C}\p{Z}]/u.exec(token)?.[0].codePointAt(0);
  if (invisible !== undefined)
    return `has the invisible character U+${invisible.toString(16).toUpperCase().padStart(4, '0')}`;
  return `has something else where ${expectations[expected]} must be`;
}
