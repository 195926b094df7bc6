// Changes the value of a YAML file, and keeps the comments and anchors of all that stays the same.
import { childrenOf, compactText, differences, type JsonNode, locateJson } from '@conclave/config/internal';
import { InputError } from '@conclave/trust/input';
import { isAlias, isCollection, isNode, type Node, Pair, parseDocument, Scalar, YAMLMap, YAMLSeq } from 'yaml';
import { yamlToJson } from './read.ts';

/** A change below an anchor also changes its aliases. So the first round leaves those alone, and later ones correct them. */
const maxRounds = 8;

/** Returns YAML with the value of `json`. Throws `InputError` if `source` is invalid, or cannot be changed so. */
export function updateYaml(source: string, json: string): string {
  const wanted = locateJson(json);
  let text = source;
  for (let round = 0; round < maxRounds; round++) {
    const current = locateJson(yamlToJson(text));
    if (isSame(current, wanted)) return source.includes('\r\n') ? text.replaceAll(/\r?\n/g, '\r\n') : text;
    // In this schema, every scalar is text, so numbers are written back as they were.
    const document = parseDocument<Node>(text.replaceAll(/\r\n?/g, '\n'), { schema: 'failsafe' });
    document.contents = update(document.contents, current, wanted, round === 0) as Node;
    try {
      text = document.toString({ flowCollectionPadding: false, lineWidth: 0 });
    } catch {
      break;
    }
  }
  throw new InputError(
    'content',
    'the new value removes an anchor that is in use, or cannot be written there. Edit it by hand',
  );
}

/** `node` is missing for a new field, and for one that a merge key provides. */
function update(node: unknown, current: JsonNode | undefined, wanted: JsonNode, sparesAliases: boolean): unknown {
  const isAliased = node === undefined || isAlias(node);
  if (current !== undefined && ((sparesAliases && isAliased) || isSame(current, wanted))) return node;
  if (isCollection(node) && wanted.kind !== 'scalar' && current?.kind === wanted.kind) {
    const [before, after] = [childrenOf(current), childrenOf(wanted)];
    const removed = [...before.keys()].filter((step) => !after.has(step));
    if (sparesAliases || removed.every((step) => node.has(step))) {
      for (const step of removed.toReversed()) node.delete(step);
      for (const [step, child] of after) {
        const old: unknown = node.get(step, true);
        const updated = update(old, before.get(step), child, sparesAliases);
        if (updated !== old) node.set(node.has(step) || typeof step === 'number' ? step : toKey(step), updated);
      }
      return node;
    }
  }
  if (!isNode(node)) return create(wanted);
  const { anchor, comment, commentBefore, spaceBefore } = node;
  return Object.assign(create(wanted), { anchor, comment, commentBefore, spaceBefore });
}

function create(json: JsonNode): Node {
  if (json.kind === 'array') return Object.assign(new YAMLSeq(), { items: json.items.map(create) });
  if (json.kind === 'object') {
    const items = [...childrenOf(json)].map(([name, child]) => new Pair(toKey(`${name}`), create(child)));
    return Object.assign(new YAMLMap(), { items });
  }
  const text = compactText(json);
  return text.startsWith('"') ? quoted(JSON.parse(text) as string) : new Scalar(text);
}

function toKey(name: string): Scalar {
  return /^\w[\w.-]*$/.test(name) ? new Scalar(name) : quoted(name);
}

function quoted(text: string): Scalar {
  return Object.assign(new Scalar(text), { type: Scalar.QUOTE_DOUBLE });
}

function isSame(a: JsonNode, b: JsonNode): boolean {
  return differences(compactText(a), compactText(b)).length === 0;
}
