// Reads and changes the flags of a document in flagd's format, which a member has validated. It works on the text,
// because parsing and printing would round long numbers and lose the formatting.
import { compactText, fieldsOf, type JsonNode, locateJson, stringOf, textOf } from '../json-text.ts';
import { operandsOf, readTargeting, type Targeting, writeTargeting } from './rules.ts';

export interface Flag {
  readonly name: string;
  readonly node: JsonNode;
  readonly description: string | null;
  /** The exact JSON of each variant, by name. */
  readonly variants: ReadonlyMap<string, string>;
  /** The names of the variants `true` and `false`, or `null` if none is `false`. If none is `true`, `on` is `off`. */
  readonly booleans: { readonly on: string; readonly off: string } | null;
  /** `off` gives everyone `false`. `disabled` gives applications the default in their code, which can be `true`. */
  readonly state: 'on' | 'off' | 'disabled';
  /** The rules that apply while the flag is on. */
  readonly targeting: Targeting;
  /**
   * The rules that the switch has set aside, if any. flagd has no state that means `false`, so switching off wraps the
   * targeting in `{"if": [true, "off", RULES]}`, which is an ordinary rule.
   */
  readonly kept: JsonNode | undefined;
}

export function readFlags(text: string): Flag[] {
  return [...flagsOf(text)].map(([name, node]) => readFlag(name, node));
}

export function flagsOf(text: string): ReadonlyMap<string, JsonNode> {
  return fieldsOf(fieldsOf(locateJson(text)).get('flags'));
}

export function readFlag(name: string, node: JsonNode): Flag {
  const [fields, position] = [fieldsOf(node), readSwitch(node)];
  const targeting = readTargeting(position.kept ?? fields.get('targeting'), stringOf(fields.get('defaultVariant')));
  const description = stringOf(fieldsOf(fields.get('metadata')).get('description') ?? fields.get('description'));
  return { name, node, description, targeting, ...position };
}

/** Reads all that a kill switch needs. That excludes the rules, which can take seconds to read. */
export function readSwitch(node: JsonNode): Pick<Flag, 'variants' | 'booleans' | 'state' | 'kept'> {
  const fields = fieldsOf(node);
  const variants = new Map([...fieldsOf(fields.get('variants'))].map(([key, value]) => [key, compactText(value)]));
  const [on, off] = ['true', 'false'].map((json) => [...variants].find(([, value]) => value === json)?.[0]);
  const booleans = off === undefined ? null : { on: on ?? off, off };
  const isOff = (variant: string | null): boolean => variant !== null && variants.get(variant) === 'false';
  const [condition, result, rules, ...more] = operandsOf(fields.get('targeting'), 'if') ?? [];
  const isWrapped = condition !== undefined && textOf(condition) === 'true' && isOff(stringOf(result));
  const kept = isWrapped && rules?.kind === 'object' && more.length === 0 ? rules : undefined;
  const isOffForAll = fieldsOf(fields.get('targeting')).size === 0 && isOff(stringOf(fields.get('defaultVariant')));
  const isDisabled = stringOf(fields.get('state')) === 'DISABLED';
  const state = isDisabled ? 'disabled' : kept !== undefined || isOffForAll ? 'off' : 'on';
  return { variants, booleans, state, kept };
}

/** Returns true if users can get different variants while the flag is on. */
export function hasRules({ targeting }: Flag): boolean {
  return targeting.rules.length > 0 || !('variant' in targeting.otherwise);
}

/**
 * Returns the document with one flag switched off, or `null` if it has no such flag. Members accept no other text from
 * a kill switch.
 */
export function withFlagOff(text: string, name: string): string | null {
  const node = flagsOf(text).get(name);
  return node && fieldsOf(node).has('variants') ? replaceNode(node, offTextOf(node)) : null;
}

/** Returns the JSON of one flag after its kill switch. */
export function offTextOf(node: JsonNode): string {
  const { booleans, state } = readSwitch(node);
  if (booleans === null) return setFields(node, { state: '"DISABLED"' });
  if (state === 'disabled') return offTextOf(locateJson(setFields(node, { state: '"ENABLED"' })));
  const targeting = fieldsOf(node).get('targeting');
  return state === 'off' ? textOf(node) : setFields(node, offFields(booleans.off, targeting && textOf(targeting)));
}

/**
 * Returns whether a change removes a flag that can be `false`, or that variant. Applications would then get the default
 * in their code, even if the flag is switched off.
 */
export function losesFalse(before: JsonNode | undefined, after: JsonNode | undefined): boolean {
  const [had, has] = [before, after].map((node) => node !== undefined && readSwitch(node).booleans !== null);
  return had === true && has === false;
}

/**
 * Returns the flag in a new copy of its document. Off gives everyone `false`, or disables a flag without that variant.
 * Switching off and on again restores the rules byte for byte.
 */
export function switchFlag(flag: Flag, isOn: boolean): Flag {
  const { booleans, kept, node, state } = flag;
  if (!isOn) return withText(flag, offTextOf(node));
  if (state === 'on') return flag;
  if (booleans === null || state === 'disabled') return switchFlag(withFields(flag, { state: '"ENABLED"' }), true);
  if (kept !== undefined) return switchFlag(withFields(flag, { targeting: textOf(kept) }), true);
  return withTargeting(flag, { ...flag.targeting, otherwise: { variant: booleans.on } });
}

/** Returns the flag with other rules, in a new copy of its document. Rules that were set aside remain so. */
export function withTargeting(flag: Flag, targeting: Targeting): Flag {
  if (JSON.stringify(targeting) === JSON.stringify(flag.targeting)) return flag;
  const fields = writeTargeting(targeting);
  const { booleans, kept } = flag;
  if (kept === undefined || booleans === null) return withFields(flag, fields);
  return withFields(flag, { ...fields, ...offFields(booleans.off, fields['targeting']) });
}

/** Returns the fields that give everyone `variant`, and set the rules in `targeting` aside. */
function offFields(variant: string, targeting = '{}'): Readonly<Record<string, string>> {
  const off = JSON.stringify(variant);
  return /^\{\s*\}$/.test(targeting) ? { defaultVariant: off } : { targeting: `{"if": [true, ${off}, ${targeting}]}` };
}

/** The JSON that means the same as a missing field. */
const absent: Readonly<Record<string, string>> = { targeting: '{}', defaultVariant: 'null' };

function withFields(flag: Flag, fields: Readonly<Record<string, string>>): Flag {
  return withText(flag, setFields(flag.node, fields));
}

function withText({ name, node }: Flag, text: string): Flag {
  return readFlag(name, flagsOf(replaceNode(node, text)).get(name) as JsonNode);
}

function replaceNode({ end, source, start }: JsonNode, text: string): string {
  return source.slice(0, start) + text + source.slice(end);
}

/** Sets fields to the given JSON. Every byte outside the values that have to change stays as it is. */
function setFields(node: JsonNode, fields: Readonly<Record<string, string>>): string {
  let text: string | undefined;
  for (const [field, json] of Object.entries(fields)) {
    const flag: JsonNode = text === undefined ? node : locateJson(text);
    const old = fieldsOf(flag).get(field);
    if (old !== undefined)
      text = flag.source.slice(flag.start, old.start) + json + flag.source.slice(old.end, flag.end);
    else if (json !== absent[field]) text = `${textOf(flag).slice(0, -1).trimEnd()}, "${field}": ${json}}`;
  }
  return text ?? textOf(node);
}
