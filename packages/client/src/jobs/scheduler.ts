// The scheduled jobs of a client share one watch for each namespace, so an idle job sends no requests.
import { jobFolders, toLatin1 } from '@conclave/formats';
import { sleep } from '../call/call.ts';
import type { Client } from '../client.ts';
import type { ClientCore } from '../client-core.ts';
import { getInternals } from '../client-handle.ts';
import type { Cancel } from '../platform/environment.ts';
import { describeError } from './describe-error.ts';

/** Thousands of jobs can wake together, and the application's own calls must not wait behind them all. */
const maxConcurrentReads = 32;
/** Each run holds a lock, and must leave room for the application's locks in the session. */
const maxConcurrentRuns = 1_000;
/** An application may have a namespace for each tenant. The jobs of further ones poll their records. */
const maxWatchedNamespaces = 64;
/** The pause after a refused watch. Each refusal takes a line in the member's log. */
const rewatchMs = 60_000;
const clockCheckMs = 5_000;
const maxClockJumpMs = 500;

/** A job's subscription to the changes of its record. */
export interface Registration {
  /** If this is false, the job must poll. */
  isWatched(): boolean;
  remove(): void;
}

interface Namespace {
  /** The functions that wake each job, by the key of its record. */
  readonly jobs: Map<string, Set<() => void>>;
  readonly emptied: AbortController;
  isWatched: boolean;
}

const schedulers = new WeakMap<ClientCore, Scheduler>();

/** Wakes a job when its record changes, the wall clock jumps or the client closes. */
export class Scheduler {
  readonly reads: Slots = new Slots(maxConcurrentReads);
  readonly runs: Slots = new Slots(maxConcurrentRuns);
  readonly #core: ClientCore;
  /** The namespaces that have jobs, keyed by the full prefix of their job records. */
  readonly #namespaces = new Map<string, Namespace>();
  #watches = 0;
  #cancelClockCheck: Cancel | null = null;

  static of(core: ClientCore): Scheduler {
    const scheduler = schedulers.get(core) ?? new Scheduler(core);
    schedulers.set(core, scheduler);
    return scheduler;
  }

  private constructor(core: ClientCore) {
    this.#core = core;
    core.events.on('state', (state) => {
      if (state === 'closed') wakeAll(this.#namespaces.values());
    });
  }

  register(client: Client, key: string, wake: () => void): Registration {
    const prefix = toLatin1(getInternals(client).space.key(jobFolders.cron));
    const namespace = this.#namespaces.get(prefix) ?? this.#addNamespace(client, prefix);
    const wakers = namespace.jobs.get(key) ?? new Set();
    namespace.jobs.set(key, wakers.add(wake));
    const remove = (): void => {
      wakers.delete(wake);
      if (wakers.size === 0) namespace.jobs.delete(key);
      if (namespace.jobs.size > 0) return;
      namespace.emptied.abort();
      this.#namespaces.delete(prefix);
      if (this.#namespaces.size === 0) this.#cancelClockCheck?.();
    };
    return { isWatched: () => namespace.isWatched, remove };
  }

  #addNamespace(client: Client, prefix: string): Namespace {
    if (this.#namespaces.size === 0) this.#checkClock(this.#clockOffsetMs);
    const namespace: Namespace = { jobs: new Map(), emptied: new AbortController(), isWatched: false };
    this.#namespaces.set(prefix, namespace);
    if (this.#watches < maxWatchedNamespaces) void this.#keepWatching(client, namespace);
    return namespace;
  }

  async #keepWatching(client: Client, namespace: Namespace): Promise<void> {
    const { environment } = this.#core;
    const { signal } = namespace.emptied;
    let hasWarned = false;
    this.#watches++;
    while (!signal.aborted && !this.#core.isClosed) {
      await watch(client, namespace).catch((error: unknown) => {
        if (signal.aborted || this.#core.isClosed || hasWarned) return;
        hasWarned = true;
        environment.warn?.(
          `cron: manual runs can start a minute late, because a watch failed: ${describeError(error)}`,
        );
      });
      await sleep(environment, rewatchMs, signal);
    }
    this.#watches--;
  }

  /** Jobs sleep on the monotonic clock, so they must plan again if the wall clock has moved against it. */
  #checkClock(offsetMs: number): void {
    this.#cancelClockCheck = this.#core.environment.timers.after(clockCheckMs, () => {
      const hasJumped = Math.abs(this.#clockOffsetMs - offsetMs) > maxClockJumpMs;
      this.#checkClock(hasJumped ? this.#clockOffsetMs : offsetMs);
      if (hasJumped) wakeAll(this.#namespaces.values());
    });
  }

  get #clockOffsetMs(): number {
    const { clock } = this.#core.environment;
    return clock.wallMs() - clock.nowMs();
  }
}

/** Watches only the keys, so that one job's huge record cannot disturb the others. */
async function watch(client: Client, namespace: Namespace): Promise<void> {
  const { signal } = namespace.emptied;
  const options = { keysOnly: true, onCompacted: 'resync', timeoutMs: Number.POSITIVE_INFINITY, signal } as const;
  const watcher = await client.watch({ prefix: jobFolders.cron }, options);
  const setWatched = (isWatched: boolean): void => {
    namespace.isWatched = isWatched;
    wakeAll([namespace]);
  };
  setWatched(true);
  try {
    for await (const batch of watcher) {
      if (batch.type === 'snapshot' && batch.first) wakeAll([namespace]);
      if (batch.type !== 'events') continue;
      for (const { key } of batch.events) for (const wake of namespace.jobs.get(key) ?? []) wake();
    }
  } finally {
    setWatched(false);
  }
}

function wakeAll(namespaces: Iterable<Namespace>): void {
  for (const { jobs } of namespaces) for (const wakers of jobs.values()) for (const wake of wakers) wake();
}

/** Runs a limited number of tasks at a time, in order. Each job has at most one that waits. */
class Slots {
  readonly #limit: number;
  readonly #waiting: (() => void)[] = [];
  #used = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  get used(): number {
    return this.#used;
  }

  async run<T>(task: () => Promise<T>): Promise<T> {
    if (this.#used < this.#limit) this.#used++;
    else await new Promise<void>((resolve) => this.#waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = this.#waiting.shift();
      if (next === undefined) this.#used--;
      else next();
    }
  }
}
