// The schema `flagd`. flagd's strict parser checks the shape of a flags document, but not whether its names refer to
// anything. It would accept rules that fail for every user, or only for those whom they match.

import {
  booleanOperators,
  expandFlags,
  findShapeProblem,
  otherOperators,
  shortText,
  spellOutVersions,
} from '@conclave/client/internal';
import { configLimits, flagsOf, offTextOf, textOf } from '@conclave/config/internal';
import { utf8Length } from '@conclave/protocol';
import { FeatureFlag, type Flag, MemoryStorage } from '@openfeature/flagd-core';
import { isObject, pointerTo } from './json.ts';
import type { Problem } from './review.ts';

type Fields = Readonly<Record<string, unknown>>;

/** A value in the document, and the JSON Pointer to it. */
interface Place {
  readonly value: unknown;
  readonly path: string;
}

interface FlagsDocument {
  readonly flags: Readonly<Record<string, Flag>>;
}

const flagFields = new Set(['state', 'variants', 'defaultVariant', 'targeting', 'metadata', 'description']);

const maxTotalWeight = 2 ** 31 - 1;

const silent = { debug: () => {}, info: () => {}, warn: () => {}, error: () => {} };

class FlagError extends Error {
  readonly path: string;

  constructor({ path }: Pick<Place, 'path'>, rule: string) {
    super(`is not a valid flags document: ${path || 'it'} ${rule}`);
    this.path = path;
  }
}

/** Returns the first problem of a flags document, or `null` if there is none. `value` is the parsed `text`. */
export function validateFlags(value: unknown, text: string): Problem | null {
  const document = { value, path: '' };
  const evaluators = field(document, '$evaluators');
  try {
    if (evaluators.value !== undefined && !isObject(evaluators.value))
      throw new FlagError(evaluators, 'must be an object');
    for (const evaluator of children(evaluators)) checkEvaluator(evaluator);
    for (const flag of children(field(document, 'flags'))) checkFlag(flag, evaluators);
    const expanded = expand(value);
    // Evaluators come first, because the paths of their copies do not exist in the stored document.
    for (const evaluator of children(evaluators)) parseEvaluator(evaluator);
    parseStrictly(expanded);
    checkKillSwitches(value as FlagsDocument, text);
    return null;
  } catch (error) {
    if (!(error instanceof FlagError)) throw error;
    return { in: 'value', rule: 'schema', path: error.path, message: error.message };
  }
}

function expand(document: unknown, condition = ''): unknown {
  try {
    return expandFlags(document);
  } catch (error) {
    throw new FlagError({ path: '' }, (error as Error).message + condition);
  }
}

/** R8. Checks that each flag can be switched off, in any order, and that the document is still valid then. */
function checkKillSwitches(document: FlagsDocument, text: string): void {
  const { maxFlagNameBytes, maxFlagsBytes } = configLimits;
  const condition = ' once its flags are switched off';
  const bytesInRecord = (json: string): number => utf8Length(JSON.stringify(json));
  let bytes = bytesInRecord(text);
  const flags = [...flagsOf(text)].map(([name, node]): [string, Flag] => {
    if (!shortText(maxFlagNameBytes).accepts(name) || /\p{Cc}/u.test(name))
      throw new FlagError({ path: '/flags' }, `must have names of at most ${maxFlagNameBytes} bytes of printable text`);
    const off = offTextOf(node);
    bytes += Math.max(0, bytesInRecord(off) - bytesInRecord(textOf(node)));
    return [name, largerOf(document.flags[name] as Flag, JSON.parse(off) as Flag)];
  });
  if (bytes > maxFlagsBytes)
    throw new FlagError({ path: '' }, `has ${bytes} bytes as a JSON string${condition}, the limit is ${maxFlagsBytes}`);
  const largest = { ...document, flags: Object.fromEntries(flags) };
  const problem = findShapeProblem(largest);
  if (problem !== null) throw new FlagError({ path: '' }, problem + condition);
  for (const [name, flag] of Object.entries((expand(largest, condition) as FlagsDocument).flags)) checkOff(name, flag);
}

