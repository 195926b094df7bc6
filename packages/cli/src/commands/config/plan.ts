// Compares a directory with the cluster, and reviews the changes as a member would. Only `apply` loads this file,
// because the validator takes long to load.

import { limits } from '@conclave/client/internal';
import { type Difference, inspectConfig, type Policy, type StoredDocument } from '@conclave/config';
import { differences, findCopiedSecret, isOpen, requiresRelease, secretsIn } from '@conclave/config/internal';
import { parsePolicy } from '@conclave/config-server';
import { validate } from '@conclave/config-server/validate';
import type { Connection } from '../../client.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import { type JsonInput, readJson } from '../../input.ts';
import { formatError, printError } from '../../output.ts';
import { type Folder, fileOf, namesIn } from './directory.ts';
import { checkPolicyNames } from './policy-names.ts';
import { findReversal } from './reversals.ts';

/**
 * How a value gets into the cluster. `create` and `migrate` write it in one transaction with its new policy, if it has
 * one. `write` and `propose` are part of the final transaction. `follow` is for a value that is already proposed.
 * `keep` is for the stable value while a release is open. Every export has that value, so the release stays open.
 */
export type Action = 'create' | 'migrate' | 'write' | 'propose' | 'follow' | 'keep';

/** The changes that `apply` makes to one document. A part is `null` if it stays as it is. */
export interface Change {
  readonly name: string;
  readonly stored: StoredDocument;
  readonly policy: { readonly text: string; readonly differences: readonly Difference[] } | null;
  readonly value: {
    readonly action: Action;
    readonly text: string;
    readonly differences: readonly Difference[];
  } | null;
}

export interface Plan {
  readonly changes: readonly Change[];
  readonly names: Readonly<Record<Folder, ReadonlySet<string>>>;
}

/** A document, and what the directory has for it. A part without a file is `null`. */
interface Wanted {
  readonly name: string;
  readonly stored: StoredDocument;
  readonly policy: Policy | null;
  readonly text: string | null;
}

/** Prints the problems of all files, and throws if there are any. */
export async function makePlan(connection: Connection, directory: string, reapply: boolean): Promise<Plan> {
  const { call, client } = connection;
  const [documents, policies] = [await namesIn(directory, 'documents'), await namesIn(directory, 'policies')];
  if (documents === null && policies === null)
    throw new UsageError(`${directory} has no folder named documents or policies, as \`config export\` writes them`);
  const names = { documents: new Set(documents), policies: new Set(policies) };
  const wanted: Wanted[] = [];
  const problems = new Map<string, string>();
  const all = new Set([...names.documents, ...names.policies]);
  for (const name of all) {
    const stored = await inspectConfig(client, name, call);
    const read = async (folder: Folder): Promise<JsonInput | null> => {
      const path = fileOf(directory, folder, name);
      return names[folder].has(name) ? readJson(path, path) : null;
    };
    try {
      const [document, file] = [await read('documents'), await read('policies')];
      const policy = file && parsePolicy(stored.key, Buffer.from(JSON.stringify(file.value)));
      wanted.push({ name, stored, policy, text: document?.text ?? null });
    } catch (error) {
      problems.set(name, formatError(error));
    }
  }
  const texts = new Map(wanted.map(({ stored, text }) => [stored.key, text]));
  const changes: Change[] = [];
  for (const document of wanted) {
    try {
      const reversal = reapply ? null : await findReversal(connection, document.name, document.stored, texts);
      if (reversal !== null) throw new Error(`${reversal}. Update the file, or pass --reapply`);
      const change = await planDocument(document);
      if (document.policy !== null) await checkPolicyNames(connection, document.name, document.stored, document.policy);
      if (change.policy !== null || change.value !== null) changes.push(change);
    } catch (error) {
      problems.set(document.name, formatError(error));
    }
  }
  const lines = [...all].filter((name) => problems.has(name)).map((name) => `${name}: ${problems.get(name)}`);
  const managed = changes.filter((change) => isFinal(change) && (change.policy ?? change.stored.policy) !== null);
  if (managed.length > limits.maxManagedDocuments)
    lines.push(`${managed.length} managed documents change at once, the limit is ${limits.maxManagedDocuments}`);
  const bytes = changes.filter(isFinal).reduce((sum, { value }) => sum + Buffer.byteLength(value?.text ?? ''), 0);
  if (bytes > limits.maxOperationBytes)
    lines.push(`${bytes} bytes of values change at once, the limit is ${limits.maxOperationBytes}`);
  for (const line of lines) printError(line);
  if (lines.length > 0) throw new NegativeResult(`${directory} cannot be applied, so nothing changed`);
  return { changes, names };
}

