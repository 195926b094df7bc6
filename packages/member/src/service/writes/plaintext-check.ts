// Keeps plaintext secrets out of the log. The review of a write comes too late for that, because it follows a commit.
// This check reads the policies of this member, which may lag. The review therefore repeats it.

import {
  configKeys,
  fieldOf,
  findPlaintext,
  fromLatin1,
  marksOf,
  type Plaintext,
  parseUnambiguous,
  toLatin1,
} from '@conclave/formats';
import { type ClientOperation, limits, ProtocolError, printable, type Txn } from '@conclave/protocol';
import { mayBeManaged, type StateMachine } from '@conclave/state-machine';
import { encodeUtf8 } from '../../peers/wire.ts';

type Keys = Pick<StateMachine, 'storedValue'>;

/** The largest release writes a document and a record for each key. */
const maxValues = 2 * limits.maxManagedDocuments;
/** Bounds the policies that one command makes a member parse in one turn. */
const maxParsedBytes = 524_288;
/** No valid policy or release has more items and fields. */
const maxRecordItems = 10_000;
/** The review refuses a larger policy, so this check ignores it. */
const maxPolicyBytes = 65_536;

/** The values of one document that would enter the log, and its policy. */
interface Carried {
  /** The document's key, with one character per byte. */
  readonly key: string;
  readonly values: { readonly value: Uint8Array; readonly isRelease: boolean }[];
  /** The policy that the same branch writes, and then the stored one. The first that is valid applies. */
  readonly policies: readonly Uint8Array[];
}

/** Throws POLICY_VIOLATION if the operation carries a document with plaintext in a secret field. */
export function refusePlaintext(keys: Keys, operation: ClientOperation): void {
  if (operation.type !== 'txn' && (operation.type !== 'put' || !mayBeManaged(operation.key))) return;
  // The log holds a whole transaction, including its conditions and the branch that does not run.
  const branches = operation.type === 'put' ? [[operation]] : [operation.then, operation.else, comparedBy(operation)];
  const carried: Carried[] = [];
  let valueCount = 0;
  for (const item of carriedBy(keys, branches)) {
    // Each item has read a policy, so the limit must not wait for the last one.
    valueCount += item.values.length;
    assertAtMost(valueCount, maxValues, 'or more values of managed documents');
    carried.push(item);
  }
  // Skips the parse for most policies. One with secret fields contains `writeOnly`, unless a Unicode escape hides it.
  const marked = carried.filter(({ policies }) => policies.some((policy) => /writeOnly|\\u/.test(toLatin1(policy))));
  const policyBytes = marked.flatMap(({ policies }) => policies).reduce((sum, { length }) => sum + length, 0);
  assertAtMost(policyBytes, maxParsedBytes, 'bytes of policies with secret fields');
  for (const item of marked) {
    const found = plaintextIn(item);
    if (found === null) continue;
    const key = printable(fromLatin1(item.key));
    const advice = 'Nothing was stored. Set secrets with `conclave config secret`';
    const message = `the value of ${key} ${found.message}. ${advice}`;
    throw new ProtocolError('POLICY_VIOLATION', message, 'not-applied', { rule: 'plaintext', key, path: found.path });
  }
}

function assertAtMost(count: number, limit: number, unit: string): void {
  if (count <= limit) return;
  const message = `the command has ${count} ${unit}; the limit is ${limit}`;
  throw new ProtocolError('TOO_LARGE', message, 'not-applied', { limit });
}

/** Describes the operands of value conditions as puts. */
function comparedBy({ compares }: Txn): Txn['then'] {
  return compares.flatMap((compare) =>
    compare.target === 'value'
      ? ({ type: 'put', key: compare.key, value: compare.operand, lease: null, returnPrevious: false } as const)
      : [],
  );
}

function* carriedBy(keys: Keys, branches: readonly Txn['then'][]): Generator<Carried, void> {
  for (const branch of branches) yield* carriedByBranch(keys, branch);
}

function* carriedByBranch(keys: Keys, branch: Txn['then']): Generator<Carried, void> {
  const puts = branch.flatMap((step) =>
    step.type === 'put' && mayBeManaged(step.key) ? { name: toLatin1(step.key), value: step.value } : [],
  );
  const written = new Map(puts.flatMap(({ name, value }) => (value.length > maxPolicyBytes ? [] : [[name, value]])));
  const documents = new Map<string, Carried['values']>();
  for (const { name, value } of puts) {
    const isRelease = name.startsWith(configKeys.release);
    const key = isRelease ? name.slice(configKeys.release.length) : name;
    documents.getOrInsert(key, []).push({ value, isRelease });
  }
  for (const [key, values] of documents) {
    const name = configKeys.policy + key;
    const policies = [written.get(name), keys.storedValue(fromLatin1(name))].flatMap((policy) => policy ?? []);
    if (policies.length > 0) yield { key, values, policies };
  }
}

function plaintextIn({ policies, values }: Carried): Plaintext | null {
  const parse = (record: Uint8Array): unknown => parseUnambiguous(record, maxRecordItems);
  const marks = marksOf(fieldOf(policies.map(parse).find(Boolean), 'schema'));
  if (marks === null) return null;
  for (const { isRelease, value } of values) {
    const text = isRelease ? fieldOf(parse(value), 'text') : '';
    if (typeof text !== 'string')
      return { path: '', message: 'cannot be checked for plaintext secrets, because its release is malformed' };
    const found = findPlaintext(marks, isRelease ? encodeUtf8(text) : value);
    if (found !== null) return found;
  }
  return null;
}
