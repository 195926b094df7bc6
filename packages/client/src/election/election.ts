import {
  bindMethods,
  ConclaveError,
  checkArgumentCount,
  checkOptions,
  checkRequestId,
  electionKey,
  limitArguments,
  toText,
  toValue,
} from '@conclave/formats';
import { type Fence, type LockName, rangeQuery } from '@conclave/protocol';
import { type CallOptions, callRules, toDeadline, type WriteOptions, waitFor, writeRules } from '../call/call.ts';
import { makeLoggable } from '../call/loggable.ts';
import type { ClientCore } from '../client-core.ts';
import { type Entry, toEntryOrNull } from '../entries/entry.ts';
import { type Key, KeySpace } from '../entries/key-space.ts';
import { type ReadOptions, readRules } from '../keys/read.ts';
import { type Held, LockHandle } from '../lock/handle.ts';
import { acquireHold, type HoldOptions, holdRules } from '../lock/lock.ts';
import { orBusy, planWait } from '../lock/wait.ts';
import { revoked } from '../session/loss.ts';
import { startWatch, type Watcher } from '../watch/watcher.ts';

/** A leader election. Candidates lead one at a time, in the order in which they campaigned. */
export interface Election {
  /** The full name, including any namespace prefix. */
  readonly name: string;
  /**
   * Joins the election and resolves once this candidate leads. Observers then see `value`, which is typically the
   * leader's address. There is no default timeout.
   */
  campaign(value: string | Uint8Array, options?: HoldOptions): Promise<Leadership>;
  /** Returns the current leader, or `null` if there is none. */
  leader(options?: ReadOptions): Promise<LeaderInfo | null>;
  /** Returns the first 1,000 waiting candidates in queue order. The leader is not included. */
  candidates(options?: CallOptions): Promise<readonly Candidate[]>;
  /**
   * Follows the election. Resolves once it knows the current leader, so it reports every later change. Like a watch, it
   * falls behind during an outage. `leader` asks a quorum.
   */
  observe(options?: ObserveOptions): Promise<LeaderObserver>;
}

/**
 * Yields the leader, then every change of leader or value, and `null` when there is none. Leaving the `for await` loop
 * or calling `close` ends it.
 */
export interface LeaderObserver extends AsyncIterable<LeaderInfo | null>, AsyncDisposable {
  /** Ends the iteration. Safe to call more than once. */
  close(): Promise<void>;
}

/** The leader of an election, as observers see it. */
export interface LeaderInfo {
  /** The value that the leader passed to `campaign` or `proclaim`. */
  readonly value: Uint8Array;
  /** Decodes `value` as UTF-8. */
  text(): string;
  /** The leader's fencing token. Increases with each new leader. */
  readonly fence: Fence;
  /** ID of the leader's session. */
  readonly session: number | null;
  /** Whether the observer may have missed earlier leaders, because of a compaction or a restore. */
  readonly gap: boolean;
}

/** Options for `Election.observe`. */
export interface ObserveOptions {
  /** Time limit in milliseconds for the start, 0 to `Infinity`. Default: 30,000. */
  readonly timeoutMs?: number;
  /** Ends the observer: the call or the iteration throws `CANCELLED`. */
  readonly signal?: AbortSignal;
}

/** A candidate that is waiting to lead. */
export interface Candidate {
  /** ID of the candidate's session. */
  readonly session: number;
  /** Identifies the campaign within that session. */
  readonly sequence: number;
}

/** One term as the leader of an election. It lasts until `signal` aborts. */
export interface Leadership extends Held {
  /**
   * Publishes a new value without a new election.
   * @throws `LOCK_LOST` if the term has ended.
   */
  proclaim(value: string | Uint8Array, options?: WriteOptions): Promise<void>;
  /** Ends the term. The next candidate becomes the leader. */
  resign(options?: CallOptions): Promise<void>;
  /**
   * Ends the term and transfers leadership to one of the `candidates`, regardless of its place in the queue.
   * @throws `NOT_FOUND` if the candidate is not waiting. The term then continues, unless the candidate withdrew during
   * the transfer. In that case `signal` has aborted and the next candidate leads.
   */
  transfer(to: Candidate, options?: CallOptions): Promise<void>;
}

/** The leader's value is stored under a reserved key, outside any namespace. */
const rootSpace = new KeySpace();

/** An election is an exclusive lock whose holder publishes a value. */
export class ElectionHandle implements Election {
  readonly name: string;
  readonly #core: ClientCore;
  readonly #space: KeySpace;
  readonly #lock: LockName;

  constructor(core: ClientCore, space: KeySpace, given: Key) {
    bindMethods(this);
    const name = space.lockName(given);
    this.name = toText(name);
    this.#core = core;
    this.#space = space;
    this.#lock = { kind: 'election', name };
  }

