import { readFileSync } from 'node:fs';
import type {
  Client,
  CompareFailed,
  DeleteDone,
  Entry,
  PutDone,
  PutOptions,
  Selector,
  WriteOptions,
} from '@conclave/client';
import {
  base64Option,
  ConclaveError,
  clientOptions,
  consistencyOption,
  parseConsistency,
  parseKey,
  parseReason,
  parseTimeout,
  reasonOption,
  withClient,
} from '../client.ts';
import type { Arguments, Command, Option } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { namespaceOption } from '../namespace.ts';
import {
  formatKey,
  formatValue,
  jsonEntry,
  jsonKey,
  printCells,
  printError,
  printJson,
  printValue,
} from '../output.ts';

const maxRevision = Number.MAX_SAFE_INTEGER;

export const selectorOptions: Readonly<Record<string, Option>> = {
  prefix: { type: 'string', value: 'P', help: 'select keys that start with P' },
  all: { type: 'boolean', help: 'select every key' },
};

export const put: Command = {
  name: 'put',
  usage: 'KEY VALUE',
  summary: 'Set the value of a key.\n\nIf VALUE is -, it is read from stdin.',
  allowEmptyAt: 1,
  options: {
    'if-revision': {
      type: 'string',
      value: 'N',
      help: 'write only if the key was last modified at revision N (0: only if absent)',
    },
    ...reasonOption,
    ...base64Option,
    ...namespaceOption,
    ...clientOptions,
  },
  run: async (parsed) => {
    const [key, value] = expectArguments(parsed, 2, 'KEY VALUE');
    const content = value === '-' ? new Uint8Array(readFileSync(0)) : value;
    const options = parsePutOptions(parsed);
    const result = await withClient(parsed, (client) => client.put(parseKey(parsed, key), content, options));
    return reportPut(parsed, 'put', key, result);
  },
};

export function parsePutOptions(parsed: Arguments): PutOptions {
  const ifRevision = parsed.number('if-revision', 0, maxRevision);
  return { ...parseReason(parsed), timeoutMs: parseTimeout(parsed), ...(ifRevision !== undefined && { ifRevision }) };
}

/** Reports the result of a write and returns the exit code. */
export function reportPut(parsed: Arguments, command: string, key: string, result: PutDone | CompareFailed): number {
  if (!result.ok) {
    const reason =
      result.current === null ? 'it does not exist' : `it was last modified at revision ${result.current.modRevision}`;
    printError(`conclave ${command}: ${key} was not written: ${reason}`);
    return exitCode.negative;
  }
  if (parsed.flag('json')) printJson({ revision: result.revision });
  return exitCode.ok;
}

export const get: Command = {
  name: 'get',
  usage: 'KEY',
  summary: [
    'Print the value of a key.',
    '',
    'Exits with 1 if the key is not found. Piped output is the exact stored value. On a terminal, control characters',
    'are escaped and binary values are shown as base64.',
    'JSON: {key,keyEncoding?,value,encoding?,createRevision,modRevision,version}',
  ].join('\n'),
  options: {
    revision: { type: 'string', value: 'N', help: 'read at revision N' },
    'if-modified-since': {
      type: 'string',
      value: 'N',
      help: 'exit with 1 unless modified after revision N (JSON: {"unchanged":true})',
      conflicts: ['revision', 'consistency'],
    },
    ...consistencyOption,
    ...base64Option,
    ...namespaceOption,
    ...clientOptions,
  },
  run: async (parsed) => {
    const [key] = expectArguments(parsed, 1, 'KEY');
    const ifModifiedSince = parsed.number('if-modified-since', 0, maxRevision);
    if (ifModifiedSince !== undefined) return getIfModified(parsed, key, ifModifiedSince);
    const revision = parsed.number('revision', 1, maxRevision);
    const options = { consistency: parseConsistency(parsed), timeoutMs: parseTimeout(parsed) };
    const entry = await withClient(parsed, (client) =>
      client.get(parseKey(parsed, key), revision === undefined ? options : { ...options, revision }),
    );
    return printEntry(parsed, key, entry);
  },
};

async function getIfModified(parsed: Arguments, key: string, ifModifiedSince: number): Promise<number> {
  const options = { timeoutMs: parseTimeout(parsed), ifModifiedSince };
  const entry = await withClient(parsed, async (client) => client.get(parseKey(parsed, key), options));
  if (entry !== 'unchanged') return printEntry(parsed, key, entry);
  if (parsed.flag('json')) printJson({ unchanged: true });
  else printError(`conclave get: ${key} has not changed since revision ${ifModifiedSince}`);
  return exitCode.negative;
}

function printEntry(parsed: Arguments, key: string, entry: Entry | null): number {
  if (entry === null) {
    printError(`conclave get: key ${key} not found`);
    return exitCode.negative;
  }
  if (parsed.flag('json')) printJson(jsonEntry(entry));
  else printValue(entry.value);
  return exitCode.ok;
}

