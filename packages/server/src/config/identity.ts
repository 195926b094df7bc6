// Decides which member a process runs as.
//
// A server keeps its configuration when its member is replaced, and all pods of a StatefulSet share one. So `id` only
// selects a place in `members`. The data directory records who holds that place, and a join token hands it to a new
// member, as does a repair. A server that was added later has no place in `members`, and is known by the URLs that it
// advertises.
import type { Configuration, EnrollmentMethod, MemberAddress, MemberId } from '@conclave/member';
import { decodeJoinToken, type JoinToken, limits, ProtocolError } from '@conclave/protocol';
import {
  discardUnusedStorage,
  hasMemberFile,
  type Identity,
  RepairFiles,
  type Roster,
  readIdentity,
} from '@conclave/storage';
import { findMemberKey } from '../peers/member-key.ts';
import { clusterName, deriveClusterId, isRestored } from './cluster-id.ts';
import { requiredAccess } from './exposure.ts';
import { Founding } from './founding.ts';
import {
  type AddedOptions,
  CannotJoinError,
  type FoundingOptions,
  type JoiningOptions,
  type MemberOptions,
  type MemberUrls,
  OptionError,
  parseEndpoint,
  type ServerUrls,
} from './options.ts';
import { readRejoinSecret } from './secret-file.ts';

const maxClusterNameBytes = 40;
const clusterNamePattern = /^[\x21-\x7e]+$/;

/** A member's identity and initial peers. */
export interface MemberIdentity {
  readonly clusterId: string;
  readonly id: MemberId;
  /** Includes this member. */
  readonly members: readonly MemberAddress[];
  /** How the member first meets its peers. `none` for a member that joined and whose token is gone. */
  readonly origin: Founding | Extract<EnrollmentMethod, { by: 'token' | 'none' }>;
  /** Set if the directory has this member's roster. */
  readonly roster?: Roster;
}

/**
 * Returns the identity that the options and the data directory call for. A join token replaces a directory that never
 * held data. Rejects with OptionError or StorageError.
 */
export async function resolveIdentity(options: MemberOptions): Promise<MemberIdentity> {
  const { directory } = options;
  const roster = await readOwnRoster(directory);
  if (roster === null) {
    return selectIdentity(options, (await hasMemberFile(directory)) ? await readIdentity(directory) : null);
  }
  // The roster takes precedence, because member.json may be the damaged file. Storage checks that the two agree.
  const identity = await selectIdentity(options, { clusterId: roster.clusterId, memberId: roster.member });
  const isOwner = identity.clusterId === roster.clusterId && identity.id === roster.member;
  if (!isOwner) return identity;
  if (roster.joinSecret === null) return { ...identity, roster };
  const unknown = roster.members.filter(({ id }) => !identity.members.some((member) => member.id === id));
  const members = [...identity.members, ...parseAddresses(unknown)];
  return { ...identity, members, origin: tokenOrigin(roster.joinSecret, roster.members), roster };
}

/** Resolves to the directory's roster if it goes with the directory's key, or if that key is yet to be recorded. */
export async function readOwnRoster(directory: string): Promise<Roster | null> {
  const roster = await new RepairFiles(directory).readRoster();
  if (roster === null || roster.joinSecret !== null) return roster;
  const key = await findMemberKey(directory);
  return roster.members.some((member) => member.id === roster.member && member.key === key?.publicKey) ? roster : null;
}

/** Returns the cluster and the addresses that the options give this server, whichever member it runs. */
export function configuredPlace(options: MemberOptions): ServerUrls & { readonly cluster: string } {
  if ('advertise' in options) return { ...options.advertise, cluster: options.cluster };
  const founder = options.members?.find(({ id }) => id === options.id);
  if (founder !== undefined && options.cluster !== undefined) return { ...founder, cluster: options.cluster };
  const identity = 'join' in options ? joiningIdentity(options, parseToken(options.join)) : foundingIdentity(options);
  return { ...ownAddress(identity), cluster: clusterName(identity.clusterId) };
}

/** Returns the URLs that the options give this server. Throws OptionError if no start could use them. */
export function checkPlace(options: FoundingOptions | JoiningOptions): ServerUrls {
  return ownAddress('join' in options ? joiningIdentity(options, parseToken(options.join)) : foundingIdentity(options));
}

