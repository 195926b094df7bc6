// Turns the refusals of the shared reader into errors of a command.

import { limits, parseJson as parseExactly } from '@conclave/client/internal';
import { parseJsonInput } from '@conclave/server/json-input';
import { InputError, type InputRules, type InputSource, readText, readTextSync } from '@conclave/trust/input';
import { LimitExceeded, UsageError } from './exit.ts';

/** Values, documents, schemas and policies. */
export const valueInput: InputRules = { maxBytes: limits.maxValueBytes };

/** Checked JSON with the text that it was parsed from. */
export interface JsonInput {
  readonly text: string;
  readonly value: unknown;
}

/** Returns the result of `read`. `label` names the input in a refusal. */
export async function readInput<T>(label: string, read: () => T | Promise<T>): Promise<T> {
  try {
    return await read();
  } catch (error) {
    throw toCommandError(label, error);
  }
}

/** Returns the text of the file that a flag names. */
export function readFlagFile(flag: string, path: string, rules: InputRules): string {
  try {
    return readTextSync(path, rules);
  } catch (error) {
    throw toCommandError(`${flag} ${path}`, error);
  }
}

export async function readJson(label: string, source: InputSource): Promise<JsonInput> {
  return parseJson(label, await readInput(label, async () => readText(source, valueInput)));
}

/** For many small files, this takes a fraction of the time of `readJson`. */
export function readJsonFile(path: string): JsonInput {
  try {
    return parseJson(path, readTextSync(path, valueInput));
  } catch (error) {
    throw toCommandError(path, error);
  }
}

export function parseJson(label: string, text: string, hint = ''): JsonInput {
  try {
    return { text, value: parseJsonInput(text, parseExactly) };
  } catch (error) {
    throw toCommandError(label, error, hint);
  }
}

function toCommandError(label: string, error: unknown, hint = ''): unknown {
  if (!(error instanceof InputError)) return error;
  const message = `cannot read ${label}: ${error.message}`;
  return error.problem === 'limit' ? new LimitExceeded(message) : new UsageError(message + hint);
}
