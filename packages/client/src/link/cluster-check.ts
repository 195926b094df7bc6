import { ConclaveError } from '@conclave/formats';
import { originalClusterId, ProtocolError, type Welcome } from '@conclave/protocol';

/** The history that a client has seen. Founders that reuse a secret derive the same ID, but found at another time. */
export type ClusterIdentity = Pick<Welcome, 'clusterId' | 'foundedAtMs' | 'incarnation'>;

const advice = 'check the endpoints, or restart the client';

/** Throws `INVALID_ARGUMENT` if the member is of another cluster, and `UNAVAILABLE` if it lacks this one's history. */
export function checkCluster(known: ClusterIdentity, { clusterId, foundedAtMs, incarnation }: ClusterIdentity): void {
  if (originalClusterId(clusterId) !== originalClusterId(known.clusterId))
    throw new ProtocolError('INVALID_ARGUMENT', `this is cluster ${clusterId}, not ${known.clusterId}: ${advice}`);
  const expected = known.incarnation + (clusterId === known.clusterId ? 0 : 1);
  // The member predates a restore, or a second restore has reused an incarnation. Either way, its revisions and fences
  // belong to a different history.
  if (incarnation < expected)
    throw new ProtocolError('UNAVAILABLE', `the member has incarnation ${incarnation}, expected at least ${expected}`);
  if (known.foundedAtMs === null || foundedAtMs === known.foundedAtMs || incarnation !== known.incarnation) return;
  // The member may be a founder of the right cluster that has yet to catch up.
  if (foundedAtMs === null) throw new ProtocolError('UNAVAILABLE', 'the member has no data yet');
  const times = `founded at ${new Date(foundedAtMs).toJSON()}, not ${new Date(known.foundedAtMs).toJSON()}`;
  const message = `this is another cluster with the same ID, ${times}: ${advice}`;
  throw new ProtocolError('INVALID_ARGUMENT', message);
}

export function mixedError(url: string, otherUrl: string, cause: unknown): ConclaveError {
  const problem = `${url} and ${otherUrl} belong to different clusters, so two clients could hold the same lock`;
  const options = { details: { cause: 'mixed-endpoints' }, cause };
  return new ConclaveError('INVALID_ARGUMENT', `${problem}. List only one cluster's endpoints`, options);
}
