import { ProtocolError } from '@conclave/protocol';

/** The `rule` in the details of POLICY_VIOLATION. docs/reference/errors.md describes each one. */
export type Rule =
  | 'json'
  | 'schema'
  | 'plaintext'
  | 'secret'
  | 'record'
  | 'lease'
  | 'delete'
  | 'range-delete'
  | 'open-release'
  | 'release-required'
  | 'transition'
  | 'approval';

/** `key` is the document's, and `path` is a JSON Pointer into the value or record that breaks the rule. */
export function violation(rule: Rule, key: string, message: string, path = ''): ProtocolError {
  return new ProtocolError('POLICY_VIOLATION', message, 'not-applied', { rule, path, key });
}

export function openRelease(key: string): ProtocolError {
  return violation('open-release', key, `${key} has an open release: wait for its end, or roll it back`);
}
