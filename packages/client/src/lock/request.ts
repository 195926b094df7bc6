// The requests behind locks, semaphores and elections: acquire, convert, release and cancel.
//
// A request that fails or is abandoned must not leave a grant behind. The client undoes it, and retries the undo until
// it commits or the session ends.

import { ConclaveError, withUnknownOutcome } from '@conclave/formats';
import {
  asConclaveError,
  type ClientMutation,
  type Fence,
  type LockAcquire,
  type LockClaim,
  type LockConvert,
  type LockRequestId,
  type LockState,
  unnumbered,
} from '@conclave/protocol';
import { Condition, type Deadline, noDeadline, waitUntilSent } from '../call/call.ts';
import type { ClientCore } from '../client-core.ts';
import type { KeySpace } from '../entries/key-space.ts';
import { encode, type RequestOptions, type ResultOf } from '../exchange/exchange.ts';
import type { SequenceSlot } from '../exchange/request.ts';
import type { Environment } from '../platform/environment.ts';
import { type Guard, Hold, type LockPush, verifyGuards } from '../session/hold.ts';
import type { GrantListener, SessionIdentity } from '../session/identity.ts';
import { released, revoked } from '../session/loss.ts';
import { busyError, type WaitPlan } from './wait.ts';

type WaitingOptions = RequestOptions & Pick<WaitPlan, 'waitUntilMs'>;

/** A hold, and the session through which it is converted and released. */
export interface Grant {
  readonly session: SessionIdentity;
  readonly hold: Hold;
  /** The namespace of the client that asked. */
  readonly space: KeySpace;
  /** The locks, with the modes in which they were requested. */
  readonly claims: readonly LockClaim[];
  /** Whether the application may rely only on shared mode for the first lock. */
  isShared: boolean;
}

/** The state of a lock request, and when the message that observed it was sent. */
type Status = { readonly sentMs: number } & (
  | { readonly state: 'held'; readonly fence: Fence; readonly wasPushed?: true }
  | { readonly state: Exclude<LockState['state'], 'held'> }
);

type Poll = (deadline: Deadline) => Promise<Status>;

/** Time limit for one attempt to confirm a grant, unless half the TTL is more. The session is checked in between. */
const confirmTimeoutMs = 5_000;

/** A hold that was confirmed within this fraction of the TTL has time for two more keepalives. */
const freshTtlFraction = 1 / 3;
/** Replaces that for a grant in a response. A slow cluster would be as slow to confirm it. */
const freshResponseTtlFraction = 1 / 2;

/**
 * Receives the pushes for one lock request. It is registered before the request is sent, because a push can arrive in
 * the same frame as the response, before the code that awaits the response resumes.
 */
class GrantWaiter implements GrantListener {
  /** The latest push of each type, to be replayed once the hold exists. */
  readonly pushes: Partial<Record<LockPush['type'], LockPush>> = {};
  readonly #environment: Environment;
  readonly #changed: Condition;
  readonly #deadline: Deadline;
  readonly #endOfWait: Deadline;
  #pushedFence: Fence = 0;
  #mustPoll = false;

  /** The wait fails when `lost` aborts. */
  constructor(environment: Environment, { deadline, label, waitUntilMs }: WaitingOptions, lost: AbortSignal) {
    this.#environment = environment;
    this.#changed = new Condition(environment, label, lost);
    this.#deadline = deadline;
    this.#endOfWait = { ...deadline, atMs: waitUntilMs };
  }

  handlePush(push: LockPush): void {
    this.pushes[push.type] = push;
    if (push.type !== 'granted') return;
    this.#pushedFence = push.fence;
    this.#changed.notify();
  }

  poll(): void {
    this.#mustPoll = true;
    this.#changed.notify();
  }

