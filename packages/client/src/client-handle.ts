import {
  bindMethods,
  check,
  checkArgumentCount,
  checkOptions,
  object,
  type Rule,
  type Rules,
  type StandardSchema,
  sharedWeakMap,
  toValue,
  unsupported,
} from '@conclave/formats';
import { type Announcement, type AnnounceOptions, announce } from './announcement/announcement.ts';
import { type CallOptions, callRules, shareDeadline, type WriteOptions } from './call/call.ts';
import type { Unsubscribe } from './call/emitter.ts';
import type { Client } from './client.ts';
import type { ClientCore, ClientEvents } from './client-core.ts';
import type { Config, ConfigDocuments, ConfigOptions, ConfigSetOptions } from './config/config.ts';
import { openConfig, openConfigs } from './config/open.ts';
import { type Election, ElectionHandle } from './election/election.ts';
import type { Entry } from './entries/entry.ts';
import { type Key, KeySpace, type Selector } from './entries/key-space.ts';
import { type Listing, type ListOptions, list } from './keys/list.ts';
import { get, type ReadOptions, type ReadSinceOptions } from './keys/read.ts';
import { type TxnDone, type TxnRequest, type TxnStep, txn } from './keys/txn.ts';
import {
  type CompareFailed,
  type DeleteDone,
  type DeleteOptions,
  deleteKeys,
  type PutDone,
  type PutOptions,
  put,
} from './keys/write.ts';
import type { ClientState, ClusterStatus } from './link/status.ts';
import type { Lock, SingleLock } from './lock/handle.ts';
import {
  acquireLock,
  acquireLocks,
  type HoldOptions,
  type LockOptions,
  type Semaphore,
  SemaphoreHandle,
  type SemaphoreOptions,
  withLock,
} from './lock/lock.ts';
import type { LockChoice } from './lock/name-list.ts';
import { type Mirror, type MirrorOptions, openMirror } from './mirror/mirror.ts';
import type { Environment } from './platform/environment.ts';
import { openSession, type Session, type SessionOptions } from './session/session.ts';
import { startWatch, type Watcher, type WatchOptions } from './watch/watcher.ts';

interface Internals {
  readonly core: ClientCore;
  readonly space: KeySpace;
}

const internals = sharedWeakMap<Client, Internals>('clients');

const clientRule: Rule = {
  expected: 'a client created by connect()',
  accepts: (value) => internals.has(value as Client),
};

export function checkClient(client: Client): void {
  check('client', client, clientRule);
}

/** Gives the other entry points, such as `@conclave/client/admin`, access to a client's internals. */
export function getInternals(client: Client): Internals {
  checkClient(client);
  return internals.get(client) as Internals;
}

export function getCore(client: Client): ClientCore {
  return getInternals(client).core;
}

/** Starts a call that makes several requests. Checks its options, and returns them with one deadline for all. */
export function beginCall<Options extends CallOptions>(
  client: Client,
  options: Options,
  rules: Rules<NoInfer<Options>>,
): Options {
  const { environment } = getCore(client);
  checkOptions(options, rules);
  return shareDeadline(environment, options);
}

/** The internals with which `@conclave/config` reaches keys outside a client's namespace. */
interface Unwrapped {
  /** The same connection without a namespace. */
  readonly root: Client;
  /** The same object for all namespaces of one connection. */
  readonly environment: Environment;
  /** The `author` that was passed to `connect`. */
  readonly author: string | null;
  /** Adds the namespace to a key. */
  readonly storedKey: (key: Key) => Uint8Array;
}

export function unwrap(client: Client): Unwrapped {
  const { core, space } = getInternals(client);
  const { author, environment } = core;
  return { root: new ClientHandle(core, new KeySpace()), environment, author, storedKey: (key) => space.key(key) };
}

export class ClientHandle implements Client {
  readonly #core: ClientCore;
  readonly #space: KeySpace;

  constructor(core: ClientCore, space: KeySpace) {
    bindMethods(this);
    this.#core = core;
    this.#space = space;
    internals.set(this, { core, space });
  }

  get state(): ClientState {
    return this.#core.link.state;
  }

  on<E extends keyof ClientEvents>(event: E, listener: (...values: ClientEvents[E]) => void): Unsubscribe {
    checkArgumentCount('on', arguments, 2);
    return this.#core.events.on(event, listener);
  }

