// The rules for the secret fields of a value. Members have no key, so they can check only the form of a secret.
import { findCopiedSecret, findSecretsProblem, isEncryptedFor, secretsIn } from '@conclave/config/internal';
import { findPlaintext, marksOf, secretPaths } from '@conclave/protocol';
import type { Problem, Validation } from './review.ts';

/** Returns the first problem, or `null`. The value must be valid JSON. */
export function checkSecrets({ key, previous = null, recipients = [], schema, value }: Validation): Problem | null {
  const marked = new Set(secretPaths(schema));
  if (marked.size > 0 && recipients.length === 0) {
    const message = 'has secret fields, so the policy needs recipients: run `conclave config policy --recipient` first';
    return { in: 'schema', rule: 'schema', path: '', message };
  }
  if (value === null) return null;
  const plaintext = findPlaintext(marksOf(schema), value);
  if (plaintext !== null) return { in: 'value', rule: 'plaintext', ...plaintext };
  const [kept, secrets] = [secretsOf(previous), secretsOf(value)];
  for (const [path, encrypted] of secrets) {
    const problem = (message: string): Problem => ({ in: 'value', rule: 'secret', path, message });
    // Otherwise an editor could hide any value from the approver.
    if (!marked.has(path)) return problem(`has ciphertext at ${path || '(all)'}, which is not a secret field`);
    if (kept.get(path) !== encrypted && !isEncryptedFor(encrypted, recipients))
      return problem(`has a secret at ${path || '(all)'} for other recipients than those of the policy: set it again`);
  }
  const copied = key === undefined ? null : findCopiedSecret(key, secrets);
  if (copied !== null) return { in: 'value', rule: 'secret', ...copied };
  const tooCostly = findSecretsProblem([...secrets.values()]);
  return tooCostly === null ? null : { in: 'value', rule: 'secret', path: '', message: tooCostly };
}

function secretsOf(json: Uint8Array | null): ReadonlyMap<string, string> {
  return secretsIn(json === null ? '' : new TextDecoder().decode(json));
}