/** Explains why the options are not those of the member in the directory, or resolves to `null`. Writes nothing. */
export async function findDirectoryConflict(options: FoundingOptions | JoiningOptions): Promise<string | null> {
  const roster = await readOwnRoster(options.directory);
  if (roster === null) return null;
  const { clusterId, member: memberId } = roster;
  const holds = `${options.directory} holds member ${memberId} of ${clusterId}`;
  if ('join' in options) {
    const token = parseToken(options.join);
    const isOwn = token.clusterId === clusterId && token.member <= memberId;
    return isOwn ? null : `${holds}, but the token is for member ${token.member} of ${token.clusterId}`;
  }
  const identity = configuredIdentity(options, { clusterId, memberId });
  if (identity.clusterId !== clusterId || identity.id !== memberId)
    return `${holds}, not member ${options.id} of ${options.cluster}`;
  const ids = roster.members.map(({ id }) => id);
  const misplaced = identity.members.find(
    ({ id, peerUrl }) =>
      id > Math.max(...ids) ||
      (ids.includes(id) && roster.members.some((member) => member.peerUrl === peerUrl && member.id !== id)),
  );
  return misplaced === undefined ? null : `${holds}, in which ${misplaced.peerUrl} is not member ${misplaced.id}`;
}

export function ownAddress({ id, members }: Pick<MemberIdentity, 'id' | 'members'>): MemberAddress {
  const own = members.find((member) => member.id === id);
  if (own === undefined) throw new OptionError(`member ${id} is not among the configured members`);
  return own;
}

async function selectIdentity(options: MemberOptions, stored: Identity | null): Promise<MemberIdentity> {
  const { directory } = options;
  if ('advertise' in options) return addedIdentity(options, stored);
  if (!('join' in options)) return configuredIdentity(options, stored);
  const token = parseToken(options.join);
  const isTokenOfDirectory = stored?.clusterId === token.clusterId && stored.memberId === token.member;
  if (isTokenOfDirectory) return joiningIdentity(options, token);
  const mismatch = describeMismatch(options, token);
  if (stored !== null && isFounding(options) && (mismatch !== null || isSuperseded(token, stored))) {
    return configuredIdentity(options, stored);
  }
  if (mismatch !== null) throw new CannotJoinError(mismatch);
  if (stored?.clusterId === token.clusterId && stored.memberId > token.member)
    return repairedIdentity(options, token, stored);
  // A supervisor restarts a member that lost its disk, which then creates an empty directory under its old ID.
  if (stored !== null && !(await discardUnusedStorage(directory))) {
    throw new OptionError(
      `the join token is for member ${token.member} of ${token.clusterId}, but ${directory} holds the data of member ` +
        `${stored.memberId} of ${stored.clusterId}: use an empty directory`,
    );
  }
  return joiningIdentity(options, token);
}

/** Joins with a token for the advertised address, or restarts the member that joined there. Never founds a cluster. */
async function addedIdentity(options: AddedOptions, stored: Identity | null): Promise<MemberIdentity> {
  const { advertise, cluster, directory, join: text, members } = options;
  if (text !== undefined) {
    const token = parseToken(text);
    const isCurrent = token.peerUrl === advertise.peerUrl && (stored === null || !isSuperseded(token, stored));
    if (isCurrent) return selectIdentity({ cluster, directory, join: text, members }, stored);
  }
  if (stored === null) {
    throw new CannotJoinError(
      `${advertise.peerUrl} is not a founding member, so it needs a join token for that address: ` +
        'get one from `conclave member add`, or from `conclave member replace` if the disk was lost',
    );
  }
  const { clusterId, memberId: id } = stored;
  if (clusterName(clusterId) !== cluster || members.some((founder) => founder.id === id)) {
    throw new OptionError(`${directory} holds member ${id} of ${clusterId}, which was not added to ${cluster}`);
  }
  return { clusterId, id, members: parseAddresses([...members, { id, ...advertise }]), origin: { by: 'none' } };
}

function isFounding(options: JoiningOptions): options is JoiningOptions & FoundingOptions {
  const { cluster, id, members = [] } = options;
  return cluster !== undefined && members.some((member) => member.id === id);
}

/** Explains why the token is not meant for the server with these options. Returns `null` if it is. */
function describeMismatch({ cluster, id, members = [] }: JoiningOptions, token: JoinToken): string | null {
  if (cluster !== undefined && cluster !== clusterName(token.clusterId)) {
    return `the join token is for the cluster ${clusterName(token.clusterId)}, but --cluster is ${cluster}`;
  }
  const peerUrl = members.find((member) => member.id === id)?.peerUrl;
  if (id === undefined || id === token.member || peerUrl === token.peerUrl) return null;
  const configured = peerUrl === undefined ? `member ${id}` : `member ${id} at ${peerUrl}`;
  return `the join token is for member ${token.member} at ${token.peerUrl}, but --id selects ${configured}`;
}

/** Returns whether a later replacement or a restore has filled the directory since the token was used. */
function isSuperseded({ clusterId, member }: JoinToken, stored: Identity): boolean {
  return stored.clusterId === clusterId ? stored.memberId > member : isRestored(stored.clusterId);
}

