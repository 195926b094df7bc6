// Turns YAML 1.2 into JSON text. The library's own conversion would round numbers, and its errors name no line.

import { InputError } from '@conclave/files/input';
import { sizeLimits } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import {
  type Alias,
  isAlias,
  isScalar,
  isSeq,
  LineCounter,
  type ParsedNode,
  parseAllDocuments,
  type Scalar,
  type YAMLError,
  type YAMLMap,
  type YAMLSeq,
} from 'yaml';

/** A value for `JSON.stringify`, with the length of its compact text and its levels. Aliases share it. */
interface Part {
  readonly value: unknown;
  readonly length: number;
  readonly depth: number;
}

const quoteIt = 'If it is text, put it in quotes';
/** These replace messages of the library that mislead, or that quote what may be a password. */
const explanations: Partial<Record<YAMLError['code'], string>> = {
  TAG_RESOLVE_FAILED: `has a tag that JSON cannot express. ${quoteIt}`,
  BAD_COLLECTION_TYPE: 'has a tag that JSON cannot express',
  NON_STRING_KEY: `has a key that is not text, as in a {{ template }}. ${quoteIt}`,
  BLOCK_AS_IMPLICIT_KEY: `has a second colon, or the next line is indented too far. ${quoteIt}`,
  BAD_DQ_ESCAPE: 'has a backslash that starts no escape. Put a Windows path in single quotes',
  RESOURCE_EXHAUSTION: `has more than ${sizeLimits.maxJsonDepth} levels of nesting`,
};

