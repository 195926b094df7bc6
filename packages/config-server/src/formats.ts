// The values of `format` that a schema can use for strings.
import { format } from '@cfworker/json-schema';

type Check = (text: string) => boolean;

const library = { ...format } as Record<'date-time' | 'email' | 'hostname' | 'ipv4' | 'time', Check>;
/** RFC 3986 allows a port of 99999, for which `new URL` throws, and forbids `?ids[]=1`, `/{id}` and `/Köln`. */
const isUrl: Check = (text) => parses(() => new URL(text)) && !/[\s\p{Cc}"<>\\]|%(?![\dA-Fa-f]{2})/u.test(text);
const isoDuration = /^P(\d+W|(?!$)(\d+Y)?(\d+M)?(\d+D)?(T(?!$)(\d+H)?(\d+M)?(\d+([.,]\d+)?S)?)?)$/;
/** For formats that only say how to show or use a string. */
const isAnyText: Check = () => true;

/** `URL.canParse` will not do: in some versions of Node.js, it refuses `https://köln.de` once it has been optimized. */
function parses(parse: () => unknown): boolean {
  try {
    parse();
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
    ipv4: (text) => library.ipv4(text) && !/\b0\d/.test(text),
    'date-time': (text) => library['date-time'](text) && !/\s/.test(text),
    email: (text) => library.email(text) && text.slice(text.lastIndexOf('@')).includes('.'),
    // It refuses `PT0.5S`, `example.com.` and `23:00:00`, which the generators of these formats mean to allow.
    duration: (text) => isoDuration.test(text),
    hostname: (text) => library.hostname(text.replace(/\.$/, '')),
    time: (text) => library.time(text) || library.time(`${text}Z`),
    base64: (text) => text.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(text),
    base64url: (text) => /^[\w-]*={0,2}$/.test(text) && text.replace(/=+$/, '').length % 4 !== 1,
    'json-string': (text) => parses(() => JSON.parse(text)),
    binary: isAnyText,
    password: isAnyText,
    path: isAnyText,
  } satisfies Record<string, Check>),
);
