import { type Channel, channels, type Member, type MemberId, type PeerRoute } from '@conclave/member';
import type { Logger } from 'pino';
import { PeerLink } from './peer-link.ts';
import { peerSilence } from './peer-listener.ts';
import { SilenceWatch } from './silence.ts';

/** The links of this member to the others: one for each channel, as long as the other is in the cluster. */
export class PeerLinks {
  readonly #member: () => Member;
  readonly #log: Logger;
  readonly #links = new Map<MemberId, Readonly<Record<Channel, PeerLink>>>();
  readonly #silence = new SilenceWatch(peerSilence);
  #isClosed = false;

  constructor(member: () => Member, log: Logger) {
    this.#member = member;
    this.#log = log;
  }

  send(to: MemberId, channel: Channel, frame: Uint8Array): boolean {
    return this.#links.get(to)?.[channel].send(frame) ?? false;
  }

  bufferedBytes(to: MemberId, channel: Channel): number {
    return this.#links.get(to)?.[channel].bufferedBytes ?? 0;
  }

  /** Whether Raft messages can be sent to the peer. */
  isLinked(peer: MemberId): boolean {
    return this.#links.get(peer)?.control.isReady ?? false;
  }

  reach(peers: readonly PeerRoute[]): void {
    if (this.#isClosed) return;
    const wanted = new Set(peers.map(({ id }) => id));
    for (const [id, own] of this.#links) {
      if (wanted.has(id)) continue;
      this.#links.delete(id);
      for (const channel of channels) own[channel].close();
    }
    for (const { id, urls } of peers) {
      const known = this.#links.get(id);
      const own = known ?? {
        control: this.#link(id, 'control'),
        bulk: this.#link(id, 'bulk'),
        snapshot: this.#link(id, 'snapshot'),
      };
      this.#links.set(id, own);
      for (const channel of channels) own[channel].found(urls);
    }
  }

  /** A peer that was away has begun to speak. */
  heard(from: MemberId): void {
    const own = this.#links.get(from);
    if (own !== undefined) for (const channel of channels) own[channel].heard();
  }

  #link(peer: MemberId, channel: Channel): PeerLink {
    return new PeerLink(peer, channel, this.#member, this.#log, this.#silence);
  }

  close(): void {
    this.#isClosed = true;
    this.#silence.close();
    for (const own of this.#links.values()) for (const channel of channels) own[channel].close();
    this.#links.clear();
  }
}
