// Changes the value of a YAML file, and keeps the comments and anchors of all that stays the same.
import { childrenOf, compactText, differences, type JsonNode, locateJson } from '@conclave/config/internal';
import { InputError } from '@conclave/files/input';
import { isAlias, isMap, isNode, isSeq, type Node, Pair, parseDocument, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import { withLineFeeds, yamlToJson } from './read.ts';

/**
 * A change below an anchor also changes its aliases. So the first round leaves those alone, and later ones correct
 * them.
 */
const maxRounds = 8;

/** Returns YAML with the value of `json`. Throws `InputError` if `source` is invalid, or cannot be changed so. */
export function updateYaml(source: string, json: string): string {
  const wanted = locateJson(json);
  let text = source;
  for (let round = 0; round < maxRounds; round++) {
    const current = locateJson(yamlToJson(text));
    if (isSame(current, wanted)) return source.includes('\r\n') ? text.replaceAll(/\r?\n/g, '\r\n') : text;
    // In this schema, every scalar is text, so numbers are written back as they were.
    const document = parseDocument<Node>(withLineFeeds(text), { schema: 'failsafe', uniqueKeys: false });
    document.contents = update(document.contents, current, wanted, round === 0) as Node;
    try {
      text = document.toString({ flowCollectionPadding: false, lineWidth: 0 });
    } catch (error) {
      const anchor = (error as Error).message.split(': ').at(-1);
      throw new InputError('content', `the new value removes or moves the anchor &${anchor}. Edit the file by hand`);
    }
  }
  throw new InputError('content', 'its aliases keep it from taking the new value. Edit the file by hand');
}

/** `node` is missing for a new field, and for one that a merge key provides. */
function update(node: unknown, current: JsonNode | undefined, wanted: JsonNode, sparesAliases: boolean): unknown {
  const isAliased = node === undefined || isAlias(node);
  if (current !== undefined && ((sparesAliases && isAliased) || isSame(current, wanted))) return node;
  if (isMap(node) && current?.kind === 'object' && wanted.kind === 'object')
    return updateMap(node, current, wanted, sparesAliases);
  if (isSeq(node) && current?.kind === 'array' && wanted.kind === 'array')
    return updateList(node, current.items, wanted.items, sparesAliases);
  if (!isNode(node)) return create(wanted);
  const { anchor, comment, commentBefore, spaceBefore } = node;
  return Object.assign(create(wanted), { anchor, comment, commentBefore, spaceBefore });
}

type JsonObject = Extract<JsonNode, { kind: 'object' }>;

function updateMap(map: YAMLMap, current: JsonObject, wanted: JsonObject, sparesAliases: boolean): YAMLMap {
  const [before, after] = [childrenOf(current), childrenOf(wanted)];
  const nameOf = ({ key }: Pair): string => String((key as Scalar).value);
  const isMerge = (pair: Pair): boolean => nameOf(pair) === '<<' && (pair.key as Scalar).type === Scalar.PLAIN;
  const own = new Map(map.items.filter((pair) => !isMerge(pair)).map((pair) => [nameOf(pair), pair]));
  // A merge cannot leave out a field.
  const keepsMerge = sparesAliases || before.keys().every((name) => after.has(name) || own.has(`${name}`));
  map.items = map.items.filter((pair) => (isMerge(pair) ? keepsMerge : after.has(nameOf(pair))));
  for (const [name, child] of after) {
    const pair = own.get(`${name}`);
    const value = update(
      pair?.value,
      pair !== undefined || keepsMerge ? before.get(name) : undefined,
      child,
      sparesAliases,
    );
    if (pair !== undefined) pair.value = value;
    else if (value !== undefined) map.items.push(new Pair(toKey(`${name}`), value));
  }
  return map;
}

/** A comment is about its item, and not about a position. So items change in place only if no other has moved. */
function updateList(
  list: YAMLSeq,
  current: readonly JsonNode[],
  wanted: readonly JsonNode[],
  sparesAliases: boolean,
): YAMLSeq {
  const positions = Map.groupBy(current.keys(), (index) => compactText(current[index]!));
  const found = wanted.map((item) => positions.get(compactText(item))?.shift());
  const isInPlace = current.length === wanted.length && found.every((from, index) => (from ?? index) === index);
  list.items = wanted.map((item, index) => {
    const from = found[index] ?? (isInPlace ? index : undefined);
    return from === undefined ? create(item) : update(list.items[from], current[from], item, sparesAliases);
  });
  return list;
}

function create(json: JsonNode): Node {
  if (json.kind === 'array') return Object.assign(new YAMLSeq(), { items: json.items.map(create) });
  if (json.kind === 'object') {
    const items = [...childrenOf(json)].map(([name, child]) => new Pair(toKey(`${name}`), create(child)));
    return Object.assign(new YAMLMap(), { items });
  }
  const text = compactText(json);
  if (!text.startsWith('"')) return new Scalar(text);
  const value = JSON.parse(text) as string;
  const isBlock = value.includes('\n') && !/[^\P{Cc}\t\n]/u.test(value);
  return isBlock ? Object.assign(new Scalar(value), { type: Scalar.BLOCK_LITERAL }) : quoted(value);
}

function toKey(name: string): Scalar {
  return /^\w[\w.-]*$/.test(name) ? new Scalar(name) : quoted(name);
}

function quoted(text: string): Scalar {
  return Object.assign(new Scalar(text), { type: Scalar.QUOTE_DOUBLE });
}

function isSame(a: JsonNode, b: JsonNode): boolean {
  const [first, second] = [compactText(a), compactText(b)];
  return first === second || differences(first, second).length === 0;
}
