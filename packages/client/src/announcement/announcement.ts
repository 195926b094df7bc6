import {
  bindMethods,
  ConclaveError,
  checkArgumentCount,
  checkOptions,
  type Rules,
  toText,
  toValue,
  withUnknownOutcome,
} from '@conclave/formats';
import { asConclaveError, type Relation, type Revision, type Txn, type TxnResult } from '@conclave/protocol';
import {
  type CallOptions,
  Condition,
  callRules,
  type Deadline,
  noDeadline,
  onAbort,
  toCallOptions,
  toDeadline,
  waitBriefly,
  waitFor,
  waitUntilSent,
} from '../call/call.ts';
import { clientClosedError, timeoutError } from '../call/error.ts';
import type { ClientCore } from '../client-core.ts';
import { KeySpace } from '../entries/key-space.ts';
import { backoffMs } from '../link/endpoints.ts';
import type { SessionIdentity } from '../session/identity.ts';
import { ttlRule } from '../session/session.ts';
import { openWatch, type WatchHandle } from '../watch/watcher.ts';

/** Options for `Client.announce`. `signal` and `timeoutMs` apply only to the first write. */
export interface AnnounceOptions extends CallOptions {
  /**
   * How long the key outlives a crashed process, in milliseconds, 1,000 to 300,000.
   * Default: 15,000, or 60,000 in a large fleet.
   */
  readonly ttlMs?: number;
}

/** A key that the client keeps in place until the announcement or the client is closed. */
export interface Announcement extends AsyncDisposable {
  /**
   * Changes the announced value. If the call times out or is canceled, the write continues in the background. While a
   * newer announcement owns the key, the value is only kept for later.
   * @throws `CANCELLED` if the announcement is closed.
   */
  update(value: string | Uint8Array, options?: CallOptions): Promise<void>;
  /**
   * Deletes the key, unless a newer announcement owns it. Waits up to two seconds for the cluster, after which the key
   * expires with its TTL at the latest. Never rejects.
   */
  close(): Promise<void>;
}

const announceRules: Rules<AnnounceOptions> = { ...callRules, ttlMs: ttlRule };

/** The session label by which the dashboard finds announcements. */
const metadata = { purpose: 'announce' };

/** In a transaction condition, the lease of a key that is missing or permanent. */
const noLease = 0;

/** Errors that an outage or a restore causes. They are retried without being reported. */
const routineErrors: ReadonlySet<string> = new Set(['SESSION_EXPIRED', 'OUTCOME_UNKNOWN', 'COMPACTED']);

/** `key` includes the namespace prefix. */
export async function announce(
  core: ClientCore,
  key: Uint8Array,
  value: Uint8Array,
  options: AnnounceOptions,
): Promise<Announcement> {
  checkOptions(options, announceRules);
  const announcement = new AnnouncementHandle(core, key, value, options.ttlMs ?? null);
  try {
    await announcement.start(toDeadline(core.environment, options));
    return announcement;
  } catch (error) {
    void announcement.close();
    await waitUntilSent(core.environment);
    throw error;
  }
}

/**
 * Attaches the key to a session of its own, watches it, and writes it again when the key or the session is lost.
 *
 * Only the first write replaces another session's key. A restarted process therefore takes over at once, and two live
 * processes never keep overwriting each other.
 */
class AnnouncementHandle implements Announcement {
  readonly #core: ClientCore;
  readonly #key: Uint8Array;
  readonly #ttlMs: number | null;
  readonly #label: string;
  readonly #closed = new AbortController();
  readonly #changed: Condition;
  #session: SessionIdentity;
  #watcher: WatchHandle | null = null;
  #value: Uint8Array;
  /** Number of `update` calls, and how many of them have been carried out. */
  #updates = 0;
  #finishedUpdates = 0;
  /** ID of the session that this announcement last attached the key to. */
  #lease = noLease;
  /** The error that was reported for the current run of failures, if any. */
  #failure: ConclaveError | null = null;

  constructor(core: ClientCore, key: Uint8Array, value: Uint8Array, ttlMs: number | null) {
    bindMethods(this);
    this.#core = core;
    this.#key = key;
    this.#value = value;
    this.#ttlMs = ttlMs;
    this.#label = `announce ${toText(key)}`;
    this.#changed = new Condition(core.environment, this.#label, this.#closed.signal);
    this.#session = core.sessions.create({ ttlMs, metadata });
  }

