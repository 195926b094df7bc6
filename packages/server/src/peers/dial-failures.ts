import type { MemberId } from '@conclave/member';
import type { Logger } from 'pino';
import { bounds } from '../bounds.ts';

/** Why an attempt to open a connection failed. */
export interface DialFailure {
  readonly kind: keyof typeof messages;
  readonly reason: string;
}

const messages = {
  unreachable: 'cannot reach a peer',
  enrolling: 'a connection is waiting for an enrollment',
  damaged: 'a peer is waiting for its repair',
  refusedHere: 'refused a peer',
  refusedByPeer: 'the peer refused the connection',
} as const;

/** The failed attempts to connect to one peer. A lasting failure is logged when it changes, and once a minute. */
export class DialFailures {
  readonly #peer: MemberId;
  readonly #log: Pick<Logger, 'warn'>;
  /** The last logged failure of each URL. */
  readonly #logged = new Map<string, { readonly reason: string; readonly atMs: number }>();
  #sinceMs: number | null = null;
  #latest: string | null = null;

  constructor(peer: MemberId, log: Pick<Logger, 'warn'>) {
    this.#peer = peer;
    this.#log = log;
  }

  /** The latest reason, or `null` if no attempt has failed since a connection opened. */
  get latest(): string | null {
    return this.#latest;
  }

  record(url: string, { kind, reason }: DialFailure, nowMs: number): void {
    this.#latest = reason;
    this.#sinceMs ??= nowMs;
    // These two are normal for a moment while members start or join.
    const mayPass = kind === 'unreachable' || kind === 'enrolling';
    if (mayPass && nowMs - this.#sinceMs < bounds.peerSilenceMs) return;
    const logged = this.#logged.get(url);
    if (logged?.reason === reason && nowMs - logged.atMs < bounds.dialFailureReminderMs) return;
    this.#logged.set(url, { reason, atMs: nowMs });
    this.#log.warn({ peer: this.#peer, url, reason }, messages[kind]);
  }

  connected(): void {
    this.#logged.clear();
    this.#sinceMs = null;
    this.#latest = null;
  }
}
