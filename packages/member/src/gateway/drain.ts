import { ProtocolError } from '@conclave/protocol';
import type { MemberContext } from '../component.ts';
import type { Cancel } from '../environment.ts';
import type { MemberReports } from '../replication/member-reports.ts';
import { memberIsStopping } from '../service/service-clients.ts';
import { bounds } from '../settings.ts';
import type { ClientConnection } from './connection.ts';

/**
 * Disconnects the clients of a stopping member a few at a time, so that each finds another member at once instead of
 * waiting behind thousands of TLS handshakes (docs/decisions/large-fleets.md).
 */
export class Drain {
  /** Resolves when the member should stop. */
  readonly finished: Promise<void>;
  readonly #context: MemberContext;
  readonly #reports: MemberReports;
  /** The connections to close, in order. The stop closes the others. */
  readonly #queue: readonly ClientConnection[];
  readonly #startedMs: number;
  readonly #durationMs: number;
  #closed = 0;
  #resolve: () => void = () => {};
  #cancelTimer: Cancel | null = null;

  constructor(context: MemberContext, reports: MemberReports, connections: readonly ClientConnection[], maxMs: number) {
    this.#context = context;
    this.#reports = reports;
    this.#queue = this.#byUrgency(connections).slice(0, -bounds.undrainedConnections);
    this.#startedMs = context.clock.nowMs();
    this.#durationMs = Math.min(maxMs, (1_000 * this.#queue.length) / bounds.minDrainedPerSecond);
    this.finished = new Promise((resolve) => (this.#resolve = resolve));
    if (!this.#isUseful()) this.stop();
    else {
      context.log.info({ clients: connections.length, forMs: Math.round(this.#durationMs) }, 'draining clients');
      this.#closeDue();
    }
  }

  stop(): void {
    this.#cancelTimer?.();
    this.#resolve();
  }

  /** Puts the shortest TTL first, because the later clients wait if the other members cannot keep up. */
  #byUrgency(connections: readonly ClientConnection[]): ClientConnection[] {
    const { machine } = this.#context;
    const shortestTtlMs = ({ client }: ClientConnection): number =>
      Math.min(Number.MAX_VALUE, ...client.sessions.ids.flatMap((id) => machine.sessionTtlMs(id) ?? []));
    return connections
      .map((connection) => ({ connection, ttlMs: shortestTtlMs(connection) }))
      .toSorted((a, b) => a.ttlMs - b.ttlMs)
      .map(({ connection }) => connection);
  }

  #closeDue(): void {
    const { clock, timers } = this.#context;
    if (!this.#isUseful()) return this.stop();
    const elapsedMs = clock.nowMs() - this.#startedMs;
    const progress = elapsedMs < this.#durationMs ? elapsedMs / this.#durationMs : 1;
    const due = Math.ceil(progress * this.#queue.length);
    const error = new ProtocolError('UNAVAILABLE', memberIsStopping);
    for (const { client } of this.#queue.slice(this.#closed, due)) client.end(error, 0);
    this.#closed = due;
    this.#cancelTimer = timers.after(bounds.drainStepMs, () => this.#closeDue());
  }

  /** Returns whether clients are left, and a majority keeps running to take them. Not so if the whole cluster stops. */
  #isUseful(): boolean {
    const { voters } = this.#context.raft.status().configuration;
    const staying = voters.filter((voter) => this.#reports.get(voter)?.isStopping === false);
    return this.#closed < this.#queue.length && staying.length > voters.length / 2;
  }
}
