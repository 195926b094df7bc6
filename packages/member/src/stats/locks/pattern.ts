const wildcard = '*';
const slash = '/'.charCodeAt(0);
const colon = ':'.charCodeAt(0);
const zero = '0'.charCodeAt(0);
const nine = '9'.charCodeAt(0);
const atSign = '@'.charCodeAt(0);
const letterV = 'v'.charCodeAt(0);
/** The `order-` of `order-42`, without which nothing of that name would remain. It is not the start of a UUID. */
const leadingWord = /^(?![a-f]{8}-)[a-z]{3,}[-_.]/;

/**
 * Returns the pattern under which a `lockKey` adds up with similar ones, or an empty string if it has none. The
 * namespace stays as it is. In the rest, `/` and `:` separate segments.
 *
 * A segment with a digit or an `@` is an ID, unless it is a version such as `v2`: `tenant:42:import` becomes
 * `tenant:*:import`. Without such a segment any word may be the ID, so `tenant:acme:import` becomes `tenant:*`.
 *
 * This runs for every request, so it takes a single pass. The pattern is never longer than the key.
 */
export function patternOf(key: string, namespace: string): string {
  const nameStart = 1 + namespace.length;
  let pattern = '';
  let copiedEnd = 0;
  let firstEnd = 0;
  let start = nameStart;
  let isId = false;
  for (let i = nameStart; i <= key.length; i++) {
    const code = i < key.length ? key.charCodeAt(i) : slash;
    if (code !== slash && code !== colon) {
      isId ||= (code >= zero && code <= nine) || code === atSign;
      continue;
    }
    if (isId && !(i - start === 2 && key.charCodeAt(start) === letterV)) {
      const word = start === nameStart ? (leadingWord.exec(key.slice(start, i))?.[0] ?? '') : '';
      pattern += key.slice(copiedEnd, start) + word + wildcard;
      copiedEnd = i;
    }
    if (start === nameStart) firstEnd = i;
    start = i + 1;
    isId = false;
  }
  if (pattern !== '') return pattern + key.slice(copiedEnd);
  return firstEnd < key.length - 1 ? key.slice(0, firstEnd + 1) + wildcard : '';
}

/** Returns the pattern of all locks in the namespace that have the kind of `key`. */
export function widestPattern(key: string, namespace: string): string {
  return key.slice(0, 1 + namespace.length) + wildcard + wildcard;
}

/** Returns the start that all names of a pattern have in common. */
export function prefixOfPattern(pattern: Uint8Array): Uint8Array {
  return pattern.subarray(0, pattern.indexOf(wildcard.charCodeAt(0)));
}