/** Returns whether the value is part of the final transaction. */
function isFinal({ value }: Change): boolean {
  return value?.action === 'write' || value?.action === 'propose';
}

async function planDocument(wanted: Wanted): Promise<Change> {
  const { name, stored } = wanted;
  const [policy, text] = [wanted.policy ?? stored.policy, wanted.text ?? stored.text];
  const policyText = JSON.stringify(policy);
  const policyDifferences = policy ? differences(stored.policy && JSON.stringify(stored.policy), policyText) : [];
  const changesPolicy = policyDifferences.length > 0;
  const changesValue = text !== null && text !== stored.text;
  const bytes = Buffer.byteLength(text ?? '');
  if (bytes > limits.maxValueBytes) throw new Error(`it has ${bytes} bytes, the limit is ${limits.maxValueBytes}`);
  const hasRelease = isOpen(stored.release);
  const isProposed = hasRelease && stored.release?.text === text;
  if (hasRelease && (changesPolicy || (changesValue && !isProposed)))
    throw new Error('another release is open: wait for its end, or roll it back');
  const wasGuarded = requiresRelease(stored.policy);
  if (text === null && requiresRelease(policy) && !wasGuarded)
    throw new Error('its policy requires releases, so it needs a document');
  if (changesValue && stored.text === null && requiresRelease(policy) && wasGuarded)
    throw new Error(
      'it was deleted, and its policy requires releases: remove the file, or use `config rollback` first',
    );
  const copied = policy === null && changesValue ? findCopiedSecret(stored.key, secretsIn(text)) : null;
  if (copied !== null) throw new Error(`the value ${copied.message}`);
  const problem = policy !== null && (changesPolicy || changesValue) ? await findProblem(policy, text, stored) : null;
  if (problem !== null) throw new Error(problem);
  const change = { name, stored, policy: changesPolicy ? { text: policyText, differences: policyDifferences } : null };
  if (hasRelease && !isProposed && wanted.text !== null)
    return { ...change, value: { action: 'keep', text: wanted.text, differences: [] } };
  if (!changesValue) return { ...change, value: null };
  const action = isProposed ? 'follow' : await chooseAction(stored, changesPolicy ? policy : null);
  return { ...change, value: { action, text, differences: differences(stored.text, text) } };
}

/** `policy` is `null` if it does not change. */
async function chooseAction(stored: StoredDocument, policy: Policy | null): Promise<Action> {
  if (stored.text === null) return 'create';
  const problem = policy === null ? null : await findProblem(policy, stored.text, stored);
  if (problem === null) return requiresRelease(policy ?? stored.policy) ? 'propose' : 'write';
  // Writing the value together with the policy would skip its approval and rollout.
  if (!requiresRelease(stored.policy) || !requiresRelease(policy)) return 'migrate';
  throw new Error(
    `the new schema must also accept the current value, which stays until the release completes, but ${problem}. ` +
      'Apply a schema that accepts both values first',
  );
}

async function findProblem(policy: Policy, text: string | null, stored: StoredDocument): Promise<string | null> {
  const { recipients, schema = null } = policy;
  const [value = null, previous = null] = [text, stored.text].map((one) => (one === null ? null : Buffer.from(one)));
  const problem = await validate({ schema, value, key: stored.key, recipients, previous });
  return problem && `the ${problem.in} ${problem.message}`;
}
