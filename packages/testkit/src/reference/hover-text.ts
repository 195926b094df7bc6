import type { Declaration } from './declarations.ts';

/** Matches a property or method of an interface or class, with its doc comment if it has one. */
const member =
  /^(?<comment> {2}\/\*\*(?:(?!\*\/)[^])*\*\/\n)? {2}(?:(?:readonly|static|get) )*(?<name>\w+)(?<optional>\?)?(?<next>[:(<])/gm;

/** Lists the functions, methods and options of a declaration that lack a doc comment or do not state their default. */
export function missingHoverText({ comment, isValue, name, text }: Declaration): string[] {
  const problems = isValue && comment === '' ? [`${name}: no doc comment`] : [];
  // The comment of a union describes its alternatives.
  if (text.startsWith('export type')) return problems;
  const isOptions = name.endsWith('Options') || text.startsWith('export declare function');
  for (const { groups = {} } of text.matchAll(member)) {
    const isOptional = groups['optional'] !== undefined;
    if (groups['next'] === ':' && !isOptions && !isOptional) continue;
    const path = `${name}.${groups['name']}`;
    if (groups['comment'] === undefined) problems.push(`${path}: no doc comment`);
    else if (isOptions && isOptional && groups['name'] !== 'signal' && !/default/i.test(groups['comment']))
      problems.push(`${path}: no default`);
  }
  return problems;
}