/** A kill switch only adds to a flag, except that it can shorten these two fields. */
function largerOf(on: Flag, off: Flag): Flag {
  const { defaultVariant } = (on.defaultVariant?.length ?? 0) > (off.defaultVariant?.length ?? 0) ? on : off;
  return { ...off, state: 'DISABLED', ...(typeof defaultVariant === 'string' && { defaultVariant }) };
}

/** flagd still parses the rules that a kill switch has set aside, and computes their constant parts. */
function checkOff(name: string, flag: Flag): void {
  const kept = field(field({ value: flag.targeting, path: '' }, 'if'), '2');
  if (kept.value === undefined || !Object.values(flag.variants).includes(false)) return;
  const place = { path: `${pointerTo('/flags', name)}/targeting` };
  if (children(kept).length === 0) throw new FlagError(place, 'must not refer to an empty evaluator');
  const loaded = new FeatureFlag(name, { ...flag, state: 'ENABLED' }, silent, { disableDynamicCodeGeneration: true });
  if (loaded.evaluate({}, silent).value !== false)
    throw new FlagError(place, 'must not have a part that always fails, such as a division by zero');
}

/** Applications may give the stored document to flagd itself, which inserts evaluators by replacing text. */
function checkEvaluator(evaluator: Place): void {
  if (JSON.stringify(evaluator.path) !== `"${evaluator.path}"`)
    throw new FlagError(evaluator, 'must have a name without quotes, backslashes or control characters');
  // flagd-core uses `String.replaceAll`, which gives these sequences a meaning.
  if (/\$[$&'`]/.test(JSON.stringify(evaluator.value)))
    throw new FlagError(evaluator, "must not contain $$, $&, $' or $`: move this rule into the flag");
  checkRule(evaluator, null);
}

function checkFlag(flag: Place, evaluators: Place): void {
  if (!isObject(flag.value)) throw new FlagError(flag, 'must be an object with a state and variants');
  // A misspelled `targeting` would give everyone the default variant.
  const unknown = Object.keys(flag.value).find((name) => !flagFields.has(name));
  if (unknown !== undefined)
    throw new FlagError(field(flag, unknown), `is not a field of a flag: expected ${[...flagFields].join(', ')}`);
  const variants = field(flag, 'variants');
  const values = isObject(variants.value) ? children(variants) : [];
  if (values.length === 0) throw new FlagError(variants, 'must be an object with at least one variant');
  for (const variant of values) {
    if (typeof variant.value === 'object' && !isObject(variant.value))
      throw new FlagError(variant, 'must be a boolean, a number, a string or an object');
    if (typeof variant.value !== typeof values[0]?.value)
      throw new FlagError(variant, "must have the same type as the flag's other variants");
  }
  const targeting = field(flag, 'targeting');
  checkRule(targeting, evaluators);
  checkResults(field(flag, 'defaultVariant'), variants, evaluators);
  checkResults(targeting, variants, evaluators);
}

/** Checks the operators and references of a rule. `evaluators` is `null` inside an evaluator. */
function checkRule(rule: Place, evaluators: Place | null): void {
  const [operator, second] = isObject(rule.value) ? Object.keys(rule.value) : [];
  if (second !== undefined) throw new FlagError(rule, 'must have only one operator: combine several with "and"');
  if (operator !== undefined && !booleanOperators.has(operator) && !otherOperators.has(operator))
    throw new FlagError(field(rule, operator), 'is not an operator of flagd');
  if (operator === '$ref') {
    const reference = field(rule, operator);
    // Implementations differ in whether they resolve it (open-feature/flagd#1875).
    if (evaluators === null) throw new FlagError(reference, 'is not allowed: an evaluator cannot refer to another');
    if (typeof reference.value !== 'string' || field(evaluators, reference.value).value === undefined)
      throw new FlagError(reference, 'must name one of the $evaluators');
  }
  if (operator === 'fractional') checkWeights(field(rule, operator));
  for (const child of children(rule)) checkRule(child, evaluators);
}

/** With a larger sum, flagd gives everyone the default variant. */
function checkWeights(operands: Place): void {
  const weights = children(operands).map((bucket) => field(bucket, '1').value);
  if (weights.reduce<number>((sum, weight) => sum + (typeof weight === 'number' ? weight : 0), 0) > maxTotalWeight)
    throw new FlagError(operands, `must have weights that add up to at most ${maxTotalWeight}`);
}

/** Checks that a rule chooses among the variants, as far as that is known without an evaluation context. */
function checkResults(rule: Place, variants: Place, evaluators: Place): void {
  const { value } = rule;
  const has = (name: string): boolean => field(variants, name).value !== undefined;
  if ((typeof value === 'string' || typeof value === 'number' || typeof value === 'boolean') && !has(String(value)))
    throw new FlagError(rule, `must name one of ${variants.path}`);
  const [operator = ''] = isObject(value) ? Object.keys(value) : [];
  if (booleanOperators.has(operator) && !(has('true') && has('false')))
    throw new FlagError(rule, `yields true or false, which are not among ${variants.path}: wrap it in "if"`);
  for (const result of resultsOf(operator, field(rule, operator), evaluators))
    checkResults(result, variants, evaluators);
}

/** Returns the operands that an operator can yield as its result. */
function resultsOf(operator: string, operands: Place, evaluators: Place): Place[] {
  const list = children(operands);
  switch (operator) {
    case '$ref':
      return [field(evaluators, operands.value as string)];
    case 'if':
      return list.filter((_, index) => index % 2 === 1 || index === list.length - 1);
    case 'and':
    case 'or':
      return list.slice(-1);
    case 'fractional':
      return list.filter(({ value }) => Array.isArray(value)).flatMap((bucket) => children(bucket).slice(0, 1));
    default:
      return [];
  }
}

/** One entry of the list that the parser puts into its message. The format is Ajv's. */
interface ParserIssue {
  readonly instancePath: string;
  readonly message: string;
  readonly params: { readonly allowedValues?: readonly string[] };
}

/** Parses an evaluator as the rule of a flag. */
function parseEvaluator({ path, value }: Place): void {
  const flag = { state: 'ENABLED', variants: { on: true }, defaultVariant: 'on', targeting: value };
  parseStrictly({ flags: { flag } }, (parsedPath) => path + parsedPath.slice('/flags/flag/targeting'.length));
}

/** The document must have no `$evaluators`, because the parser inserts them by replacing text, without any bound. */
function parseStrictly(document: unknown, toStoredPath = (parsedPath: string): string => parsedPath): void {
  // The parser only warns about a rule that it cannot load.
  const refuse = (): never => {
    throw new Error('unusable rule');
  };
  const logger = { ...silent, warn: refuse, error: refuse };
  try {
    const text = JSON.stringify(document, spellOutVersions);
    new MemoryStorage(logger, { disableDynamicCodeGeneration: true }).setConfigurations(text, true);
  } catch (error) {
    const list = /\[.*/s.exec((error as Error).message)?.[0];
    if (list === undefined) throw new FlagError({ path: toStoredPath('') }, 'cannot be loaded by flagd');
    // Every alternative of the schema reports an issue. The deepest one belongs to the alternative that was meant.
    const depth = ({ instancePath }: ParserIssue): number => instancePath.split('/').length;
    const issue = (JSON.parse(list) as ParserIssue[]).reduce((a, b) => (depth(b) > depth(a) ? b : a));
    const allowed = issue.params.allowedValues?.join(', ');
    throw new FlagError(
      { path: toStoredPath(issue.instancePath) },
      allowed ? `must be one of ${allowed}` : issue.message,
    );
  }
}

/** The value is `undefined` if there is no such field. */
function field({ path, value }: Place, name: string): Place {
  const exists = typeof value === 'object' && value !== null && Object.hasOwn(value, name);
  return { value: exists ? (value as Fields)[name] : undefined, path: pointerTo(path, name) };
}

function children(parent: Place): Place[] {
  const { value } = parent;
  return typeof value === 'object' && value !== null ? Object.keys(value).map((name) => field(parent, name)) : [];
}