  /**
   * Waits until the request leaves the queue. An upgrade passes `heldFence` to ignore the grant it already has.
   *
   * A busy lock and an outage are equally silent. At the end of the wait, `query` therefore gets a moment to ask a
   * quorum. If that succeeds, the result may still be `queued`.
   */
  async waitForGrant(status: Status, query: Poll, heldFence: Fence = 0): Promise<Status> {
    const wasShorterThanAttempt = this.#environment.clock.nowMs() >= this.#endOfWait.atMs;
    try {
      return await this.#followQueue(status, query, heldFence).catch((error) => this.#askQuorum(query, error));
    } catch (error) {
      // The response came after the end of the wait, so it is proof enough that the lock is busy.
      if (wasShorterThanAttempt && ConclaveError.is(error, 'DEADLINE_EXCEEDED')) return status;
      throw error;
    }
  }

  /** Rethrows `error` unless it only says that the wait is over. */
  async #askQuorum(query: Poll, error: unknown): Promise<Status> {
    if (!ConclaveError.is(error, 'DEADLINE_EXCEEDED') || this.#environment.linkError?.()) throw error;
    return query(this.#deadline);
  }

  async #followQueue(status: Status, poll: Poll, heldFence: Fence): Promise<Status> {
    while (status.state === 'queued') {
      await this.#changed.until(() => this.#pushedFence > heldFence || this.#mustPoll, this.#endOfWait);
      if (this.#pushedFence > heldFence) {
        // The push may have been delayed, but the grant is newer than the last message that found the request queued.
        return { state: 'held', fence: this.#pushedFence, sentMs: status.sentMs, wasPushed: true };
      }
      this.#mustPoll = false;
      status = await poll(this.#deadline);
    }
    return status;
  }
}

/**
 * Sends one acquire and waits for its grant. Returns `busy` if the lock is taken at the end of the wait, and
 * `retry` if the grant was lost before it could be used.
 */
export async function requestLock(
  core: ClientCore,
  session: SessionIdentity,
  operation: LockAcquire,
  options: WaitingOptions,
): Promise<Omit<Grant, 'space'> | 'busy' | 'retry'> {
  const { environment } = core;
  const mutation = encode(operation);
  const waiter = new GrantWaiter(environment, options, session.liveness.signal);
  const slot: SequenceSlot = { sequence: null, assigned: (sequence) => session.grantWaiters.set(sequence, waiter) };
  const cancel = (loss: string | null = null): void => {
    if (slot.sequence !== null)
      void cleanUp(session, { type: 'lockCancel', sequence: slot.sequence, loss }, options.label);
  };
  try {
    const { result, sentMs } = await session.mutate(mutation, options, slot);
    const holder = { session: session.id, sequence: slot.sequence as number };
    const query: Poll = (deadline) => queryStatus(core, holder, { ...options, deadline });
    // V8 is slow to add a property after a spread.
    const status = await waiter.waitForGrant({ sentMs, ...result }, query);
    if (status.state === 'queued') {
      cancel();
      await waitUntilSent(environment);
      return 'busy';
    }
    if (status.state !== 'held') return status.state === 'refused' ? 'busy' : 'retry';

    const { mode, name } = operation.claims[0] as LockClaim;
    const guard: Guard = { target: 'lock', name, fence: status.fence, holder };
    // After a long wait, too little of the TTL would be left without a new confirmation.
    const age = (environment.clock.nowMs() - status.sentMs) / session.ttl.at(status.sentMs);
    const isStale = status.wasPushed ? age >= freshTtlFraction : age >= freshResponseTtlFraction && age < 1;
    const confirmedMs = isStale ? await confirmGrant(core, session, guard, options.deadline) : status.sentMs;
    if (confirmedMs === null) return 'retry';

    // A hold that expires locally must be canceled, or the cluster would keep it for the life of the session.
    const hold = new Hold(environment, session.liveness, guard, confirmedMs, cancel);
    for (const push of Object.values(waiter.pushes)) hold.handlePush(push);
    hold.checkDeadline(environment.clock.nowMs());
    if (hold.hasEnded) return 'retry';
    if (hold.lease.isOverdue(environment.clock.nowMs())) void confirmNow(core, hold);
    return { session, hold, claims: operation.claims, isShared: mode === 'shared' };
  } catch (error) {
    cancel();
    throw toNotApplied(asConclaveError(error), session);
  } finally {
    if (slot.sequence !== null) session.grantWaiters.delete(slot.sequence);
  }
}

/** A failed acquire never has an unknown outcome: either it is canceled or its session ends. */
function toNotApplied(error: ConclaveError, { liveness }: SessionIdentity): ConclaveError {
  if (error.outcome === 'not-applied') return error;
  const { code } = liveness.hasEnded ? liveness.endedError() : error;
  return new ConclaveError(code, error.message, {
    details: error.details,
    cause: code === 'CANCELLED' ? error.cause : error,
  });
}

/** Returns a time at which the grant was still held, or `null` if it is lost. */
async function confirmGrant(
  { environment, exchange }: ClientCore,
  { liveness }: SessionIdentity,
  guard: Guard,
  deadline: Deadline,
): Promise<number | null> {
  for (;;) {
    const atMs = Math.min(
      deadline.atMs,
      environment.clock.nowMs() + Math.max(confirmTimeoutMs, liveness.lease.ttlMs / 2),
    );
    try {
      return await verifyGuards(exchange, [guard], { ...deadline, atMs });
    } catch (error) {
      if (!ConclaveError.is(error, 'DEADLINE_EXCEEDED') || atMs === deadline.atMs) throw error;
      if (liveness.hasEnded) throw liveness.endedError();
    }
  }
}

/** Leaves a failure, or the loss of the hold, to the next keepalive. */
async function confirmNow({ exchange }: ClientCore, { guard, lease }: Hold): Promise<void> {
  const confirmedMs = await verifyGuards(exchange, [guard], { atMs: lease.deadlineMs }).catch(() => null);
  if (confirmedMs !== null) lease.confirm(confirmedMs);
}

async function queryStatus({ exchange }: ClientCore, id: LockRequestId, options: RequestOptions): Promise<Status> {
  const { result, sentMs } = await exchange.query({ type: 'lockRequest', ...id }, options);
  return result.request === null ? { state: 'cancelled', sentMs } : { ...result.request, sentMs };
}

export type Conversion = Omit<LockConvert, 'sequence' | 'type'>;

/** Changes the mode of a hold. Returns false if other holders prevent an upgrade that does not wait. */
export async function convertLock(
  core: ClientCore,
  grant: Grant,
  conversion: Conversion,
  options: WaitingOptions,
): Promise<boolean> {
  const { hold, session } = grant;
  const { sequence } = hold.holder;
  const waiter = new GrantWaiter(core.environment, options, hold.signal);
  hold.isConverting = true;
  session.grantWaiters.set(sequence, waiter);
  try {
    let outcome = await requestConversion(core, grant, conversion, options, waiter);
    // The member decides whether the client may wait again.
    while (outcome === 'interrupted') outcome = await requestConversion(core, grant, conversion, options, waiter);
    hold.signal.throwIfAborted();
    hold.isConverting = false;
    return outcome !== 'refused';
  } catch (error) {
    // DEADLOCK comes from the log, so the upgrade is certainly not queued.
    if (ConclaveError.is(error, 'DEADLOCK') || hold.hasEnded) {
      hold.isConverting = false;
      throw asConclaveError(error);
    }
    hold.reverting = revertToShared(grant, options.label);
    const cause = asConclaveError(error);
    if (conversion.mode === 'exclusive') throw cause;
    // The downgrade continues in the background, even if this request was never sent.
    throw withUnknownOutcome(cause);
  } finally {
    session.grantWaiters.delete(sequence);
  }
}

/** Returns `interrupted` if a change to the access rules has ended the wait for an upgrade. */
async function requestConversion(
  core: ClientCore,
  { hold, session }: Grant,
  conversion: Conversion,
  options: WaitingOptions,
  waiter: GrantWaiter,
): Promise<'done' | 'refused' | 'interrupted'> {
  const operation = { type: 'lockConvert', sequence: hold.holder.sequence, ...conversion } as const;
  const { result, sentMs } = await session.mutate(encode(operation), options);
  const { fence, outcome } = result;
  if (outcome === 'refused') return outcome;
  if (outcome !== 'queued' || fence === null) {
    applyConversion(hold, outcome === 'ended' ? null : fence);
    return 'done';
  }
  const query: Poll = async (deadline) => queryUpgrade(core, hold, fence, { ...options, deadline });
  const status = await waiter.waitForGrant({ state: 'queued', sentMs }, query, fence);
  if (status.state === 'queued') throw busyError(options.label);
  if (status.state === 'refused') return 'interrupted';
  applyConversion(hold, status.state === 'held' ? status.fence : null);
  return 'done';
}

/** The cluster reports a waiting upgrade as held under its old fence, and lists it as the lock's first waiter. */
async function queryUpgrade(core: ClientCore, hold: Hold, fence: Fence, options: RequestOptions): Promise<Status> {
  const { result, sentMs } = await core.exchange.query({ type: 'lock', name: hold.name }, options);
  const [first] = result.lock.queue;
  if (first?.session === hold.holder.session && first.sequence === hold.holder.sequence)
    return { state: 'queued', sentMs };
  const current = await queryStatus(core, hold.holder, options);
  return current.state === 'held' && current.fence <= fence ? { state: 'refused', sentMs } : current;
}

/** `fence` is `null` if the cluster no longer has the hold. */
function applyConversion(hold: Hold, fence: Fence | null): void {
  if (fence === null) hold.end(revoked);
  else hold.advanceFence(fence);
}

/** Undoes an upgrade, whether queued or already granted, or completes a failed downgrade. */
async function revertToShared({ hold, session }: Grant, label: string): Promise<void> {
  const { sequence } = hold.holder;
  const operation = { type: 'lockConvert', sequence, mode: 'shared', wait: false, heldLocks: [] } as const;
  const result = await cleanUp(session, operation, label);
  if (result !== null) applyConversion(hold, result.fence);
  hold.isConverting = false;
  hold.reverting = null;
}

/**
 * Releases a hold to `successor`, or to the next waiter. Returns false if the successor was no longer waiting, in which
 * case the next waiter gets the lock. Never rejects.
 */
export async function releaseLock(
  { hold, session }: Grant,
  successor: LockRequestId | null,
  label: string,
): Promise<boolean> {
  // A hold that is past its deadline stays lost, even if its timer has not fired yet.
  session.liveness.checkDeadlines();
  // Abort the signal before the cluster can grant the lock again.
  hold.end(released);
  const { fence, loss } = hold;
  const { sequence } = hold.holder;
  if (hold.isConverting || loss !== null) {
    // Unlike a release, a cancel can report a loss, and does not need the fence that a conversion may have changed.
    await cleanUp(session, { type: 'lockCancel', sequence, loss }, label);
    return true;
  }
  const result = await cleanUp(session, { type: 'lockRelease', sequence, fence, successor }, label);
  if (result?.outcome !== 'kept') return true;
  await cleanUp(session, { type: 'lockRelease', sequence, fence, successor: null }, label);
  return false;
}

/** Retries a mutation until it commits. Returns `null` if the session ends first, which releases its locks anyway. */
async function cleanUp<M extends ClientMutation>(
  session: SessionIdentity,
  mutation: M,
  label: string,
): Promise<ResultOf<M['type']> | null> {
  const retryWhile = (): boolean => !session.liveness.hasEnded;
  // Without a sequence number, a release stores no response, so the cluster accepts it even if memory is full.
  const slot = { sequence: mutation.type === 'lockConvert' ? null : unnumbered };
  const options = { label, deadline: noDeadline, retryWhile };
  try {
    const { result } = await session.mutate(encode(mutation), options, slot);
    return result;
  } catch {
    return null;
  }
}
