// What "off" means for a flag in flagd's format. Clients write this text, and members accept no other from a kill
// switch. It is edited in place, because parsing and printing would round long numbers and lose the formatting.
import { compactText, fieldsOf, type JsonNode, locateJson, stringOf, textOf } from './json-text.ts';

/**
 * Returns the document with one flag switched off, or `null` if it has no such flag. Returns `text` itself if the flag
 * is already off or disabled.
 *
 * A flag with the variants `true` and `false` then gives everyone `false`. flagd has no state for that, so its rules
 * are wrapped in `{"if": [true, "off", RULES]}`. Any other flag is disabled, and yields the application's default.
 */
export function withFlagOff(text: string, name: string): string | null {
  const flag = flagsOf(text).get(name);
  if (flag?.kind !== 'object') return null;
  const fields = fieldsOf(flag);
  const set = (field: string, json: string): string => {
    const old = fields.get(field);
    if (old !== undefined) return text.slice(0, old.start) + json + text.slice(old.end);
    return `${text.slice(0, flag.end - 1).trimEnd()}, "${field}": ${json}${text.slice(flag.end - 1)}`;
  };
  if (stringOf(fields.get('state')) === 'DISABLED') return text;
  const variants = [...fieldsOf(fields.get('variants'))];
  const [on, off] = ['true', 'false'].map((json) => variants.filter(([, value]) => textOf(value) === json));
  const offName = off?.[0]?.[0];
  if (offName === undefined || on?.length === 0) return set('state', '"DISABLED"');
  const isOff = (node: JsonNode | undefined): boolean => off?.some(([variant]) => variant === stringOf(node)) === true;
  const [targeting, offJson] = [fields.get('targeting'), JSON.stringify(offName)];
  if (targeting === undefined || compactText(targeting) === '{}')
    return isOff(fields.get('defaultVariant')) ? text : set('defaultVariant', offJson);
  const branches = fieldsOf(targeting).get('if');
  const [condition, result] = branches?.kind === 'array' ? branches.items : [];
  if (condition !== undefined && textOf(condition) === 'true' && isOff(result)) return text;
  return set('targeting', `{"if": [true, ${offJson}, ${textOf(targeting)}]}`);
}

export function flagsOf(text: string): ReadonlyMap<string, JsonNode> {
  return fieldsOf(fieldsOf(locateJson(text)).get('flags'));
}
