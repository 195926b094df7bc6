import { ConclaveError } from '@conclave/client';
import { parseJson } from '@conclave/formats';
// This is the scanner of jsonc-parser, whose main entry point cannot be bundled.
import { createScanner } from '#json-scanner';

/** A value in JSON text. `start` and `end` are its offsets in `source`. */
export type JsonNode = JsonScalar | JsonArray | JsonObject;

interface Located {
  readonly source: string;
  readonly start: number;
  readonly end: number;
}

export interface JsonScalar extends Located {
  readonly kind: 'scalar';
}

interface Container extends Located {
  /** The cache of `ValueIds`. */
  id: number | null;
}

export interface JsonArray extends Container {
  readonly kind: 'array';
  readonly items: readonly JsonNode[];
}

export interface JsonObject extends Container {
  readonly kind: 'object';
  /** In source order. If a name occurs more than once, `JSON.parse` uses the last member. */
  readonly members: readonly JsonMember[];
}

export interface JsonMember {
  readonly name: string;
  /** Offsets of the quoted name. */
  readonly start: number;
  readonly nameEnd: number;
  readonly value: JsonNode;
}

/** A container whose closing bracket has not been read yet. */
type OpenContainer = { end: number } & ((JsonArray & { items: JsonNode[] }) | (JsonObject & { members: JsonMember[] }));

/**
 * Finds the position of every value in JSON text. Throws a SyntaxError if the text is not valid JSON. Does not recurse,
 * so the nesting depth of the text is not limited here.
 */
export function locateJson(source: string): JsonNode {
  // JSON.parse validates the text, so the scan below can assume that it is well-formed.
  parseJson(source);
  const root: OpenContainer = { kind: 'array', source, start: 0, end: source.length, id: null, items: [] };
  const outer: OpenContainer[] = [];
  let container: OpenContainer = root;
  let name: Omit<JsonMember, 'value'> | null = null;
  const add = (value: JsonNode): void => {
    if (container.kind === 'array') container.items.push(value);
    else if (name !== null)
      container.members.push({ name: name.name, start: name.start, nameEnd: name.nameEnd, value });
    name = null;
  };
  forEachToken(source, (start, end, value) => {
    const first = source[start];
    if (first === ',' || first === ':') return;
    if (first === ']' || first === '}') {
      container.end = end;
      container = outer.pop() ?? root;
    } else if (first === '[' || first === '{') {
      const opened: OpenContainer =
        first === '['
          ? { kind: 'array', source, start, end, id: null, items: [] }
          : { kind: 'object', source, start, end, id: null, members: [] };
      add(opened);
      outer.push(container);
      container = opened;
    } else if (container.kind === 'object' && name === null) {
      name = { name: value, start, nameEnd: end };
    } else add({ kind: 'scalar', source, start, end });
  });
  return root.items[0] as JsonNode;
}

/** Returns the values in a container by index or name. With duplicate names, the last wins, as in `JSON.parse`. */
export function childrenOf(node: JsonArray | JsonObject): ReadonlyMap<number | string, JsonNode> {
  if (node.kind === 'array') return new Map(node.items.entries());
  return new Map(node.members.map(({ name, value }) => [name, value]));
}

export function textOf({ end, source, start }: Located): string {
  return source.slice(start, end);
}

/** Returns the text of a value without whitespace between its tokens. */
export function compactText(node: JsonNode): string {
  return withoutWhitespace(textOf(node));
}

/** Removes the whitespace around the tokens of valid JSON text, and its byte order mark. */
export function withoutWhitespace(json: string): string {
  return /\s/.test(json) ? json.replace(/("[^"\\]*(?:\\.[^"\\]*)*")|\s+/g, '$1') : json;
}

/** Visits the tokens in valid JSON text. `value` is the decoded text of a string. */
function forEachToken(source: string, visit: (start: number, end: number, value: string) => void): void {
  // The library's parser recurses, so only its scanner can take any depth.
  const scanner = createScanner(source, true);
  scanner.setPosition(source.startsWith('\ufeff') ? 1 : 0);
  for (scanner.scan(); scanner.getTokenOffset() < source.length; scanner.scan())
    visit(scanner.getTokenOffset(), scanner.getPosition(), scanner.getTokenValue());
}

/** Appends a name or an index to a JSON Pointer (RFC 6901). */
export function pointer(path: string, step: string | number): string {
  return `${path}/${String(step).replaceAll('~', '~0').replaceAll('/', '~1')}`;
}

/** Returns the names and indexes in a JSON Pointer. */
export function stepsOf(path: string): string[] {
  const [, ...steps] = path.split('/');
  return steps.map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~'));
}

/**
 * A number keeps its value in JavaScript, unless it has over 15 digits or is near the limits. This looks only where a
 * number can start, because most UUIDs and hashes contain something like `1e234`.
 */
export const mayBeRounded: RegExp = /(?:^|[\s,:[])-?(?:[\d.]{16}|[\d.]{1,15}e[+-]?\d{3})/i;

const numeral = /^(-?)(\d+)(?:\.(\d+))?(?:e([+-]?\d+))?$/i;

/** Normalizes a JSON number without rounding: `1.50`, `15e-1` and `1.5` all become `15e-1`. */
export function exactNumber(text: string): string {
  const [, sign = '', whole = '', fraction = '', exponent = '0'] = numeral.exec(text) ?? [];
  const digits = `${whole}${fraction}`.replace(/^0+/, '');
  let end = digits.length;
  while (digits[end - 1] === '0') end--;
  if (end === 0) return '0';
  const shift = BigInt(exponent) + BigInt(digits.length - end - fraction.length);
  return `${sign}${digits.slice(0, end)}e${shift}`;
}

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
