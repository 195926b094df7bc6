// Turns the refusals of the shared reader into errors of a command.

import { InputError, type InputRules, type InputSource, readText, readTextSync } from '@conclave/files/input';
import { limits } from '@conclave/protocol';
import { parseJsonInput } from '@conclave/server/json-input';
import { LimitExceeded, UsageError } from './exit.ts';

/** Values, documents, schemas and policies. */
export const valueInput: InputRules = { maxBytes: limits.maxValueBytes };

/** Checked JSON with the text that it was parsed from. */
export interface JsonInput {
  readonly text: string;
  readonly value: unknown;
}

/** Returns the result of `reading`. `label` names the input in a refusal. */
export async function readInput<T>(label: string, reading: Promise<T>): Promise<T> {
  return reading.catch((error: unknown) => {
    throw toCommandError(label, error);
  });
}

export function readInputSync<T>(label: string, read: () => T, hint = ''): T {
  try {
    return read();
  } catch (error) {
    throw toCommandError(label, error, hint);
  }
}

/** Returns the text of the file that a flag names. */
export function readFlagFile(flag: string, path: string, rules: InputRules): string {
  return readInputSync(`${flag} ${path}`, () => readTextSync(path, rules));
}

export async function readJson(label: string, source: InputSource): Promise<JsonInput> {
  return parseJson(label, await readInput(label, readText(source, valueInput)));
}

export function parseJson(label: string, text: string, hint = ''): JsonInput {
  return { text, value: readInputSync(label, () => parseJsonInput(text, true), hint) };
}

function toCommandError(label: string, error: unknown, hint = ''): unknown {
  if (!(error instanceof InputError)) return error;
  const message = `cannot read ${label}: ${error.message}`;
  return error.problem === 'limit' ? new LimitExceeded(message) : new UsageError(message + hint);
}
