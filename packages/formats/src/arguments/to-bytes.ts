import { isBytes } from '../bytes.ts';
import { ConclaveError } from '../errors.ts';
import { sizeLimits } from '../size-limits.ts';
import { checkSize, invalidArgument, textOrBytes } from './rules.ts';

const encoder: TextEncoder = new TextEncoder();
/** `TextEncoder` replaces a lone surrogate with U+FFFD, which would make different strings the same key. */
const loneSurrogate = /\p{Surrogate}/u;

/**
 * Encodes a string as UTF-8, or copies bytes so that the caller may reuse its buffer. Throws INVALID_ARGUMENT, naming
 * the argument `name`, for other types and for malformed Unicode, and TOO_LARGE for more than `max` bytes.
 */
export function toBytes(
  value: string | Uint8Array,
  name: string,
  min = 0,
  max: number = sizeLimits.maxValueBytes,
): Uint8Array {
  if (typeof value !== 'string' && !isBytes(value))
    throw invalidArgument(name, textOrBytes.expected, value, conversionAdvice(value, name));
  // A string has at least as many bytes as characters, so this refuses a huge one without encoding it.
  if (value.length > max) checkSize(name, value, min, max);
  const bytes = copyBytes(value, name);
  checkSize(name, bytes, min, max);
  return bytes;
}

function copyBytes(value: string | Uint8Array, name: string): Uint8Array {
  if (typeof value === 'string') {
    const bytes = encodeShortAscii(value) ?? encoder.encode(value);
    // Skip the surrogate check for ASCII, which has one byte per character and covers most keys.
    if (bytes.length > value.length && loneSurrogate.test(value)) {
      throw invalidArgument(name, 'well-formed Unicode', value);
    }
    return bytes;
  }
  try {
    // Not `slice`, which returns a view of a Node.js Buffer.
    return new Uint8Array(value);
  } catch {
    throw new ConclaveError('INVALID_ARGUMENT', `${name} must not have a detached buffer`);
  }
}

/** V8 allocates typed arrays of up to this size on its own heap, which is much faster than `TextEncoder`. */
const maxShortBytes = 64;

/** Returns `null` if the text is long or not ASCII. */
function encodeShortAscii(text: string): Uint8Array | null {
  if (text.length > maxShortBytes) return null;
  const bytes = new Uint8Array(text.length);
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit >= 0x80) return null;
    bytes[i] = unit;
  }
  return bytes;
}

function conversionAdvice(value: unknown, name: string): string | undefined {
  if (typeof value === 'number' || typeof value === 'boolean') return 'Convert it with String()';
  const isJson = Array.isArray(value) || Object.prototype.toString.call(value) === '[object Object]';
  return isJson && name.endsWith('value') ? 'Convert it with JSON.stringify()' : undefined;
}

/** Converts the value of a key. */
export function toValue(value: string | Uint8Array, name = 'value'): Uint8Array {
  return toBytes(value, name);
}

/** Like `toValue`, but may return the application's own array. Encode it before returning to the application. */
export function borrowValue(value: string | Uint8Array): Uint8Array {
  // An empty array may have a detached buffer, which `toValue` rejects.
  const isValid = value instanceof Uint8Array && value.length > 0 && value.length <= sizeLimits.maxValueBytes;
  return isValid ? value : toValue(value);
}
