import { type Client, ConclaveError, type Config, type ConfigOptions, type ConfigSetOptions } from '@conclave/client';
import { configSetRules, type Environment, sleep, unwrap } from '@conclave/client/internal';
import { checkArgumentCount, checkedLater, checkOptions, documentKey, unsupported } from '@conclave/formats';
import { asConclaveError } from '@conclave/protocol';
import {
  AllProviderEvents,
  type AnyProviderEvent,
  ErrorCode,
  type EvaluationContext,
  type FlagValue,
  type FlagValueType,
  type Logger,
  type ProviderEventEmitter,
  type ResolutionDetails,
} from '@openfeature/core';
import type { FlagdCore } from '@openfeature/flagd-core';
import { changedFlags, flagsSchema, loadFlags, withoutDates } from './flags.ts';

/** Options for `ConclaveProvider`. It passes them to `client.config`. */
export interface ProviderOptions extends Omit<ConfigSetOptions, 'signal'> {
  /** The flags to use while the document does not exist. Without a default, initialization fails until it does. */
  readonly default?: object;
}

const providerRules = { ...configSetRules, default: checkedLater, signal: unsupported('close the provider instead') };

/** The arguments with which OpenFeature asks for a flag. */
export type Query<T> = [flagKey: string, defaultValue: T, context: EvaluationContext, logger: Logger];

/** Long enough for a leader election or a reconnect to go unnoticed. */
const staleAfterMs = 10_000;
const staleCheckMs = 1_000;
/** Average pause between attempts to open the document. */
const retryMs = 3_000;

/** Follows a flags document and emits OpenFeature's events. The two SDKs differ only in how they ask for a flag. */
export abstract class BaseProvider {
  readonly metadata: { readonly name: string } = { name: 'conclave' };
  abstract readonly events: ProviderEventEmitter<AnyProviderEvent>;
  readonly #client: Client;
  readonly #environment: Environment;
  readonly #name: string;
  readonly #options: ConfigOptions<FlagdCore>;
  #flags: FlagdCore | null = null;
  #stop = new AbortController();
  #following: Promise<void> | undefined;

  /**
   * Evaluates the flags of the document `name`. The client can be shared, and the provider never closes it.
   * @throws `INVALID_ARGUMENT` if an option is invalid, or `default` is not a flags document.
   */
  constructor(client: Client, name: string, options: ProviderOptions = {}) {
    checkArgumentCount('ConclaveProvider', arguments, 3);
    documentKey(name);
    checkOptions(options, providerRules);
    const { default: document, ...rest } = options;
    this.#client = client;
    this.#environment = unwrap(client).environment;
    this.#name = name;
    try {
      this.#options = document === undefined ? rest : { ...rest, default: loadFlags(document) };
    } catch (error) {
      throw new ConclaveError('INVALID_ARGUMENT', `default is ${(error as Error).message}`, { cause: error });
    }
  }

  /** Called by OpenFeature. Rejects as `client.config` does, and then keeps trying in the background. */
  async initialize(): Promise<void> {
    this.#stop.abort();
    this.#stop = new AbortController();
    const opening = this.#open(this.#stop.signal);
    this.#following = this.#follow(opening, this.#stop.signal);
    await opening;
  }

  /** Called by OpenFeature. Stops following the document. */
  async onClose(): Promise<void> {
    this.#stop.abort();
    await this.#following;
  }

  protected resolve<T extends FlagValue>(type: FlagValueType, ...query: Query<T>): ResolutionDetails<T> {
    const [key, value, context, logger] = query;
    if (this.#flags !== null) {
      const details = this.#flags.resolve(type, key, value, withoutDates(context) as EvaluationContext, logger);
      // A caller that modifies its object would otherwise change the variant for all users. jsdom has no
      // `structuredClone`.
      const isShared = type === 'object' && details.variant !== undefined;
      return isShared ? { ...details, value: JSON.parse(JSON.stringify(details.value)) as T } : details;
    }
    const errorMessage = `the flags document ${this.#name} has not been loaded`;
    return { value, reason: 'ERROR', errorCode: ErrorCode.PROVIDER_NOT_READY, errorMessage };
  }

  async #open(signal: AbortSignal): Promise<Config<FlagdCore>> {
    return this.#client.config(this.#name, flagsSchema, { ...this.#options, signal });
  }

  /** Opens the document again whenever that fails or its updates end. */
  async #follow(opening: Promise<Config<FlagdCore>>, signal: AbortSignal): Promise<void> {
    // OpenFeature's SDKs of version 1 report the outcome of the first attempt. Specification 0.9 leaves that to a
    // provider with a marker (appendix E), which they do not define yet. Without it, every handler would run twice.
    let lastCode: string | null = null;
    await opening
      .then(async (config) => this.#serve(config, signal, false))
      .catch((error: unknown) => (lastCode = asConclaveError(error).code));
    const failed = (error: unknown): null => {
      const { code } = asConclaveError(error);
      const isNew = code !== lastCode && !signal.aborted && code !== 'CLIENT_CLOSED';
      if (isNew) this.#environment.report(error, `opening the flags document ${this.#name}`);
      lastCode = code;
      return null;
    };
    while (!signal.aborted && this.#client.state !== 'closed') {
      await this.#pause(signal);
      const config = await this.#open(signal).catch(failed);
      if (config === null) continue;
      lastCode = null;
      await this.#serve(config, signal, true);
    }
  }

  /** Ends early if the client is closed, because a timer would keep the process alive. */
  async #pause(signal: AbortSignal): Promise<void> {
    const closed = new AbortController();
    const unsubscribe = this.#client.on('state', (state) => state === 'closed' && closed.abort());
    await sleep(this.#environment, retryMs * (0.5 + this.#environment.random.fraction()), signal, closed.signal);
    unsubscribe();
  }

  /** Evaluates from `config` until it ends or the provider is closed. */
  async #serve(config: Config<FlagdCore>, signal: AbortSignal, isRecovery: boolean): Promise<void> {
    const adopt = (flags: FlagdCore): void => {
      const flagsChanged = changedFlags(this.#flags, flags);
      this.#flags = flags;
      if (flagsChanged.length > 0) this.events.emit(AllProviderEvents.ConfigurationChanged, { flagsChanged });
    };
    config.on('change', ({ value }) => adopt(value));
    if (isRecovery) {
      adopt(config.value);
      this.events.emit(AllProviderEvents.Ready);
    } else {
      this.#flags = config.value;
    }
    for (let wasStale = false; !config.signal.aborted;) {
      await sleep(this.#environment, staleCheckMs, signal, config.signal);
      if (signal.aborted) break;
      const isStale = config.signal.aborted || config.fromCache || config.stalenessMs > staleAfterMs;
      if (isStale !== wasStale) this.events.emit(isStale ? AllProviderEvents.Stale : AllProviderEvents.Ready);
      wasStale = isStale;
    }
    await config.close();
  }
}
