import { type CallOptions, type Client, ConclaveError, type Entry, type Mirror } from '@conclave/client';
import { type Environment, onAbort, realEnvironment, sleep, unwrap } from '@conclave/client/internal';
import { asConclaveError } from '@conclave/protocol';
import { type Producer, Store } from './store.ts';

/** Keys that components can follow. Sources with the same `id` share one mirror. */
export interface Source {
  readonly id: string;
  readonly open: (client: Client, options: CallOptions) => Promise<Mirror>;
}

export interface SourceState {
  /** `null` until the first copy is complete. The array is replaced only if the keys may have changed. */
  readonly entries: readonly Entry[] | null;
  readonly isStale: boolean;
  readonly error: ConclaveError | null;
}

export const loading: SourceState = { entries: null, isStale: false, error: null };

/** A member confirms a mirror every three seconds, so this allows for a reconnect. */
const staleAfterMs = 5_000;
const staleCheckMs = 500;
/** Slower than the SDK's backoff, because every open tab retries, and each `connect` may fetch a token. */
const retryBaseMs = 500;
const retryCapMs = 15_000;

/** The client of one provider, and the mirrors of its hooks. Does nothing until something subscribes. */
export class SharedClient {
  readonly store: Store<{ readonly client: Client | null; readonly error: ConclaveError | null }>;
  readonly #sources = new Map<string, Store<SourceState>>();

  constructor(connect: () => Promise<Client>) {
    this.store = new Store<SharedClient['store']['state']>({ client: null, error: null }, async (publish, signal) => {
      let lastCode: string | null = null;
      for (let failures = 0; !signal.aborted; failures++) {
        try {
          const client = await connect();
          if (signal.aborted) return await client.close();
          onAbort(signal, () => void client.close());
          return publish({ client, error: null });
        } catch (cause) {
          const error = asConclaveError(cause);
          publish({ client: null, error });
          if (error.code !== lastCode && !signal.aborted) logConnectFailure(error);
          lastCode = error.code;
          await backOff(realEnvironment, failures, signal);
        }
      }
    });
  }

  /** Has the client's `onError` and `onWarning` once there is a client. */
  get environment(): Environment {
    const { client } = this.store.state;
    return client === null ? realEnvironment : unwrap(client).environment;
  }

  stateOf(id: string): SourceState {
    return this.#sources.get(id)?.state ?? loading;
  }

  subscribe(source: Source, listener: () => void): () => void {
    const store = this.#sources.get(source.id) ?? new Store(loading, this.#producerOf(source));
    this.#sources.set(source.id, store);
    return store.subscribe(listener);
  }

  #producerOf(source: Source): Producer<SourceState> {
    return async (publish, signal) => {
      const connectionChanged = (): void => {
        const { client, error } = this.store.state;
        if (client !== null) void follow(client, source, publish, signal);
        else if (error !== null) publish({ ...loading, error });
      };
      onAbort(signal, () => this.#sources.delete(source.id));
      onAbort(signal, this.store.subscribe(connectionChanged));
      connectionChanged();
    };
  }
}

/** Publishes the source's states until `signal` aborts. Opens the mirror again if it fails. */
async function follow(
  client: Client,
  source: Source,
  publish: (state: SourceState) => void,
  signal: AbortSignal,
): Promise<void> {
  const { environment } = unwrap(client);
  let state = loading;
  const update = (change: Partial<SourceState>): void => publish((state = { ...state, ...change }));
  const checkStaleness = async (mirror: Mirror): Promise<void> => {
    while (!mirror.signal.aborted) {
      if (isStale(mirror) !== state.isStale) update({ isStale: !state.isStale });
      await sleep(environment, staleCheckMs, mirror.signal);
    }
  };
  for (let failures = 0; !signal.aborted; failures++) {
    let mirror: Mirror | undefined;
    try {
      mirror = await source.open(client, { signal });
      failures = 0;
      const changes = mirror.changes({ signal });
      update({ entries: mirror.list(), isStale: isStale(mirror), error: null });
      void checkStaleness(mirror);
      for await (const _ of changes) {
        update({ entries: mirror.list(), isStale: isStale(mirror) });
        // React renders each state synchronously. Waiting for the next turn merges a burst of changes into one.
        await new Promise<void>((resolve) => environment.timers.soon(resolve));
      }
    } catch (cause) {
      const error = asConclaveError(cause);
      update({ error });
      // A component that has a value may ignore `error`. A mirror that has opened reports its own failure.
      if (failures === 0 && mirror === undefined && !signal.aborted) environment.report(error, source.id);
      // Another attempt could download the whole oversized prefix again.
      if (error.code === 'LIMIT_EXCEEDED') return;
      await backOff(environment, failures, signal);
    } finally {
      await mirror?.close();
    }
  }
}

function isStale({ stalenessMs }: Mirror): boolean {
  return stalenessMs > staleAfterMs;
}

/** An outage needs no stack, but an exception of the application's `connect` or `credentials` does. */
function logConnectFailure(error: ConclaveError): void {
  if (error.cause instanceof Error && !ConclaveError.is(error.cause)) realEnvironment.report(error, 'connecting');
  else realEnvironment.warn?.(`retrying after an error: ${error.message}`);
}

async function backOff(environment: Environment, failures: number, signal: AbortSignal): Promise<void> {
  await sleep(environment, environment.random.fraction() * Math.min(retryCapMs, retryBaseMs * 2 ** failures), signal);
}
