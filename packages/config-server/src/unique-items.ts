import { isObject } from './json.ts';
import type { Subschemas } from './schema.ts';

/**
 * Spares the library from comparing all pairs of items, which takes seconds for a list of 10,000. An array of `json`
 * that is longer than every array with duplicates needs no such check.
 */
export function limitUniqueItems(subschemas: Subschemas, json: unknown): void {
  const affected = new Set(Object.values(subschemas).filter(({ uniqueItems }) => uniqueItems));
  if (affected.size === 0) return;
  let maxItems = 0;
  const canonical = (value: unknown): string => {
    if (isObject(value)) {
      const fields = Object.entries(value).map(([name, part]) => `${JSON.stringify(name)}:${canonical(part)}`);
      return `{${fields.toSorted().join()}}`;
    }
    if (!Array.isArray(value)) return JSON.stringify(value);
    const items = value.map(canonical);
    if (new Set(items).size < items.length) maxItems = Math.max(maxItems, items.length);
    return `[${items.join()}]`;
  };
  canonical(json);
  for (const schema of affected) {
    schema.uniqueItems = false;
    schema.allOf = [...(schema.allOf ?? []), { if: { maxItems }, then: { uniqueItems: true } }];
  }
}
