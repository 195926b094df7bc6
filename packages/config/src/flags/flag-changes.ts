import { differences } from '../difference.ts';
import { compactText, fieldsOf, type JsonNode, locateJson, textOf } from '../json-text.ts';
import { type Flag, hasRules, readFlag } from './flags.ts';
import { compareLists, type ListChanges } from './list-changes.ts';
import { describeOutcome, describeRule, describeVariant, reveal } from './words.ts';

export interface FlagChange {
  readonly name: string;
  /** Follows the name, as in `switched off`. It quotes only the names of variants and their shares. */
  readonly action: string;
  /** The targeting rules before and after, and other changed fields. These lines contain values. */
  readonly lines: readonly ChangedLine[];
}

export interface ChangedLine {
  readonly kind: 'added' | 'removed' | 'same';
  readonly line: string;
}

/** Returns the flags that differ between two versions of a document, which need not be valid. */
export function describeFlagChanges(before: string | null, after: string | null): FlagChange[] {
  try {
    const [old, current] = [readParts(before), readParts(after)];
    const evaluators = changedNames(old.evaluators, current.evaluators);
    return [...new Set([...current.flags.keys(), ...old.flags.keys()])].flatMap((name): FlagChange[] => {
      const nodes = [old.flags.get(name), current.flags.get(name)] as const;
      if (!nodes.every((node) => node === undefined || isFlag(node))) return [];
      const isChanged = differ(...nodes);
      const shared = evaluatorsOf(nodes[1]).filter((evaluator) => evaluators.has(evaluator));
      if (!isChanged && shared.length === 0) return [];
      const [from, to] = nodes.map((node) => node && readFlag(name, node));
      const actions = isChanged ? describeActions(from, to) : [];
      if (shared.length > 0 && from !== undefined) actions.push(`affected by the shared rule ${shared.join(', ')}`);
      return [{ name, action: actions.join(', '), lines: isChanged ? compareFlags(from, to) : [] }];
    });
  } catch (error) {
    // The text is not JSON, or is nested too deeply to print.
    if (error instanceof SyntaxError || error instanceof RangeError) return [];
    throw error;
  }
}

type Fields = ReadonlyMap<string, JsonNode>;

export function readParts(text: string | null): { readonly flags: Fields; readonly evaluators: Fields } {
  const fields = fieldsOf(text === null ? undefined : locateJson(text));
  return { flags: fieldsOf(fields.get('flags')), evaluators: fieldsOf(fields.get('$evaluators')) };
}

function isFlag(node: JsonNode): boolean {
  const fields = fieldsOf(node);
  return fields.get('variants')?.kind === 'object' && fields.get('state')?.kind === 'scalar';
}

export function differ(a: JsonNode | undefined, b: JsonNode | undefined): boolean {
  return a === undefined || b === undefined ? a !== b : differences(textOf(a), textOf(b)).length > 0;
}

function changedNames(before: Fields, after: Fields): Set<string> {
  return new Set([...before.keys(), ...after.keys()].filter((name) => differ(before.get(name), after.get(name))));
}

export function evaluatorsOf(flag: JsonNode | undefined): string[] {
  // Printing it anew removes the escapes that could hide a reference.
  const text = flag === undefined ? '' : JSON.stringify(JSON.parse(textOf(flag)));
  const references = text.matchAll(/"\$ref":"([^"\\]*)"/g);
  return [...new Set(Array.from(references, ([, name = '']) => name))];
}

/** The fields that decide who gets which variant. */
const ruleFields: ReadonlySet<string> = new Set(['state', 'defaultVariant', 'targeting']);

function otherChangedFields(from: Flag | undefined, to: Flag | undefined): string[] {
  return [...changedNames(fieldsOf(from?.node), fieldsOf(to?.node))].filter((field) => !ruleFields.has(field));
}

function describeActions(from: Flag | undefined, to: Flag | undefined): string[] {
  if (to === undefined) return ['retired'];
  if (from === undefined) return [`created (${describeAudience(to)})`];
  const others = otherChangedFields(from, to).map((field) => `${field} changed`);
  const [was, is] = [describeAudience(from), describeAudience(to)];
  const rules = describeRules(from).join('\n') === describeRules(to).join('\n') ? [] : ['rules changed'];
  if (from.state === to.state) {
    const actions = [...(was === is ? rules : [`set to ${is} (was ${was})`]), ...others];
    return actions.length > 0 ? actions : ['rules changed'];
  }
  if (to.state === 'on') return [`switched on (${is})`, ...others];
  return [to.state === 'off' ? 'switched off' : 'disabled', ...(hasRules(to) ? rules : []), ...others];
}

