import type { StandardSchema } from '@conclave/client';
import { type FlagdCore, MemoryStorage } from '@openfeature/flagd-core';
import { ExactFlags } from './exact-flags.ts';
import { expandFlags } from './limits.ts';
import { correctOperators } from './operators.ts';

const ignore = (): void => {};
const silent = { debug: ignore, info: ignore, warn: ignore, error: ignore };

/** Loads a flags document into an evaluator of its own, so a document that is refused leaves the current one intact. */
export function loadFlags(stored: unknown): FlagdCore {
  const document = expand(stored);
  // Rules are interpreted. Compiling them would run text from the cluster as code, and need `unsafe-eval` in a page.
  const storage = new MemoryStorage(silent, { disableDynamicCodeGeneration: true });
  try {
    // Unless it is strict, the parser takes any JSON object for a document without flags.
    const [text, spelledOut] = [JSON.stringify(document), JSON.stringify(document, spellOutVersions)];
    storage.setConfigurations(spelledOut, true);
    if (text !== spelledOut) storage.setConfigurations(text);
  } catch (error) {
    // The parser's message can have hundreds of lines.
    const flag = /"instancePath": "(\/flags\/[^/"]+)/.exec((error as Error).message)?.[1];
    throw new Error(`not a valid flags document${flag === undefined ? '' : ` at ${flag}`}`, { cause: error });
  }
  for (const flag of storage.getFlags().values()) correctOperators(flag);
  return new ExactFlags(storage, stored);
}

/** The parser's own way to insert evaluators has no bound. */
function expand(document: unknown): unknown {
  try {
    return expandFlags(document);
  } catch (error) {
    throw new Error(`not a valid flags document: it ${(error as Error).message}`, { cause: error });
  }
}

/** Returns a context as a flagd server would receive it, with each `Date` as ISO text. Rules only know JSON. */
export function withoutDates(value: unknown): unknown {
  if (value instanceof Date) return value.toJSON();
  if (Array.isArray(value)) return value.map(withoutDates);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, part]) => [name, withoutDates(part)]));
}

export const flagsSchema: StandardSchema<unknown, FlagdCore> = {
  '~standard': {
    version: 1,
    vendor: 'conclave',
    validate: (document) => {
      try {
        return { value: loadFlags(document) };
      } catch (error) {
        return { issues: [{ message: (error as Error).message }] };
      }
    },
  },
};

/** Returns the keys of the flags that were added, changed or removed. */
export function changedFlags(before: FlagdCore | null, after: FlagdCore): string[] {
  const keys = new Set([...(before?.getFlags().keys() ?? []), ...after.getFlags().keys()]);
  return [...keys].filter((key) => before?.getFlag(key)?.hash !== after.getFlag(key)?.hash);
}

/** A replacer for `JSON.stringify`. flagd specifies versions such as `v1.2`, but its parser only knows `1.2.0`. */
export function spellOutVersions(name: string, value: unknown): unknown {
  if (name !== 'sem_ver' || !Array.isArray(value)) return value;
  return value.map((operand: unknown) => {
    if (typeof operand !== 'string' && typeof operand !== 'number') return operand;
    const version = String(operand).replace(/^v/i, '');
    return version.replace(/^\d+$/, '$&.0').replace(/^\d+\.\d+$/, '$&.0');
  });
}
