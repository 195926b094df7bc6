// Reads and switches the flags of a document in flagd's format, which a member has validated. It works on the text,
// because parsing and printing would round long numbers and lose the formatting.
import { childrenOf, compactText, type JsonNode, locateJson, textOf } from '@conclave/config/internal';

/**
 * What a flag gives to applications. A disabled flag gives the default in their code, which can be `true`. Targeting
 * rules take precedence over the default variant. So only `variant` says what everyone gets.
 */
export type Setting =
  | { readonly kind: 'disabled' | 'targeted' | 'unset' }
  | { readonly kind: 'variant'; readonly variant: string };

export interface Flag {
  readonly name: string;
  readonly setting: Setting;
  /** The exact JSON of each variant, by name. */
  readonly variants: ReadonlyMap<string, string>;
  readonly defaultVariant: string | null;
  readonly hasTargeting: boolean;
}

export function readFlags(text: string): Flag[] {
  return [...fieldsOf(fieldsOf(locateJson(text)).get('flags'))].map(([name, node]) => {
    const fields = fieldsOf(node);
    const variants = new Map([...fieldsOf(fields.get('variants'))].map(([key, value]) => [key, compactText(value)]));
    const defaultVariant = stringOf(fields.get('defaultVariant'));
    const hasTargeting = fieldsOf(fields.get('targeting')).size > 0;
    const flag = { name, variants, defaultVariant, hasTargeting };
    if (stringOf(fields.get('state')) === 'DISABLED') return { ...flag, setting: { kind: 'disabled' } };
    if (hasTargeting) return { ...flag, setting: { kind: 'targeted' } };
    return {
      ...flag,
      setting: defaultVariant === null ? { kind: 'unset' } : { kind: 'variant', variant: defaultVariant },
    };
  });
}

/** Returns the text with one flag switched. Every byte outside the values that have to change stays as it is. */
export function switchFlag(text: string, { hasTargeting, name }: Flag, setting: Setting): string {
  const changes = {
    state: setting.kind === 'disabled' ? 'DISABLED' : 'ENABLED',
    ...(setting.kind === 'variant' && { defaultVariant: setting.variant, ...(hasTargeting && { targeting: {} }) }),
  };
  return Object.entries(changes).reduce((changed, [field, value]) => setField(changed, name, field, value), text);
}

function setField(text: string, flag: string, field: string, value: unknown): string {
  const node = fieldsOf(fieldsOf(locateJson(text)).get('flags')).get(flag) as JsonNode;
  const old = fieldsOf(node).get(field);
  const json = JSON.stringify(value);
  if (old === undefined) return `${text.slice(0, node.start + 1)}"${field}":${json},${text.slice(node.start + 1)}`;
  return stringOf(old) === value ? text : text.slice(0, old.start) + json + text.slice(old.end);
}

function fieldsOf(node: JsonNode | undefined): ReadonlyMap<string, JsonNode> {
  return node?.kind === 'object' ? (childrenOf(node) as ReadonlyMap<string, JsonNode>) : new Map();
}

function stringOf(node: JsonNode | undefined): string | null {
  return node?.source[node.start] === '"' ? (JSON.parse(textOf(node)) as string) : null;
}
