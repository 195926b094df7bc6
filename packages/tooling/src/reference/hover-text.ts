import type { Declaration } from './declarations.ts';

/** Matches a property or method of an interface or class, with its doc comment if it has one. */
const member =
  /^(?<comment> {2}\/\*\*(?:(?!\*\/)[^])*\*\/\n)? {2}(?:(?:readonly|static|get) )*(?<name>\w+)(?<optional>\?)?(?<next>[:(<])/gm;

/** Matches the names of durations, sizes and counts. IDs and revisions have no range worth stating. */
const quantityName = /Ms$|^max[A-Z]|^(?:count|keep|limit|members|permits|priority)$/;
const statedRange = /(?:\d|KiB|second)[\s*]+to\b|at least \d/;

/** Lists the functions, methods and options of a declaration that lack a doc comment or do not state their default. */
export function missingHoverText({ comment, isValue, name, text }: Declaration): string[] {
  const problems = isValue && comment === '' ? [`${name}: no doc comment`] : [];
  // The comment of a union describes its alternatives. A provider inherits the comments of OpenFeature's interface.
  if (/^(?:export )?type | implements Provider /.test(text)) return problems;
  const isOptions = name.endsWith('Options') || text.startsWith('export declare function');
  for (const { groups = {} } of text.matchAll(member)) {
    const isOptional = groups['optional'] !== undefined;
    if (groups['next'] === ':' && !isOptions && !isOptional) continue;
    const path = `${name}.${groups['name']}`;
    if (groups['comment'] === undefined) problems.push(`${path}: no doc comment`);
    else if (isOptions && isOptional && groups['name'] !== 'signal' && !/default/i.test(groups['comment']))
      problems.push(`${path}: no default`);
    else if (isOptions && quantityName.test(groups['name'] ?? '') && !statedRange.test(groups['comment']))
      problems.push(`${path}: no range`);
  }
  return problems;
}
