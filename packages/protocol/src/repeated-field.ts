/**
 * Returns the first field name that occurs twice in one object, or `null`. `JSON.parse` silently keeps the last value
 * of such a field. The text must be valid JSON.
 */
export function findRepeatedField(json: string): string | null {
  const openObjects: Set<string>[] = [];
  let [start, end, hasEscape] = [0, 0, false];
  for (let i = 0; i < json.length; i++) {
    const character = json[i];
    if (character === '"') {
      hasEscape = false;
      for (start = i++; i < json.length && json[i] !== '"'; i++) {
        if (json[i] !== '\\') continue;
        hasEscape = true;
        i++;
      }
      end = i;
    } else if (character === ':') {
      // The last string was a field name.
      const name = hasEscape ? (JSON.parse(json.slice(start, end + 1)) as string) : json.slice(start + 1, end);
      const names = openObjects.at(-1);
      if (names?.has(name) === true) return name;
      names?.add(name);
    } else if (character === '{') openObjects.push(new Set());
    else if (character === '}') openObjects.pop();
  }
  return null;
}
