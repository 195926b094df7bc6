import {
  type CallOptions,
  type Client,
  ConclaveError,
  type Entry,
  type Revision,
  type TxnCompare,
} from '@conclave/client';
import { beginCall, callRules, listGroups, unwrap } from '@conclave/client/internal';
import { checkArgumentCount, documentKey, toExactText } from '@conclave/formats';
import { type Policy, policyKey, type ReleaseRecord, releaseKey } from './records.ts';

/** A document, its policy and its latest release, all at one revision. */
export interface StoredDocument {
  /** The whole key, including the namespace. */
  readonly key: string;
  /** The revision at which it was read. */
  readonly revision: Revision;
  /** The stable value, or `null` if there is none. */
  readonly text: string | null;
  readonly policy: Policy | null;
  readonly release: ReleaseRecord | null;
  /** The `modRevision` of each part, or 0 if it does not exist. */
  readonly revisions: Readonly<Record<'text' | 'policy' | 'release', Revision>>;
}

/** Options for reading at a past revision. */
export type ReadAt = CallOptions & { readonly revision?: Revision };

/**
 * Reads the document `config/NAME` in the client's namespace, with its policy and its release.
 * @throws `PERMISSION_DENIED` unless the client may read all three keys.
 */
export async function inspectConfig(client: Client, name: string, options: CallOptions = {}): Promise<StoredDocument> {
  checkArgumentCount('inspectConfig', arguments, 3);
  return readStored(unwrap(client).root, keyOf(client, name), beginCall(client, options, callRules));
}

/** Returns the whole key of the document `name` in the client's namespace. */
export function keyOf(client: Client, name: string): string {
  const key = toExactText(unwrap(client).storedKey(documentKey(name)));
  if (key !== null) return key;
  throw new ConclaveError('INVALID_ARGUMENT', `the namespace of document ${name} must be valid UTF-8`);
}

/** Reads the parts one by one, because together they may not fit into a response. */
export async function readStored(root: Client, key: string, options: ReadAt): Promise<StoredDocument> {
  const { entries, revision } = await root.list({ key: releaseKey(key) }, options);
  const [release = null] = entries;
  const get = async (part: string): Promise<Entry | null> => root.get(part, { ...options, revision });
  const [document, policy] = await Promise.all([get(key), get(policyKey(key))]);
  return toStored(key, revision, [document, policy, release]);
}

/** Like `readStored` for any number of documents, with about one request for each megabyte. */
export async function readAllStored(
  root: Client,
  keys: readonly string[],
  call: CallOptions,
): Promise<StoredDocument[]> {
  const groups = keys.map((key) => [key, policyKey(key), releaseKey(key)].map((part) => ({ select: { key: part } })));
  return (await listGroups(root, groups, call)).map(({ lists, revision }, index) => {
    const parts = lists.map(([entry = null]) => entry);
    return toStored(keys[index]!, revision, parts);
  });
}

function toStored(key: string, revision: Revision, parts: readonly (Entry | null)[]): StoredDocument {
  const [document = null, policy = null, release = null] = parts;
  return {
    key,
    revision,
    text: document?.text() ?? null,
    // Members have reviewed both records.
    policy: policy === null ? null : (policy.json() as Policy),
    release: release === null ? null : (release.json() as ReleaseRecord),
    revisions: {
      text: document?.modRevision ?? 0,
      policy: policy?.modRevision ?? 0,
      release: release?.modRevision ?? 0,
    },
  };
}

/** Reads all documents of `first`'s release at the same revision. */
export async function readReleased(
  root: Client,
  first: StoredDocument,
  options: CallOptions,
): Promise<StoredDocument[]> {
  const at = { ...options, revision: first.revision };
  const keys = first.release?.documents ?? [];
  return Promise.all(keys.map(async (key) => (key === first.key ? first : readStored(root, key, at))));
}

export function isAt(key: string, revision: Revision): TxnCompare {
  return { key, target: 'mod', op: '=', value: revision };
}

/** Returns the conditions that hold while the document's policy and release are as they were read. */
export function recordsUnchanged({ key, revisions }: StoredDocument): TxnCompare[] {
  return [isAt(policyKey(key), revisions.policy), isAt(releaseKey(key), revisions.release)];
}