  async campaign(value: string | Uint8Array, options: HoldOptions = {}): Promise<Leadership> {
    checkArgumentCount('campaign', arguments, 2);
    const request = {
      claims: [{ mode: 'exclusive', name: this.#lock }],
      space: this.#space,
      value: toValue(value),
    } as const;
    checkOptions(options, holdRules);
    const label = `election ${this.name}`;
    const grant = await acquireHold(
      this.#core,
      label,
      request,
      planWait(this.#core.environment, true, options),
      options,
    );
    return new LeadershipHandle(this.#core, orBusy(grant, true, label), this.name, options.maxHoldMs);
  }

  async leader(options: ReadOptions = {}): Promise<LeaderInfo | null> {
    checkArgumentCount('leader', arguments, 1);
    checkOptions(options, readRules);
    const range = { key: electionKey(this.#lock.name), end: null };
    const operation = rangeQuery(range, { revision: options.revision ?? null });
    const { result } = await this.#core.query(`election ${this.name}`, operation, options);
    return toLeader(toEntryOrNull(result.entries[0], rootSpace), false);
  }

  async candidates(options: CallOptions = {}): Promise<readonly Candidate[]> {
    checkArgumentCount('candidates', arguments, 1);
    checkOptions(options, callRules);
    return listCandidates(this.#core, this.#lock, options);
  }

  async observe(options: ObserveOptions = {}): Promise<LeaderObserver> {
    checkArgumentCount('observe', arguments, 1);
    checkOptions(options, callRules);
    const start = { initial: 'snapshot', onCompacted: 'resync' } as const;
    const watcher = await startWatch(this.#core, rootSpace, electionKey(this.#lock.name), { ...options, ...start });
    const close = async (): Promise<void> => watcher.close();
    return { close, [Symbol.asyncDispose]: close, [Symbol.asyncIterator]: () => readLeaders(watcher) };
  }
}

async function* readLeaders(watcher: Watcher): AsyncGenerator<LeaderInfo | null, void, void> {
  for await (const batch of watcher) {
    if (batch.type === 'snapshot') yield toLeader(batch.entries[0] ?? null, batch.reason !== 'initial');
    if (batch.type !== 'events') continue;
    for (const event of batch.events) yield event.type === 'put' ? toLeader(event.entry, false) : null;
  }
}

class LeadershipHandle extends LockHandle implements Leadership {
  async proclaim(value: string | Uint8Array, options: WriteOptions = {}): Promise<void> {
    checkArgumentCount('proclaim', arguments, 2);
    checkOptions(options, writeRules);
    this.assertHeld();
    const { fence, name } = this.hold;
    const operation = { type: 'proclaim', name, fence, value: toValue(value) } as const;
    const { written } = await this.core.mutate(`election ${this.name}`, operation, options, this.grant.session);
    if (written) return;
    this.hold.end(revoked);
    throw this.signal.reason;
  }

  async resign(options: CallOptions = {}): Promise<void> {
    checkArgumentCount('resign', arguments, 1);
    await this.release(options);
  }

  async transfer(to: Candidate, options: CallOptions = {}): Promise<void> {
    checkArgumentCount('transfer', arguments, 2);
    checkRequestId('to', to);
    const { sequence, session } = to;
    checkOptions(options, callRules);
    this.assertHeld();
    const label = `election ${this.name}`;
    const deadline = toDeadline(this.core.environment, options);
    // Check the candidate first, because the release aborts the signal and cannot be undone.
    const candidates = await listCandidates(this.core, this.hold.name, options);
    this.assertHeld();
    const subject = `${label}: candidate ${session}:${sequence}`;
    if (!candidates.some((candidate) => candidate.session === session && candidate.sequence === sequence))
      throw new ConclaveError('NOT_FOUND', `${subject} is not campaigning`);
    const outcome = 'unknown';
    if (await waitFor(this.core.environment, this.releaseTo({ session, sequence }), { label, deadline, outcome }))
      return;
    throw new ConclaveError('NOT_FOUND', `${subject} withdrew during the transfer, so the next candidate leads`, {
      outcome,
    });
  }
}

async function listCandidates(core: ClientCore, name: LockName, options: CallOptions): Promise<Candidate[]> {
  const { result } = await core.query(`election ${toText(name.name)}`, { type: 'lock', name }, options);
  return result.lock.queue.map(({ sequence, session }) => ({ session, sequence }));
}

/** Each leader recreates the key, so the key's create revision is the leader's fence. */
function toLeader(entry: Entry | null, gap: boolean): LeaderInfo | null {
  if (entry === null) return null;
  const { createRevision, lease, value } = entry;
  const text = limitArguments('text', 0, () => toText(value));
  return makeLoggable({ value, text, fence: createRevision, session: lease, gap });
}
