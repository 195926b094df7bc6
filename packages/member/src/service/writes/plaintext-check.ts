// Keeps plaintext secrets out of the log. The review of a write comes too late for that, because it follows a commit.
// This check reads the policies of this member, which may lag. The review therefore repeats it.
import {
  type ClientOperation,
  configKeys,
  fieldOf,
  findPlaintext,
  hasSecrets,
  limits,
  type Plaintext,
  ProtocolError,
  parseUnambiguous,
  printable,
  type Txn,
} from '@conclave/protocol';
import { fromLatin1, mayBeManaged, type StateMachine, toLatin1 } from '@conclave/state-machine';
import { encodeUtf8 } from '../../peers/wire.ts';

type Keys = Pick<StateMachine, 'storedValue'>;

/** The largest release writes a document and a record for each key. */
const maxValues = 2 * limits.maxManagedDocuments;
/** No valid policy or release has more items and fields. */
const maxRecordItems = 10_000;
/** The review refuses a larger policy, so this check ignores it. */
const maxPolicyBytes = 65_536;

/** The values of one document that would enter the log, and its policy. */
interface Carried {
  /** The document's key, with one character per byte. */
  readonly key: string;
  readonly values: { readonly value: Uint8Array; readonly isRelease: boolean }[];
  readonly storedPolicy: Uint8Array | null;
  /** The policy that the same branch writes, if any. */
  readonly newPolicy: Uint8Array | null;
}

/** Throws POLICY_VIOLATION if the operation carries a document with plaintext in a secret field. */
export function refusePlaintext(keys: Keys, operation: ClientOperation): void {
  if (operation.type !== 'txn' && (operation.type !== 'put' || !mayBeManaged(operation.key))) return;
  // The log holds a whole transaction, including its conditions and the branch that does not run.
  const branches = operation.type === 'put' ? [[operation]] : [operation.then, operation.else, comparedBy(operation)];
  const carried = branches.flatMap((branch) => carriedBy(keys, branch));
  const count = carried.reduce((sum, { values }) => sum + values.length, 0);
  if (count > maxValues) {
    const message = `the command has ${count} values of managed documents; the limit is ${maxValues}`;
    throw new ProtocolError('TOO_LARGE', message, 'not-applied', { limit: maxValues });
  }
  for (const item of carried) {
    const found = plaintextIn(item);
    if (found === null) continue;
    const key = printable(fromLatin1(item.key));
    const advice = 'Nothing was stored. Set secrets with `conclave config secret`';
    const details = { rule: 'plaintext', key, path: found.path };
    throw new ProtocolError(
      'POLICY_VIOLATION',
      `the value of ${key} ${found.message}. ${advice}`,
      'not-applied',
      details,
    );
  }
}

/** Describes the operands of value conditions as puts. */
function comparedBy({ compares }: Txn): Txn['then'] {
  return compares.flatMap((compare) =>
    compare.target === 'value'
      ? ({ type: 'put', key: compare.key, value: compare.operand, lease: null, returnPrevious: false } as const)
      : [],
  );
}

function carriedBy(keys: Keys, branch: Txn['then']): Carried[] {
  const puts = branch.flatMap((step) =>
    step.type === 'put' && mayBeManaged(step.key) ? { name: toLatin1(step.key), value: step.value } : [],
  );
  const written = new Map(puts.flatMap(({ name, value }) => (value.length > maxPolicyBytes ? [] : [[name, value]])));
  const documents = new Map<string, Carried['values']>();
  for (const { name, value } of puts) {
    const isRelease = name.startsWith(configKeys.release);
    const key = isRelease ? name.slice(configKeys.release.length) : name;
    documents.set(key, [...(documents.get(key) ?? []), { value, isRelease }]);
  }
  return [...documents].flatMap(([key, values]) => {
    const storedPolicy = keys.storedValue(fromLatin1(configKeys.policy + key));
    const newPolicy = written.get(configKeys.policy + key) ?? null;
    return (storedPolicy ?? newPolicy) === null ? [] : { key, values, storedPolicy, newPolicy };
  });
}

function plaintextIn({ newPolicy, storedPolicy, values }: Carried): Plaintext | null {
  const parse = (record: Uint8Array | null): unknown => (record ? parseUnambiguous(record, maxRecordItems) : undefined);
  const schema = fieldOf(parse(newPolicy) ?? parse(storedPolicy), 'schema');
  if (!hasSecrets(schema)) return null;
  for (const { isRelease, value } of values) {
    const text = isRelease ? fieldOf(parse(value), 'text') : '';
    if (typeof text !== 'string')
      return { path: '', message: 'cannot be checked for plaintext secrets, because its release is malformed' };
    const found = findPlaintext(schema, isRelease ? encodeUtf8(text) : value);
    if (found !== null) return found;
  }
  return null;
}
