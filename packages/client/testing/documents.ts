import type { StandardSchema } from '@conclave/formats';
import type { ConfigCache } from '../src/config/cache.ts';

export interface Limits {
  readonly perSecond: number;
}

/** Returns a schema for documents with one numeric field. */
export function numberSchema<Field extends string>(field: Field): StandardSchema<{ readonly [F in Field]: number }> {
  return {
    '~standard': {
      version: 1,
      vendor: 'test',
      validate: (value) => {
        const fieldValue = typeof value === 'object' && value !== null ? Reflect.get(value, field) : undefined;
        if (typeof fieldValue !== 'number') return { issues: [{ message: 'a number is expected', path: [field] }] };
        return { value: { [field]: fieldValue } as unknown as { readonly [F in Field]: number } };
      },
    },
  };
}

export const limitsSchema: StandardSchema<Limits> = numberSchema('perSecond');

/** An asynchronous schema that takes several event loop turns. */
export const slowLimitsSchema: StandardSchema<Limits> = {
  '~standard': {
    ...limitsSchema['~standard'],
    validate: async (value) => {
      for (let turn = 0; turn < 3; turn++) await new Promise((resolve) => setImmediate(resolve));
      return limitsSchema['~standard'].validate(value);
    },
  },
};

/** An in-memory cache. Set `broken` to make every call throw. */
export class MemoryCache implements ConfigCache {
  text: string | null = null;
  broken: Error | null = null;
  saves = 0;

  async load(): Promise<string | null> {
    if (this.broken !== null) throw this.broken;
    return Promise.resolve(this.text);
  }

  async save(text: string): Promise<void> {
    if (this.broken !== null) throw this.broken;
    await Promise.resolve();
    this.saves++;
    this.text = text;
  }
}
