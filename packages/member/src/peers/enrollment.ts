import type { MemberId } from '@conclave/core';
import { compareBytes } from '@conclave/formats';
import { type Endorsement, isPlainSecret, type JoinCrypto, type JoinKeys } from '@conclave/protocol';
import type { Leadership, MemberContext } from '../component.ts';
import type { PeerConnection } from '../environment.ts';
import type { Directory } from './directory.ts';
import { endorse, endorsementMessage, verifyChain } from './endorsements.ts';
import type { PeerMessenger } from './messenger.ts';
import { EnrollmentPendingError, PeerRefusedError, type Verdict } from './refusal.ts';
import { FrameWriter } from './wire.ts';

const seeReplace = 'See `conclave member replace`';

/** The part of a hello that identifies its sender. */
interface Introduction {
  readonly memberId: MemberId;
  readonly proof: Uint8Array | null;
  readonly endorsements: readonly Endorsement[];
}

/**
 * Decides whether a key belongs to a member, and gets new keys into the member table (docs/decisions/member-keys.md).
 *
 * A joining member is admitted only once its key is recorded. Founders must elect a leader before anything can be
 * recorded, so they admit each other on proof alone. Nothing here is persistent: after a crash, a member whose key is
 * not recorded presents its proof again. A recorded key comes with endorsements, for peers that are behind.
 */
export class Enrollment {
  readonly #context: MemberContext;
  readonly #directory: Directory;
  readonly #messenger: PeerMessenger;
  /** Unrecorded keys of admitted founders, which may include this member. */
  readonly #founders = new Map<MemberId, string>();
  /** Unrecorded keys that came with a valid join secret. */
  readonly #joiners = new Map<MemberId, string>();
  /** The last wrong key with which a process claimed to be each enrolled member. It only selects an error message. */
  readonly #wrongKeys = new Map<MemberId, string>();
  #leadership: Leadership | null = null;

