// Detects the formatting of a JSON document and writes new values in the same style.
import { type JsonArray, type JsonNode, type JsonObject, pointer, textOf } from './json-text.ts';

/** The style in which new values are written into a document. */
interface Style {
  /** Name of the document, for messages. */
  readonly name: string;
  /** One level of indentation. */
  readonly unit: string;
  /** The text between the name of a field and its value. */
  readonly colon: string;
}

/** Where a value is written. */
export interface Place {
  readonly style: Style;
  /** The container, or `null` for the root value. */
  readonly outer: Place | null;
  /** Name or index in the container. */
  readonly step: string | number;
  /** Line break and indentation before the value, or '' if it has no line of its own. */
  readonly line: string;
}

/** The new text of a container's item. `index` is its position in the stored container, or `null` if it is new. */
export interface ItemText {
  readonly text: string;
  readonly index: number | null;
}

export function pathTo({ outer, step }: Place): string {
  return outer === null ? '' : pointer(pathTo(outer), step);
}

/** Returns the place of the root value, and detects the document's style. */
export function rootPlace(name: string, root: JsonNode): Place {
  const lead = leadingWhitespace(root);
  const indentation = lead.lastIndexOf('\n') + 1;
  const [first] = root.kind === 'object' ? root.members : [];
  const colon = first === undefined ? ':' : root.source.slice(first.nameEnd, first.value.start);
  const style = { name, unit: lead.slice(indentation), colon };
  return { style, outer: null, step: '', line: lead.slice(0, indentation) };
}

/** Returns the whitespace before the first item if that item starts a line, and '' otherwise. */
function leadingWhitespace(node: JsonNode): string {
  const [first] = node.kind === 'array' ? node.items : node.kind === 'object' ? node.members : [];
  const lead = first === undefined ? '' : node.source.slice(node.start + 1, first.start);
  return lead.includes('\n') ? lead : '';
}

/** Returns the line break and indentation of the items in a stored container. */
export function itemIndentation(node: JsonArray | JsonObject, { line, style }: Place): string {
  const isEmpty = (node.kind === 'array' ? node.items : node.members).length === 0;
  return isEmpty && line !== '' ? line + style.unit : leadingWhitespace(node);
}

/** Puts new items into brackets, in the style of the document. */
export function enclose([open, close]: string, items: readonly string[], { line, style }: Place): string {
  const { colon, unit } = style;
  if (items.length === 0) return `${open}${close}`;
  if (line === '') return open + items.join(/\s$/.test(colon) ? ', ' : ',') + close;
  return open + line + unit + items.join(`,${line}${unit}`) + line + close;
}

/** Rebuilds a stored container from `pieces`, preserving the whitespace between items that remain adjacent. */
export function assemble(
  node: JsonArray | JsonObject,
  spans: readonly { readonly start: number; readonly end: number }[],
  pieces: readonly ItemText[],
  place: Place,
): string {
  const { end, kind, source, start } = node;
  const brackets = kind === 'array' ? '[]' : '{}';
  const [first] = spans;
  const last = spans.at(-1);
  if (first === undefined || last === undefined || pieces.length === 0) {
    return spans.length === pieces.length
      ? textOf(node)
      : enclose(
          brackets,
          pieces.map(({ text }) => text),
          place,
        );
  }
  const gapAfter = (index: number): string => source.slice(spans[index]?.end, spans[index + 1]?.start);
  const lead = source.slice(start + 1, first.start);
  const separator =
    spans.length > 1 ? gapAfter(spans.length - 2) : `,${lead === '' && /\s$/.test(place.style.colon) ? ' ' : lead}`;
  let text = source.slice(start, first.start);
  let previous: number | null = null;
  for (const [nth, piece] of pieces.entries()) {
    if (nth > 0) text += previous !== null && piece.index === previous + 1 ? gapAfter(previous) : separator;
    text += piece.text;
    previous = piece.index;
  }
  return text + source.slice(last.end, end);
}
