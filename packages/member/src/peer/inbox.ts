import type { MemberId } from '@conclave/core';
import { asError } from '../defect.ts';
import type { Parts } from '../parts.ts';
import type { PeerMessage } from '../peers/messages.ts';
import { bounds } from '../settings.ts';
import type { Stats } from '../stats/stats.ts';

/** What the other members say, each to the part of this one that it is for. */
export class PeerInbox {
  readonly #parts: Parts;
  readonly #stats: Stats;
  readonly #failed: (error: Error) => void;

  constructor(parts: Parts, stats: Stats, failed: (error: Error) => void) {
    this.#parts = parts;
    this.#stats = stats;
    this.#failed = failed;
  }

  /** What comes of a message is this member's doing: if it throws, it must not go on. */
  receive(from: MemberId, messages: readonly PeerMessage[]): void {
    try {
      for (const message of messages) this.#take(from, message);
    } catch (error) {
      this.#failed(asError(error));
    }
  }

  #take(from: MemberId, message: PeerMessage): void {
    const { applier, clock, door, mutations, pump, renewals, reports, snapshots, throttle, transfers } = this.#parts;
    const stats = this.#stats;
    switch (message.type) {
      case 'raft':
        if (message.message.type === 'appendAccepted') {
          const { match, term } = message.message;
          door.witness(from, { term, index: match });
        }
        if (door.abstention.drops(message.message)) return;
        if (message.message.type === 'timeoutNow') stats.terms.asked();
        return pump.push({ type: 'message', message: message.message });
      case 'forward':
        return mutations.forwarded(from, message, clock.nowMs() + bounds.defaultDeadlineMs);
      case 'proposed':
        return mutations.proposed(from, message, applier.appliedIndex);
      case 'declined':
        return mutations.declined(from, message);
      case 'renew':
        return renewals.asked(from, message);
      case 'renewed':
        return renewals.answered(message);
      case 'snapshotOffer':
      case 'snapshotChunk':
      case 'snapshotEnd':
      case 'snapshotProgress':
        return snapshots.handle(from, message);
      case 'handOver':
        return transfers.asked(from, message);
      case 'handOverEnded':
        return transfers.answered(message);
      case 'stats':
        return stats.heard(from, message.news);
      case 'inspect':
        return stats.inspections.asked(from, message);
      case 'inspectSnapshots':
        return stats.inspections.askedForSnapshots(from, message);
      case 'inspected':
        return stats.inspections.answered(message);
      case 'usage':
        return throttle.receive(from, message);
      case 'report':
        return reports.note(from, message, clock.nowMs());
    }
  }
}
