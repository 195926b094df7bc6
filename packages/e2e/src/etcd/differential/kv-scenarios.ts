// Scripted scenarios of the KV service: what clients do, and what random requests are too small to reach.
import { atomically, everything, fill, get, grant, put, remove, times, txn } from './requests.ts';
import type { Message } from './server.ts';
import type { Step } from './steps.ts';

const all = (options: Message = {}): Step => ['range', { ...everything, ...options }];
const compact = (revision: number): Step => ['compact', { revision }];
const modIs = (key: string, mod_revision: number): Message => ({ key, target: 'Mod', mod_revision });
const isNew = (key: string): Message => ({ key, target: 'Create', create_revision: 0 });
const large = (letter: string): string => letter.repeat(800_000);
const firstWaiter = get('lock/', { range_end: 'lock0', sort_target: 'Create', sort_order: 'Ascend', limit: 1 });

function nested(levels: number): Step {
  if (levels === 0) return put('deep');
  return levels % 3 === 0 ? txn([modIs('a', 9)], [], [nested(levels - 1)]) : txn([isNew('a')], [nested(levels - 1)]);
}

export const kvScenarios: Readonly<Record<string, readonly Step[]>> = {
  'the writes of Kubernetes': [
    txn([modIs('pod', 0)], [put('pod', 'created')]),
    txn([modIs('pod', 3)], [put('pod', 'updated')], [get('pod')]),
    txn([modIs('pod', 3)], [put('pod', 'stale')], [get('pod')]),
    txn([modIs('pod', 4)], [remove('pod')], [get('pod')]),
    all({ revision: 4 }),
  ],
  "Go's mutex": [
    grant,
    ...['lock/2', 'lock/1', 'lock/2'].map((key) =>
      txn([isNew(key)], [put(key, '', { lease: 1 }), firstWaiter], [get(key), firstWaiter]),
    ),
    get('lock/', {
      range_end: 'lock0',
      sort_target: 'Create',
      sort_order: 'Descend',
      limit: 1,
      max_create_revision: 3,
    }),
  ],
  'compacting twice, too far and below zero': [
    ...times(3, () => put('a')),
    ...[4, 4, 3, 0, -1, 6, 5].flatMap((revision) => [compact(revision), all({ revision: 4 })]),
  ],
  'a read of an unavailable revision prevents the writes of its transaction': [
    ...[1, 3, 2].map((revision) => atomically(put('a'), get('a', { revision }))),
    all(),
  ],
  'an unknown lease matters only in the branch that runs': [
    txn([], [get('a')], [put('a', 'v', { lease: 123_456 })]),
    txn([modIs('a', 9)], [get('a')], [put('a', 'v', { lease: 123_456 })]),
  ],
  'overlapping deletes report each key once (etcd#20020)': [
    atomically(...['a', 'b', 'b\0', 'c', 'd', 'e'].map((key) => put(key))),
    atomically(
      remove('b', { prev_kv: true }),
      remove('d', { range_end: 'e', prev_kv: true }),
      remove('b', { prev_kv: true }),
      remove('a', { range_end: '\0', prev_kv: true }),
      remove('a', { range_end: 'c' }),
    ),
  ],
  'deleting keys that start with 0x00 does nothing': [
    put('\u0001'),
    atomically(remove('\0'), remove('\0', { range_end: '\0a' }), all(), remove('\0', { range_end: 'a' })),
  ],
  'the revision advances with the first change of a transaction (etcd#14490, etcd#6146)': [
    atomically(remove('a'), get('a'), put('b'), remove('c'), get('b')),
    atomically(remove('a')),
  ],
  'a sorted read between two writes to its range sees only the first': [
    atomically(put('a', '3'), put('b', '2'), put('c', '1')),
    atomically(remove('a'), put('d', '0'), all({ sort_target: 'Value' }), put('b', '9'), remove('c'), put('e')),
  ],
  'count ignores the limit and the filters (etcd#6145, etcd#18267)': [
    ...['a', 'b', 'c', 'd'].map((key) => put(key)),
    all({ limit: 2 }),
    all({ min_mod_revision: 5, limit: 1 }),
    all({ min_mod_revision: 5, count_only: true, keys_only: true }),
  ],
  'the limit of 128 applies to each list, and nested transactions share it': [128, 129].flatMap((length) => [
    txn(
      times(length, (index) => isNew(`${index}`)),
      [],
    ),
    txn(
      [],
      times(length, (index) => put(`${index}`)),
      times(128, () => get('a')),
    ),
    txn(
      [],
      [],
      times(length, () => remove('a')),
    ),
    atomically(atomically(...times(length - 1, () => get('a')))),
  ]),
  'invalid operations': [
    ['txn', { success: [{}] }],
    txn([{ key: '' }], [put('a'), put('a')]),
    txn([], [put('a'), put('a')], [put('b', 'v', { ignore_value: true })]),
    put('a', 'v', { ignore_value: true, ignore_lease: true, lease: 1 }),
    put('a', 'v'.repeat(1_572_964)),
  ],
  'twelve levels of nesting': [nested(12), all()],
  'large values in pages and in transactions': [
    ...['a', 'b', 'c', 'd'].map((key) => put(key, large(key))),
    all(),
    all({ limit: 3, sort_order: 'Descend' }),
    all({ sort_target: 'Value', sort_order: 'Descend', keys_only: true }),
    atomically(get('a'), get('b'), get('c'), put('c'), get('d')),
    atomically(remove('a'), atomically(all()), put('d', '', { ignore_value: true }), put('e')),
  ],
  'more keys than fit in a page': [
    ...fill(101),
    all({ keys_only: true }),
    all({ limit: 10_050, sort_order: 'Descend', revision: 103 }),
    all({ sort_target: 'Value', sort_order: 'Ascend', limit: 5 }),
    txn([{ ...everything, target: 'Version', version: 1 }], [all({ count_only: true })]),
    atomically(put('k0'), all({ limit: 1_001 }), remove('k00001')),
    remove('k', { range_end: 'l' }),
  ],
};
