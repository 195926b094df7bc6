// Members check only managed documents. Every write of this package passes here, whether or not there is a policy.
import { ConclaveError } from '@conclave/client';
import { findRepeatedField, findShapeProblem, parseJson } from '@conclave/formats';
import { findCopiedSecret, findSecretsProblem, secretsIn } from './secrets/secret-text.ts';

/** Throws `POLICY_VIOLATION` if no application could load `text` from the document with this whole key. */
export function checkLoadable(key: string, text: string): void {
  const json = tryParse(text);
  const shapeProblem = json === undefined ? 'is not valid JSON' : findShapeProblem(json);
  if (shapeProblem !== null) refuse(key, 'json', shapeProblem);
  const secrets = secretsIn(text);
  const copied = findCopiedSecret(key, secrets);
  if (copied !== null) refuse(key, 'secret', copied.message, copied.path);
  const tooCostly = findSecretsProblem([...secrets.values()]);
  if (tooCostly !== null) refuse(key, 'secret', tooCostly);
}

/** Also refuses a repeated field, which programs could read differently. A rollback may bring one back. */
export function checkNewValue(key: string, text: string): void {
  checkLoadable(key, text);
  const repeated = findRepeatedField(text);
  if (repeated !== null) refuse(key, 'json', `has the field ${JSON.stringify(repeated)} twice`);
}

function refuse(key: string, rule: string, message: string, path = ''): never {
  throw new ConclaveError('POLICY_VIOLATION', `the new value of ${key} ${message}`, { details: { rule, key, path } });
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
