// A flag's `targeting` as a list of rules. Any part that has no simple form is carried along as JSON.
import { compactText, type JsonNode, textOf } from '../json-text.ts';
import { type Condition, readCondition, writeCondition } from './conditions.ts';

export interface Custom {
  readonly json: string;
}

export interface Share {
  readonly variant: string;
  /** The number as the user types it. */
  readonly percent: string;
}

export interface Split {
  /** The order decides which users get which variant, so edits keep it. */
  readonly shares: readonly Share[];
  /** The JSON of the expression that users are hashed by, or `null` for their `targetingKey`. */
  readonly by: string | null;
  /** The JSON as it is stored, until a share is edited. Percentages are rounded, and weights need not add up to 100. */
  readonly stored?: string;
  /** The stored weights, if the percentages are not exact. */
  readonly weights?: readonly number[];
}

/** A `null` variant gives applications the default in their code. */
export type Outcome = { readonly variant: string | null } | Split | Custom;

export interface Rule {
  /** All must hold. */
  readonly conditions: readonly (Condition | Custom)[];
  readonly outcome: Outcome;
}

export interface Targeting {
  /** The first rule that matches decides. */
  readonly rules: readonly Rule[];
  readonly otherwise: Outcome;
  /** Applies if an outcome yields nothing, as a split does without a `targetingKey`. */
  readonly defaultVariant: string | null;
}

export function readTargeting(targeting: JsonNode | undefined, defaultVariant: string | null): Targeting {
  const rules: Rule[] = [];
  let rest = targeting;
  for (let operands = operandsOf(rest, 'if'); operands !== null; operands = operandsOf(rest, 'if')) {
    for (let at = 0; at + 1 < operands.length; at += 2)
      rules.push({
        conditions: readConditions(operands[at] as JsonNode),
        outcome: readOutcome(operands[at + 1], defaultVariant),
      });
    rest = operands.length % 2 === 1 ? operands.at(-1) : undefined;
  }
  return { rules, otherwise: readOutcome(rest, defaultVariant), defaultVariant };
}

/** Returns the operands if the node is a use of this operator with at least one. */
export function operandsOf(node: JsonNode | undefined, operator: string): readonly JsonNode[] | null {
  const [member, other] = node?.kind === 'object' ? node.members : [];
  if (member?.name !== operator || other !== undefined) return null;
  return member.value.kind === 'array' && member.value.items.length > 0 ? member.value.items : null;
}

function readConditions(node: JsonNode): Rule['conditions'] {
  return (operandsOf(node, 'and') ?? [node]).map(compactText).map((json) => readCondition(json) ?? { json });
}

function readOutcome(node: JsonNode | undefined, defaultVariant: string | null): Outcome {
  if (node === undefined) return { variant: defaultVariant };
  const json = compactText(node);
  if (json === 'null' || json === '{}') return { variant: defaultVariant };
  // flagd turns `true` and `1` into the names of variants.
  if (node.kind === 'scalar') return { variant: String(JSON.parse(json)) };
  const operands = operandsOf(node, 'fractional') ?? [];
  const by = operands[0]?.kind === 'object' ? compactText(operands[0]) : null;
  const buckets = operands.slice(by === null ? 0 : 1).map((bucket) => JSON.parse(textOf(bucket)) as unknown);
  if (buckets.length < 2 || !buckets.every(isBucket)) return { json };
  const weights = buckets.map(([, weight = 1]) => weight);
  const total = weights.reduce((sum, weight) => sum + weight, 0);
  const isRounded = weights.some((weight) => (100 * weightsPerPercent * weight) % total !== 0);
  const shares = buckets.map(([variant, weight = 1]) => ({ variant, percent: formatPercent((100 * weight) / total) }));
  return total === 0 ? { json } : { shares, by, stored: json, ...(isRounded && { weights }) };
}

function isBucket(value: unknown): value is [variant: string, weight?: number] {
  const [variant, weight = 1] = Array.isArray(value) ? (value as unknown[]) : [];
  return typeof variant === 'string' && Number.isInteger(weight) && (weight as number) >= 0;
}

/** Weights are integers, so a percentage with decimals is stored in these units. */
export const weightsPerPercent = 1_000;

function formatPercent(percent: number): string {
  return String(Math.round(percent * weightsPerPercent) / weightsPerPercent);
}

/** Sets one share, and gives the share at index `rest` what remains of 100%. */
export function withShare({ by, shares }: Split, index: number, percent: string, rest: number): Split {
  const changed = shares.with(index, { ...(shares[index] as Share), percent });
  const taken = changed.reduce((sum, share, at) => sum + (at === rest ? 0 : Number(share.percent)), 0);
  return { by, shares: changed.with(rest, { ...(shares[rest] as Share), percent: formatPercent(100 - taken) }) };
}

/** Returns the JSON of a flag's `targeting` and `defaultVariant`. */
export function writeTargeting({ defaultVariant, otherwise, rules }: Targeting): Readonly<Record<string, string>> {
  const last = writeOutcome(otherwise);
  if (rules.length === 0 && !last.startsWith('{')) return { targeting: '{}', defaultVariant: last };
  const branches = rules.flatMap(({ conditions, outcome }) => {
    const all = conditions.map((condition) => ('json' in condition ? condition.json : writeCondition(condition)));
    return [all.length === 1 ? all.join('') : `{"and": [${all.join(', ')}]}`, writeOutcome(outcome)];
  });
  const targeting = rules.length === 0 ? last : `{"if": [${[...branches, last].join(', ')}]}`;
  return { targeting, defaultVariant: JSON.stringify(defaultVariant) };
}

function writeOutcome(outcome: Outcome): string {
  if ('json' in outcome) return outcome.json;
  if ('variant' in outcome) return JSON.stringify(outcome.variant);
  const { by, shares, stored } = outcome;
  if (stored !== undefined) return stored;
  // A split of 100% would still leave out the users without a targeting key.
  const whole = shares.find(({ percent }) => Number(percent) === 100);
  if (whole !== undefined && by === null) return JSON.stringify(whole.variant);
  const scale = shares.every(({ percent }) => Number.isInteger(Number(percent))) ? 1 : weightsPerPercent;
  const buckets = shares.map(({ percent, variant }) => JSON.stringify([variant, Math.round(Number(percent) * scale)]));
  return `{"fractional": [${[...(by === null ? [] : [by]), ...buckets].join(', ')}]}`;
}
