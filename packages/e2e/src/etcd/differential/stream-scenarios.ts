// Scripted and random scenarios of the Watch and Lease services.
import * as fc from 'fast-check';
import { kvStep, lease, message, rangeEnd, storedKey } from './kv-arbitraries.ts';
import { atomically, everything, grant, put, remove, times } from './requests.ts';
import type { Message } from './server.ts';
import type { Step } from './steps.ts';

const watch = (key: string, options: Message = {}): Step => ['watch', { key, ...options }];
const events: Step = ['watchEvents', {}];
const describeLease = (ID: number): Step => ['leaseTimeToLive', { ID, keys: true }];

export const streamScenarios: Readonly<Record<string, readonly Step[]>> = {
  'watch IDs that the client chose are skipped, and canceled ones are not reused': [
    ...[1, 0, 0, 2, 7, 0].map((watch_id) => watch('a', { watch_id })),
    ['watchCancel', { watch_id: 0 }],
    watch('a'),
    events,
  ],
  'the ranges of watches': [
    ...['a', 'b', 'c', '\0'].map((range_end) => watch('b', { range_end })),
    watch('', { range_end: '\0' }),
    watch('', { range_end: 'b' }),
    ...['a', 'b', 'c'].map((key) => put(key)),
    events,
  ],
  'the events of a transaction are in the order of its operations': [
    watch('a', { range_end: 'z', prev_kv: true }),
    atomically(put('c'), put('a'), put('d')),
    atomically(put('e'), remove('c', { range_end: 'e' }), put('b'), remove('a')),
    watch('a', { range_end: 'z', prev_kv: true, start_revision: 3 }),
    events,
  ],
  'a watch can start at the compacted revision, but not before it': [
    ...times(3, () => put('a')),
    ['compact', { revision: 4 }],
    ...[3, 4, 5, 6, 7].map((start_revision) => watch('a', { start_revision })),
    events,
  ],
  'a watch at the compacted revision asks for the previous value': [
    ...times(3, () => put('a')),
    ['compact', { revision: 4 }],
    watch('a', { start_revision: 4, prev_kv: true }),
    events,
  ],
  'a revoked lease deletes its keys in one revision': [
    grant,
    ['watch', { ...everything, prev_kv: true }],
    ...['c', 'a', 'd', 'b'].map((key) => put(key, 'v', { lease: 1 })),
    put('d'),
    describeLease(1),
    ['leaseRevoke', { ID: 1 }],
    describeLease(1),
    ['leaseKeepAlive', { ID: 1 }],
    events,
  ],
  'leases that never existed': [0, -1, 123_456].flatMap((ID): Step[] => [
    describeLease(ID),
    ['leaseKeepAlive', { ID }],
    ['leaseRevoke', { ID }],
  ]),
};

const yes = fc.constant(true);

// Watches start at odd revisions and compactions happen at even ones, because etcd 3.4 loses a delete at the compacted
// revision. Events are collected before a compaction or cancellation, which would otherwise race with their delivery.
const evenRevision = fc.nat({ max: 12 }).map((half) => 2 * half);
const watchRequest = message(
  { key: storedKey },
  {
    range_end: [2, rangeEnd],
    start_revision: [2, evenRevision.map((revision) => revision + 1)],
    prev_kv: [2, yes],
    filters: [3, fc.subarray(['Noput', 'Nodelete'])],
  },
);

/** A watch that filters out all events never shows that it has caught up, or whether its start was compacted. */
function isObservable({ filters = [], start_revision }: Message): boolean {
  return (filters as unknown[]).length < 2 || !start_revision;
}

const steps = fc.oneof(
  { weight: 24, arbitrary: kvStep.filter(([call]) => call !== 'compact').map((step) => [step]) },
  { weight: 6, arbitrary: watchRequest.filter(isObservable).map((request): Step[] => [['watch', request]]) },
  { weight: 1, arbitrary: fc.nat({ max: 3 }).map((watch_id): Step[] => [events, ['watchCancel', { watch_id }]]) },
  { weight: 1, arbitrary: evenRevision.map((revision): Step[] => [events, ['compact', { revision }]]) },
  { weight: 2, arbitrary: lease.map((ID) => [describeLease(ID)]) },
  { weight: 1, arbitrary: lease.map((ID): Step[] => [['leaseKeepAlive', { ID }]]) },
  { weight: 1, arbitrary: fc.constant<Step[]>([['leaseLeases', {}]]) },
);

export const streamScenario: fc.Arbitrary<Step[]> = fc
  .array(steps, { maxLength: 40, size: 'max' })
  .map((drawn) => [grant, grant, ...drawn.flat(), events]);
