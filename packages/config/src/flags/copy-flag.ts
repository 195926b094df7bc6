import { ConclaveError } from '@conclave/client';
import { suggestName } from '@conclave/client/internal';
import { withJson } from '../json-edit.ts';
import { textOf } from '../json-text.ts';
import { differ, evaluatorsOf, readParts } from './flag-changes.ts';

/**
 * Returns the document `target` with the exact text of one flag of `source`, and of the shared rules that it uses.
 * @throws `INVALID_ARGUMENT` if that would change another flag.
 */
export function copyFlag(source: string, target: string, name: string): string {
  const [from, to] = [readParts(source), readParts(target)];
  const flag = from.flags.get(name);
  if (flag === undefined)
    throw new ConclaveError('NOT_FOUND', `the source has no flag ${name}${suggestName(name, [...from.flags.keys()])}`);
  let text = withJson(target, ['flags', name], textOf(flag));
  for (const evaluator of evaluatorsOf(flag)) {
    const rule = from.evaluators.get(evaluator);
    if (rule === undefined || !differ(rule, to.evaluators.get(evaluator))) continue;
    const [affected] =
      [...to.flags].find(([other, node]) => other !== name && evaluatorsOf(node).includes(evaluator)) ?? [];
    if (affected !== undefined) {
      const problem = `the shared rule ${evaluator} differs, so copying ${name} would also change the flag ${affected}`;
      throw new ConclaveError('INVALID_ARGUMENT', `${problem}: make the rule the same in both documents first`);
    }
    text = withJson(text, ['$evaluators', evaluator], textOf(rule));
  }
  return text;
}
