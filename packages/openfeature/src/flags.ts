import type { StandardSchema } from '@conclave/client';
import { FlagdCore, MemoryStorage } from '@openfeature/flagd-core';

const ignore = (): void => {};
const silent = { debug: ignore, info: ignore, warn: ignore, error: ignore };

/** Loads a flags document into an evaluator of its own, so a document that is refused leaves the current one intact. */
export function loadFlags(document: unknown): FlagdCore {
  // Rules are interpreted. Compiling them would run text from the cluster as code, and need `unsafe-eval` in a page.
  const storage = new MemoryStorage(silent, { disableDynamicCodeGeneration: true });
  try {
    // Unless it is strict, the parser takes any JSON object for a document without flags.
    storage.setConfigurations(JSON.stringify(document), true);
  } catch (error) {
    // The parser's message can have hundreds of lines.
    const flag = /"instancePath": "(\/flags\/[^/"]+)/.exec((error as Error).message)?.[1];
    throw new Error(`not a valid flags document${flag === undefined ? '' : ` at ${flag}`}`, { cause: error });
  }
  return new FlagdCore(storage);
}

/** `client.config` reports an exception of a schema as an issue. */
export const flagsSchema: StandardSchema<unknown, FlagdCore> = {
  '~standard': { version: 1, vendor: 'conclave', validate: (document) => ({ value: loadFlags(document) }) },
};

/** Returns the keys of the flags that were added, changed or removed. */
export function changedFlags(before: FlagdCore | null, after: FlagdCore): string[] {
  const keys = new Set([...(before?.getFlags().keys() ?? []), ...after.getFlags().keys()]);
  return [...keys].filter((key) => before?.getFlag(key)?.hash !== after.getFlag(key)?.hash);
}
