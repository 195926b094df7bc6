// Compares a directory with the cluster, and reviews the changes as a member would. Only `apply` loads this file,
// because the validator takes long to load.

import { unwrap } from '@conclave/client/internal';
import type { Difference, Policy, StoredDocument } from '@conclave/config';
import { checkLoadable, differences, isOpen, keyOf, readAllStored, requiresRelease } from '@conclave/config/internal';
import { parsePolicy } from '@conclave/config-server';
import { validate } from '@conclave/config-server/validate';
import { messageOf, stringifyJson, suggestName } from '@conclave/formats';
import { limits } from '@conclave/protocol';
import type { Connection } from '../../client.ts';
import { NegativeResult } from '../../exit.ts';
import { printError, warnOnce } from '../../output.ts';
import { type Folder, fileOf, findFile, namesToApply } from './directory.ts';
import { exactValue, readDocumentFile, withPolicyDefaults } from './document-files.ts';
import { checkPolicyNames, warnOfUncheckedNames } from './policy-names.ts';
import { findReversal, hasValue } from './reversals.ts';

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
  /** Why the change cannot be applied yet, although the files are valid. */
  readonly obstacle: string | null;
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
export async function makePlan(
  connection: Connection,
  directory: string,
  { dryRun, reapply }: Readonly<Record<'dryRun' | 'reapply', boolean>>,
): Promise<Plan> {
  const { call, client } = connection;
  const names = await namesToApply(directory);
  const wanted: Wanted[] = [];
  const problems = new Map<string, string>();
  const all = [...new Set([...names.documents, ...names.policies])];
  const keys = all.map((name) => keyOf(client, name));
  for (const [index, stored] of (await readAllStored(unwrap(client).root, keys, call)).entries()) {
    const name = all[index]!;
    // A link to nowhere is listed but not found, and reading it says so.
    const pathIn = (folder: Folder): string | null =>
      names[folder].has(name) ? (findFile(directory, folder, name) ?? fileOf(directory, folder, name)) : null;
    try {
      const [path, policyPath] = [pathIn('documents'), pathIn('policies')];
      const text = path === null ? null : withStoredFormat((await readDocumentFile(path)).text, stored);
      const policy = policyPath === null ? null : await readPolicy(stored.key, policyPath);
      if (policyPath !== null && (text ?? stored.text) === null) checkUnusedPolicy(policyPath, name, stored, names);
      wanted.push({ name, stored, policy, text });
    } catch (error) {
      problems.set(name, messageOf(error));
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
      if (dryRun && document.policy !== null) await warnOfUncheckedNames(connection, document.stored, document.policy);
      if (!dryRun && change.obstacle !== null) throw new Error(change.obstacle);
      if (change.policy !== null || change.value !== null) changes.push(change);
    } catch (error) {
      problems.set(document.name, messageOf(error));
    }
  }
  const lines = all.filter((name) => problems.has(name)).map((name) => `${name}: ${problems.get(name)}`);
  const managed = changes.filter((change) => isFinal(change) && (change.policy ?? change.stored.policy) !== null);
  const advice = 'One transaction writes them, so change the files in several steps';
  if (managed.length > limits.maxManagedDocuments)
    lines.push(
      `${managed.length} managed documents change at once, the limit is ${limits.maxManagedDocuments}. ${advice}`,
    );
  const bytes = changes.filter(isFinal).reduce((sum, { value }) => sum + Buffer.byteLength(value?.text ?? ''), 0);
  if (bytes > limits.maxOperationBytes)
    lines.push(`${bytes} bytes of values change at once, the limit is ${limits.maxOperationBytes}. ${advice}`);
  for (const line of lines) printError(line);
  if (lines.length > 0) throw new NegativeResult(`${directory} cannot be applied, so nothing changed`);
  return { changes, names };
}

