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
