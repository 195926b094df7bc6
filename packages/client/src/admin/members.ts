import {
  type DesiredRole,
  encodeJoinToken,
  joinSecretBytes,
  limits,
  type MemberDescription,
  memberUrlProblem,
} from '@conclave/protocol';
import { sha256 } from '@noble/hashes/sha2.js';
import { check, checkOptions, integer, oneOf, type Rule, type Rules, shortText } from '../argument.ts';
import { type CallOptions, type WriteOptions, writeRules } from '../call.ts';
import { type Client, checkClient, coreOfClient } from '../client.ts';

/** Who is to be in the cluster. What each is at this moment, `client.status()` tells. */
export interface MemberRecord {
  readonly id: number;
  readonly name: string;
  readonly clientUrl: string;
  readonly peerUrl: string;
  /** `removed`: its id is never given again. */
  readonly role: DesiredRole | 'removed';
}

export interface ClusterRecord {
  readonly leaseReads: boolean;
  /** By id, the removed ones included. Empty before the first leader has put the founders on record. */
  readonly members: readonly MemberRecord[];
}

export interface AddMemberOptions extends WriteOptions {
  /** Where clients reach it, `ws://host:port`. */
  readonly clientUrl: string;
  /** Where the other members reach it. */
  readonly peerUrl: string;
  /** For people. `member-ID`, if not given. */
  readonly name?: string;
  /** `voter`, if not given: it votes once it has caught up. */
  readonly role?: DesiredRole;
}

const url: Rule = {
  expected: 'a URL with a host and a port, like ws://127.0.0.1:7401',
  accepts: (value) => typeof value === 'string' && memberUrlProblem(value) === null,
};
const addRules: Rules<AddMemberOptions> = {
  ...writeRules,
  clientUrl: url,
  peerUrl: url,
  name: shortText(limits.maxMemberNameBytes),
  role: oneOf('voter', 'learner'),
};

export interface AddedMember {
  readonly id: number;
  /** For `conclave server --join TOKEN`. A secret that is shown nowhere again: who has it can take the member's place. */
  readonly token: string;
}

export async function listMembers(client: Client, options: CallOptions = {}): Promise<ClusterRecord> {
  checkClient(client);
  const { leaseReads, members } = await client.perform({ type: 'members' }, options);
  return { leaseReads, members: members.map(recordOf) };
}

/** Puts a new member on record. It takes part once somebody starts it with the token. */
export async function addMember(client: Client, options: AddMemberOptions): Promise<AddedMember> {
  checkClient(client);
  checkOptions(options, addRules);
  check('clientUrl', options.clientUrl, url);
  check('peerUrl', options.peerUrl, url);
  const { clientUrl, name = null, peerUrl, role = 'voter', ...write } = options;
  const { reason: _reason, ...call } = write;
  const { clusterId } = await client.status(call);
  const { members } = await listMembers(client, call);
  const secret = coreOfClient(client).environment.random.bytes(joinSecretBytes);
  // Not of Web Crypto, which browsers give only to pages that come over TLS or from this machine.
  const joinSecretHash = sha256(secret);
  const { member } = await client.perform({ type: 'memberAdd', name, clientUrl, peerUrl, joinSecretHash, role }, write);
  const others = members.filter((one) => one.role !== 'removed');
  return { id: member, token: encodeJoinToken({ clusterId, member, secret, clientUrl, peerUrl, members: others }) };
}

/**
 * Promotes, demotes, or removes for ever. It is on record then, and the leader brings it about: `client.status()` shows when it is so. False: it was so
 * already.
 */
export async function setMemberRole(
  client: Client,
  member: number,
  role: DesiredRole | 'removed',
  options: WriteOptions = {},
): Promise<boolean> {
  checkClient(client);
  check('member', member, integer(1));
  check('role', role, oneOf('voter', 'learner', 'removed'));
  const { changed } = await client.perform({ type: 'memberRole', member, role }, options);
  return changed;
}

/** The member whose answers this client gets; another one after its connection was lost. Null: there is no connection. */
export function connectedMember(client: Client): number | null {
  return coreOfClient(client).link.member;
}

function recordOf({ clientUrl, member, name, peerUrl, role }: MemberDescription): MemberRecord {
  return { id: member, name, clientUrl, peerUrl, role };
}