  constructor(context: MemberContext, directory: Directory, messenger: PeerMessenger) {
    const { enrollment, id, key } = context.settings;
    this.#context = context;
    this.#directory = directory;
    this.#messenger = messenger;
    if (enrollment.by !== 'token') this.#founders.set(id, key);
    messenger.on('enroll', (_from, request) => this.#leadership?.local?.reconciler.enroll(request));
  }

  /** Returns the only key that this member accepts for `member`, or `null` if it knows none. */
  keyOf(member: MemberId): string | null {
    return this.#directory.keyOf(member) ?? this.#founders.get(member) ?? null;
  }

  /** Returns the proof to put in a hello. Throws `PeerRefusedError` if the other end must not receive a hello. */
  proofFor(to: MemberId, connection: PeerConnection): Uint8Array | null {
    const { clusterId, enrollment, id, key } = this.#context.settings;
    this.#checkAddress(to, connection);
    if (this.keyOf(to) === null && !this.#acceptsAsFounder(to)) {
      if (enrollment.by !== 'none' || !this.#directory.isUnenrolledFounder(to)) throw new EnrollmentPendingError(to);
      throw new PeerRefusedError(`the key of founder ${to} is unknown: restart member ${id} with --founding-secret`);
    }
    // A founder always sends its proof, because the receiver may be a founder that has no member table yet.
    if (enrollment.by === 'secret') return this.#foundingProof(enrollment.secret, id, to, connection);
    if (enrollment.by !== 'token' || this.#isRecorded(id)) return null;
    const message = endorsementMessage(clusterId, { member: id, key });
    return createJoinProof(this.#context.joinKeys, enrollment.secret, message);
  }

  /**
   * Throws `PeerRefusedError` if the other end has the wrong key. The likely cause is an outdated address, unless a
   * process with that key has connected to this member and claimed to be member `to`.
   */
  #checkAddress(to: MemberId, { key }: PeerConnection): void {
    const expected = this.keyOf(to);
    if (expected === null || expected === key) return;
    if (this.#wrongKeys.get(to) === key) throw wipedDiskError(to);
    const found = this.#directory.members.find(({ id }) => this.keyOf(id) === key);
    const problem = found === undefined ? 'has a different key than before' : `is member ${found.id}`;
    const advice = `check DNS and the peer URL${found === undefined ? ', and whether the cluster was restored' : ''}`;
    throw new PeerRefusedError(`the process at the address of member ${to} ${problem}: ${advice}`);
  }

  /** Throws `PeerRefusedError` unless the other end of the connection is the member that it claims to be. */
  authenticate({ endorsements, memberId: member, proof }: Introduction, connection: PeerConnection): void {
    if (this.#hasKnownKey(member, connection)) return;
    if (this.#directory.members.some(({ id }) => this.keyOf(id) === connection.key)) {
      throw new PeerRefusedError(`member ${member} uses the key of another member: was identity.key copied?`);
    }
    if (this.#acceptEndorsements(member, connection, endorsements)) return;
    if (this.#directory.statusOf(member) !== 'member') {
      throw this.#unrecognized(`member ${member} is not a member of this cluster`);
    }
    const record = this.#directory.recordOf(member);
    // An enrolled member no longer proves its join secret, so this member may just be too far behind.
    if (proof === null && record !== null && record.joinSecretHash !== null) {
      throw this.#unrecognized(`member ${member} has a missing or wrong join token`);
    }
    // A founder that was admitted before did start in time, and may be needed to commit its own key.
    const hasStarted = this.#directory.isUnenrolledFounder(member) && this.#context.store.log.peerStores.has(member);
    // The secret of a repair has never left its server, which may have been down since the grant.
    const expires = !hasStarted && this.#context.machine.lastRepair?.successor !== member;
    if (record !== null && expires && this.#context.clock.wallMs() > record.enrollByMs) {
      throw new PeerRefusedError(`member ${member} did not start within a day of being added. ${seeReplace}`);
    }
    if (record === null || record.joinSecretHash === null) return this.#checkFounder(member, proof, connection);
    const message = endorsementMessage(this.#context.settings.clusterId, { member, key: connection.key });
    const isValid = proof !== null && verifyJoinProof(this.#context, proof, message, record.joinSecretHash);
    if (!isValid || record.role === 'removed') {
      throw new PeerRefusedError(`member ${member} has a missing or wrong join token`);
    }
    this.#remember(this.#joiners, member, connection);
    throw new EnrollmentPendingError(member);
  }

  #acceptEndorsements(member: MemberId, { key }: PeerConnection, chain: readonly Endorsement[]): boolean {
    const members = {
      keyOf: (id: MemberId) => this.keyOf(id),
      isRemoved: (id: MemberId) => this.#directory.statusOf(id) === 'removed',
    };
    const signers = verifyChain(this.#context, chain, { member, key }, members);
    return signers !== null && this.#directory.learnEndorsedKey(member, key, signers);
  }

  #unrecognized(problem: string): PeerRefusedError {
    const { id } = this.#context.settings;
    return new PeerRefusedError(`${problem}, or member ${id} is behind: see docs/operations/running.md#member-keys`);
  }

  /** Pins the key of a peer that passed the whole handshake. */
  admitted(member: MemberId, connection: PeerConnection): void {
    if (!this.#hasKnownKey(member, connection)) this.#remember(this.#founders, member, connection);
  }

  /** Returns whether this member may act on a verdict from the other end of the connection. */
  trustsVerdict(peer: MemberId, verdict: Verdict, { key }: PeerConnection): boolean {
    const known = this.keyOf(peer);
    if (known !== null) return key === known;
    // This member would admit any key for the peer. Even so, a stranger must not make it quarantine its disk.
    return verdict === 'removed' && this.#context.settings.enrollment.by === 'network' && this.#acceptsAsFounder(peer);
  }

  /** Returns false if no key is known for the member. Throws if the connection uses another than the known one. */
  #hasKnownKey(member: MemberId, { key }: PeerConnection): boolean {
    const known = this.keyOf(member);
    if (known === null || known === key) return known !== null;
    this.#wrongKeys.set(member, key);
    throw wipedDiskError(member);
  }

  #acceptsAsFounder(member: MemberId): boolean {
    const { by } = this.#context.settings.enrollment;
    return (by === 'secret' || by === 'network') && this.#directory.isUnenrolledFounder(member);
  }

  #checkFounder(member: MemberId, proof: Uint8Array | null, connection: PeerConnection): void {
    const { enrollment, id } = this.#context.settings;
    if (!this.#acceptsAsFounder(member)) {
      throw new PeerRefusedError(`member ${id} knows no key for member ${member}, and cannot enroll it as a founder`);
    }
    if (enrollment.by !== 'secret') return;
    // The timing of this comparison reveals nothing useful, because every connection expects a different proof.
    const expected = this.#foundingProof(enrollment.secret, member, id, connection);
    if (proof === null || compareBytes(proof, expected) !== 0) {
      throw new PeerRefusedError(`member ${member} has a missing or wrong founding secret`);
    }
  }

  /** The IDs keep a proof from being reflected to its sender. The binding keeps it from being relayed or replayed. */
  #foundingProof(secret: Uint8Array, from: MemberId, to: MemberId, { binding }: PeerConnection): Uint8Array {
    const message = new FrameWriter();
    message.string(`conclave founding proof ${this.#context.settings.clusterId}`);
    for (const member of [from, to]) message.number(member);
    message.bytes(binding);
    return this.#context.hmac(secret, message.take());
  }

  #isRecorded(member: MemberId): boolean {
    return (this.#directory.recordOf(member)?.key ?? null) !== null;
  }

  #remember(keys: Map<MemberId, string>, member: MemberId, { key }: PeerConnection): void {
    if (keys.has(member)) return;
    keys.set(member, key);
    this.submit();
  }

  leadershipChanged(leadership: Leadership): void {
    this.#leadership = leadership;
    this.submit();
  }

  /** Submits the unrecorded keys to the leader. Every sweep repeats that. */
  submit(): void {
    const leaderId = this.#leadership?.leaderId ?? null;
    if (leaderId === null) return;
    for (const keys of [this.#founders, this.#joiners]) {
      for (const [member, key] of keys) {
        if (this.#isRecorded(member) || this.#directory.statusOf(member) === 'removed') keys.delete(member);
        else this.#submitKey(leaderId, member, key);
      }
    }
  }

  #submitKey(leaderId: MemberId, member: MemberId, key: string): void {
    const own = this.#directory.recordOf(this.#context.settings.id);
    // Only a recorded key can extend a chain. The peers that admitted this member submit its key.
    if (own === null || own.key === null) return;
    const request = { member, key, endorsements: endorse(this.#context, own.endorsements, { member, key }) };
    const local = this.#leadership?.local ?? null;
    if (local === null) this.#messenger.send(leaderId, { type: 'enroll', ...request });
    else local.reconciler.enroll(request);
  }
}

function wipedDiskError(member: MemberId): PeerRefusedError {
  return new PeerRefusedError(`member ${member} has a different key than before: was its disk wiped? ${seeReplace}`);
}

const signatureBytes = 64;

/** `message` names the joining member's own key, so the proof of a join key is useless to the peer that receives it. */
export function createJoinProof(joinKeys: JoinKeys, secret: Uint8Array, message: Uint8Array): Uint8Array {
  if (isPlainSecret(secret)) return secret;
  return Uint8Array.of(...joinKeys.sign(secret, message), ...joinKeys.publicKey(secret));
}

export function verifyJoinProof(
  { hash, joinKeys }: JoinCrypto,
  proof: Uint8Array,
  message: Uint8Array,
  joinSecretHash: Uint8Array,
): boolean {
  // A public key has another length, so it cannot pass as a plain secret.
  if (isPlainSecret(proof)) return compareBytes(hash(proof), joinSecretHash) === 0;
  const publicKey = proof.subarray(signatureBytes);
  const isRecorded = compareBytes(hash(publicKey), joinSecretHash) === 0;
  return isRecorded && joinKeys.verify(publicKey, message, proof.subarray(0, signatureBytes));
}
