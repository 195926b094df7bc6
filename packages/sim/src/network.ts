import type { Message } from '@conclave/core';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import type { NetworkSettings } from './swarm.ts';

/** Directed links that delay, reorder, lose and duplicate messages, and shorten appends. */
export class Network {
  readonly #scheduler: VirtualScheduler;
  readonly #random: Random;
  readonly #deliver: (message: Message) => void;
  readonly #reportUnreachable: (message: Message) => void;
  readonly #onCut: (from: number, to: number) => void;
  readonly #cut = new Set<number>();
  #settings: NetworkSettings;
  readonly counts = { sent: 0, lost: 0, duplicated: 0, cut: 0, straggled: 0, shortened: 0 };

  constructor(
    scheduler: VirtualScheduler,
    random: Random,
    settings: NetworkSettings,
    deliver: (message: Message) => void,
    reportUnreachable: (message: Message) => void,
    onCut: (from: number, to: number) => void,
  ) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#settings = settings;
    this.#deliver = deliver;
    this.#reportUnreachable = reportUnreachable;
    this.#onCut = onCut;
  }

  send(message: Message): void {
    this.counts.sent++;
    // The sender rarely notices a cut, because a dead link looks like a slow one.
    if (this.#cut.has(link(message.from, message.to)) && this.#random.chance(0.1)) this.#reportUnreachable(message);
    const isBulk = message.type === 'append' && message.entries.length > 0;
    if (this.#random.chance(Math.max(this.#settings.lossRate, isBulk ? this.#settings.bulkLossRate : 0))) {
      this.counts.lost++;
      return;
    }
    const copies = this.#random.chance(this.#settings.duplicateRate) ? 2 : 1;
    if (copies === 2) this.counts.duplicated++;
    for (let copy = 0; copy < copies; copy++) {
      const arriving = this.#maybeShorten(message);
      this.#scheduler.after(this.#delay(), () => this.#arrive(arriving));
    }
  }

  #delay(): number {
    const { maxStragglerMs, meanDelayMs, minDelayMs, stragglerRate } = this.#settings;
    const delay = minDelayMs + this.#random.exponential(meanDelayMs);
    if (!this.#random.chance(stragglerRate)) return delay;
    this.counts.straggled++;
    return delay + this.#random.between(0, maxStragglerMs);
  }

  /** Sometimes drops the last entries of an append. The result is still a valid append from the same leader. */
  #maybeShorten(message: Message): Message {
    if (message.type !== 'append' || message.entries.length === 0) return message;
    if (!this.#random.chance(this.#settings.shortenRate)) return message;
    this.counts.shortened++;
    return { ...message, entries: message.entries.slice(0, this.#random.integer(0, message.entries.length)) };
  }

  /** Checks the link on arrival, so that a cut also loses the messages in flight. */
  #arrive(message: Message): void {
    if (this.#cut.has(link(message.from, message.to))) this.counts.cut++;
    else this.#deliver(message);
  }

  cut(from: number, to: number): void {
    this.#cut.add(link(from, to));
    this.#onCut(from, to);
  }

  connects(from: number, to: number): boolean {
    return !this.#cut.has(link(from, to)) && !this.#cut.has(link(to, from));
  }

  heal(): void {
    this.#cut.clear();
  }

  becomeReliable(): void {
    this.heal();
    const noFaults = { lossRate: 0, bulkLossRate: 0, duplicateRate: 0, stragglerRate: 0, shortenRate: 0 };
    this.#settings = { ...this.#settings, ...noFaults };
  }
}

function link(from: number, to: number): number {
  return (from << 16) | to;
}
