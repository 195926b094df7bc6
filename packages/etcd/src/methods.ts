// The calls that the adapter serves. Every other call returns `UNIMPLEMENTED`.
import type { StreamHandler, UnaryHandler } from './call.ts';
import { alarm, authStatus, defragment, memberList, status } from './calls/cluster.ts';
import { campaign, leader, observe, proclaim, resign } from './calls/election.ts';
import { leaseGrant, leaseKeepAlive, leaseLeases, leaseRevoke, leaseTimeToLive } from './calls/lease.ts';
import { lock, unlock } from './calls/lock.ts';
import { range } from './calls/range.ts';
import { rangeStream } from './calls/range-stream.ts';
import { txn } from './calls/txn.ts';
import { watch } from './calls/watch.ts';
import { compact, deleteRange, put } from './calls/write.ts';
import { type Rpc, rpc } from './schema/codec.ts';

/** `isLasting` is true if a call waits for its client or for other clients, however long that takes. */
export type Method = Rpc & { readonly path: string; readonly isLasting: boolean } & (
    | { readonly kind: 'unary'; readonly handler: UnaryHandler<object, object> }
    | { readonly kind: 'stream'; readonly handler: StreamHandler<object, object> }
    // The only call that needs no login, so the transports serve it without a handler.
    | { readonly kind: 'authenticate' }
  );

function unary(path: string, handler: UnaryHandler<never, object>, { isLasting = false } = {}): Method {
  return { ...rpc(path), path, isLasting, kind: 'unary', handler: handler as UnaryHandler<object, object> };
}

function stream(path: string, handler: StreamHandler<never, object>): Method {
  return { ...rpc(path), path, isLasting: true, kind: 'stream', handler };
}

const authenticatePath = '/etcdserverpb.Auth/Authenticate';

const methods: readonly Method[] = [
  unary('/etcdserverpb.KV/Range', range),
  // etcd's gateway does not serve this call either.
  { ...stream('/etcdserverpb.KV/RangeStream', rangeStream), jsonPaths: [] },
  unary('/etcdserverpb.KV/Put', put),
  unary('/etcdserverpb.KV/DeleteRange', deleteRange),
  unary('/etcdserverpb.KV/Txn', txn),
  unary('/etcdserverpb.KV/Compact', compact),
  stream('/etcdserverpb.Watch/Watch', watch),
  unary('/etcdserverpb.Lease/LeaseGrant', leaseGrant),
  unary('/etcdserverpb.Lease/LeaseRevoke', leaseRevoke),
  stream('/etcdserverpb.Lease/LeaseKeepAlive', leaseKeepAlive),
  unary('/etcdserverpb.Lease/LeaseTimeToLive', leaseTimeToLive),
  unary('/etcdserverpb.Lease/LeaseLeases', leaseLeases),
  unary('/etcdserverpb.Cluster/MemberList', memberList),
  unary('/etcdserverpb.Maintenance/Status', status),
  unary('/etcdserverpb.Maintenance/Alarm', alarm),
  unary('/etcdserverpb.Maintenance/Defragment', defragment),
  unary('/etcdserverpb.Auth/AuthStatus', authStatus),
  { ...rpc(authenticatePath), path: authenticatePath, isLasting: false, kind: 'authenticate' },
  unary('/v3lockpb.Lock/Lock', lock, { isLasting: true }),
  unary('/v3lockpb.Lock/Unlock', unlock),
  unary('/v3electionpb.Election/Campaign', campaign, { isLasting: true }),
  unary('/v3electionpb.Election/Proclaim', proclaim),
  unary('/v3electionpb.Election/Leader', leader),
  stream('/v3electionpb.Election/Observe', observe),
  unary('/v3electionpb.Election/Resign', resign),
];

export const methodsByGrpcPath: ReadonlyMap<string, Method> = new Map(methods.map((method) => [method.path, method]));

export const methodsByJsonPath: ReadonlyMap<string, Method> = new Map(
  methods.flatMap((method) => method.jsonPaths.map((path) => [path, method])),
);
