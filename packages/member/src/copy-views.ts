/**
 * Deep-copies plain data, giving each byte array its own buffer.
 *
 * Decoded byte arrays are views, and even a tiny one keeps its whole frame in memory. Long-lived data must be copied.
 */
export function copyViews<Value>(value: Value): Value {
  return copyOf(value) as Value;
}

function copyOf(value: unknown): unknown {
  if (value instanceof Uint8Array) return value.length === value.buffer.byteLength ? value : new Uint8Array(value);
  if (Array.isArray(value)) return value.map(copyOf);
  if (typeof value !== 'object' || value === null) return value;
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, copyOf(field)]));
}
