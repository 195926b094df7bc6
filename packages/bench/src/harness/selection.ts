import { CannotRunError } from './machine.ts';

/**
 * Returns the names that contain `only`, or one of its alternatives as in `locks|idle`.
 *
 * @throws CannotRunError if there are none.
 */
export function select(names: readonly string[], only: string): string[] {
  const selected = names.filter((name) => only.split('|').some((text) => name.includes(text)));
  if (selected.length === 0) throw new CannotRunError(`--only ${only} matches none of: ${names.join('; ')}`);
  return selected;
}
