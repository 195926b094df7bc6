import type { StandardSchema } from '@conclave/formats';
import type { Announcement, AnnounceOptions } from './announcement/announcement.ts';
import type { CallOptions, WriteOptions } from './call/call.ts';
import type { Unsubscribe } from './call/emitter.ts';
import type { ClientEvents } from './client-core.ts';
import type { Config, ConfigDocuments, ConfigOptions, ConfigSetOptions } from './config/config.ts';
import type { Election } from './election/election.ts';
import type { Entry, KeyEntry } from './entries/entry.ts';
import type { Key, Selector } from './entries/key-space.ts';
import type { Listing, ListOptions } from './keys/list.ts';
import type { ReadOptions, ReadSinceOptions } from './keys/read.ts';
import type { TxnDone, TxnRequest, TxnStep } from './keys/txn.ts';
import type { CompareFailed, DeleteDone, DeleteOptions, PutDone, PutOptions } from './keys/write.ts';
import type { ClientState, ClusterStatus } from './link/status.ts';
import type { Lock, SingleLock } from './lock/handle.ts';
import type { HoldOptions, LockOptions, Semaphore, SemaphoreOptions } from './lock/lock.ts';
import type { LockChoice } from './lock/name-list.ts';
import type { Mirror, MirrorOptions } from './mirror/mirror.ts';
import type { Session, SessionOptions } from './session/session.ts';
import type { Watcher, WatchOptions } from './watch/watcher.ts';

type KeysOnly<O> = O & { readonly keysOnly: true };

/**
 * A connection to a Conclave cluster, created by `connect`. The client reconnects and retries on its own, and applies
 * each write at most once. Calls fail with a `ConclaveError`.
 */
export interface Client extends AsyncDisposable {
  /** The state of the connection. Calls made while the client is reconnecting are queued. */
  readonly state: ClientState;
  /** Adds a listener for `state` or `unauthenticated`. Returns a function that removes it. */
  on<E extends keyof ClientEvents>(event: E, listener: (...values: ClientEvents[E]) => void): Unsubscribe;

  /** Returns the entry for a key, or `null` if the key does not exist. */
  get(key: Key, options?: ReadOptions & { readonly ifModifiedSince?: never }): Promise<Entry | null>;
  /** Returns `'unchanged'`, without transferring the value, if the key was not written after `ifModifiedSince`. */
  get(key: Key, options: ReadSinceOptions): Promise<Entry | null | 'unchanged'>;
  /** Lists the selected keys without their values. A plain string is a prefix. */
  list(selector: Selector, options: KeysOnly<ListOptions>): Listing<KeyEntry>;
  /**
   * Lists the selected entries in key order. A plain string is a prefix, as in `list('services/')`. Await the result to
   * get all entries with the revision and staleness of the read, or iterate over it to fetch them page by page.
   */
  list(selector: Selector, options?: ListOptions): Listing;
  /**
   * Writes a key only if its `modRevision` equals `ifRevision`. Otherwise returns `{ ok: false, current }`. Without
   * `session` or `lease`, the key becomes permanent, even if it had one before.
   */
  put(
    key: Key,
    value: string | Uint8Array,
    options: PutOptions & { readonly ifRevision: number },
  ): Promise<PutDone | CompareFailed>;
  /**
   * Creates or replaces a key. Resolves once the write is durable on a majority of members. Without `session` or
   * `lease`, the key becomes permanent, even if it had one before.
   * @throws `TOO_LARGE` if the key exceeds 4 KiB or the value exceeds 1.5 MiB.
   */
  put(key: Key, value: string | Uint8Array, options?: PutOptions & { readonly ifRevision?: never }): Promise<PutDone>;
  /** Creates or replaces a key. Returns `{ ok: false, current }` if `ifRevision` is set and does not match. */
  put(key: Key, value: string | Uint8Array, options?: PutOptions): Promise<PutDone | CompareFailed>;
  /** Deletes one key only if its `modRevision` equals `ifRevision`. Otherwise returns `{ ok: false, current }`. */
  delete(
    selector: Selector,
    options: DeleteOptions & { readonly ifRevision: number },
  ): Promise<DeleteDone | CompareFailed>;
  /** Deletes the selected keys atomically, by default up to 100,000. Deleting a missing key is not an error. */
  delete(selector: Selector, options?: DeleteOptions & { readonly ifRevision?: never }): Promise<DeleteDone>;
  /** Deletes the selected keys. Returns `{ ok: false, current }` if `ifRevision` is set and does not match. */
  delete(selector: Selector, options?: DeleteOptions): Promise<DeleteDone | CompareFailed>;
  /** Atomically runs the `then` steps if every condition in `if` is true, and the `else` steps otherwise. */
  txn<const Then extends readonly TxnStep[], const Else extends readonly TxnStep[] = []>(
    request: TxnRequest<Then, Else>,
    options?: WriteOptions,
  ): Promise<TxnDone<Then, Else>>;

