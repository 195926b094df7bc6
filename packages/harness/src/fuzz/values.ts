// The values of fields, whatever their protocol. Most are plausible, so that a request passes validation and meets
// existing state. A few per request are extreme.

import { configKeys } from '@conclave/formats';
import { limits, wireLimits } from '@conclave/protocol';
import type { HistoryRandom } from '../history/testing/random.ts';

const around = (edge: bigint): bigint[] => [edge - 1n, edge, edge + 1n];

/** Not every schema states its limits, so each limit of the protocol is tried on every field. */
const limitValues = [...new Set(Object.values({ ...limits, ...wireLimits }))];
const powersOfTwo = [0n, 7n, 8n, 16n, 31n, 32n, 53n, 63n, 64n].map((exponent) => 2n ** exponent);
const extremeIntegers = [
  ...powersOfTwo.flatMap((power) => [...around(power), -power]),
  ...limitValues.flatMap((limit) => [...around(BigInt(limit)), BigInt(limit) / 1_000n]),
];
const maxLength = limits.maxResponseBytes + 1;
const extremeLengths = limitValues.filter((limit) => limit <= maxLength);
/** Above this many bytes or elements, a value becomes rarer in proportion to its size. */
const common = { bytes: 8_192, elements: 32 };

/** Encoders and decoders disagree about the first group. The second has delimiters and characters to escape. */
const oddCharacters = [['\0', '\ufeff', '\ud800'], Array.from('\t\n\r "%*,./=@\\\x1b\x7f\xff\u2028\u202e\uffff😀')];
const oddWords = ['', '*', '..', '__proto__', 'constructor', 'null', '-1', '%ff', 'e30.e30.', 'https://[', '\0e'];
const oddJson = ['null', 'true', '[]', '{}', '""', '-0', '0.5', '1e999', '"\\u0000"', '{"__proto__":{"a":1}}', '[[1]]'];

const documents = ['fuzz/config/a', 'fuzz/config/b'];
const plainKeys = ['fuzz/', 'fuzz/a', 'fuzz/a/1', 'fuzz/b', 'fuzz/c', 'fuzz/d', 'fuzz0'];
const managedKeys = documents.flatMap((key) => [
  key,
  configKeys.policy + key,
  configKeys.release + key,
  `${configKeys.instances}${key}@live/1`,
]);
const policies = [
  { schema: { type: 'object', properties: { a: { type: 'integer', maximum: 2 } } } },
  { approval: 'user' },
  { rollout: { steps: ['tier=canary', '100%'], bakeMs: 1, maxFailedPercent: 0 } },
];

/** Fields whose names match the same pattern refer to the same things. Any other name is a topic of its own. */
const topics = [/^(?:lease|session)s?$|^ID$/, /revision|^rev$|since/i, /^watch/];
const maxRememberedPerTopic = 4;

export class FuzzValues {
  readonly random: HistoryRandom;
  /** Describes each extreme value of the current request. */
  extremes: string[] = [];
  readonly #principal: string | null;
  /** Values from responses by topic, newest first. */
  readonly #remembered = new Map<string, (number | string)[]>();
  /** A request uses remembered values of one age, so that those from one response come together. */
  #age = 0;
  #extremeShare = 0;
  #optionalShare = 0;
  #recallsText = false;
  #requests = 0;
  #lastKey = '';
  /** Makes the keys in a long list distinct. */
  #suffix = '';

  constructor(random: HistoryRandom, principal: string | null) {
    this.random = random;
    this.#principal = principal;
  }

  beginRequest(): void {
    this.extremes = [];
    this.#age = this.random.pick([0, 0, 1, 2, 3]);
    this.#extremeShare = this.random.pick([0, 0.1, 0.2, 0.4]);
    this.#optionalShare = this.random.pick([0.1, 0.1, 0.3, 0.8]);
    this.#recallsText = this.random.chance(0.2);
    this.#requests++;
  }

  /** Remembers the numbers and short strings of a response, such as leases, revisions and secrets. */
  learn(value: unknown, name = ''): void {
    if (typeof value === 'number' ? value > 0 : typeof value === 'string' && value.length < 100) {
      const older = this.#remembered.get(topicOf(name)) ?? [];
      this.#remembered.set(topicOf(name), [value as number | string, ...older].slice(0, maxRememberedPerTopic));
    } else if (Array.isArray(value)) this.learn(value[0], name);
    else if (value instanceof Uint8Array) this.learn(Buffer.from(value.subarray(0, 100)).toString(), name);
    else if (typeof value === 'object' && value !== null) {
      for (const [field, inner] of Object.entries(value)) this.learn(inner, field);
    }
  }

