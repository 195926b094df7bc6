import {
  type Client,
  ConclaveError,
  type DeleteDone,
  type Entry,
  type ListOptions,
  type Selector,
} from '@conclave/client';
import { readBytes } from '@conclave/files/input';
import {
  base64,
  type Connection,
  clientFlags,
  type KeyFlags,
  parseKey,
  reason,
  type WriteConnection,
  withClient,
} from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { choice, type FlagTable, given, integer, text, toggle, withDefault } from '../command-line/flag.ts';
import { exitCode, NegativeResult, UsageError } from '../exit.ts';
import { readInput, valueInput } from '../input.ts';
import { namespace } from '../namespace.ts';
import { pointToKey } from '../other-namespaces.ts';
import {
  formatKey,
  formatValue,
  jsonEntry,
  jsonKey,
  printCells,
  printError,
  printJson,
  printValue,
  report,
} from '../output.ts';
import { listScopes } from '../scopes.ts';
import { checkNamespace, checkSelection } from '../unknown-names.ts';

interface SelectorFlags extends KeyFlags {
  readonly prefix: string | undefined;
  readonly all: boolean;
}

export const selectorFlags: FlagTable<Required<SelectorFlags>> = {
  prefix: text('P', 'select keys that start with P'),
  all: toggle('select every key'),
  base64,
  namespace,
};

const keyFlags = { base64, namespace, ...clientFlags };

const consistency = withDefault(
  choice('LEVEL', 'linearizable, or local (may be stale)', ['linearizable', 'local']),
  'linearizable',
);

export const put: Command = command({
  summary: 'Set the value of a key.',
  details: ['If VALUE is -, it is read from stdin. The key becomes permanent, even if it had a session or lease.'],
  json: '{revision}',
  arguments: ['KEY', 'VALUE'],
  mayBeEmpty: 'VALUE',
  flags: {
    ifRevision: integer('N', 'write only if the key was last modified at revision N (0: only if absent)', 0),
    reason,
    ...keyFlags,
  },
  async run(flags, key, value) {
    const content = value === '-' ? await readInput('the value', readBytes(process.stdin, valueInput)) : value;
    const result = await withClient(flags, async (connection) => {
      const options = { ...connection.write, ...given({ ifRevision: flags.ifRevision }) };
      const name = parseKey(flags, key);
      await checkNamespace(flags, connection);
      return connection.client.put(name, content, options);
    });
    if (!result.ok) {
      const { current } = result;
      const cause = current === null ? 'it does not exist' : `it was last modified at revision ${current.modRevision}`;
      throw new NegativeResult(`${key} was not written: ${cause}`);
    }
    if (flags.json) printJson({ revision: result.revision });
  },
});

export const get: Command = command({
  summary: 'Print the value of a key.',
  details: [
    'Exits with 1 if the key is not found. Piped output is the exact stored value. On a terminal, control characters',
    'are escaped and binary values are shown as base64.',
  ],
  json: '{key,keyEncoding?,value,encoding?,createRevision,modRevision,version}',
  arguments: ['KEY'],
  flags: { revision: integer('N', 'read at revision N', 1), consistency, ...keyFlags },
  async run(flags, key) {
    const options = { consistency: flags.consistency, ...given({ revision: flags.revision }) };
    const entry = await withClient(flags, async (connection) => {
      const found = await connection.client.get(parseKey(flags, key), { ...connection.call, ...options });
      if (found !== null) return found;
      // The search needs a quorum, which a local read must not.
      const advice = flags.base64 || flags.consistency === 'local' ? '' : await pointToKey(flags, connection, key);
      throw new NegativeResult(`key ${key} not found${advice}`);
    });
    if (flags.json) printJson(jsonEntry(entry));
    else printValue(entry.value);
  },
});

export const list: Command = command({
  summary: 'List the keys that start with PREFIX, and their values, in key order.',
  arguments: ['[PREFIX]'],
  flags: {
    limit: integer('N', 'maximum number of keys', 1),
    keysOnly: toggle('omit values'),
    consistency,
    ...keyFlags,
  },
  async run(flags, prefix) {
    const { keysOnly, limit } = flags;
    const chosen = prefix === undefined ? ({ all: true } as const) : { prefix: parseKey(flags, prefix) };
    const entries: object[] = [];
    // Waiting for a slow reader could outlast the history of the revision, so the output is queued instead.
    const print = (entry: Entry): void => {
      if (flags.json) entries.push(keysOnly ? jsonKey(entry.keyBytes) : jsonEntry(entry));
      else printCells([formatKey(entry.keyBytes), ...(keysOnly ? [] : [formatValue(entry.value)])]);
    };
    await withClient(flags, async (connection) => {
      const { call, client } = connection;
      const options: ListOptions = { ...call, keysOnly, consistency: flags.consistency, ...given({ limit }) };
      const selectors = (prefix ?? flags.namespace) === undefined ? await selectVisible(connection) : [chosen];
      const { listed, more, revision } = await forEachEntry(client, selectors, options, print);
      // The check needs a quorum, which a local read must not.
      if (listed === 0 && flags.consistency !== 'local') await checkSelection(flags, connection, { prefix });
      if (flags.json) printJson({ revision, entries, more });
      else if (more) printError('output truncated: more keys match');
    });
  },
});