  /** Watches the selected keys without their values. */
  watch(selector: Selector | readonly Selector[], options: KeysOnly<WatchOptions>): Promise<Watcher<KeyEntry>>;
  /**
   * Watches the selected keys. Resolves once the watch has started, so it delivers every change that is made afterward.
   * Iterate over the result with `for await`.
   */
  watch(selector: Selector | readonly Selector[], options?: WatchOptions): Promise<Watcher>;
  /**
   * Creates a live in-memory copy of the selected keys. Resolves once the copy is complete.
   * @throws `LIMIT_EXCEEDED` if the copy needs more than `maxBytes`.
   */
  mirror(selectors: Selector | readonly Selector[], options?: MirrorOptions): Promise<Mirror>;

  /**
   * Keeps a key in place for as long as this process runs, for service discovery. Resolves after the first write. The
   * client writes the key again after an outage, a restore or a deletion. If several processes announce one key, the
   * newest owns it and the others stand by.
   * @throws `LIMIT_EXCEEDED` if the client already has 256 sessions. Each announcement uses one.
   */
  announce(key: Key, value: string | Uint8Array, options?: AnnounceOptions): Promise<Announcement>;

  /** Opens a session. Use one to give keys and locks a common lifetime. */
  session(options?: SessionOptions): Promise<Session>;
  /**
   * Acquires a lock, waiting in a fair queue if it is taken. There is no default timeout. A call that times out or is
   * canceled withdraws its request. Locks are not reentrant unless you pass `owner`.
   * @throws `LOCK_BUSY` if another holder or waiter is still ahead after `timeoutMs`.
   * @throws `DEADLOCK` if the wait would complete a cycle through the locks in `heldLocks`.
   * @throws `SESSION_EXPIRED` if the `session` in the options ends during the wait.
   */
  lock(name: Key, options?: LockOptions): Promise<SingleLock>;
  /** Acquires a lock without waiting. Returns `null` if it is not available. */
  tryLock(name: Key, options?: LockOptions): Promise<SingleLock | null>;
  /**
   * Acquires a lock, runs `work` and releases the lock, even if `work` throws. Returns the result of `work`.
   * `signal` and `timeoutMs` apply only to the wait, which has no default timeout. Pass `lock.signal` on to stop the
   * work if the lock is lost. Once `work` has begun, every `ConclaveError` from this call has the outcome `unknown`.
   * @throws `LOCK_LOST` after `work` ends, if the lock was lost meanwhile. An exception from `work` is its `cause`.
   * @throws `LOCK_LOST` after `maxHoldMs`, even if `work` is still running.
   */
  withLock<T>(name: Key, work: (lock: Lock) => Promise<T>, options?: LockOptions): Promise<T>;
  /** Runs `work` under several locks, which it acquires like `lockAll`. */
  withLock<T>(names: readonly LockChoice[], work: (lock: Lock) => Promise<T>, options?: HoldOptions): Promise<T>;
  /**
   * Acquires several locks atomically under one fence. While it waits, later requests for any of them queue behind it.
   * There is no default timeout. A repeated name counts once, in its stronger mode. An empty list succeeds at once.
   * @throws `TOO_LARGE` if there are more than 512 different names.
   */
  lockAll(names: readonly LockChoice[], options?: HoldOptions): Promise<Lock>;
  /** Acquires several locks atomically without waiting. Returns `null` if any of them is not available. */
  tryLockAll(names: readonly LockChoice[], options?: HoldOptions): Promise<Lock | null>;
  /** Returns a handle for a counting semaphore. Sends no request. */
  semaphore(name: Key, options: SemaphoreOptions): Semaphore;
  /** Returns a handle for a leader election. Sends no request. */
  election(name: Key): Election;

  /**
   * Loads the JSON document at the key `config/NAME`, validates it with a Standard Schema (such as Zod, Valibot or
   * ArkType) and keeps it up to date. With `waitForReady: false`, starts from the cache or the default if no member can
   * be reached.
   * @throws `NOT_FOUND` if the document is missing and there is no default or cached value.
   * @throws `INVALID_ARGUMENT` if the document is invalid, unless the cache has its last valid value.
   */
  config<Input, Output>(
    name: string,
    schema: StandardSchema<Input, Output>,
    options?: ConfigOptions<Output>,
  ): Promise<Config<Output>>;
  /**
   * Loads several documents as one value that always reflects a single revision. For example,
   * `client.config({ limits: { name: 'payments/limits', schema } })` provides `value.limits`.
   */
  config<T>(documents: ConfigDocuments<T>, options?: ConfigSetOptions): Promise<Config<T>>;

  /**
   * Returns a view of this client that adds `prefix` to all keys and names, and strips it from the keys it returns. The
   * view shares the connection and sessions.
   */
  namespace(prefix: Key): Client;

  /** Returns the connected member's view of the cluster. Works without a quorum. */
  status(options?: CallOptions): Promise<ClusterStatus>;

  /**
   * Closes all sessions, waiting up to two seconds for the cluster, and disconnects. Calls that are still pending fail.
   * Closing a namespace closes the whole client. Never rejects.
   */
  close(): Promise<void>;
}
