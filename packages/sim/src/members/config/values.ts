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

export const flagNames = ['f', 'g'] as const;

/** Creates unique values, and remembers which applications each one harms. */
export class Values {
  readonly #random: Random;
  readonly #harmfulShare: number;
  /** `victims` has one bit for each application. */
  readonly #harms = new Map<string, { readonly harm: Harm; readonly victims: number }>();
  readonly #hasFlags: boolean;
  #count = 0;

  constructor(random: Random, harmfulShare: number, hasFlags: boolean) {
    this.#hasFlags = hasFlags;
    this.#random = random;
    this.#harmfulShare = harmfulShare;
  }

  /** Returns a harmless value that every schema accepts. */
  safe(): string {
    return JSON.stringify({ id: ++this.#count, flags: this.#flags(), size: sizes[0] });
  }

  /** Returns a value that may be harmful, too large for some schemas, or no JSON at all. */
  any(): string {
    const random = this.#random;
    const text = JSON.stringify({
      id: ++this.#count,
      flags: this.#flags(),
      size: random.chance(0.7) ? sizes[0] : random.pick(sizes),
    });
    if (random.chance(0.03)) return text.slice(0, -1);
    if (random.chance(this.#harmfulShare))
      this.#harms.set(text, { harm: random.pick(harms), victims: random.chance(0.4) ? -1 : random.uint32() });
    return text;
  }

  #flags(): object | undefined {
    if (!this.#hasFlags) return undefined;
    const flag = (): object => {
      const defaultVariant = this.#random.chance(0.8) ? 'on' : 'off';
      return { defaultVariant, state: 'ENABLED', variants: { on: true, off: false } };
    };
    return Object.fromEntries(flagNames.map((name) => [name, flag()]));
  }

  schema(random: Random): Schema {
    if (this.#hasFlags && random.chance(0.9)) return 'flagd';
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

export function switchedOff(text: string, flag: string): string {
  return text.replace(`"${flag}":{"defaultVariant":"on"`, `"${flag}":{"defaultVariant":"off"`);
}

export function isJson(text: string): boolean {
  return text.endsWith('}');
}

/** Evaluates a result of `Values.schema`. Without a schema, any JSON is valid. */
export function satisfies(text: string, schema: Schema | undefined): boolean {
  if (!isJson(text) || schema === undefined || schema === 'flagd') return isJson(text);
  const { size } = JSON.parse(text) as { readonly size: unknown };
  const { properties } = schema as { readonly properties: { readonly size: { readonly maximum: number } } };
  return typeof size === 'number' && size <= properties.size.maximum;
}
