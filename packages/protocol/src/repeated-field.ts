/** Matches a brace, or a string and the colon that makes it a field name. */
const tokenPattern = /[{}]|("[^"\\]*(?:\\.[^"\\]*)*")(\s*:)?/g;

/**
 * Returns the first field name that occurs twice in one object, or `null`. `JSON.parse` silently keeps the last value
 * of such a field. The text must be valid JSON.
 */
export function findRepeatedField(json: string): string | null {
  const openObjects: Set<string>[] = [];
  for (const [token, quoted = '', colon] of json.matchAll(tokenPattern)) {
    if (token === '{') openObjects.push(new Set());
    else if (token === '}') openObjects.pop();
    else if (colon !== undefined) {
      const name = JSON.parse(quoted) as string;
      if (openObjects.at(-1)?.has(name) === true) return name;
      openObjects.at(-1)?.add(name);
    }
  }
  return null;
}