/** Checks a policy as a member does, and orders its settings. */
async function readPolicy(key: string, path: string): Promise<Policy> {
  const value = exactValue(path, await readDocumentFile(path));
  return parsePolicy(key, Buffer.from(stringifyJson(withPolicyDefaults(value))));
}

/** A policy may precede its document. But a new one with a slip in its name would leave a document unprotected. */
function checkUnusedPolicy(path: string, name: string, stored: StoredDocument, names: Plan['names']): void {
  const problem = `${path} is for the document ${name}, which is neither in documents/ nor in the cluster`;
  const unprotected = [...names.documents.difference(names.policies)];
  const twin = unprotected.find((other) => other.toLowerCase() === name.toLowerCase());
  const suggestion = twin === undefined ? suggestName(name, unprotected) : `. Did you mean ${twin}?`;
  if (suggestion !== '' && stored.policy === null) throw new Error(problem + suggestion);
  warnOnce(problem + suggestion);
}

/** Returns the cluster's text if it has the same value as `text`, so that all later steps can compare texts. */
function withStoredFormat(text: string, { release, text: stable }: StoredDocument): string {
  const known = [isOpen(release) ? (release?.text ?? null) : null, stable];
  if (known.includes(text)) return text;
  return known.find((other) => hasValue(other, text)) ?? text;
}

/** Returns whether the value is part of the final transaction. */
function isFinal({ value }: Change): boolean {
  return value?.action === 'write' || value?.action === 'propose';
}

async function planDocument(wanted: Wanted): Promise<Change> {
  const { name, stored } = wanted;
  const [policy, text] = [wanted.policy ?? stored.policy, wanted.text ?? stored.text];
  const policyText = stringifyJson(policy);
  const policyDifferences = policy ? differences(stored.policy && stringifyJson(stored.policy), policyText) : [];
  const changesPolicy = policyDifferences.length > 0;
  const changesValue = text !== null && text !== stored.text;
  const bytes = Buffer.byteLength(text ?? '');
  if (bytes > limits.maxValueBytes) throw new Error(`it has ${bytes} bytes, the limit is ${limits.maxValueBytes}`);
  const hasRelease = isOpen(stored.release);
  const isProposed = hasRelease && stored.release?.text === text;
  const obstacle = hasRelease && (changesPolicy || (changesValue && !isProposed)) ? describeRelease(stored) : null;
  const wasGuarded = requiresRelease(stored.policy);
  if (text === null && requiresRelease(policy) && !wasGuarded)
    throw new Error('its policy requires releases, so it needs a document');
  if (changesValue && stored.text === null && requiresRelease(policy) && wasGuarded)
    throw new Error(
      'it was deleted, and its policy requires releases: remove the file, or use `config rollback` first',
    );
  const problem = policy !== null && (changesPolicy || changesValue) ? await findProblem(policy, text, stored) : null;
  if (problem !== null) throw new Error(problem);
  if (policy === null && changesValue) checkLoadable(stored.key, text);
  const change = {
    name,
    stored,
    obstacle,
    policy: changesPolicy ? { text: policyText, differences: policyDifferences } : null,
  };
  if (hasRelease && !isProposed && !changesValue && wanted.text !== null)
    return { ...change, value: { action: 'keep', text: wanted.text, differences: [] } };
  if (!changesValue) return { ...change, value: null };
  const action = isProposed ? 'follow' : await chooseAction(stored, changesPolicy ? policy : null);
  return { ...change, value: { action, text, differences: differences(stored.text, text) } };
}

function describeRelease({ release }: StoredDocument): string {
  if (release?.emergency === 'rollback') return 'a rollback is under way: wait for its end';
  return 'another release is open: wait for its end, or roll it back';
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
  const { recipients, schema = null } = parsePolicy(stored.key, Buffer.from(stringifyJson(policy)));
  const [value = null, previous = null] = [text, stored.text].map((one) => (one === null ? null : Buffer.from(one)));
  const problem = await validate({ schema, value, key: stored.key, recipients, previous });
  return problem && `the ${problem.in} ${problem.message}`;
}
