import {
  type DesiredRole,
  encodeJoinToken,
  joinSecretBytes,
  limits,
  type MemberDescription,
  memberUrlProblem,
} from '@conclave/protocol';
import { sha256 } from '@noble/hashes/sha2.js';
import { check, checkOptions, integer, oneOf, orNull, type Rule, type Rules, shortText } from '../argument.ts';
import { type CallOptions, callRules, type WriteOptions, writeRules } from '../call.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import { perform } from './perform.ts';

/** A member's desired configuration. `client.status()` shows its current state. */
export interface MemberRecord {
  readonly id: number;
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** The ID of a `removed` member is never reused. */
  readonly role: DesiredRole | 'removed';
  /** The public key that identifies the member to its peers, or `null` if it has never contacted them. */
  readonly key: string | null;
}

/** The result of `listMembers`. */
export interface ClusterRecord {
  readonly leaseReads: boolean;
  /** In ID order, including removed members. Empty until the first leader has recorded the initial members. */
  readonly members: readonly MemberRecord[];
}

/** Options for `addMember`. */
export interface AddMemberOptions extends WriteOptions {
  /** The URL that clients connect to, such as `ws://host:port`. */
  readonly clientUrl: string;
  /** The URL that other members connect to. */
  readonly peerUrl: string;
  /** Display name, up to 128 bytes. Default: `member-ID`. */
  readonly name?: string;
  /** Default: `voter`. A new voter starts as a learner and is promoted once it has caught up. */
  readonly role?: DesiredRole;
}

const url: Rule = {
  expected: 'a URL with a valid host and a port, like ws://127.0.0.1:7401',
  accepts: (value) => typeof value === 'string' && memberUrlProblem(value) === null,
};
const addRules: Rules<AddMemberOptions> = {
  ...writeRules,
  clientUrl: url,
  peerUrl: url,
  name: shortText(limits.maxMemberNameBytes),
  role: oneOf('voter', 'learner'),
};

/** The result of `addMember`. */
export interface AddedMember {
  readonly id: number;
  /**
   * The token for `conclave server --join TOKEN`. It cannot be retrieved later. Keep it secret: it lets a process join
   * as this member. It works for one data directory, and expires if it is not used within a day.
   */
  readonly token: string;
}

/** The result of `transferLeader`. */
export interface LeaderTransfer {
  /** ID of the new leader. */
  readonly leader: number;
}

/** Returns the desired membership of the cluster. */
export async function listMembers(client: Client, options: CallOptions = {}): Promise<ClusterRecord> {
  const { leaseReads, members } = await perform(client, { type: 'members' }, options);
  return { leaseReads, members: members.map(toMemberRecord) };
}

/** Registers a new member. It joins when a server is started with the returned token. */
export async function addMember(client: Client, options: AddMemberOptions): Promise<AddedMember> {
  const { random } = getCore(client).environment;
  checkOptions(options, addRules);
  check('clientUrl', options.clientUrl, url);
  check('peerUrl', options.peerUrl, url);
  const { clientUrl, name = null, peerUrl, role = 'voter', ...write } = options;
  const { reason: _reason, ...call } = write;
  const { clusterId } = await client.status(call);
  const { members } = await listMembers(client, call);
  const secret = random.bytes(joinSecretBytes);
  // Web Crypto is not an option, because browsers provide its digests only in secure contexts.
  const joinSecretHash = sha256(secret);
  const { member } = await perform(
    client,
    { type: 'memberAdd', name, clientUrl, peerUrl, joinSecretHash, role },
    write,
  );
  // The first list is empty if the founding members were recorded between the two requests.
  const known = members.length > 0 ? members : (await listMembers(client, call)).members;
  const others = known.filter((other) => other.role !== 'removed' && other.id !== member && hasValidUrls(other));
  return { id: member, token: encodeJoinToken({ clusterId, member, secret, clientUrl, peerUrl, members: others }) };
}

/**
 * Promotes, demotes or permanently removes a member. Resolves once the desired role is recorded, and the leader then
 * applies it in the background. Returns `false` if that role was already recorded.
 */
export async function setMemberRole(
  client: Client,
  member: number,
  role: DesiredRole | 'removed',
  options: WriteOptions = {},
): Promise<boolean> {
  check('member', member, integer(1));
  check('role', role, oneOf('voter', 'learner', 'removed'));
  const { changed } = await perform(client, { type: 'memberRole', member, role }, options);
  return changed;
}

/**
 * Transfers Raft leadership to member `to`, or by default to the most up-to-date voter. Writes are delayed during the
 * transfer.
 * @throws `INVALID_ARGUMENT` if there is no such voter.
 * @throws `UNAVAILABLE` if the transfer did not complete. If `outcome` is `unknown`, leadership may still move.
 */
export async function transferLeader(
  client: Client,
  to: number | null = null,
  options: CallOptions = {},
): Promise<LeaderTransfer> {
  const core = getCore(client);
  check('to', to, orNull(integer(1)));
  checkOptions(options, callRules);
  // A retry could move leadership a second time.
  const { leaderId } = await core.control('transferLeader', 'transferLeader', { to }, options, { retry: false });
  return { leader: leaderId };
}

/** Returns the ID of the member that the client is connected to, or `null` while it is disconnected. */
export function connectedMember(client: Client): number | null {
  return getCore(client).link.member;
}

/** One invalid URL would make the whole join token invalid. */
function hasValidUrls({ clientUrl, peerUrl }: MemberRecord): boolean {
  return url.accepts(clientUrl) && url.accepts(peerUrl);
}

function toMemberRecord({ clientUrl, key, member, name, peerUrl, role }: MemberDescription): MemberRecord {
  return { id: member, name, clientUrl, peerUrl, role, key };
}