/** Says who gets what without the conditions, which can name people. */
function describeAudience(flag: Flag): string {
  const { state, targeting, variants } = flag;
  if (state !== 'on') return state === 'off' ? 'off for everyone' : 'disabled';
  const { otherwise, rules } = targeting;
  const nameOf = (variant: string | null): string =>
    variants.has(variant ?? '') ? describeVariant(variant) : 'the default';
  const first = rules.length === 0 ? '' : `${rules.length} ${rules.length === 1 ? 'rule' : 'rules'}, then `;
  if ('json' in otherwise) return `${first}a custom rule`;
  if ('variant' in otherwise) return `${first}${nameOf(otherwise.variant)} for everyone${first && ' else'}`;
  return first + otherwise.shares.map(({ percent, variant }) => `${percent}% ${nameOf(variant)}`).join(', ');
}

function compareFlags(from: Flag | undefined, to: Flag | undefined): ChangedLine[] {
  const lists = compareLists(from?.targeting.rules ?? [], to?.targeting.rules ?? []);
  // Switching on changes the result for everyone in a list.
  const shortened = from?.state !== 'on' && to?.state === 'on' ? undefined : lists.shortened;
  const lines = compareLines(describeEffect(from, shortened), describeEffect(to, shortened));
  if (to !== undefined && to.state !== 'on' && (hasRules(to) || to.state === 'disabled')) {
    // These rules apply once someone switches the flag on.
    const kept = (flag?: Flag): string[] =>
      flag ? describeRules(flag, shortened).map((line) => `(kept) ${line}`) : [];
    const changed = compareLines(kept(from), kept(to));
    if ([...changed, ...lists.lines].some(({ kind }) => kind !== 'same')) lines.push(...changed);
    else if (from?.state === 'on') lines.push({ kind: 'same', line: 'The rules are kept for switching on again' });
  }
  lines.push(...lists.lines);
  // If the words cannot show how the rules differ, their JSON does.
  const isSilent = lines.every(({ kind }) => kind === 'same');
  const fields = isSilent ? changedNames(fieldsOf(from?.node), fieldsOf(to?.node)) : otherChangedFields(from, to);
  for (const field of fields) {
    const describe = (flag?: Flag): string[] => {
      const node = fieldsOf(flag?.node).get(field);
      return node === undefined ? [] : [`${field}: ${reveal(compactText(node))}`];
    };
    lines.push(...compareLines(describe(from), describe(to)));
  }
  return lines;
}

/** Marks everything from the first changed line to the last, because the order of rules matters. */
function compareLines(before: readonly string[], after: readonly string[]): ChangedLine[] {
  const shorter = Math.min(before.length, after.length);
  let head = 0;
  while (head < shorter && before[head] === after[head]) head++;
  let tail = 0;
  while (head + tail < shorter && before.at(-1 - tail) === after.at(-1 - tail)) tail++;
  const mark = (kind: ChangedLine['kind'], lines: readonly string[]): ChangedLine[] =>
    lines.map((line) => ({ kind, line }));
  return [
    ...mark('same', after.slice(0, head)),
    ...mark('removed', before.slice(head, before.length - tail)),
    ...mark('added', after.slice(head, after.length - tail)),
    ...mark('same', after.slice(after.length - tail)),
  ];
}

type Shortened = ListChanges['shortened'] | undefined;

function describeEffect(flag: Flag | undefined, shortened: Shortened): string[] {
  if (flag === undefined) return [];
  if (flag.state === 'on') return describeRules(flag, shortened);
  return [`Everyone: ${describeVariant(flag.state === 'off' ? (flag.booleans?.off ?? null) : null)}`];
}

function describeRules({ targeting: { defaultVariant, otherwise, rules } }: Flag, shortened?: Shortened): string[] {
  const canYieldNothing = [otherwise, ...rules.map(({ outcome }) => outcome)].some((each) => !('variant' in each));
  return [
    ...rules.map((rule) => describeRule(rule, shortened)),
    `${rules.length === 0 ? 'Everyone' : 'Everyone else'}: ${describeOutcome(otherwise)}`,
    ...(canYieldNothing ? [`Users without an ID: ${describeVariant(defaultVariant)}`] : []),
  ];
}
