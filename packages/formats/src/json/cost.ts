// What a document costs an application depends on its shape more than on its length. A schema copies every object, and
// reports every missing field. Members share this check, so that they refuse such a value for a managed document.

import { isBytes } from '../bytes.ts';
import { ConclaveError } from '../errors.ts';
import { sizeLimits } from '../size-limits.ts';

const maxDepth = sizeLimits.maxJsonDepth;
const maxValues = 250_000;
const maxContainers = 50_000;
/** A copy of `{"1000":0}` takes 12 KB, because V8 reserves room for all lower numbers. It stops that at this number. */
const maxDenseNumber = 5_000;
/** About 48 MB for each copy of the document. */
const maxNumberSum = 4_000_000;

/** Returns why parsed JSON is too costly for an application, or `null`. The text completes a sentence about it. */
export function findShapeProblem(document: unknown): string | null {
  let [values, containers, numberSum] = [0, 0, 0];
  const visit = (value: unknown, depth: number): string | null => {
    if (++values > maxValues) return `has more than ${maxValues} values`;
    if (typeof value !== 'object' || value === null) return null;
    if (depth > maxDepth) return `has more than ${maxDepth} levels of nesting`;
    if (++containers > maxContainers) return `has more than ${maxContainers} objects and arrays`;
    const numbers = Array.isArray(value) ? [] : Object.keys(value).map(Number);
    numberSum += numbers.reduce((max, number) => (number > max && number < maxDenseNumber ? number : max), 0);
    if (numberSum > maxNumberSum) return `has numbers as field names that add up to more than ${maxNumberSum}`;
    return Object.values(value).reduce((found: string | null, child) => found ?? visit(child, depth + 1), null);
  };
  return visit(document, 1);
}

/**
 * Throws if a value is certain to be too large or too deep as JSON. Call it before `JSON.stringify`, which would copy
 * all of the value, or overflow the stack. The count is a lower bound, so check the size of the text too.
 */
export function checkJsonSize(name: string, value: unknown, maxBytes: number): void {
  let bytes = 0;
  const count = (more: number): void => {
    bytes += more;
    if (bytes <= maxBytes) return;
    const message = `${name} must have at most ${maxBytes} bytes as JSON`;
    throw new ConclaveError('TOO_LARGE', message, { details: { limit: maxBytes } });
  };
  const visit = (part: unknown, depth: number): void => {
    if (typeof part === 'string' || isBytes(part)) count(part.length);
    else if (typeof part !== 'object' || part === null || 'toJSON' in part) return;
    else if (depth > maxDepth)
      throw new ConclaveError('INVALID_ARGUMENT', `${name} is circular, or has more than ${maxDepth} levels`);
    else if (Array.isArray(part)) {
      count(part.length);
      for (const item of part) visit(item, depth + 1);
    } else {
      for (const [field, item] of Object.entries(part)) {
        if (item !== undefined && typeof item !== 'function') count(field.length + 1);
        visit(item, depth + 1);
      }
    }
  };
  visit(value, 1);
}
