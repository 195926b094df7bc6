// Adds and removes flags in the text of a document. All other text stays as it is.
import { fieldsOf, type JsonNode, locateJson } from '@conclave/config/internal';
import { parseList } from './pasted-list.ts';

/** A new flag as the user types it. */
export interface NewFlag {
  readonly name: string;
  readonly description: string;
  /** A list, or empty for a flag that is on or off. */
  readonly values: string;
}

/** Appends a flag that gives everyone `false`, or the first of its values. */
export function addFlag(text: string, { description, name, values }: NewFlag): string {
  const items = parseList(values);
  const areNumbers = items.every((item) => Number.isFinite(Number(item)) && String(Number(item)) === item);
  const variants = Object.fromEntries(items.map((item) => [item, areNumbers ? Number(item) : item]));
  const json = JSON.stringify({
    state: 'ENABLED',
    variants: items.length === 0 ? { on: true, off: false } : variants,
    defaultVariant: items[0] ?? 'off',
    description: description.trim() || undefined,
  });
  const { members, start } = flagsIn(text);
  const lead = members[0] === undefined ? '' : `,${text.slice(start + 1, members[0].start)}`;
  const at = members.at(-1)?.value.end ?? start + 1;
  return `${text.slice(0, at)}${lead}${JSON.stringify(name.trim())}: ${json}${text.slice(at)}`;
}

export function removeFlag(text: string, name: string): string {
  const { members, start } = flagsIn(text);
  const index = members.findIndex((member) => member.name === name);
  const [member, next] = [members[index], members[index + 1]];
  if (member === undefined) return text;
  const [from, to] = next ? [member.start, next.start] : [members[index - 1]?.value.end ?? start + 1, member.value.end];
  // JSON allows a name to occur twice.
  return removeFlag(text.slice(0, from) + text.slice(to), name);
}

/** The schema `flagd` requires this object. */
function flagsIn(text: string): Extract<JsonNode, { kind: 'object' }> {
  return fieldsOf(locateJson(text)).get('flags') as Extract<JsonNode, { kind: 'object' }>;
}
