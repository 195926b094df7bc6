// A reviewer approves words, so two rules that differ must never read the same. Any part of a rule that could imitate
// the words around it appears as JSON.
import { type Condition, operators, writeCondition } from './conditions.ts';
import type { Outcome, Rule } from './rules.ts';

/** Characters that show as nothing or pass for a space, and spaces that a browser would collapse. */
const invisible = /[\p{C}\p{Default_Ignorable_Code_Point}\u2800]|(?! )\p{Z}|(?<= ) /gu;
const plainName = /^[\w$.-]+$/;
/** Text that could pass for the end of a condition, or for a shortened list. */
const separator = /(?:^| )(?:and|or)(?: |$)|:(?: |$)|…/;

/** Replaces invisible characters with the escapes of JSON. */
export function reveal(text: string): string {
  const escapeUnit = (unit: string): string => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`;
  return text.replace(invisible, (character) => character.replace(/./gs, escapeUnit));
}

export function describeVariant(variant: string | null): string {
  if (variant === null) return 'the default in the code';
  return plainName.test(variant) ? variant : reveal(JSON.stringify(variant));
}

/** Returns whether the words of a condition have only one reading. */
export function isUnambiguous({ attribute, operator, text }: Condition): boolean {
  // For example, `is` with the text `not DE`.
  const imitates = (other: string): boolean =>
    other.length > operator.length && `${operator} ${text} `.startsWith(`${other} `);
  return plainName.test(attribute) && !separator.test(text) && reveal(text) === text && !operators.some(imitates);
}

/** `shortened` has the texts that replace long lists. */
export function describeRule({ conditions, outcome }: Rule, shortened?: ReadonlyMap<Condition, string>): string {
  const phrases = conditions.map((condition) => {
    if ('json' in condition) return reveal(condition.json);
    if (!isUnambiguous(condition)) return reveal(writeCondition(condition));
    return `${condition.attribute} ${condition.operator} ${shortened?.get(condition) ?? condition.text}`;
  });
  return `If ${phrases.join(' and ')}: ${describeOutcome(outcome)}`;
}

export function describeOutcome(outcome: Outcome): string {
  if ('json' in outcome) return reveal(outcome.json);
  if ('variant' in outcome) return describeVariant(outcome.variant);
  const { by, shares, weights } = outcome;
  const split = shares.map(({ percent, variant }) => `${percent}% get ${describeVariant(variant)}`).join(', ');
  const exact = weights === undefined ? split : `${split} (exactly ${weights.join(':')})`;
  return by === null ? exact : `${exact}, assigned by ${reveal(by)}`;
}
