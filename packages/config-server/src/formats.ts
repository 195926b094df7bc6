// The values of `format` that a schema can use for strings.
import { isIPv4 } from 'node:net';
import { format } from '@cfworker/json-schema';

type Check = (text: string) => boolean;

const { 'date-time': isDateTime, email: isEmail, uri: isUri } = format as Record<'date-time' | 'email' | 'uri', Check>;
// RFC 3986 allows `http://` and a port of 99999, for which `new URL` throws.
const isUrl: Check = (text) => isUri(text) && URL.canParse(text);
/** For formats that only say how to show or use a string. */
const isAnyText: Check = () => true;

function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** The library reads this table, and accepts every string if a format is not in it. */
export const formats: Readonly<Record<string, Check>> = Object.freeze(
  Object.assign(format, {
    uri: isUrl,
    url: isUrl,
    // The library allows leading zeros, a space instead of `T` and `a@b`, which many applications refuse.
    ipv4: isIPv4,
    'date-time': (text) => isDateTime(text) && !/\s/.test(text),
    email: (text) => isEmail(text) && text.slice(text.lastIndexOf('@')).includes('.'),
    base64: (text) => text.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(text),
    base64url: (text) => /^[\w-]*={0,2}$/.test(text) && text.replace(/=+$/, '').length % 4 !== 1,
    'json-string': isJson,
    binary: isAnyText,
    password: isAnyText,
    path: isAnyText,
  } satisfies Record<string, Check>),
);
