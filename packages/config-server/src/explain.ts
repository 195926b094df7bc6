// Turns the validator's list of errors into one sentence that names a field and a constraint, but never a value.
import type { OutputUnit } from '@cfworker/json-schema';
import { pointer } from '@conclave/config/internal';
import type { Problem } from './review.ts';
import type { Subschemas } from './schema.ts';

const maxQuotedCharacters = 200;
/** The error of such a keyword only announces the errors of its subschema, which follow it. */
const applicator =
  /^(\$ref|allOf|if|items|properties|propertyNames|dependentSchemas|(pattern|prefix|additional|unevaluated)\w+s)$/;
/** Where a branch of a union says that the value has another type, or another tag in one of its fields. */
const tag = /^(\/\$ref)*\/(type|const|properties\/[^/]+(\/\$ref)*\/const)$/;

/** Names the first constraint that `json` breaks. */
export function explain(errors: readonly OutputUnit[], subschemas: Subschemas, json: unknown): Problem {
  const { instanceLocation, keyword, keywordLocation } = causeOf(errors, subschemas);
  const path = decodeURIComponent(instanceLocation.slice(1));
  const problem = { in: 'value', rule: 'schema', path, message: 'does not match its schema' } as const;
  const constraint = constraintAt(keywordLocation, subschemas);
  if (keyword === 'required') {
    const object = path.split('/').slice(1).reduce(childOf, json) as object;
    const missing = pointer(path, (constraint as string[]).find((name) => !Object.hasOwn(object, name)) as string);
    return { ...problem, path: missing, message: `lacks the required field ${missing}` };
  }
  const quoted = quote(constraint, subschemas);
  if (keyword === 'not' && quoted === '{}')
    return path === '' ? problem : { ...problem, message: `must not have the field ${path}` };
  const shown = quoted.length > maxQuotedCharacters ? `${quoted.slice(0, maxQuotedCharacters)}…` : quoted;
  return { ...problem, message: `${problem.message}${path && ` at ${path}`}: expected ${keyword} ${shown}`.trim() };
}

/** Returns the most specific error. In a union, it is from the intended branch if there is only one. */
function causeOf(errors: readonly OutputUnit[], subschemas: Subschemas): OutputUnit {
  const error = errors.find(({ keyword }) => !applicator.test(keyword)) as OutputUnit;
  if (error.keyword !== 'anyOf' && error.keyword !== 'oneOf') return error;
  const inside = errors.filter(({ instanceLocation }) =>
    `${instanceLocation}/`.startsWith(`${error.instanceLocation}/`),
  );
  const intended = (constraintAt(error.keywordLocation, subschemas) as unknown[]).flatMap((_, index) => {
    const branch = `${error.keywordLocation}/${index}`;
    const causes = inside.filter(({ keywordLocation }) => keywordLocation.startsWith(`${branch}/`));
    return causes.some(({ keywordLocation }) => tag.test(keywordLocation.slice(branch.length))) ? [] : [causes];
  });
  // `oneOf` also fails if several branches match, and those have no errors.
  return intended.length === 1 && intended[0]?.length ? causeOf(intended[0], subschemas) : error;
}

/** Shows a constraint with pointers in place of the anchors that `readSchema` has added. */
function quote(constraint: unknown, subschemas: Subschemas): string {
  const withPointers = (name: string, value: unknown): unknown => {
    if (name === '$anchor') return undefined;
    if (typeof value === 'bigint') return JSON.rawJSON(`${value}`);
    const target = name === '$ref' && typeof value === 'string' ? subschemas[value] : undefined;
    return target === undefined ? value : Object.keys(subschemas).find((path) => subschemas[path] === target);
  };
  return JSON.stringify(constraint, withPointers) ?? '';
}

function constraintAt(location: string, subschemas: Subschemas): unknown {
  const follow = (parent: unknown, segment: string): unknown => {
    const child = childOf(parent, decodeURIComponent(segment));
    return segment === '$ref' && typeof child === 'string' ? subschemas[child] : child;
  };
  return location.split('/').slice(1).reduce(follow, subschemas['']);
}

function childOf(parent: unknown, segment: string): unknown {
  return (parent as Record<string, unknown> | undefined)?.[segment.replaceAll('~1', '/').replaceAll('~0', '~')];
}