  get(key: Key, options?: ReadOptions & { readonly ifModifiedSince?: never }): Promise<Entry | null>;
  get(key: Key, options: ReadSinceOptions): Promise<Entry | null | 'unchanged'>;
  async get(key: Key, options: ReadOptions | ReadSinceOptions = {}): Promise<Entry | null | 'unchanged'> {
    checkArgumentCount('get', arguments, 2);
    return get(this.#core, this.#space, key, options);
  }

  list(selector: Selector, options: ListOptions = {}): Listing {
    return list(this.#core, this.#space, selector, options, arguments);
  }

  put(key: Key, value: string | Uint8Array, options?: PutOptions & { readonly ifRevision?: never }): Promise<PutDone>;
  put(key: Key, value: string | Uint8Array, options?: PutOptions): Promise<PutDone | CompareFailed>;
  async put(key: Key, value: string | Uint8Array, options: PutOptions = {}): Promise<PutDone | CompareFailed> {
    checkArgumentCount('put', arguments, 3);
    return put(this.#core, this.#space, key, value, options);
  }

  delete(selector: Selector, options?: DeleteOptions & { readonly ifRevision?: never }): Promise<DeleteDone>;
  delete(selector: Selector, options?: DeleteOptions): Promise<DeleteDone | CompareFailed>;
  async delete(selector: Selector, options: DeleteOptions = {}): Promise<DeleteDone | CompareFailed> {
    checkArgumentCount('delete', arguments, 2);
    return deleteKeys(this.#core, this.#space, selector, options);
  }

  async txn<const Then extends readonly TxnStep[], const Else extends readonly TxnStep[] = []>(
    request: TxnRequest<Then, Else>,
    options: WriteOptions = {},
  ): Promise<TxnDone<Then, Else>> {
    checkArgumentCount('txn', arguments, 2);
    return txn(this.#core, this.#space, request, options);
  }

  async watch(selector: Selector | readonly Selector[], options: WatchOptions = {}): Promise<Watcher> {
    checkArgumentCount('watch', arguments, 2);
    return startWatch(this.#core, this.#space, selector, options);
  }

  async mirror(selectors: Selector | readonly Selector[], options: MirrorOptions = {}): Promise<Mirror> {
    checkArgumentCount('mirror', arguments, 2);
    return openMirror(this.#core, this.#space, selectors, options);
  }

  async announce(key: Key, value: string | Uint8Array, options: AnnounceOptions = {}): Promise<Announcement> {
    checkArgumentCount('announce', arguments, 3);
    return announce(this.#core, this.#space.key(key), toValue(value), options);
  }

  async session(options: SessionOptions = {}): Promise<Session> {
    checkArgumentCount('session', arguments, 1);
    return openSession(this.#core, options);
  }

  async lock(name: Key, options: LockOptions = {}): Promise<SingleLock> {
    checkArgumentCount('lock', arguments, 2);
    return acquireLock(this.#core, this.#space, name, true, options);
  }

  async tryLock(name: Key, options: LockOptions = {}): Promise<SingleLock | null> {
    checkArgumentCount('tryLock', arguments, 2);
    return acquireLock(this.#core, this.#space, name, false, options);
  }

  async lockAll(names: readonly LockChoice[], options: HoldOptions = {}): Promise<Lock> {
    checkArgumentCount('lockAll', arguments, 2);
    return acquireLocks(this.#core, this.#space, names, true, options);
  }

  async tryLockAll(names: readonly LockChoice[], options: HoldOptions = {}): Promise<Lock | null> {
    checkArgumentCount('tryLockAll', arguments, 2);
    return acquireLocks(this.#core, this.#space, names, false, options);
  }

  semaphore(name: Key, options: SemaphoreOptions): Semaphore {
    checkArgumentCount('semaphore', arguments, 2);
    return new SemaphoreHandle(this.#core, this.#space, name, options);
  }

  async withLock<T>(
    name: Key | readonly LockChoice[],
    work: (lock: Lock) => Promise<T>,
    options: LockOptions = {},
  ): Promise<T> {
    checkArgumentCount('withLock', arguments, 3);
    return withLock(this.#core, this.#space, name, work, options);
  }

  election(name: Key, options?: never): Election {
    check('options', options, unsupported('pass them to campaign()'));
    checkArgumentCount('election', arguments, 1);
    return new ElectionHandle(this.#core, this.#space, name);
  }

  config<Input, Output>(
    name: string,
    schema: StandardSchema<Input, Output>,
    options?: ConfigOptions<Output>,
  ): Promise<Config<Output>>;
  config<T>(documents: ConfigDocuments<T>, options?: ConfigSetOptions): Promise<Config<T>>;
  async config<T>(
    nameOrDocuments: string | ConfigDocuments<T>,
    schemaOrOptions?: StandardSchema<unknown, T> | ConfigSetOptions,
    options: ConfigOptions<T> = {},
  ): Promise<Config<T>> {
    checkArgumentCount('config', arguments, object.accepts(nameOrDocuments) ? 2 : 3);
    const owner = { client: this, core: this.#core, space: this.#space };
    if (typeof nameOrDocuments !== 'string')
      return openConfigs(owner, nameOrDocuments, schemaOrOptions as ConfigSetOptions | undefined);
    return openConfig(owner, nameOrDocuments, schemaOrOptions as StandardSchema<unknown, T>, options);
  }

  namespace(prefix: Key): Client {
    checkArgumentCount('namespace', arguments, 1);
    this.#core.checkNamespace(prefix);
    return new ClientHandle(this.#core, this.#space.within(prefix));
  }

  async status(options: CallOptions = {}): Promise<ClusterStatus> {
    checkArgumentCount('status', arguments, 1);
    checkOptions(options, callRules);
    const { status } = await this.#core.control('status', 'statusRequest', {}, options);
    return status;
  }

  async close(): Promise<void> {
    await this.#core.close();
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.close();
  }
}
