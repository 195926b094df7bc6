// The ways to get the arguments of a call wrong.

export interface Variation {
  /** The position of the changed part, such as `1.if.0.key`. */
  readonly path: string;
  readonly replacement: unknown;
  readonly values: readonly unknown[];
}

const wrongValues: readonly unknown[] = [
  undefined,
  null,
  true,
  -1,
  0,
  1.5,
  2,
  Number.MAX_SAFE_INTEGER,
  '',
  '\ud800',
  'x'.repeat(300),
  'x'.repeat(5_000),
  'x'.repeat(2_200_000),
  {},
  [],
  [undefined],
  () => {},
];

/** Yields the arguments with one part replaced, for every part at every depth, and for each of the `options`. */
export function* vary(values: readonly unknown[], options: readonly string[]): Generator<Variation> {
  const last = values.at(-1);
  const absent = isPlain(last) ? options.filter((name) => !(name in last)) : [];
  const paths = [...findPaths(values), ...absent.map((name) => [`${values.length - 1}`, name])];
  for (const path of paths) {
    const part = path.reduce((owner: unknown, step) => (owner as Record<string, unknown>)[step], values);
    const lists = Array.isArray(part) ? [2, 100, 30_000].map((length) => Array.from({ length }, () => part[0])) : [];
    for (const replacement of [...wrongValues, ...lists, ...(Array.isArray(part) ? [Array(1)] : [])])
      yield { path: path.join('.'), replacement, values: replace(values, path, replacement) as unknown[] };
  }
}

function findPaths(value: unknown): string[][] {
  // The parts of a schema are not the caller's.
  if (!Array.isArray(value) && (!isPlain(value) || '~standard' in value)) return [];
  return Object.entries(value).flatMap(([step, part]) => [[step], ...findPaths(part).map((path) => [step, ...path])]);
}

function replace(value: unknown, [step, ...rest]: readonly string[], replacement: unknown): unknown {
  if (step === undefined) return replacement;
  const part = replace((value as Record<string, unknown>)[step], rest, replacement);
  return Object.assign(Array.isArray(value) ? [] : {}, value, { [step]: part });
}

function isPlain(value: unknown): value is object {
  return typeof value === 'object' && value !== null && Object.getPrototypeOf(value) === Object.prototype;
}
