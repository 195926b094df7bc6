import { integerBetween, type MemberId, type Message as RaftMessage } from '@conclave/core';
import { commandsOf } from '../command-level.ts';
import type { Component, MemberContext } from '../component.ts';
import { encodeHello, PeerHandshake, type PeerHello, PeerRefusedError } from './handshake.ts';
import { PeerLinks } from './links.ts';
import { Membership } from './membership.ts';
import type { PeerMessage } from './messages.ts';
import { StartupVoteDelay } from './startup-vote-delay.ts';

/** The other members: who they are, whether they may connect, and the links to them. */
export class Peers implements Component {
  readonly links: PeerLinks;
  readonly membership: Membership;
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
    this.links = new PeerLinks(context);
    this.#bootId = integerBetween(context.prng, 1, 2 ** 48);
    this.membership = new Membership(context);
    this.voteDelay = new StartupVoteDelay(context, this.membership);
    this.#handshake = new PeerHandshake(context, this.membership.directory);
  }

  start(): void {
    this.membership.reload();
  }

  membersChanged(): void {
    this.membership.reload();
  }

  hello(to: MemberId): Uint8Array {
    const { raft, settings } = this.#context;
    const { directory } = this.membership;
    return encodeHello({
      clusterId: settings.clusterId,
      memberId: settings.id,
      to,
      storeUuid: this.#storeUuid,
      bootId: this.#bootId,
      acknowledged: raft.state.acknowledged,
      maxLevel: commandsOf(settings).known,
      membersChangedAt: directory.changedAt,
      peerUrl: settings.peerUrl ?? directory.self.peerUrl,
      joinSecret: settings.joinSecret,
    });
  }

  /** Rejects with `PeerRefusedError` if the peer may not connect. */
  async admit(hello: PeerHello): Promise<void> {
    try {
      await this.#handshake.admit(hello);
    } catch (error) {
      // Any other error is a disk failure. Fail now, because an idle member might never write again and notice it.
      if (!(error instanceof PeerRefusedError)) this.#context.events.failed(error);
      else if (error.verdict === 'lost') this.withDataLoss.add(hello.memberId);
      throw error;
    }
    this.withDataLoss.delete(hello.memberId);
    this.membership.announce(hello.memberId, hello.peerUrl);
  }

  /** Passes incoming Raft messages to `deliver`, after the checks that protect against lost disk writes. */
  onRaftMessage(deliver: (message: RaftMessage) => void): void {
    this.links.on('raft', (from, { message }) => {
      if (message.type === 'appendAccepted')
        this.#handshake.witness(from, { term: message.term, index: message.match });
      if (!this.voteDelay.shouldDrop(message)) deliver(message);
    });
  }

  broadcast(message: PeerMessage): void {
    for (const { id } of this.membership.directory.routes) this.links.send(id, message);
  }
}