export const list: Command = {
  name: 'list',
  usage: '[PREFIX]',
  summary: 'List the keys that start with PREFIX, and their values, in key order.',
  options: {
    prefix: { type: 'string', value: 'P', help: 'list only keys that start with P' },
    limit: { type: 'string', value: 'N', help: 'maximum number of keys' },
    reverse: { type: 'boolean', help: 'list in descending order' },
    'keys-only': { type: 'boolean', help: 'omit values' },
    count: { type: 'boolean', help: 'print only the number of keys', conflicts: ['limit', 'reverse', 'keys-only'] },
    ...consistencyOption,
    ...base64Option,
    ...namespaceOption,
    ...clientOptions,
  },
  run: async (parsed) => {
    if (parsed.positionals.length + (parsed.has('prefix') ? 1 : 0) > 1) {
      throw new UsageError('expected at most one PREFIX');
    }
    const prefix = parsed.text('prefix') ?? parsed.positionals[0];
    const selector = prefix === undefined ? ({ all: true } as const) : { prefix: parseKey(parsed, prefix) };
    const limit = parsed.number('limit', 1, maxRevision);
    const json = parsed.flag('json');
    const keysOnly = parsed.flag('keys-only');
    const common = { consistency: parseConsistency(parsed), timeoutMs: parseTimeout(parsed) };
    const options = { ...common, reverse: parsed.flag('reverse'), ...(limit !== undefined && { limit }) };
    return withClient(parsed, async (client) => {
      if (parsed.flag('count')) {
        const { count, revision } = await client.list(selector, { ...common, countOnly: true });
        if (json) printJson({ revision, count });
        else console.log(count);
        return exitCode.ok;
      }
      const { entries, more, revision } = await client.list(selector, options);
      if (json) {
        printJson({
          revision,
          entries: entries.map((entry) => (keysOnly ? jsonKey(entry.keyBytes) : jsonEntry(entry))),
          more,
        });
      } else {
        for (const { keyBytes, value } of entries) {
          printCells(keysOnly ? [formatKey(keyBytes)] : [formatKey(keyBytes), formatValue(value)]);
        }
        if (more) console.error('output truncated: more keys match');
      }
      return exitCode.ok;
    });
  },
};

export const remove: Command = {
  name: 'delete',
  usage: 'KEY | --prefix P | --all',
  summary: [
    'Delete one or more keys.',
    '',
    'One atomic deletion covers up to 10,000 keys and 16 MiB of values. Use --in-batches for more.',
    'Exits with 1 if no key matches.',
  ].join('\n'),
  options: {
    ...selectorOptions,
    'in-batches': { type: 'boolean', help: 'delete in key order, in as many revisions as needed' },
    ...reasonOption,
    ...base64Option,
    ...namespaceOption,
    ...clientOptions,
  },
  run: async (parsed) => {
    const selector = parseSelector(parsed);
    const options = { ...parseReason(parsed), timeoutMs: parseTimeout(parsed) };
    const deleteKeys = parsed.flag('in-batches') ? deleteInBatches : deleteAtOnce;
    const { deleted, revision } = await withClient(parsed, async (client) => deleteKeys(client, selector, options));
    if (parsed.flag('json')) printJson({ revision, deleted });
    else console.log(`${deleted} deleted`);
    return deleted === 0 ? exitCode.negative : exitCode.ok;
  },
};

type Deletion = Pick<DeleteDone, 'deleted' | 'revision'>;

async function deleteAtOnce(client: Client, selector: Selector, options: WriteOptions): Promise<Deletion> {
  return client.delete(selector, options).catch((cause: unknown) => {
    if (!ConclaveError.is(cause, 'TOO_LARGE')) throw cause;
    throw new ConclaveError(cause.code, `${cause.message}. Nothing was deleted: pass --in-batches`, { cause });
  });
}

const maxBatchKeys = 1_000;

/** Halves a batch until its values fit into one revision. `timeoutMs` applies to each request. */
async function deleteInBatches(client: Client, selector: Selector, options: WriteOptions): Promise<Deletion> {
  const { reason: _reason, ...call } = options;
  const listKeys = async (range: Selector, limit: number, reverse = false): Promise<Uint8Array[]> =>
    (await client.list(range, { ...call, keysOnly: true, limit, reverse })).entries.map(({ keyBytes }) => keyBytes);
  // A fixed end keeps other writers from prolonging the loop.
  const [last] = await listKeys(selector, 1, true);
  if (last === undefined) return client.delete(selector, options);
  let [from = last] = await listKeys(selector, 1);
  let [batchKeys, deleted] = [maxBatchKeys, 0];
  while (Buffer.compare(from, last) < 0) {
    const to = (await listKeys({ from, to: last }, batchKeys + 1))[batchKeys] ?? last;
    try {
      deleted += (await client.delete({ from, to }, options)).deleted;
      from = to;
      batchKeys = Math.min(2 * batchKeys, maxBatchKeys);
    } catch (error) {
      if (!ConclaveError.is(error, 'TOO_LARGE') || batchKeys === 1) throw error;
      batchKeys = Math.ceil(batchKeys / 2);
    }
  }
  const rest = await client.delete(selector, options);
  return { deleted: deleted + rest.deleted, revision: rest.revision };
}

export function parseSelector(parsed: Arguments): Selector {
  const prefix = parsed.text('prefix');
  const [key, ...extra] = parsed.positionals;
  if (extra.length > 0) throw new UsageError(`unexpected argument ${JSON.stringify(extra[0])}`);
  const choices: Selector[] = [];
  if (key !== undefined) choices.push({ key: parseKey(parsed, key) });
  if (prefix !== undefined) choices.push({ prefix: parseKey(parsed, prefix) });
  if (parsed.flag('all')) choices.push({ all: true });
  const [choice] = choices;
  if (choice === undefined || choices.length > 1)
    throw new UsageError('expected exactly one of KEY, --prefix P or --all');
  return choice;
}

function expectArguments(parsed: Arguments, count: 1, usage: string): readonly [string];
function expectArguments(parsed: Arguments, count: 2, usage: string): readonly [string, string];
function expectArguments({ positionals }: Arguments, count: number, usage: string): readonly string[] {
  if (positionals.length !== count) {
    throw new UsageError(`expected ${usage}, got ${positionals.length} arguments`);
  }
  return positionals;
}
