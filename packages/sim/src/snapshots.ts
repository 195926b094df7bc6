import type { MemberId, SnapshotSend, Term } from '@conclave/core';
import type { Random, VirtualScheduler } from '@conclave/member/in-memory';
import type { Host } from './host.ts';
import type { SnapshotSettings } from './swarm.ts';
import { assertInvariant } from './violation.ts';

/** Simulates snapshot transfers, which can be slow, fail, go unreported or arrive twice. */
export class SimSnapshots {
  /** The sender never learns the outcome of an `unreported` transfer. A `repeated` one arrives again later. */
  readonly counts = { begun: 0, delivered: 0, failed: 0, unreported: 0, repeated: 0 };
  readonly #scheduler: VirtualScheduler;
  readonly #random: Random;
  readonly #settings: SnapshotSettings;
  readonly #connects: (from: MemberId, to: MemberId) => boolean;
  #next = 1;

  constructor(
    scheduler: VirtualScheduler,
    random: Random,
    settings: SnapshotSettings,
    connects: (from: MemberId, to: MemberId) => boolean,
  ) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#settings = settings;
    this.#connects = connects;
  }

  send(from: Host, to: Host, term: Term, { atLeast, token }: SnapshotSend): void {
    const { configuration, position } = from.disk.checkpoint;
    assertInvariant(
      position.index >= atLeast,
      'snapshots',
      () => `member ${from.id} must send a snapshot of ${atLeast}, but its checkpoint is at ${position.index}`,
    );
    this.counts.begun++;
    const report = from.createReporter();
    const snapshot = { id: `${from.id}-${this.#next++}`, position, configuration };
    const durationMs = this.#random.exponential(this.#settings.meanSendMs);
    this.#scheduler.after(durationMs / 2, () => report({ type: 'snapshotProgress', token }));
    this.#scheduler.after(durationMs, () => {
      const arrives = to.isUp && this.#connects(from.id, to.id) && !this.#random.chance(this.#settings.failRate);
      if (arrives) {
        this.counts.delivered++;
        const deliver = (): void => to.enqueue({ type: 'snapshotReceived', snapshot, term });
        deliver();
        if (this.#random.chance(this.#settings.repeatRate)) {
          this.counts.repeated++;
          this.#scheduler.after(this.#random.between(0, 2_000), deliver);
        }
      } else this.counts.failed++;
      if (this.#random.chance(this.#settings.unreportedRate)) this.counts.unreported++;
      else if (arrives) report({ type: 'snapshotSent', token, index: position.index });
      else report({ type: 'snapshotFailed', token });
    });
  }
}
