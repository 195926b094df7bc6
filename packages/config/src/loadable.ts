// Members check only managed documents. Every write of this package passes here, whether or not there is a policy.
import { ConclaveError } from '@conclave/client';
import { findShapeProblem, parseJson } from '@conclave/client/internal';
import { findCopiedSecret, findSecretsProblem, secretsIn } from './secrets/secret-text.ts';

/** Throws `POLICY_VIOLATION` if no application could load `text` from the document with this whole key. */
export function checkLoadable(key: string, text: string): void {
  const refuse = (rule: string, message: string, path = ''): never => {
    throw new ConclaveError('POLICY_VIOLATION', `the new value of ${key} ${message}`, { details: { rule, key, path } });
  };
  const json = tryParse(text);
  const shapeProblem = json === undefined ? 'is not valid JSON' : findShapeProblem(json);
  if (shapeProblem !== null) refuse('json', shapeProblem);
  const secrets = secretsIn(text);
  const copied = findCopiedSecret(key, secrets);
  if (copied !== null) refuse('secret', copied.message, copied.path);
  const tooCostly = findSecretsProblem([...secrets.values()]);
  if (tooCostly !== null) refuse('secret', tooCostly);
}

export function isJson(text: string | null): boolean {
  return text !== null && tryParse(text) !== undefined;
}

/** Drops the parser's message, which quotes the text. */
function tryParse(text: string): unknown {
  try {
    return parseJson(text);
  } catch {
    return undefined;
  }
}