/** The usual causes of a syntax error that the library reports elsewhere, or in other words. */
const suspects: readonly (readonly [RegExp, string])[] = [
  [/^(?:<{7}|={7}|>{7})/m, 'has the marker of a merge conflict'],
  [/^```/m, 'has the fence of a Markdown code block'],
  [/^ *\u00a0|:\u00a0/m, 'has the invisible character U+00A0'],
  [/^ *[\w.-]+:[^\s:/]+$/m, 'needs a space after its colon'],
];

/** A tool that converts line ends twice leaves two carriage returns. */
export function withLineFeeds(text: string): string {
  return text.replaceAll(/\r\r?\n|\r/g, '\n');
}

/** Throws `InputError`, which names the line and never quotes a value. */
export function yamlToJson(text: string): string {
  // A block of text in the last line would otherwise depend on whether the editor ends the file with a line break.
  const source = withLineFeeds(text).replace(/(?<!\n)$/, '\n');
  const lineCounter = new LineCounter();
  const converter = new Converter(source, lineCounter);
  const options = { lineCounter, prettyErrors: false, resolveKnownTags: false, stringKeys: true, uniqueKeys: false };
  const documents = parseAllDocuments(source, options);
  for (const { directives, errors, range, warnings } of documents) {
    for (const { code, message, pos } of [...errors, ...warnings]) {
      for (const [pattern, problem] of suspects) {
        const at = source.slice(0, source.indexOf('\n', pos[1]) + 1 || undefined).search(pattern);
        if (at !== -1 && /IMPLICIT_KEY|MISSING_CHAR/.test(code)) converter.refuse(at, problem);
      }
      const problem = explanations[code] ?? `is not valid YAML: ${message.replace(/: .*/s, '')}`;
      converter.refuse(Math.min(pos[0], source.length - 1), problem);
    }
    if (directives.yaml.version !== '1.2') converter.refuse(range[0], 'begins YAML 1.1, but only 1.2 is read');
  }
  // Templates often leave a last `---` behind.
  const [first, second] = documents.filter(
    ({ contents }) => contents !== null && contents.range[0] < contents.range[1],
  );
  if (first === undefined || first.contents === null) throw new InputError('content', 'it is empty');
  if (second !== undefined) converter.refuse(second.range[0], 'begins a second document. Give each one its own file');
  const { contents } = first;
  if (isScalar(contents) && contents.type === 'PLAIN' && typeof contents.value === 'string')
    converter.refuse(contents.range[0], `is neither a field nor a list. A colon needs a space after it. ${quoteIt}`);
  const { value } = converter.convert(contents, 1);
  const indented = `${JSON.stringify(value, null, 2)}\n`;
  return Buffer.byteLength(indented) <= limits.maxValueBytes ? indented : JSON.stringify(value);
}

class Converter {
  readonly #source: string;
  readonly #lines: LineCounter;
  /** `null` while the anchor's own value is being read. */
  readonly #anchors = new Map<string, Part | null>();

  constructor(source: string, lines: LineCounter) {
    this.#source = source;
    this.#lines = lines;
  }

  refuse(offset: number, problem: string, kind: InputError['problem'] = 'content'): never {
    throw new InputError(kind, `line ${this.#lines.linePos(offset).line} ${problem}`);
  }

  convert(node: ParsedNode | null, level: number): Part {
    if (node === null) return scalar(null);
    const part = isAlias(node) ? this.#resolve(node) : this.#define(node, level);
    if (level - 1 + part.depth > sizeLimits.maxJsonDepth)
      this.refuse(node.range[0], explanations.RESOURCE_EXHAUSTION!, 'limit');
    return part;
  }

  #resolve({ range, source }: Alias.Parsed): Part {
    const part = this.#anchors.get(source);
    if (part === null) this.refuse(range[0], 'has an alias inside its own anchor');
    return part ?? this.refuse(range[0], `has an alias without an anchor above it. ${quoteIt}`);
  }

  #define(node: Exclude<ParsedNode, Alias>, level: number): Part {
    const { anchor } = node;
    if (anchor !== undefined) this.#anchors.set(anchor, null);
    const part = isScalar(node) ? this.#scalar(node) : isSeq(node) ? this.#list(node, level) : this.#map(node, level);
    // An anchor of the same name inside this one comes later in the text.
    if (anchor !== undefined && this.#anchors.get(anchor) === null) this.#anchors.set(anchor, part);
    return part;
  }

  /** Refuses text without quotes that is valid YAML, but almost never means what it looks like. */
  #checkPlain(raw: string, at: number): void {
    // Web pages and word processors leave such characters, and YAML takes them for a part of the name or the value.
    const edges = /(?<=^-?|:)[\p{Zs}\p{Cf}](?<! )|[\p{Zs}\p{Cf}](?<! )(?=#|$)|\p{Cc}(?<![\t\n])/u;
    const code = edges.exec(raw)?.[0].codePointAt(0)?.toString(16).toUpperCase().padStart(4, '0');
    if (code !== undefined) this.refuse(at, `has the invisible character U+${code}`);
    if (/^[“”„‘’].*[“”‘’]$/s.test(raw)) this.refuse(at, `has the quote ${raw[0]} in place of "`);
    const lines = raw.split(/\n\s*/);
    if (lines.length > 1 && lines.every((line) => /^(?:[-–—•]|[\w.-]+:)/.test(line)))
      this.refuse(at, `begins one text of several lines. A field needs ": ", and a list item "- ". ${quoteIt}`);
  }

  #scalar({ range: [at, end], source, type, value }: Scalar.Parsed): Part {
    if (type === 'PLAIN') this.#checkPlain(this.#source.slice(at, end), at);
    if (typeof value !== 'number') return scalar(value);
    if (/^0[xo]/.test(source)) return scalar(JSON.rawJSON(`${BigInt(source)}`));
    const [, minus = '', whole, fraction, exponent = ''] = /^(?:\+|(-))?(\d*)(?:\.(\d*))?(e.+)?$/i.exec(source) ?? [];
    if (whole === undefined) this.refuse(at, `has a number that JSON cannot express. ${quoteIt}`);
    // Depending on the version, YAML reads 0755 as 755 or 493, and its author may mean a postal code.
    if (/^0\d/.test(whole))
      this.refuse(at, `has a number with a leading zero. Remove it, or write 0o for octal. ${quoteIt}`);
    return scalar(JSON.rawJSON(`${minus}${whole || 0}${fraction ? `.${fraction}` : ''}${exponent}`));
  }

  #list({ items }: YAMLSeq.Parsed, level: number): Part {
    const list = { value: [] as unknown[], length: 1, depth: 1 };
    for (const item of items) {
      const part = this.convert(item, level + 1);
      list.value.push(part.value);
      this.#count(list, part, item.range[0]);
    }
    return list;
  }

  #map({ items }: YAMLMap.Parsed, level: number): Part {
    const map = { value: Object.create(null) as Record<string, unknown>, length: 1, depth: 1 };
    const names = new Set<string>();
    for (const { key, value } of items) {
      const { range, source: name, type } = key as Scalar.Parsed;
      const { length } = this.convert(key, level);
      if (names.has(name)) this.refuse(range[0], `has the field ${JSON.stringify(name)} a second time`);
      if (value === null && name.includes(':')) this.refuse(range[0], 'needs a space after its colon');
      names.add(name);
      // Merge keys are from YAML 1.1, but nearly every file with anchors has them.
      const isMerge = name === '<<' && type === 'PLAIN';
      const part = this.convert(value, isMerge ? level - 1 : level + 1);
      this.#count(map, { length: length + 1 + part.length, depth: part.depth - (isMerge ? 1 : 0) }, range[0]);
      if (isMerge) this.#merge(map.value, part.value, range[0]);
      else map.value[name] = part.value;
    }
    return map;
  }

  /** The map's own fields win, and then those of earlier sources. */
  #merge(map: Record<string, unknown>, sources: unknown, at: number): void {
    for (const source of Array.isArray(sources) ? sources : [sources]) {
      const isMap = typeof source === 'object' && source !== null && !Array.isArray(source) && !JSON.isRawJSON(source);
      if (!isMap) this.refuse(at, 'must have a map or a list of maps after <<');
      for (const [name, value] of Object.entries(source as object)) if (!(name in map)) map[name] = value;
    }
  }

  #count(total: Record<'length' | 'depth', number>, { depth, length }: Omit<Part, 'value'>, at: number): void {
    total.length += length + 1;
    total.depth = Math.max(total.depth, depth + 1);
    if (total.length > limits.maxValueBytes)
      this.refuse(at, `expands the document past the limit of ${limits.maxValueBytes} bytes`, 'limit');
  }
}

function scalar(value: unknown): Part {
  return { value, length: Buffer.byteLength(JSON.stringify(value)), depth: 0 };
}
