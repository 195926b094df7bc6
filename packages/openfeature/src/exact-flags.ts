// OpenFeature has no type for a whole number that JavaScript would round. An evaluation that needs one fails, and
// all others work.
import { findBigInts } from '@conclave/formats';
import {
  ErrorCode,
  type EvaluationContext,
  type FlagMetadata,
  type FlagValue,
  type FlagValueType,
  type Logger,
  type ResolutionDetails,
} from '@openfeature/core';
import { FlagdCore, type MemoryStorage } from '@openfeature/flagd-core';
import { entriesOf } from './limits.ts';

type Path = readonly string[];

export class ExactFlags extends FlagdCore {
  /** The path of a long number in each flag's rule or variant that has one, keyed by `partOf`. */
  readonly #long = new Map<string, Path>();

  /** `stored` is the document with its exact numbers. `expandFlags` must have accepted it, which rules out cycles. */
  constructor(storage: MemoryStorage, stored: unknown) {
    super(storage);
    if (findBigInts(stored).next().done) return;
    const { $evaluators, flags } = stored as Readonly<Record<string, unknown>>;
    const evaluators = new Map(entriesOf($evaluators));
    const find = (value: unknown, path: Path): Path | undefined => {
      if (typeof value === 'bigint') return path;
      const parts = entriesOf(value);
      const { $ref } = Object(value) as { readonly $ref: string };
      if (evaluators.has($ref) && parts.length === 1) return find(evaluators.get($ref), ['$evaluators', $ref]);
      return parts.reduce((found: Path | undefined, [name, part]) => found ?? find(part, [...path, name]), undefined);
    };
    const note = (part: string, path: Path | undefined): unknown => path && this.#long.set(part, path);
    for (const [key, flag] of entriesOf(flags)) {
      const { targeting, variants } = Object(flag) as Readonly<Record<string, unknown>>;
      note(partOf(key), find(targeting, ['flags', key, 'targeting']));
      for (const [variant, value] of entriesOf(variants))
        note(partOf(key, variant), find(value, ['flags', key, 'variants', variant]));
    }
  }

  override resolve<T extends FlagValue>(
    type: FlagValueType,
    key: string,
    value: T,
    context?: EvaluationContext,
    logger?: Logger,
  ): ResolutionDetails<T> & { flagMetadata: FlagMetadata } {
    const details = super.resolve(type, key, value, context, logger);
    if (this.#long.size === 0 || details.reason === 'DISABLED') return details;
    const path = this.#long.get(partOf(key)) ?? this.#long.get(partOf(key, details.variant));
    if (path === undefined) return details;
    const errorMessage = `JavaScript would round the number at /${path.join('/')}: store it as a string`;
    return {
      value,
      reason: 'ERROR',
      errorCode: ErrorCode.PARSE_ERROR,
      errorMessage,
      flagMetadata: details.flagMetadata,
    };
  }
}

function partOf(flag: string, variant?: string): string {
  return JSON.stringify([flag, variant]);
}
