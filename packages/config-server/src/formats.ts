// The values of `format` that a schema can use for strings.
import { Validator } from '@cfworker/json-schema';

type Check = (text: string) => boolean;

const libraryFormats = [
  'date',
  'date-time',
  'email',
  'ipv4',
  'ipv6',
  'json-pointer',
  'json-pointer-uri-fragment',
  'regex',
  'relative-json-pointer',
  'time',
  'uri-reference',
  'uri-template',
  'uuid',
] as const;
const library = Object.fromEntries(
  libraryFormats.map((format) => {
    const validator = new Validator({ format });
    return [format, (text: string): boolean => validator.is(text)];
  }),
) as Record<(typeof libraryFormats)[number], Check>;
/** RFC 3986 allows a port of 99999, for which `new URL` throws, and forbids `?ids[]=1`, `/{id}` and `/Köln`. */
const isUrl: Check = (text) => parses(() => new URL(text)) && !/[\s\p{Cc}"<>\\]|%(?![\dA-Fa-f]{2})/u.test(text);
const isoDuration = /^P(\d+W|(?!$)(\d+Y)?(\d+M)?(\d+D)?(T(?!$)(\d+H)?(\d+M)?(\d+([.,]\d+)?S)?)?)$/;
/** Follows RFC 1123. The library also applies the rules for international names, and so refuses `r3---a.com`. */
const isHostname: Check = (text) =>
  text.length <= 253 && text.split('.').every((label) => /^(?!-)[a-z\d-]{1,63}(?<!-)$/i.test(label));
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

/** The supported formats. `readSchema` must check for others, because the library lets any string match them. */
export const formats: Readonly<Record<string, Check>> = {
  ...library,
  uri: isUrl,
  url: isUrl,
  // The library allows leading zeros, a space instead of `T` and `a@b`, which many applications refuse.
  ipv4: (text) => library.ipv4(text) && !/\b0\d/.test(text),
  'date-time': (text) => library['date-time'](text) && !/\s/.test(text),
  email: (text) => library.email(text) && text.slice(text.lastIndexOf('@')).includes('.'),
  // It refuses `PT0.5S`, `example.com.` and `23:00:00`, which the generators of these formats mean to allow.
  duration: (text) => isoDuration.test(text),
  hostname: (text) => isHostname(text.replace(/\.$/, '')),
  time: (text) => library.time(text) || library.time(`${text}Z`),
  base64: (text) => text.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(text),
  base64url: (text) => /^[\w-]*={0,2}$/.test(text) && text.replace(/=+$/, '').length % 4 !== 1,
  'json-string': (text) => parses(() => JSON.parse(text)),
  binary: isAnyText,
  password: isAnyText,
  path: isAnyText,
};
