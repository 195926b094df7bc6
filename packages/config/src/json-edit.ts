import { ConclaveError } from '@conclave/client';
import { childrenOf, type JsonObject, locateJson, pointer } from './json-text.ts';

/** Returns the document with `json` in a field, and creates the objects that lead to it. All other text stays. */
export function withJson(text: string, names: readonly string[], json: string): string {
  let node = locateJson(text);
  for (const [index, name] of names.entries()) {
    if (node.kind !== 'object') {
      const path = names.reduce(pointer, '');
      throw new ConclaveError('INVALID_ARGUMENT', `cannot set ${path}, because ${name} would not be in an object`);
    }
    const child = childrenOf(node).get(name);
    const nest = (inner: string, outer: string): string => `{${JSON.stringify(outer)}:${inner}}`;
    if (child === undefined) return withMember(node, name, names.slice(index + 1).reduceRight(nest, json));
    node = child;
  }
  return text.slice(0, node.start) + json + text.slice(node.end);
}

/** Appends a member to an object, with the white space of the first one. Returns the text of the whole document. */
function withMember({ members, source, start }: JsonObject, name: string, json: string): string {
  const [first] = members;
  const lead = first === undefined ? '' : `,${source.slice(start + 1, first.start)}`;
  const colon = first === undefined ? ':' : source.slice(first.nameEnd, first.value.start);
  const at = members.at(-1)?.value.end ?? start + 1;
  return source.slice(0, at) + lead + JSON.stringify(name) + colon + json + source.slice(at);
}
