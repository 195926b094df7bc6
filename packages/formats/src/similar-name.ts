/** Shorter names are often similar by coincidence. */
const minSuggestedCharacters = 4;

/** Returns whether two names differ only in two adjacent characters, which may be wrong, swapped, missing or extra. */
export function isSimilar(a: string, b: string): boolean {
  return differingParts(a, b).every(({ length }) => length <= 2);
}

/** Two wrong characters are more often another name, as in `limits-eu` and `limits-us`. */
function isOneSlipApart(a: string, b: string): boolean {
  const [x, y] = differingParts(a, b);
  return Math.max(x.length, y.length) <= 1 || (x.length === 2 && y === x.charAt(1) + x.charAt(0));
}

/** Returns both names without their common start and end. */
function differingParts(a: string, b: string): [string, string] {
  const short = Math.min(a.length, b.length);
  let [start, end] = [0, 0];
  while (start < short && a[start] === b[start]) start++;
  while (end < short - start && a.at(-1 - end) === b.at(-1 - end)) end++;
  return [a.slice(start, a.length - end), b.slice(start, b.length - end)];
}

/**
 * Returns `. Did you mean X?` to end a message about an unknown name, or nothing if no known name is similar. Numbered
 * names such as `web-1` and `web-2` differ on purpose.
 */
export function suggestName(name: string, known: Iterable<string>): string {
  const withoutDigits = (text: string): string => text.replaceAll(/\d+/g, '');
  const folded = name.toLowerCase();
  for (const candidate of known) {
    const isTypo = name.length >= minSuggestedCharacters && isOneSlipApart(folded, candidate.toLowerCase());
    if (isTypo && withoutDigits(name) !== withoutDigits(candidate)) return `. Did you mean ${candidate}?`;
  }
  return '';
}
