// Makes the operators of flagd-core behave as flagd specifies, so that a rule gives the same answer in every language.
import type { FeatureFlag } from '@openfeature/flagd-core';

interface Context {
  readonly targetingKey?: string;
  readonly $flagd?: { readonly flagKey: string };
}

/** `scope` is what the engine passes on to the rules inside a list operator. */
type Operator = (operands: readonly unknown[], context: Context, ...scope: readonly unknown[]) => unknown;

/** The part of json-logic-engine that is used here. */
interface Engine {
  readonly methods: Readonly<Record<string, Operator | { readonly method: Operator }>>;
  /** A lazy operator gets its operands as rules. */
  addMethod(name: string, operator: Operator | { readonly method: Operator; readonly lazy: true }): void;
  run(rule: unknown, context: Context, options: { readonly above: unknown }): unknown;
}

/** Two operands, or three for "between". They are compared as in JavaScript, whatever their types. */
function comparison(holds: (a: number, b: number) => boolean): Operator {
  return (operands) => operands.slice(1).every((b, index) => holds(operands[index] as number, b as number));
}

/** The library throws if the types differ, and takes a missing attribute for 0 and for false. */
const comparisons: Readonly<Record<string, Operator>> = {
  // oxlint-disable-next-line eqeqeq -- JsonLogic coerces types
  '==': comparison((a, b) => a == b),
  // oxlint-disable-next-line eqeqeq -- JsonLogic coerces types
  '!=': comparison((a, b) => a != b),
  '<': comparison((a, b) => a < b),
  '<=': comparison((a, b) => a <= b),
  '>': comparison((a, b) => a > b),
  '>=': comparison((a, b) => a >= b),
};

/** These throw for an operand of the wrong type, where flagd requires a falsy result. */
const throwing = ['+', '-', '*', '/', '%', 'min', 'max', 'substr'];

/** For something that is not a list, these throw or look at its characters, and `all` is true. */
const iterating = ['all', 'some', 'none', 'filter', 'map', 'reduce'];

/** flagd's own operators throw unless their context has a logger, and inside `some` or `all` it is a list item. */
const logging = { [Symbol.for('flagd.logger')]: { debug: (): void => {} } };

/** V8 can take quadratic time to search for a longer substring. */
const maxSubstringLength = 250;

const encoder = new TextEncoder();

/** flagd-core has no way to replace an operator, so this relies on private fields of the version that we pin. */
export function correctOperators(flag: FeatureFlag): void {
  const engine = (flag as unknown as { readonly _targeting?: { readonly _engine: Engine } })._targeting?._engine;
  if (engine === undefined) return;
  const wrap = (name: string, wrapper: (original: Operator) => Parameters<Engine['addMethod']>[1]): void => {
    const original = engine.methods[name] as Engine['methods'][string];
    engine.addMethod(name, wrapper(typeof original === 'function' ? original : original.method));
  };
  for (const [name, operator] of Object.entries(comparisons)) engine.addMethod(name, operator);
  // Unlike null, NaN is neither less nor greater than any number.
  for (const name of throwing) wrap(name, (original) => neverThrowing(original, Number.NaN));
  wrap('in', (original) => neverThrowing(onlyShortSubstrings(original), false));
  for (const name of iterating) wrap(name, (original) => ({ method: onlyForLists(original, engine), lazy: true }));
  for (const name of ['starts_with', 'ends_with', 'sem_ver'])
    wrap(name, (original) => (operands) => original(operands, logging));
  wrap('fractional', hashingUtf8);
}

function onlyForLists(original: Operator, engine: Engine): Operator {
  return ([list, ...rest], context, above) => {
    const isList = Array.isArray(engine.run(list, context, { above }));
    return original([isList ? list : null, ...rest], context, above, engine);
  };
}

function onlyShortSubstrings(original: Operator): Operator {
  return ([part, whole], context) =>
    typeof whole === 'string' && String(part).length > maxSubstringLength ? false : original([part, whole], context);
}

function neverThrowing(original: Operator, fallback: unknown): Operator {
  return (operands, context) => {
    try {
      return original(operands, context);
    } catch {
      return fallback;
    }
  };
}

/** The library hashes UTF-16 code units, and gives every user the default variant if the ID is a number. */
function hashingUtf8(fractional: Operator): Operator {
  return (operands, context) => {
    const { $flagd, targetingKey } = context ?? {};
    const byTargetingKey = targetingKey ? `${$flagd?.flagKey}${targetingKey}` : null;
    const [id, ...buckets] = Array.isArray(operands[0]) ? [byTargetingKey, ...operands] : operands;
    if (typeof id !== 'string' && typeof id !== 'number') return null;
    const bytes = Array.from(encoder.encode(String(id)), (byte) => String.fromCharCode(byte)).join('');
    return fractional([bytes, ...buckets], { ...logging, $flagd: { flagKey: '' } });
  };
}
