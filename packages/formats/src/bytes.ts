/** Accepts Node.js Buffers, and Uint8Arrays from other realms such as jsdom's, where `instanceof` fails. */
export function isBytes(value: unknown): value is Uint8Array {
  return value instanceof Uint8Array || Object.prototype.toString.call(value) === '[object Uint8Array]';
}

/** Compares two keys like memcmp. A prefix sorts before the keys that extend it. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shared = Math.min(a.length, b.length);
  for (let i = 0; i < shared; i++) {
    const difference = a[i]! - b[i]!;
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

export function concatBytes(parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((size, { length }) => size + length, 0));
  let offset = 0;
  for (const part of parts) {
    whole.set(part, offset);
    offset += part.length;
  }
  return whole;
}

/** Returns one character for each byte, so that the strings compare like the bytes. */
export function toLatin1(bytes: Uint8Array): string {
  if (bytes.length > maxArguments) return toLatin1InChunks(bytes);
  // V8 passes a plain array as arguments several times faster than a typed array.
  const codes = codeArrays[bytes.length];
  if (codes === undefined) return Reflect.apply(String.fromCharCode, null, bytes) as string;
  for (let i = 0; i < bytes.length; i++) codes[i] = bytes[i]!;
  return String.fromCharCode(...codes);
}

const maxArguments = 8_192;

/** A reusable array for each common key length. */
const codeArrays = Array.from({ length: 65 }, (_, length) => [...new Uint8Array(length)]);

function toLatin1InChunks(bytes: Uint8Array): string {
  let text = '';
  for (let offset = 0; offset < bytes.length; offset += maxArguments)
    text += toLatin1(bytes.subarray(offset, offset + maxArguments));
  return text;
}

/** Returns one byte for each character. */
export function fromLatin1(text: string): Uint8Array {
  const key = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) key[i] = text.charCodeAt(i);
  return key;
}
