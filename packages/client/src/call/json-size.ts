import { isBytes } from '@conclave/protocol';
import { ConclaveError } from './error.ts';

/** The limit of every document, policy and result of a job. */
const maxDepth = 100;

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
