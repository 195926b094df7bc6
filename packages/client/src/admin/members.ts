import {
  check,
  checkArgumentCount,
  checkOptions,
  checkPart,
  integer,
  oneOf,
  orNull,
  type Rule,
  type Rules,
  shortText,
} from '@conclave/formats';
import {
  encodeJoinToken,
  hashJoinSecret,
  joinSecretBytes,
  limits,
  listSponsors,
  type MemberDescription,
  type MemberState,
  memberState,
  memberUrlProblem,
} from '@conclave/protocol';
import { loadJoinKeys } from '@conclave/protocol/join-keys';
import { sha256 } from '@noble/hashes/sha2.js';
import { type CallOptions, callRules, type WriteOptions, writeRules } from '../call/call.ts';
import { failAfterWrite } from '../call/error.ts';
import type { Client } from '../client.ts';
import { beginCall, getCore } from '../client-handle.ts';
import { perform } from './perform.ts';

/** A member's desired configuration. `client.status()` shows its current state. */
export interface MemberInfo {
  readonly id: number;
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** The ID of a `removed` member is never reused. */
  readonly role: 'voter' | 'learner' | 'removed';
  /** The public key that identifies the member to its peers, or `null` if it has never contacted them. */
  readonly key: string | null;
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
  readonly role?: 'voter' | 'learner';
}

const url: Rule = {
  expected: 'a URL with a valid host and a port, like ws://127.0.0.1:7401',
  accepts: (value) => typeof value === 'string' && memberUrlProblem(value) === null,
};
const memberId = integer(1, limits.maxMemberId);
const memberRules = { clientUrl: url, peerUrl: url, name: shortText(limits.maxMemberNameBytes) };
const addRules: Rules<AddMemberOptions> = { ...writeRules, ...memberRules, role: oneOf('voter', 'learner') };

/** The result of `addMember`. */
export interface AddedMember {
  readonly id: number;
  /**
   * The token for `conclave server --join TOKEN`. It cannot be retrieved later. Keep it secret: it lets a process join
   * as this member. It works for one data directory, and expires if it is not used within a day.
   */
  readonly token: string;
}

/**
 * Returns the desired membership in ID order, including removed members. It is empty until the first leader has
 * recorded the initial members.
 */
export async function listMembers(client: Client, options: CallOptions = {}): Promise<MemberInfo[]> {
  checkArgumentCount('listMembers', arguments, 2);
  checkOptions(options, callRules);
  const { members } = await perform(client, { type: 'members' }, options);
  return members.map(toMemberInfo);
}

/** Registers a new member. It joins when a server is started with the returned token. */
export async function addMember(client: Client, options: AddMemberOptions): Promise<AddedMember> {
  checkArgumentCount('addMember', arguments, 2);
  const { random } = getCore(client).environment;
  const joinKeys = await loadJoinKeys();
  const checked = beginCall(client, options, addRules);
  check('clientUrl', checked.clientUrl, url);
  check('peerUrl', checked.peerUrl, url);
  const { clientUrl, name = null, peerUrl, role = 'voter', ...write } = checked;
  const { reason: _reason, ...call } = write;
  const members = await listMembers(client, call);
  // After that read, the connected member has applied the latest level.
  const { clusterId, level, members: states } = await client.status(call);
  const secret = random.bytes(joinSecretBytes(level));
  // Web Crypto is not an option, because browsers provide its digests only in secure contexts.
  const joinSecretHash = hashJoinSecret({ hash: sha256, joinKeys }, secret);
  const { member } = await perform(
    client,
    { type: 'memberAdd', name, clientUrl, peerUrl, joinSecretHash, role },
    write,
  );
  // The first list is empty if the founding members were recorded between the two requests.
  const known = members.length > 0 ? members : await listMembers(client, call).catch(failAfterWrite);
  const stateOf = (other: MemberInfo): MemberState =>
    states.find(({ id }) => id === other.id)?.membership ?? memberState(other.role, null);
  // The new member may take over the address of one that is leaving.
  const others = listSponsors(known, stateOf).filter((other) => other.peerUrl !== peerUrl && hasValidUrls(other));
  return { id: member, token: encodeJoinToken({ clusterId, member, secret, clientUrl, peerUrl, members: others }) };
}

/** Changes the given name or URLs of a member. Returns `false` if it already has them. */
export async function updateMember(
  client: Client,
  member: number,
  changes: Partial<Pick<MemberInfo, 'clientUrl' | 'name' | 'peerUrl'>>,
  options: WriteOptions = {},
): Promise<boolean> {
  checkArgumentCount('updateMember', arguments, 4);
  check('member', member, memberId);
  checkPart('changes', changes, memberRules);
  const { clientUrl = null, name = null, peerUrl = null } = changes;
  const { changed } = await perform(client, { type: 'memberUpdate', member, name, clientUrl, peerUrl }, options);
  return changed;
}

/** Makes a learner a voter, in the background, once it has caught up. Returns `false` if that was already requested. */
export async function promoteMember(client: Client, member: number, options: WriteOptions = {}): Promise<boolean> {
  checkArgumentCount('promoteMember', arguments, 3);
  return recordRole(client, member, 'voter', options);
}

/**
 * Makes a voter a learner, in the background. Returns `false` if that was already requested.
 * @throws `INVALID_ARGUMENT` if no majority of the remaining voters is up.
 */
export async function demoteMember(client: Client, member: number, options: WriteOptions = {}): Promise<boolean> {
  checkArgumentCount('demoteMember', arguments, 3);
  return recordRole(client, member, 'learner', options);
}

/**
 * Removes a member permanently, in the background. Returns `false` if that was already requested.
 * @throws `INVALID_ARGUMENT` if no majority of the remaining voters is up.
 */
export async function removeMember(client: Client, member: number, options: WriteOptions = {}): Promise<boolean> {
  checkArgumentCount('removeMember', arguments, 3);
  return recordRole(client, member, 'removed', options);
}

async function recordRole(
  client: Client,
  member: number,
  role: MemberInfo['role'],
  options: WriteOptions,
): Promise<boolean> {
  check('member', member, memberId);
  const { changed } = await perform(client, { type: 'memberRole', member, role }, options);
  return changed;
}

/**
 * Transfers Raft leadership to member `to`, or by default to the most up-to-date voter. Returns the new leader's ID.
 * Writes are delayed during the transfer.
 * @throws `INVALID_ARGUMENT` if there is no such voter.
 * @throws `UNAVAILABLE` if the transfer did not complete. If `outcome` is `unknown`, leadership may still move.
 */
export async function transferLeadership(
  client: Client,
  to: number | null = null,
  options: CallOptions = {},
): Promise<number> {
  checkArgumentCount('transferLeadership', arguments, 3);
  const core = getCore(client);
  check('to', to, orNull(memberId));
  checkOptions(options, callRules);
  // A retry could move leadership a second time.
  const { leaderId } = await core.control('transferLeadership', 'transferLeadership', { to }, options, {
    retry: false,
  });
  return leaderId;
}

/** Returns the ID of the member that the client is connected to, or `null` while it is disconnected. */
export function connectedMember(client: Client): number | null {
  return getCore(client).link.welcome?.memberId ?? null;
}

/** One invalid URL would make the whole join token invalid. */
function hasValidUrls({ clientUrl, peerUrl }: MemberInfo): boolean {
  return url.accepts(clientUrl) && url.accepts(peerUrl);
}

function toMemberInfo({ clientUrl, key, member, name, peerUrl, role }: MemberDescription): MemberInfo {
  return { id: member, name, clientUrl, peerUrl, role, key };
}
