const [quote, backslash, comma, openArray, closeArray, openObject, closeObject] = Array.from('"\\,[]{}', (character) =>
  character.charCodeAt(0),
);

/**
 * Checks the size of UTF-8 JSON before `JSON.parse`, which cannot be interrupted, and takes far longer for brackets
 * than for a string. Returns the limit that the text exceeds, or else the end of each top-level object or array.
 */
export function scanJson(json: Uint8Array, maxItems: number, maxDepth: number): number[] | 'items' | 'depth' {
  const ends: number[] = [];
  let [depth, items, isInString] = [0, 0, false];
  for (let i = 0; i < json.length; i++) {
    const byte = json[i];
    if (byte === quote) isInString = !isInString;
    else if (isInString) i += byte === backslash ? 1 : 0;
    else if (byte === openArray || byte === openObject || byte === comma) {
      if (++items > maxItems) return 'items';
      if (byte !== comma && ++depth > maxDepth) return 'depth';
    } else if ((byte === closeArray || byte === closeObject) && --depth === 0) ends.push(i + 1);
  }
  return ends;
}
