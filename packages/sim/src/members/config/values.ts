// The values and schemas of the workload. They are so simple that the invariants need no validator.
import type { Schema } from '@conclave/config';
import type { Random } from '@conclave/member/in-memory';

/** Only a series of exits ends a release, so they are more frequent. */
const harms = ['rejected', 'unhealthy', 'throws', 'crashes', 'hangs', 'exits', 'exits', 'exits'] as const;

/** What a value does to an application. */
export type Harm = (typeof harms)[number];

/** Each schema accepts the first size, some accept the next two, and none accepts the last. */
const sizes = [1, 20, 70, 'many'] as const;
const maxSizes = [10, 50, 100];

/** Creates unique values, and remembers which applications each one harms. */
export class Values {
  readonly #random: Random;
  readonly #harmfulShare: number;
  /** `victims` has one bit for each application. */
  readonly #harms = new Map<string, { readonly harm: Harm; readonly victims: number }>();
  #count = 0;

  constructor(random: Random, harmfulShare: number) {
    this.#random = random;
    this.#harmfulShare = harmfulShare;
  }

  /** Returns a harmless value that every schema accepts. */
  safe(): string {
    return JSON.stringify({ id: ++this.#count, size: sizes[0] });
  }

  /** Returns a value that may be harmful, too large for some schemas, or no JSON at all. */
  any(): string {
    const random = this.#random;
    const text = JSON.stringify({
      id: ++this.#count,

      size: random.chance(0.7) ? sizes[0] : random.pick(sizes),
    });
    if (random.chance(0.03)) return text.slice(0, -1);
    if (random.chance(this.#harmfulShare))
      this.#harms.set(text, { harm: random.pick(harms), victims: random.chance(0.4) ? -1 : random.uint32() });
    return text;
  }

  schema(random: Random): Schema {
    return { required: ['size'], properties: { size: { type: 'integer', maximum: random.pick(maxSizes) } } };
  }

  harmOf(text: string, application: number): Harm | null {
    const { harm = null, victims = 0 } = this.#harms.get(text) ?? {};
    return (victims & (1 << application)) === 0 ? null : harm;
  }
}

/** Removes the field that makes a value unique. No schema looks at it. */
export function withoutId(text: string): string {
  return text.replace(/"id":\d+,/, '');
}

export function isJson(text: string): boolean {
  return text.endsWith('}');
}

/** Evaluates a result of `Values.schema`. Without a schema, any JSON is valid. */
export function satisfies(text: string, schema: Schema | undefined): boolean {
  if (!isJson(text) || schema === undefined) return isJson(text);
  const { size } = JSON.parse(text) as { readonly size: unknown };
  const { properties } = schema as { readonly properties: { readonly size: { readonly maximum: number } } };
  return typeof size === 'number' && size <= properties.size.maximum;
}
