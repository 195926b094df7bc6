// The Election service. The leader is the holder of a lock, and its key has a value.
import { decodeEvents, type KeyValue as Entry, type KeyRange, type Revision, rangeQuery } from '@conclave/protocol';
import type { Call, Responses, StreamHandler, UnaryHandler } from '../call.ts';
import { codes, StatusError } from '../status.ts';
import { oneKey, toKeyValue } from './keys.ts';
import { fromEtcdLease } from './lease-id.ts';
import { acquire, findHolder, isCreatedAt, type LockRequest, leave, queueOf, waitingBytes } from './lock-queue.ts';

interface LeaderKey extends LockRequest {
  readonly key: Uint8Array;
  /** The key's create revision. */
  readonly rev: Revision;
}

interface LeaderRequest {
  readonly name: Uint8Array;
}

interface ResignRequest {
  readonly leader?: LeaderKey | null;
}

/** The leader's key as of a revision. */
interface Leadership {
  readonly entry: Entry | null;
  readonly revision: Revision;
}

const notLeader = new StatusError(codes.unknown, 'election: not leader');
const noLeader = new StatusError(codes.unknown, 'election: no leader');
const missingLeader = new StatusError(codes.unknown, '"leader" field must be provided');

export const campaign: UnaryHandler<LockRequest & { value: Uint8Array }, object> = async (call, request) => {
  const { createRevision, key, lease, revision } = await acquire(call, request, request.value);
  return { header: call.header(revision), leader: { name: request.name, key, rev: createRevision, lease } };
};

export const proclaim: UnaryHandler<ResignRequest & { value: Uint8Array }, object> = async (call, request) => {
  if (!request.leader) throw missingLeader;
  const { key, rev } = request.leader;
  const lease = fromEtcdLease(call.cluster, request.leader.lease);
  if (lease === null || rev < 1) throw notLeader;
  const then = [{ type: 'put', key, value: request.value, lease, returnPrevious: false }] as const;
  const { revision, succeeded } = await call.mutate({ type: 'txn', compares: [isCreatedAt(key, rev)], then, else: [] });
  if (!succeeded) throw notLeader;
  return { header: call.header(revision) };
};

export const resign: UnaryHandler<ResignRequest, object> = async (call, request) => {
  if (!request.leader) throw missingLeader;
  const { key, rev } = request.leader;
  return { header: call.header(await leave(call, key, [isCreatedAt(key, Math.max(rev, 0))])) };
};

export const leader: UnaryHandler<LeaderRequest, object> = async (call, { name }) => {
  const { entry, revision } = await readLeader(call, queueOf(name));
  if (entry === null) throw noLeader;
  return { header: call.header(revision), kv: toKeyValue(call, entry) };
};

export const observe: StreamHandler<LeaderRequest, object> = (call, responses) => ({
  // The promise holds back further requests, of which there should be none.
  receive: ({ name }) => follow(call, name, responses).catch((error: unknown) => responses.end(error)),
  end: () => {},
});

/** Sends each value of each leader. Like etcd, it may skip a leader whose term ends before it has been read. */
async function follow(call: Call, name: Uint8Array, responses: Responses<object>): Promise<never> {
  call.keep(waitingBytes(name));
  const queue = queueOf(name);
  // Only this function sees a value, so that a waiting call keeps none.
  const send = async ({ entry, revision }: Leadership): Promise<{ watched: KeyRange; revision: Revision }> => {
    if (entry === null) return { watched: queue, revision };
    const response = { header: call.header(revision), kv: toKeyValue(call, entry) };
    await new Promise<void>((written) => responses.send(response, written));
    return { watched: oneKey(Uint8Array.from(entry.key)), revision };
  };
  const readChange = async (change: Uint8Array | null): Promise<Leadership> => {
    const event = change && decodeEvents(change).events[0];
    return event?.type === 'put' ? { entry: event.entry, revision: event.entry.modRevision } : readLeader(call, queue);
  };
  let sent = await readLeader(call, queue).then(send);
  for (;;) sent = await call.nextChange([sent.watched], sent.revision).then(readChange).then(send);
}

async function readLeader(call: Call, queue: KeyRange): Promise<Leadership> {
  const { holder, revision } = await findHolder(call, queue);
  if (holder === null) return { entry: null, revision };
  const { entries } = await call.query(rangeQuery(oneKey(holder.key), { revision }), { consistency: 'local' });
  return { entry: entries[0]!, revision };
}