  recall(name: string): number | string | undefined {
    const values = this.#remembered.get(topicOf(name));
    return values?.[this.#age] ?? values?.[0];
  }

  /** Returns a remembered string that has the given form. */
  recallMatch(pattern: RegExp): string | undefined {
    return [...this.#remembered.keys()].map((topic) => `${this.recall(topic)}`).find((text) => pattern.test(text));
  }

  /** Decides whether an optional field is present. */
  isPresent(): boolean {
    return this.random.chance(this.#optionalShare);
  }

  /** Decides whether the next value is extreme. */
  isExtreme(): boolean {
    return this.random.chance(this.#extremeShare);
  }

  /** Decides whether to break the structure of the request, and notes how. It is rarer, as parsers refuse it early. */
  breaks(description: string): boolean {
    const isBroken = this.random.chance(this.#extremeShare / 24);
    if (isBroken) this.extremes.push(description);
    return isBroken;
  }

  integer(name: string, min = 0, max: number = Number.MAX_SAFE_INTEGER): bigint {
    const { random } = this;
    const known = this.recall(name);
    if (this.isExtreme()) {
      const edges = [min, max, typeof known === 'number' ? known : 0].flatMap((edge) => around(BigInt(edge)));
      return this.#note(name, random.pick(random.pick([edges, extremeIntegers])));
    }
    const base = name === 'sequence' ? this.#requests >> 2 : 0;
    const small = name.endsWith('Ms') ? random.pick([20, 1_000, 60_000]) : base + random.integer(0, 3);
    return BigInt(Math.max(min, Math.min(typeof known === 'number' ? known : small, max)));
  }

  text(name: string, maxBytes?: number): string {
    const plausible = this.#plausibleText(name);
    return this.isExtreme() ? this.#note(name, this.#distort(plausible, maxBytes)) : plausible;
  }

  /** Returns the name of a field in the record `name`, whose fields the client chooses. */
  fieldName(name: string): string {
    return this.text(name);
  }

  bytes(name: string, min = 0, max?: number): Buffer {
    if (min === max && !this.isExtreme()) return Buffer.alloc(min, `${this.random.next()}`);
    return this.corrupt(name, Buffer.from(this.text(name, max)));
  }

  /** Returns a few elements, or an extreme number of plausible ones. */
  list<T>(name: string, element: () => T, max?: number): T[] {
    if (!this.isExtreme()) return Array.from({ length: this.random.pick([0, 1, 1, 1, 2]) }, element);
    const length = this.#note(`${name}.length`, this.#length(max, common.elements, limits.maxRaisedTxnItems + 1));
    const [share, isDistinct] = [this.#extremeShare, this.random.chance(0.7)];
    this.#extremeShare = 0;
    const elements = Array.from({ length }, (_, index) => {
      this.#suffix = isDistinct ? `${index}` : '';
      return element();
    });
    [this.#extremeShare, this.#suffix] = [share, ''];
    return elements;
  }

  /** Returns a number of levels for a recursive structure. */
  depth(name: string): number {
    return this.#note(`${name}.depth`, this.random.pick([2, 8, 20, 49, 101]));
  }

  /** Returns the text of a JSON object from its fields as text. It may lack one, repeat one or have an unknown one. */
  jsonObject(fields: readonly (readonly [name: string, json: string])[]): string {
    const texts = this.reshape(fields, (name) => [name, '1'] as const).map(
      ([name, json]) => `${JSON.stringify(name)}:${this.breaks(`${name} has another type`) ? this.#oddJson() : json}`,
    );
    return `{${texts.join()}}`;
  }

  /** Returns the fields, rarely with one left out, repeated, or added by `create`. */
  reshape<T>(fields: readonly T[], create: (name: string) => T): readonly T[] {
    if (this.breaks('an unknown field')) return [...fields, create(this.random.pick(oddWords))];
    if (fields.length === 0) return fields;
    if (this.breaks('a repeated field')) return [...fields, this.random.pick(fields)];
    return this.breaks('a missing field') ? fields.toSpliced(this.random.integer(0, fields.length - 1), 1) : fields;
  }

  /** Returns the bytes, rarely cut off or with one of them replaced. */
  corrupt(name: string, bytes: Buffer): Buffer {
    if (!this.breaks(`${name} is corrupt`)) return bytes;
    const at = this.random.integer(0, bytes.length - 1);
    const rest = this.random.chance(0.3) ? [] : [Buffer.of(this.random.integer(0, 255)), bytes.subarray(at + 1)];
    return Buffer.concat([bytes.subarray(0, at), ...rest]);
  }

  #plausibleText(name: string): string {
    const { random } = this;
    const known = this.#recallsText ? this.recall(name) : null;
    if (typeof known === 'string') return known + this.#suffix;
    if (name.endsWith('end')) return random.pick(['', '\0', ...plainKeys]);
    if (/^(?:key|prefix)$/.test(name)) {
      this.#lastKey = random.pick(random.chance(0.15) ? managedKeys : plainKeys) + this.#suffix;
      return this.#lastKey;
    }
    return name === 'value' ? this.#toJson(this.#valueOf(this.#lastKey)) : random.pick(['a', 'b', 'c']) + this.#suffix;
  }

  /** Returns a value that managed configuration could accept under the key. */
  #valueOf(key: string): unknown {
    if (key.startsWith(configKeys.policy)) return this.random.pick(policies);
    if (key.startsWith(configKeys.instances)) return { bucket: 1, labels: { tier: 'canary' } };
    if (!key.startsWith(configKeys.release)) return this.random.pick([{ a: 1 }, { a: 3 }, { flags: {} }]);
    const release = { documents: [key.slice(configKeys.release.length)], text: '{}', author: this.#principal };
    return {
      ...release,
      reason: null,
      ...this.random.pick([{ state: 'proposed' }, { state: 'rolled-back', outcome: 'a' }]),
    };
  }

  #toJson(value: unknown): string {
    if (Array.isArray(value)) return `[${value.map((element) => this.#toJson(element)).join()}]`;
    if (typeof value === 'object' && value !== null) {
      return this.jsonObject(Object.entries(value).map(([name, inner]) => [name, this.#toJson(inner)]));
    }
    if (!this.isExtreme()) return JSON.stringify(value);
    return this.#note('JSON', typeof value === 'string' ? JSON.stringify(this.#distort(value)) : this.#oddJson());
  }

  #oddJson(): string {
    const { random } = this;
    if (random.chance(0.8))
      return `${random.pick(random.pick<readonly (string | bigint)[]>([oddJson, extremeIntegers]))}`;
    const levels = this.depth('JSON') * random.pick([1, 1, 100]);
    return random.chance(0.5)
      ? '['.repeat(levels) + ']'.repeat(levels)
      : `${'{"a":'.repeat(levels)}1${'}'.repeat(levels)}`;
  }

  #distort(text: string, maxBytes?: number): string {
    const { random } = this;
    const odd = random.pick(random.pick(oddCharacters));
    const form = random.pick(['first', 'first', 'last', 'word', 'long', 'long']);
    if (form === 'first') return odd + text;
    if (form === 'last') return text + odd;
    if (form === 'word') return random.pick(oddWords);
    // Odd characters grow when they are escaped or encoded, which a limit may overlook.
    const filler = random.pick(['a', odd]);
    const room = this.#length(maxBytes, common.bytes, maxLength) - Buffer.byteLength(text);
    return text + filler.repeat(Math.max(0, room / Buffer.byteLength(filler)));
  }

  /** Returns a length at or next to a limit. */
  #length(limit: number | undefined, commonLength: number, longest: number): number {
    for (;;) {
      const edge = limit !== undefined && this.random.chance(0.7) ? limit : this.random.pick(extremeLengths);
      const length = edge + this.random.pick([-1, 0, 0, 1]);
      if (length <= longest && this.random.chance(commonLength / length)) return Math.max(0, length);
    }
  }

  #note<T>(name: string, value: T): T {
    const shown = typeof value === 'string' ? JSON.stringify(value.slice(0, 24)) : String(value);
    const length = typeof value === 'string' && value.length > 24 ? `… (${Buffer.byteLength(value)} bytes)` : '';
    const escaped = shown.replaceAll(/[^ -~]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);
    this.extremes.push(`${name} = ${escaped}${length}`);
    return value;
  }
}

/** Repeats each operation once for each of its fields, because one with more fields has more to get wrong. */
export function weighted<T>(operations: readonly T[], countFields: (operation: T) => number): T[] {
  return operations.flatMap((operation) => Array<T>(1 + countFields(operation)).fill(operation));
}

function topicOf(name: string): string {
  return topics.find((topic) => topic.test(name))?.source ?? name;
}