  async start(deadline: Deadline): Promise<void> {
    const lastError = (): ConclaveError | null => this.#core.link.lastError ?? this.#session.queue.lastError;
    await waitFor(this.#core.environment, this.#session.open(), { label: this.#label, deadline, lastError });
    // This condition is always true. It makes the call fail if the client lacks the read permission that repairs need.
    const { revision } = await this.#putIfLease('!=', this.#session.id, deadline);
    void this.#maintain(revision);
  }

  async update(value: string | Uint8Array, options: CallOptions = {}): Promise<void> {
    checkArgumentCount('update', arguments, 2);
    checkOptions(options, callRules);
    this.#value = toValue(value);
    const update = ++this.#updates;
    void this.#watcher?.close();
    try {
      await this.#changed.until(() => this.#finishedUpdates >= update, toDeadline(this.#core.environment, options));
    } catch (cause) {
      if (ConclaveError.is(cause, 'DEADLINE_EXCEEDED'))
        throw timeoutError(`${this.#label}: timed out`, this.#core.link.lastError ?? this.#failure, 'unknown');
      throw withUnknownOutcome(cause);
    }
  }

  async close(): Promise<void> {
    this.#closed.abort(new ConclaveError('CANCELLED', `${this.#label}: the announcement is closed`));
    await waitBriefly(this.#core.environment, this.#session.close());
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }

  get #isOpen(): boolean {
    return !this.#closed.signal.aborted && !this.#core.isClosed;
  }

  /** Makes all writes after the first, one at a time, so that an old value never overwrites a newer one. */
  async #maintain(revision: Revision): Promise<void> {
    const { environment } = this.#core;
    let failures = 0;
    let isInPlace = true;
    while (this.#isOpen) {
      try {
        if (isInPlace) {
          await this.#waitUntilOutdated(revision);
          failures = 0;
          this.#failure = null;
        }
        if (this.#isOpen) revision = await this.#repair();
        isInPlace = true;
      } catch (error) {
        if (!this.#isOpen) break;
        isInPlace = false;
        if (this.#failure === null && !routineErrors.has(asConclaveError(error).code)) {
          this.#failure = asConclaveError(error);
          environment.report(error, this.#label);
        }
        const retry = toDeadline(environment, { timeoutMs: backoffMs(failures++, environment.random) });
        await this.#changed.until(() => false, retry).catch(() => {});
      }
    }
    this.#closed.abort(clientClosedError());
  }

  /** Resolves when the key is deleted or made permanent after `revision`, the session ends, or `update` is called. */
  async #waitUntilOutdated(revision: Revision): Promise<void> {
    const { id, liveness } = this.#session;
    if (liveness.hasEnded || this.#finishedUpdates < this.#updates) return;
    const watcher = openWatch(this.#core, new KeySpace(), this.#key, { from: revision + 1, keysOnly: true });
    this.#watcher = watcher;
    const stopListening = onAbort(liveness.signal, () => void watcher.close());
    try {
      for await (const batch of watcher) {
        if (batch.type !== 'events') continue;
        const event = batch.events.at(-1);
        if (event?.type !== 'put' || event.entry.lease === null) return;
        if (event.entry.lease === id || this.#lease === noLease) continue;
        this.#lease = noLease;
        const advice = 'Give each instance its own key, unless one replaces the other';
        this.#core.environment.warn?.(`${this.#label}: session ${event.entry.lease} took over the key. ${advice}`);
      }
    } finally {
      stopListening();
    }
  }

  /** Writes the key unless another session owns it. Returns the revision from which to watch it. */
  async #repair(): Promise<Revision> {
    if (this.#session.liveness.hasEnded) {
      this.#session = this.#core.sessions.create({ ttlMs: this.#ttlMs, metadata });
      await this.#session.open();
    }
    const updates = this.#updates;
    let revision = 0;
    // A write with an unknown outcome may have attached the key to the current session. `noLease` comes last, so that
    // a deletion between two attempts is not missed.
    const ownLeases = new Set([this.#lease, this.#session.id]);
    ownLeases.delete(noLease);
    for (const lease of [...ownLeases, noLease]) {
      const result = await this.#putIfLease('=', lease);
      revision = result.revision;
      if (result.succeeded) break;
    }
    this.#finishedUpdates = updates;
    this.#changed.notify();
    return revision;
  }

  async #putIfLease(relation: Relation, operand: number, deadline: Deadline = noDeadline): Promise<TxnResult> {
    const [key, session] = [this.#key, this.#session];
    const operation: Txn = {
      type: 'txn',
      compares: [{ target: 'lease', key, relation, operand }],
      then: [{ type: 'put', key, value: this.#value, lease: session.id, returnPrevious: false }],
      else: [],
    };
    const result = await this.#core.mutate(
      this.#label,
      operation,
      toCallOptions(this.#core.environment, deadline),
      session,
    );
    if (result.succeeded) this.#lease = session.id;
    return result;
  }
}