/** Returns the configured founder, or the member that has taken its place. Storage rejects any other directory. */
function configuredIdentity(options: FoundingOptions, stored: Identity | null): MemberIdentity {
  const { cluster, id, members } = options;
  const founder = foundingIdentity(options);
  const isSameCluster = stored !== null && clusterName(stored.clusterId) === cluster;
  if (isSameCluster && stored.memberId > id && !members.some((member) => member.id === stored.memberId)) {
    const addresses = parseAddresses(renumber(members, id, stored.memberId));
    return { ...founder, clusterId: stored.clusterId, id: stored.memberId, members: addresses, origin: { by: 'none' } };
  }
  const origin = new Founding(options);
  return { ...founder, clusterId: isSameCluster ? stored.clusterId : origin.newClusterId(), origin };
}

/** Validates the options of a founder. The cluster ID is the one for a cluster without a founding secret. */
export function foundingIdentity({ cluster, id, members }: FoundingOptions): Omit<MemberIdentity, 'origin'> {
  if (!clusterNamePattern.test(cluster) || cluster.length > maxClusterNameBytes) {
    throw new OptionError(
      `cluster name must be 1 to ${maxClusterNameBytes} printable ASCII characters without spaces, got ${JSON.stringify(cluster)}`,
    );
  }
  checkMemberId(id);
  if (members.length > limits.maxVoters) {
    throw new OptionError(`a cluster can have at most ${limits.maxVoters} founding members, got ${members.length}`);
  }
  const addresses = parseAddresses(members);
  const ids = addresses.map((member) => member.id);
  const own = addresses.find((member) => member.id === id);
  if (own === undefined) throw new OptionError(`member ${id} is not among the configured members: ${ids.join(', ')}`);
  return { clusterId: deriveClusterId(cluster, ids, null), id: own.id, members: addresses };
}

/** Returns the initial Raft configuration. A joining member passes no founders, and waits for the leader to add it. */
export function initialConfiguration(founders: readonly MemberAddress[]): Configuration {
  const voters = founders.map(({ id }) => id).toSorted((a, b) => a - b);
  return { voters, votersOutgoing: [], learners: [], learnersNext: [], leaseReads: false };
}

function joiningIdentity(options: JoiningOptions, token: JoinToken): MemberIdentity {
  const { clientUrl, clusterId, member, members: others, peerUrl, secret } = token;
  const overrides = renumber(options.members ?? [], options.id, member);
  const urlsById = new Map([...others, { id: member, clientUrl, peerUrl }, ...overrides].map((one) => [one.id, one]));
  return {
    clusterId,
    id: member as MemberId,
    members: parseAddresses([...urlsById.values()]),
    origin: tokenOrigin(secret, others),
  };
}

function tokenOrigin(secret: Uint8Array, members: JoinToken['members']): MemberIdentity['origin'] {
  const keys = new Map(members.flatMap(({ id, key }) => (key === null ? [] : [[id as MemberId, key] as const])));
  return { by: 'token', secret, keys };
}

/** Returns the member that a repair has put in the place of the token's member. */
function repairedIdentity(options: JoiningOptions, token: JoinToken, { memberId: id }: Identity): MemberIdentity {
  const { clusterId, members } = joiningIdentity(options, token);
  const others = members.filter((member) => member.id !== id);
  return { clusterId, id, members: parseAddresses(renumber(others, token.member, id)), origin: { by: 'none' } };
}

function renumber(members: readonly MemberUrls[], from: number | undefined, to: number): MemberUrls[] {
  return members.map((member) => (member.id === from ? { ...member, id: to } : member));
}

function parseToken(text: string): JoinToken {
  try {
    return decodeJoinToken(text);
  } catch (error) {
    if (!(error instanceof ProtocolError)) throw error;
    throw new OptionError(error.message, { cause: error });
  }
}

function parseAddresses(members: readonly MemberUrls[]): MemberAddress[] {
  const seen = new Set<number>();
  return members.map(({ clientUrl, id, peerUrl }) => {
    checkMemberId(id);
    if (seen.has(id)) throw new OptionError(`member ${id} is given twice`);
    seen.add(id);
    for (const url of [clientUrl, peerUrl]) parseEndpoint(url);
    return { id: id as MemberId, name: `member-${id}`, clientUrl, peerUrl };
  });
}

function checkMemberId(id: number): void {
  const isMemberId = Number.isInteger(id) && id > 0 && id < 2 ** 32;
  if (!isMemberId) throw new OptionError(`member ID must be an integer from 1 to 4294967295, got ${id}`);
}

/** Rejects with OptionError if a start would refuse the secrets or an unprotected client port. Writes nothing. */
export async function checkStart(options: FoundingOptions | JoiningOptions): Promise<void> {
  requiredAccess(options, checkPlace(options).clientUrl);
  readRejoinSecret(options);
  if ('join' in options) return;
  const { directory, members } = options;
  const founding = new Founding(options);
  if ((await hasMemberFile(directory)) || (await readOwnRoster(directory)) !== null) return;
  const founders = members.map(({ id }) => id);
  founding.assertPossible(founding.newClusterId(), founders);
}
