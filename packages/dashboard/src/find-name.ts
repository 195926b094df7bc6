// Enter in a search box opens the exact name if that exists, and otherwise the only match.

export interface NameSearch<T> {
  /** Returns the item with exactly the typed name, if there is one. */
  readonly findExact: () => Promise<T | undefined>;
  readonly listAll: () => AsyncIterable<T> | Iterable<T>;
  readonly isMatch: (item: T) => boolean;
}

/** Returns the item to open, or else two of those among which the user must choose, or none. */
export async function findName<T>({ findExact, isMatch, listAll }: NameSearch<T>): Promise<readonly T[]> {
  const exact = await findExact();
  if (exact !== undefined) return [exact];
  const matches: T[] = [];
  for await (const item of listAll()) if (isMatch(item) && matches.push(item) === 2) break;
  return matches;
}
