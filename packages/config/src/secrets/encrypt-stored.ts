import type { Client, Revision, WriteOptions } from '@conclave/client';
import { isEncrypted, secretPaths, stringifyJson } from '@conclave/formats';
import { type Policy, policyKey } from '../records.ts';
import { isAt, recordsUnchanged, type StoredDocument } from '../stored-document.ts';
import { encryptSecret } from './encryption.ts';
import { replaceStrings } from './secret-text.ts';

export interface EncryptionResult {
  readonly revision: Revision;
  /** The fields whose plain text stays in the history. */
  readonly exposed: readonly string[];
}

/**
 * Stores a policy, and encrypts the values that its secret fields already have. That needs no release. Returns `null`
 * if `stored` is out of date.
 */
export async function storePolicyAndEncrypt(
  root: Client,
  stored: StoredDocument,
  policyText: string,
  options: WriteOptions,
): Promise<EncryptionResult | null> {
  const { key, revisions, text } = stored;
  const { recipients = [], schema } = JSON.parse(policyText) as Policy;
  const marked = new Set(secretPaths(schema));
  const exposed: string[] = [];
  const encrypt = async (plain: string, path: string): Promise<string> => {
    if (!marked.has(path) || isEncrypted(plain)) return plain;
    if (plain !== '') exposed.push(path || '/');
    return encryptSecret({ key, path }, plain, recipients);
  };
  const value = text === null ? null : await replaceStrings(text, encrypt);
  if (value === text && policyText === stringifyJson(stored.policy)) return { revision: revisions.policy, exposed };
  const then = [{ put: policyKey(key), value: policyText }, ...(value === null ? [] : [{ put: key, value }])];
  const { ok, revision } = await root.txn(
    { if: [...recordsUnchanged(stored), isAt(key, revisions.text)], then },
    options,
  );
  return ok ? { revision, exposed } : null;
}
