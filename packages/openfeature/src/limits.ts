// A small flags document can take unbounded time and memory: references multiply its size, and loops multiply its
// steps.
import { findShapeProblem } from '@conclave/formats';

/** The parser builds a rule engine for each flag. */
const maxFlags = 3_000;
const maxExpandedBytes = 8_388_608;
/** What each value counts besides its text. */
const valueBytes = 8;
/** Steps of one evaluation, for an evaluation context with small values. */
const maxSteps = 1_000_000;
const charactersPerStep = 16;
/** The engine takes quadratic time for a longer `if`. */
const maxOperands = 10_000;

const words = (text: string): ReadonlySet<string> => new Set(text.split(' '));
export const operators: ReadonlySet<string> = new Set([
  ...words('== === != !== < <= > >= ! !! in all some none starts_with ends_with sem_ver'),
  ...words('$ref var missing missing_some if and or + - * / % min max map filter reduce merge cat substr fractional'),
]);
const loops = words('all some none filter map reduce');
/** Each could multiply the size of the accumulator in every round of `reduce`. */
const growing = words('cat merge map');

/**
 * Returns a flags document with its evaluators in place of the references to them. Throws if it is too costly, with a
 * message that completes a sentence about the document.
 */
export function expandFlags(document: unknown): unknown {
  const { $evaluators, flags, metadata } = Object(document) as Readonly<Record<string, object | undefined>>;
  const evaluators = new Map(entriesOf($evaluators));
  let bytes = 0;
  function expand(this: unknown, name: string, stored: unknown): unknown {
    if (this === document && name === '$evaluators') return undefined;
    const { $ref } = Object(stored) as { readonly $ref: string };
    const value = evaluators.has($ref) && entriesOf(stored).length === 1 ? evaluators.get($ref) : stored;
    bytes += valueBytes + name.length + (typeof value === 'string' ? value.length : 0);
    if (bytes <= maxExpandedBytes) return withoutBigInt(name, value);
    throw new Error(`has more than ${maxExpandedBytes} bytes with its evaluators and metadata in every flag`);
  }
  // The parser copies the document's metadata into each flag.
  const copies = entriesOf(flags).map(() => metadata);
  if (copies.length > maxFlags) throw new Error(`has ${copies.length} flags, the limit is ${maxFlags}`);
  const parts = JSON.parse(stringify([document, ...copies], expand)) as [{ readonly flags?: unknown } | null];
  const problem = findShapeProblem(parts);
  if (problem !== null) throw new Error(`${problem} with its evaluators and metadata in every flag`);
  for (const [key, flag] of entriesOf(parts[0]?.flags)) {
    const steps = stepsOf(key, (flag as { readonly targeting?: unknown } | null)?.targeting, []);
    if (steps > maxSteps) throw new Error(`has a flag ${key} that can take ${steps} steps, the limit is ${maxSteps}`);
  }
  return parts[0];
}

/** The engine knows only numbers. `ExactFlags` refuses each evaluation that would use a rounded one. */
function withoutBigInt(name: string, value: unknown): unknown {
  if (typeof value === 'bigint') return Number(value);
  if (name !== 'metadata' || !entriesOf(value).some(([, part]) => typeof part === 'bigint')) return value;
  // Metadata comes with every evaluation, and may have strings.
  return Object.fromEntries(entriesOf(value).map(([key, part]) => [key, typeof part === 'bigint' ? `${part}` : part]));
}

function stringify(value: unknown, replacer: (name: string, value: unknown) => unknown): string {
  try {
    return JSON.stringify(value, replacer);
  } catch (error) {
    if (!(error instanceof TypeError || error instanceof RangeError)) throw error;
    throw new Error('has evaluators that refer to each other without end', { cause: error });
  }
}

/** Returns a bound on both the work of a rule and the size of its result. `around` names the loops that repeat it. */
function stepsOf(flag: string, rule: unknown, around: readonly string[]): number {
  if (typeof rule === 'string') return 1 + Math.floor(rule.length / charactersPerStep);
  if (Array.isArray(rule)) return rule.reduce((sum: number, item) => sum + stepsOf(flag, item, around), 1);
  const refusal = (what: string): Error => new Error(`has a flag ${flag} with ${what}`);
  return entriesOf(rule).reduce((sum, [operator, value]) => {
    const operands: readonly unknown[] = Array.isArray(value) ? value : [value];
    const [first = '', second, ...others] = operands;
    // The engine has more operators than flagd, such as `pipe`.
    if (!operators.has(operator)) throw refusal('an unknown operator');
    if (operands.length > maxOperands) throw refusal(`${operands.length} operands, the limit is ${maxOperands}`);
    if (growing.has(operator) && around.includes('reduce')) throw refusal(`"${operator}" inside "reduce"`);
    // With `../`, the engine lets each round read the whole list again.
    if (operator === 'var' && around.length > 0 && !isOwnName(first))
      throw refusal('a "var" inside a loop whose name is computed or starts with ../');
    if (!loops.has(operator)) return sum + stepsOf(flag, operands, around);
    // In `reduce`, each step can read all that the previous round has produced. A provider evaluates the list twice.
    const round = stepsOf(flag, second, [...around, operator]) ** (operator === 'reduce' ? 2 : 1);
    return sum + 2 * stepsOf(flag, first, around) * round * stepsOf(flag, others, around);
  }, 1);
}

function isOwnName(name: unknown): boolean {
  return typeof name === 'string' ? !name.startsWith('../') : !(name instanceof Object);
}

export function entriesOf(value: unknown): [string, unknown][] {
  return typeof value === 'object' && value !== null ? Object.entries(value) : [];
}
