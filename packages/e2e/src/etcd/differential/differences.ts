// The differences that the differential test allows. Each one quotes its entry in docs/etcd.md, and has an example.
//
// Debian and conda-forge ship etcd 3.4, but the reference is 3.6. The scenarios avoid the one case in which Conclave
// follows 3.6 instead: an invalid sort option is an error in 3.6, and can crash 3.4.
import { atomically, everything, fill, get, put, remove, times, txn } from './requests.ts';
import type { Message } from './server.ts';
import { messagesIn, type Outcome, type Step } from './steps.ts';

export interface Difference {
  /** A passage of docs/etcd.md. */
  readonly entry: string;
  /** A scenario that ends with this difference. */
  readonly example: readonly Step[];
  /** Returns whether this difference accounts for two unequal outcomes. */
  readonly explains: (step: Step, etcd: Outcome, conclave: Outcome) => boolean;
}

const failedWith = ({ error = '' }: Outcome, text: RegExp): boolean => text.test(error);
const has = ([, request]: Step, matches: (message: Message) => boolean): boolean => messagesIn(request).some(matches);
const count = (message: Message, field: string): number => messagesIn(message).filter((item) => item[field]).length;

/** Removes the entries of all reads from an outcome. */
const withoutEntries = (outcome: Outcome): string =>
  JSON.stringify(outcome, (field, value: unknown) => (field === 'kvs' ? (value as unknown[]).length : value));

const stateErrors = /lease not found|key not found|required revision/;

export const differences: readonly Difference[] = [
  {
    entry: 'Keys have at most 4,096 bytes',
    example: [put('k'.repeat(4_097))],
    explains: (step, _, conclave) =>
      failedWith(conclave, /request is too large/) && has(step, ({ key = '' }) => (key as string).length > 4_096),
  },
  {
    entry: 'cannot start with 0x00',
    example: [put('\0a')],
    explains: ([call, request], etcd, conclave) =>
      (failedWith(conclave, /begin with 0x00/) || failedWith(etcd, /duplicate key/)) &&
      messagesIn(call === 'put' ? { request_put: request } : request).some(({ request_put }) =>
        (request_put as { key: string } | undefined)?.key.startsWith('\0'),
      ),
  },
  {
    entry: '`prev_kv` returns at most 1,000 entries',
    example: [...fill(11), ['deleteRange', { ...everything, prev_kv: true }]],
    explains: (_, etcd, conclave) => failedWith(conclave, /request is too large/) && count(etcd, 'key') > 1_000,
  },
  {
    entry: 'A transaction with nested ones has at most 512 compares and operations',
    example: [atomically(...times(64, () => atomically(...times(8, () => get('a')))))],
    explains: ([, request], _, conclave) =>
      failedWith(conclave, /too many operations/) && count(request, 'key') + count(request, 'request_txn') > 512,
  },
  {
    entry: 'If it writes, its compares cover at most 1,000 keys',
    example: [...fill(11), txn([{ ...everything, target: 'Version', result: 'Greater' }], [put('a')])],
    explains: (step, etcd, conclave) =>
      failedWith(conclave, /too many operations/) &&
      count(etcd, 'response_put') + count(etcd, 'response_delete_range') > 0 &&
      has(step, (message) => 'target' in message && Boolean(message['range_end'])),
  },
  {
    entry: 'etcd overlooks that if the delete has no upper bound',
    example: [atomically(remove('a', { range_end: '\0' }), put('b'))],
    explains: (step, _, conclave) =>
      failedWith(conclave, /duplicate key/) &&
      has(step, ({ request_delete_range }) => (request_delete_range as Message | undefined)?.['range_end'] === '\0'),
  },
  {
    entry: 'or is nested and follows a nested put',
    example: [atomically(atomically(put('a')), atomically(remove('a')))],
    explains: (step, _, conclave) =>
      failedWith(conclave, /duplicate key/) &&
      has(step, ({ failure = [], success = [] }) =>
        ([success, failure] as Message[][]).some((branch) => {
          const nested = branch.filter(({ request_txn }) => request_txn);
          const firstPut = nested.findIndex((item) => count(item, 'request_put') > 0);
          return firstPut >= 0 && nested.slice(firstPut + 1).some((item) => count(item, 'request_delete_range') > 0);
        }),
      ),
  },
  {
    entry: 'A read with a `sort_target` but no `sort_order` sorts the whole range',
    example: [put('c'), put('b'), put('a'), get('a', { range_end: 'z', sort_target: 'Create', limit: 1 })],
    explains: (step, etcd, conclave) =>
      withoutEntries(etcd) === withoutEntries(conclave) &&
      has(step, ({ limit = 0, sort_order = 'None', sort_target = 'Key' }) => {
        return sort_target !== 'Key' && sort_order === 'None' && (limit as number) > 0;
      }),
  },
  {
    entry: 'An empty `range_end` always selects one key',
    example: [put('b'), get('a', { range_end: '' })],
    explains: (step) => has(step, ({ range_end }) => range_end === ''),
  },
  {
    entry: 'A negative revision always means the latest one',
    example: [atomically(get('a', { revision: -1 }))],
    explains: (step, etcd) =>
      step[0] === 'txn' && failedWith(etcd, /compacted/) && has(step, ({ revision }) => (revision as number) < 0),
  },
  {
    entry: 'A compare with an unknown `target` or `result` is an error',
    example: [txn([{ key: 'a', result: 9 }], [])],
    explains: (step, _, conclave) => failedWith(conclave, /unknown compare/) && has(step, ({ result }) => result === 9),
  },
  {
    entry: 'If several writes or reads of a request would fail',
    example: [atomically(get('a', { revision: 99 }), put('a', 'v', { lease: 7 }))],
    explains: ([call], etcd, conclave) =>
      (call === 'txn' || call === 'put') && failedWith(etcd, stateErrors) && failedWith(conclave, stateErrors),
  },
  {
    entry: 'Clients cannot choose lease IDs',
    example: [['leaseGrant', { TTL: 3_600, ID: 77 }]],
    explains: ([call, { ID }], _, conclave) => call === 'leaseGrant' && Boolean(ID) && failedWith(conclave, /ID must/),
  },
];
