import type { MemberId, Message } from '@conclave/core';
import type { MemberContext } from '../component.ts';
import { type Channel, channels } from '../environment.ts';
import { decodePeerFrame, encodePeerFrames } from './codec.ts';
import { messageLevels, type PeerMessage, type PeerRequestId } from './messages.ts';

/** The first request ID is random below this bound, which leaves ample room within the safe integers. */
const requestIdRange = 2 ** 52;

type Outgoing = Record<Channel, PeerMessage[]>;

type Handler<Received = PeerMessage> = (from: MemberId, message: Received) => void;

/** Sends and receives peer messages. The messages of one turn are batched into few frames per peer and channel. */
export class PeerMessenger {
  readonly #context: MemberContext;
  readonly #handlers = new Map<PeerMessage['type'], Handler[]>();
  readonly #outgoing = new Map<MemberId, Outgoing>();
  /** The highest level that both ends support, as of each peer's latest hello. */
  readonly #levels = new Map<MemberId, number>();
  /** A flush is scheduled, or the current turn will end with one. */
  #isFlushPending = false;
  #isEmpty = true;
  #nextRequest: PeerRequestId;

  constructor(context: MemberContext) {
    this.#context = context;
    this.#nextRequest = 1 + Math.floor(context.prng.next() * requestIdRange);
  }

  /** Registers a handler for one type of incoming message. */
  on<Type extends PeerMessage['type']>(type: Type, handler: Handler<Extract<PeerMessage, { type: Type }>>): void {
    this.#handlers.set(type, [...(this.#handlers.get(type) ?? []), handler as Handler]);
  }

  /** Dispatches the messages of a frame. A malformed frame throws, and an exception in a handler is fatal. */
  receive(from: MemberId, frame: Uint8Array): void {
    const messages = decodePeerFrame(frame, from, this.#context.settings.id);
    try {
      for (const message of messages) {
        const handlers = this.#handlers.get(message.type);
        if (handlers === undefined) throw new Error(`no handler is registered for peer message ${message.type}`);
        for (const handler of handlers) handler(from, message);
      }
    } catch (error) {
      this.#context.events.failed(error);
    }
  }

  /** Even empty appends use the bulk channel. If one overtook earlier appends, the follower would see a gap. */
  sendRaft(message: Message): void {
    this.#queue(message.to, message.type === 'append' ? 'bulk' : 'control', { type: 'raft', message });
  }

  /** A message that is too new for the peer is dropped, because the peer would close the connection. */
  send(to: MemberId, message: PeerMessage): void {
    this.#queue(to, channelOf(message.type), message);
  }

  /** Records the newest level that an admitted peer supports. */
  negotiate(peer: MemberId, maxLevel: number): void {
    this.#levels.set(peer, Math.min(maxLevel, this.#context.levels.maxLevel));
  }

  /** The cluster level is a lower bound, because the latest hello can be a late one from the peer's last process. */
  #levelOf(peer: MemberId): number {
    return Math.max(this.#levels.get(peer) ?? 0, this.#context.machine.level);
  }

  /** Returns a new request ID. IDs start at a random number, so a late response to a previous process matches none. */
  nextRequestId(): PeerRequestId {
    return this.#nextRequest++;
  }

  bulkBacklogBytes(to: MemberId): number {
    return this.#context.transport.bufferedBytes(to, 'bulk');
  }

  /** Holds messages until `flush` or `uncork`. */
  cork(): void {
    this.#isFlushPending = true;
  }

  flush(): void {
    if (this.#isEmpty) return;
    this.#isEmpty = true;
    for (const [peer, outgoing] of this.#outgoing) {
      for (const channel of channels) {
        const messages = outgoing[channel];
        if (messages.length === 0) continue;
        outgoing[channel] = [];
        this.#transmit(peer, channel, messages);
      }
    }
  }

  uncork(): void {
    this.#isFlushPending = false;
    this.flush();
  }

  #queue(to: MemberId, channel: Channel, message: PeerMessage): void {
    let outgoing = this.#outgoing.get(to);
    if (outgoing === undefined) {
      outgoing = { control: [], bulk: [], snapshot: [] };
      this.#outgoing.set(to, outgoing);
    }
    outgoing[channel].push(message);
    this.#isEmpty = false;
    if (this.#isFlushPending) return;
    this.#isFlushPending = true;
    this.#context.timers.soon(() => this.uncork());
  }

  #transmit(peer: MemberId, channel: Channel, messages: readonly PeerMessage[]): void {
    const level = this.#levelOf(peer);
    const known = messages.filter(({ type }) => (messageLevels[type] ?? 1) <= level);
    const frames = encodePeerFrames(known, this.#context.tuning.peerFrameBytes);
    // Stop at the first dropped frame. Sending later frames would leave a gap in the channel.
    if (!frames.every((frame) => this.#context.transport.send(peer, channel, frame))) this.reportLoss(peer, channel);
  }

  reportLoss(peer: MemberId, channel: Channel): void {
    // The snapshot sender detects and repairs losses by itself.
    if (channel !== 'snapshot') this.#context.events.messagesLost(peer, channel);
  }
}

const channelByType: Partial<Record<PeerMessage['type'], Channel>> = {
  forward: 'bulk',
  // Shares the channel with appends, so a follower learns the index of its write before the entry arrives.
  proposed: 'bulk',
  snapshotOffer: 'snapshot',
  snapshotChunk: 'snapshot',
  snapshotEnd: 'snapshot',
};

export function channelOf(type: PeerMessage['type']): Channel {
  return channelByType[type] ?? 'control';
}
