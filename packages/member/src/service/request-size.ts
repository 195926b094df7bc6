import {
  type ClientOperation,
  type ClusterResource,
  limits,
  overClusterQuota,
  ProtocolError,
  type Txn,
} from '@conclave/protocol';

type Quotas = Readonly<Record<ClusterResource, number>>;

/** What an operation may have in addition to the largest value. */
const extraBytes = limits.maxOperationBytes - limits.maxValueBytes;

/**
 * Throws TOO_LARGE if an operation exceeds the limits of its API. Its size does not depend on the state, so the
 * check comes before the log, and every member applies an entry alike even if a quota changes while it is on its way.
 */
export function checkRequestSize(
  operation: ClientOperation,
  encodedBytes: number,
  quotas: Quotas,
  followsRequestBytes = false,
): void {
  if (operation.type === 'txn') checkTxnLength(operation, quotas.txnOps);
  const maxValueBytes = followsRequestBytes ? quotas.requestBytes : limits.maxValueBytes;
  if (encodedBytes <= maxValueBytes) return;
  const check = (noun: string, bytes: number, limit: number): void => {
    if (bytes <= limit) return;
    const problem = `the ${noun} has ${bytes} bytes`;
    if (followsRequestBytes) throw overClusterQuota('requestBytes', problem, limit);
    throw new ProtocolError('TOO_LARGE', `${problem}; the limit is ${limit}`, 'not-applied', { limit });
  };
  for (const step of operation.type === 'txn' ? [...operation.then, ...operation.else] : [operation])
    if (step.type === 'put') check('value', step.value.length, maxValueBytes);
  check('request', encodedBytes, maxValueBytes + extraBytes);
}

/** `txnOps` is etcd's limit on each branch. One of etcd's compares can take two of ours. */
function checkTxnLength({ compares, then, else: otherwise }: Txn, txnOps: number): void {
  const check = (count: number, noun: string, atLeast: number): void => {
    const limit = Math.max(atLeast, 2 * txnOps);
    if (count > limit) throw overClusterQuota('txnOps', `the transaction has ${count} ${noun}`, limit);
  };
  check(then.length + otherwise.length, 'operations', limits.maxTxnOperations);
  const limit = limits.maxTxnCompares;
  if (compares.length <= limit) return;
  check(compares.length, 'compares', limit);
  // Each of these may search thousands of holders, or count the keys of a large range.
  const slow = compares.filter(({ target }) => target === 'lock' || target === 'count').length;
  if (slow <= limit) return;
  const message = `the transaction has ${slow} compares of locks and ranges; the limit is ${limit}`;
  throw new ProtocolError('TOO_LARGE', message, 'not-applied', { limit });
}
