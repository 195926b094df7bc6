import { readFileSync } from 'node:fs';
import {
  type CompareFailed,
  ConclaveError,
  type DeleteDone,
  type Entry,
  type ListOptions,
  type Selector,
} from '@conclave/client';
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
import { namespace } from '../namespace.ts';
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
    const content = value === '-' ? new Uint8Array(readFileSync(0)) : value;
    const result = await withClient(flags, async (connection) => {
      const options = { ...connection.write, ...given({ ifRevision: flags.ifRevision }) };
      const name = parseKey(flags, key);
      await checkNamespace(flags, connection);
      return connection.client.put(name, content, options);
    });
    if (!result.ok) throw notWritten(key, result);
    if (flags.json) printJson({ revision: result.revision });
  },
});

export function notWritten(key: string, { current }: CompareFailed): NegativeResult {
  const cause = current === null ? 'it does not exist' : `it was last modified at revision ${current.modRevision}`;
  return new NegativeResult(`${key} was not written: ${cause}`);
}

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
    const entry = await withClient(flags, async ({ call, client }) =>
      client.get(parseKey(flags, key), { ...call, ...options }),
    );
    if (entry === null) throw new NegativeResult(`key ${key} not found`);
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
    const selector = prefix === undefined ? ({ all: true } as const) : { prefix: parseKey(flags, prefix) };
    await withClient(flags, async (connection) => {
      const { call, client } = connection;
      const options: ListOptions = { ...call, keysOnly, consistency: flags.consistency, ...given({ limit }) };
      const { entries, more, revision } =
        (prefix ?? flags.namespace) === undefined
          ? await listVisible(connection, options)
          : await client.list(selector, options);
      // The check needs a quorum, which a local read must not.
      if (entries.length === 0 && flags.consistency !== 'local') await checkSelection(flags, connection, { prefix });
      if (flags.json) {
        const listed = entries.map((entry) => (keysOnly ? jsonKey(entry.keyBytes) : jsonEntry(entry)));
        return printJson({ revision, entries: listed, more });
      }
      for (const entry of entries)
        printCells([formatKey(entry.keyBytes), ...(keysOnly ? [] : [formatValue(entry.value)])]);
      if (more) printError('output truncated: more keys match');
    });
  },
});

interface Listing {
  readonly entries: readonly Entry[];
  readonly more: boolean;
  readonly revision: number;
}

/** Lists the keys of every namespace that the caller may read, at one revision. */
async function listVisible(connection: Connection, options: ListOptions): Promise<Listing> {
  const { limit = Infinity } = options;
  let listing: Listing = { entries: [], more: false, revision: 0 };
  for (const { namespace: prefix } of await listScopes({}, connection, 'keys read')) {
    const at = listing.revision === 0 ? {} : { revision: listing.revision };
    const room = limit - listing.entries.length;
    // Once the listing is full, one key shows whether there are more.
    const rest: ListOptions = room === 0 ? { limit: 1, keysOnly: true } : room < limit ? { limit: room } : {};
    const selector = prefix === '' ? ({ all: true } as const) : { prefix };
    const page = await connection.client.list(selector, { ...options, ...at, ...rest });
    const entries = [...listing.entries, ...page.entries];
    listing = {
      entries: entries.slice(0, limit),
      more: page.more || entries.length > limit,
      revision: page.revision,
      ...at,
    };
    if (listing.more) break;
  }
  return listing;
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
