import { integerBetween, type MemberId, type Message as RaftMessage } from '@conclave/core';
import type { Component, Leadership, MemberContext } from '../component.ts';
import type { PeerConnection } from '../environment.ts';
import { QuarantineError } from '../errors.ts';
import { Enrollment } from './enrollment.ts';
import { encodeHello, PeerHandshake, type PeerHello } from './handshake.ts';
import { Membership } from './membership.ts';
import type { PeerMessage } from './messages.ts';
import { PeerMessenger } from './messenger.ts';
import { PeerRefusedError, type Verdict } from './refusal.ts';
import { StartupVoteDelay } from './startup-vote-delay.ts';

/** The other members: who they are, whether they may connect, and the connections to them. */
export class Peers implements Component {
  readonly messenger: PeerMessenger;
  readonly membership: Membership;
  readonly enrollment: Enrollment;
  readonly voteDelay: StartupVoteDelay;
  /** Peers that were rejected because their disk lost acknowledged entries. */
  readonly withDataLoss: Set<MemberId> = new Set();
  readonly #context: MemberContext;
  readonly #handshake: PeerHandshake;
  readonly #storeUuid: string;
  readonly #bootId: number;

  constructor(context: MemberContext, storeUuid: string) {
    this.#context = context;
    this.#storeUuid = storeUuid;
    this.messenger = new PeerMessenger(context);
    this.#bootId = integerBetween(context.prng, 1, 2 ** 48);
    this.membership = new Membership(context);
    this.voteDelay = new StartupVoteDelay(context, this.membership);
    const { directory } = this.membership;
    this.enrollment = new Enrollment(context, directory, this.messenger);
    this.#handshake = new PeerHandshake(context, directory, this.enrollment);
    this.#assertOwnKey();
    // A peer that is behind may not know the leader's key, and then cannot catch up through the log.
    this.messenger.on('report', (peer, { applied }) => {
      const { changedAt } = directory;
      if (applied < changedAt) this.messenger.send(peer, { type: 'memberKeys', changedAt, keys: directory.keys });
    });
    this.messenger.on('memberKeys', (peer, { changedAt, keys }) => {
      directory.learnKeys(peer, changedAt, keys);
      this.membership.refresh();
    });
  }

  start(): void {
    this.membership.reload();
  }

  membersChanged(): void {
    this.membership.reload();
    this.#assertOwnKey();
  }

  leadershipChanged(leadership: Leadership): void {
    this.enrollment.leadershipChanged(leadership);
  }

  sweep(): void {
    this.enrollment.submit();
  }

  #assertOwnKey(): void {
    const { id, key } = this.#context.settings;
    const recorded = this.membership.directory.recordOf(id)?.key ?? key;
    if (recorded === key) return;
    throw new Error(
      `the cluster knows member ${id} by the key ${recorded}, but identity.key holds ${key}: ` +
        'put the original file back, or replace the member with `conclave member replace`',
    );
  }

  hello(to: MemberId, connection: PeerConnection): Uint8Array {
    const { levels, raft, settings } = this.#context;
    const { directory } = this.membership;
    return encodeHello({
      ...levels,
      clusterId: settings.clusterId,
      memberId: settings.id,
      to,
      storeUuid: this.#storeUuid,
      bootId: this.#bootId,
      acknowledged: raft.state.acknowledged,
      peerUrl: settings.members.find(({ id }) => id === settings.id)?.peerUrl ?? '',
      proof: this.enrollment.proofFor(to, connection),
      endorsements: directory.recordOf(settings.id)?.endorsements ?? [],
    });
  }

  /** Rejects with `PeerRefusedError` if the peer may not connect. */
  async admit(hello: PeerHello, connection: PeerConnection): Promise<void> {
    try {
      await this.#handshake.admit(hello, connection);
    } catch (error) {
      // Any other error is a disk failure. Fail now, because an idle member might never write again and notice it.
      if (!(error instanceof PeerRefusedError)) this.#context.events.failed(error);
      else if (error.verdict === 'lost') this.withDataLoss.add(hello.memberId);
      throw error;
    }
    this.messenger.negotiate(hello.memberId, hello.maxLevel);
    this.withDataLoss.delete(hello.memberId);
    this.membership.announce(hello.memberId, hello.peerUrl);
  }

  rejectedBy(peer: MemberId, verdict: Verdict, connection: PeerConnection): void {
    if (!this.enrollment.trustsVerdict(peer, verdict, connection)) return;
    if (verdict === 'removed') return this.membership.removalReportedBy(peer);
    const finding = `this disk has lost acknowledged entries, according to member ${peer}`;
    this.#context.events.failed(new QuarantineError('lost-acknowledged', finding));
  }

  /** Passes incoming Raft messages to `deliver`, after the checks that protect against lost disk writes. */
  onRaftMessage(deliver: (message: RaftMessage) => void): void {
    this.messenger.on('raft', (from, { message }) => {
      if (message.type === 'appendAccepted')
        this.#handshake.witness(from, { term: message.term, index: message.match });
      if (!this.voteDelay.shouldDrop(message)) deliver(message);
    });
  }

  broadcast(message: PeerMessage): void {
    for (const { id } of this.membership.directory.routes) this.messenger.send(id, message);
  }
}
