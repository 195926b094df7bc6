import { ConclaveError } from '@conclave/client';
import { childrenOf, type JsonNode, locateJson, stepsOf } from '@conclave/config/internal';
import type { Span } from '../../design/codemirror.ts';

/**
 * Returns the place in `text` for which a member refused it, or `null` if the error names none. For a missing field,
 * that is the object that lacks it.
 */
export function locateRefusal(error: unknown, text: string, isPolicy: boolean): Span | null {
  if (!ConclaveError.is(error, 'POLICY_VIOLATION')) return null;
  const { path, rule } = error.details;
  // If a new schema rejects the stored value, the path points into the document instead of the policy.
  if (rule !== (isPolicy ? 'record' : 'schema') || typeof path !== 'string') return null;
  let node: JsonNode = locateJson(text);
  for (const name of stepsOf(path)) {
    if (node.kind === 'scalar') break;
    const child: JsonNode | undefined = childrenOf(node).get(node.kind === 'array' ? Number(name) : name);
    if (child === undefined) break;
    node = child;
  }
  return { start: node.start, end: node.end };
}
