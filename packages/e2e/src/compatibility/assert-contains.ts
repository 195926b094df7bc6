import assert from 'node:assert/strict';

/** Like `deepEqual`, except that objects in `actual` may have more fields, as a minor version allows. */
export function assertContains(actual: unknown, expected: unknown, label: string): void {
  assert.deepEqual({ [label]: withoutNewFields(actual, expected) }, { [label]: expected });
}

function withoutNewFields(actual: unknown, model: unknown): unknown {
  if (actual instanceof Uint8Array) return new Uint8Array(actual);
  if (Array.isArray(actual)) return actual.map((item, i) => withoutNewFields(item, (model as unknown[] | null)?.[i]));
  if (!isObject(actual) || !isObject(model)) return actual;
  return Object.fromEntries(Object.keys(model).map((name) => [name, withoutNewFields(actual[name], model[name])]));
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}