/** Selects the keys of every namespace that the caller may read. */
async function selectVisible(connection: Connection): Promise<Selector[]> {
  const scopes = await listScopes({}, connection, 'keys read');
  return scopes.map(({ namespace: prefix }) => (prefix === '' ? { all: true } : { prefix }));
}

/** Visits the entries of all selectors at one revision, and each page before it fetches the next. */
async function forEachEntry(
  client: Client,
  selectors: readonly Selector[],
  options: ListOptions,
  visit: (entry: Entry) => void,
): Promise<{ readonly listed: number; readonly more: boolean; readonly revision: number | undefined }> {
  const { limit = Infinity } = options;
  let listed = 0;
  let revision: number | undefined;
  for (const selector of selectors) {
    const room = limit - listed;
    const rest: ListOptions = room === 0 ? { countOnly: true } : room < limit ? { limit: room } : {};
    const listing = client.list(selector, { ...options, ...given({ revision }), ...rest });
    for await (const entry of listing) visit(entry);
    // A listing that has been iterated resolves to its first page.
    const page = await listing;
    revision = page.revision;
    if (page.count > room) return { listed: limit, more: true, revision };
    listed += page.count;
  }
  return { listed, more: false, revision };
}

export const remove: Command = command({
  summary: 'Delete one or more keys.',
  details: [
    'One atomic deletion covers up to 100,000 keys by default. Use --in-batches for more.',
    'Exits with 1 if no key matches.',
  ],
  json: '{revision,deleted}',
  arguments: ['[KEY]'],
  usage: 'KEY | --prefix P | --all',
  flags: {
    inBatches: toggle('delete in key order, in as many revisions as needed'),
    reason,
    ...selectorFlags,
    ...clientFlags,
  },
  async run(flags, key) {
    const selector = parseSelector(flags, key);
    const deleteKeys = flags.inBatches ? deleteInBatches : deleteAtOnce;
    const { deleted, revision } = await withClient(flags, async (connection) => deleteKeys(connection, selector));
    report(flags, { revision, deleted }, `${deleted} deleted`);
    return deleted === 0 ? exitCode.negative : exitCode.ok;
  },
});

type Deletion = Pick<DeleteDone, 'deleted' | 'revision'>;

async function deleteAtOnce({ client, write }: WriteConnection, selector: Selector): Promise<Deletion> {
  return client.delete(selector, write).catch((cause: unknown) => {
    if (!ConclaveError.is(cause, 'TOO_LARGE')) throw cause;
    throw new ConclaveError(cause.code, `${cause.message}. Nothing was deleted: pass --in-batches`, { cause });
  });
}

/** A batch fits the lowest quota that an admin can set. */
const batchKeys = 1_000;

/** `timeoutMs` applies to each request. */
async function deleteInBatches({ call, client, write }: WriteConnection, selector: Selector): Promise<Deletion> {
  const listKeys = async (range: Selector, limit: number, reverse = false): Promise<Uint8Array[]> =>
    (await client.list(range, { ...call, keysOnly: true, limit, reverse })).entries.map(({ keyBytes }) => keyBytes);
  // A fixed end keeps other writers from prolonging the loop.
  const [last] = await listKeys(selector, 1, true);
  if (last === undefined) return client.delete(selector, write);
  let [from = last] = await listKeys(selector, 1);
  let deleted = 0;
  while (Buffer.compare(from, last) < 0) {
    const to = (await listKeys({ from, to: last }, batchKeys + 1))[batchKeys] ?? last;
    deleted += (await client.delete({ from, to }, write)).deleted;
    from = to;
  }
  const rest = await client.delete(selector, write);
  return { deleted: deleted + rest.deleted, revision: rest.revision };
}

export function parseSelector(flags: SelectorFlags, key: string | undefined): Selector {
  const { all, prefix } = flags;
  if ([key !== undefined, prefix !== undefined, all].filter(Boolean).length !== 1)
    throw new UsageError('expected exactly one of KEY, --prefix P or --all');
  if (key !== undefined) return { key: parseKey(flags, key) };
  return prefix === undefined ? { all: true } : { prefix: parseKey(flags, prefix) };
}
