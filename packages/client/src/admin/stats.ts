import {
  type ClusterHealth,
  decodeStatsResult,
  decodeStatsUpdate,
  encodeStatsQuery,
  type MemberDetails,
  type MemberMessage,
  type MemberSample,
  type SnapshotDelivery,
  type StatsQuery,
  type StatsResult,
  type StatsSpan,
  type StatsUpdate,
  statsSpans,
} from '@conclave/protocol';
import { checkOptions, integer, needsValue, oneOf, type Rules } from '../argument.ts';
import { bounds } from '../bounds.ts';
import { type CallOptions, callRules, observeRules, waitingFor } from '../call.ts';
import { type Client, coreOfClient } from '../client.ts';
import type { ClientCore } from '../client-core.ts';
import { asConclaveError, ConclaveError, clientClosed } from '../error.ts';
import type { LinkUser } from '../link/link.ts';
import { onAbort } from '../on-abort.ts';

export {
  type Alarm,
  type AlarmKind,
  type AlarmMeaning,
  alarmMeanings,
  type ClientDetails,
  type ClusterHealth,
  type MemberDetails,
  type MemberSample,
  type MemberStats,
  type SnapshotDelivery,
  type StatsSpan,
  type StatsUpdate,
  statsSpans,
  type TermCause,
  type TermRecord,
  type Timings,
} from '@conclave/protocol';

export interface MemberOptions extends CallOptions {
  /** Any member's id. The one that we are connected to without it. */
  readonly member?: number;
}

const memberRules: Rules<MemberOptions> = { ...callRules, member: needsValue(integer(1)) };
const samplesRules: Rules<MemberOptions & { readonly span?: StatsSpan }> = {
  ...memberRules,
  span: oneOf(...Object.keys(statsSpans)),
};

/** Samples of one member, the oldest first: `minutes` back one a second, `hours` back one in 15 seconds, a `day` back one in two minutes. */
export async function memberStats(
  client: Client,
  options: MemberOptions & { readonly span?: StatsSpan } = {},
): Promise<readonly MemberSample[]> {
  checkOptions(options, samplesRules);
  const { member = null, span = 'minutes', ...call } = options;
  const { samples } = await ask(client, { about: 'samples', member, span }, call);
  return samples;
}

/** Version, start, connections, alarms. Rejects with UNAVAILABLE when the member does not answer the one that we are connected to. */
export async function inspectMember(client: Client, options: MemberOptions = {}): Promise<MemberDetails> {
  checkOptions(options, memberRules);
  const { member = null, ...call } = options;
  const { details } = await ask(client, { about: 'member', member }, call);
  return details;
}

/** Everything that members find wrong now, the oldest first, and who led when: as far as the member that we are connected to hears of it. */
export async function clusterHealth(client: Client, options: CallOptions = {}): Promise<ClusterHealth> {
  checkOptions(options, callRules);
  const { alarms, terms } = (await ask(client, { about: 'health' }, options)).health;
  return { alarms: alarms.toSorted((a, b) => a.sinceMs - b.sinceMs), terms };
}

/**
 * How far members are that the leader sends its whole state, because its log does not reach back to what they have: new ones, and those that were away for
 * long. Of others, `client.status()` tells how far they lag.
 */
export async function snapshotDeliveries(
  client: Client,
  options: CallOptions = {},
): Promise<readonly SnapshotDelivery[]> {
  checkOptions(options, callRules);
  const { deliveries } = await ask(client, { about: 'snapshots' }, options);
  return deliveries;
}

/**
 * At once the last of everything, then what is new, every second, over every connection. After a new connection samples may come again: `atMs` tells. Of a
 * consumer that is slower than two minutes the oldest news are dropped; `memberStats` has them. `signal` ends it: the iteration throws CANCELLED.
 */
export async function* watchStats(
  client: Client,
  options: Pick<CallOptions, 'signal'> = {},
): AsyncGenerator<StatsUpdate, void, void> {
  checkOptions(options, observeRules);
  const { signal } = options;
  const core = coreOfClient(client);
  const following = new Following(core);
  const end = (): void =>
    following.end(
      new ConclaveError('CANCELLED', "stats.watch: the caller's signal aborted", { cause: signal?.reason }),
    );
  const stopListening = onAbort(signal, end);
  try {
    if (signal?.aborted === true) end();
    following.start();
    for (;;) yield await following.next();
  } finally {
    stopListening();
    following.stop();
  }
}

/** Asks anew on each connection, and keeps what comes until it is taken. */
class Following implements LinkUser {
  readonly #core: ClientCore;
  /** Encoded. */
  readonly #news: Uint8Array[] = [];
  #failure: ConclaveError | null = null;
  #wake: () => void = () => {};
  #offState: () => void = () => {};

  constructor(core: ClientCore) {
    this.#core = core;
  }

  start(): void {
    const { events, link } = this.#core;
    this.#core.followers++;
    if (this.#core.isClosed) throw clientClosed();
    this.#offState = events.on('state', (state) => {
      if (state === 'closed') this.end(clientClosed());
    });
    link.use(this);
    if (link.isReady) this.connected();
  }

  connected(): void {
    this.#core.link.send({ type: 'statsSubscribe', on: true });
  }

  /** Others may follow, too. */
  message(message: MemberMessage): boolean {
    if (message.type !== 'statsUpdate') return false;
    if (this.#news.push(message.update) > bounds.maxStatsNews) this.#news.shift();
    this.#wake();
    return false;
  }

  async next(): Promise<StatsUpdate> {
    for (;;) {
      const news = this.#news.shift();
      if (news !== undefined) return readable(decodeStatsUpdate, news);
      if (this.#failure !== null) throw this.#failure;
      await new Promise<void>((resolve) => {
        this.#wake = resolve;
      });
    }
  }

  end(failure: ConclaveError): void {
    this.#failure ??= failure;
    this.#wake();
  }

  stop(): void {
    const { link } = this.#core;
    this.#offState();
    link.leaveOut(this);
    if (--this.#core.followers === 0 && link.isReady) link.send({ type: 'statsSubscribe', on: false });
  }
}

async function ask<Q extends StatsQuery>(
  client: Client,
  question: Q,
  options: CallOptions,
): Promise<Extract<StatsResult, { readonly about: Q['about'] }>> {
  const core = coreOfClient(client);
  const encoded = encodeStatsQuery(question);
  const { message } = await core.exchange.ask(
    {
      what: `stats.${question.about}`,
      lane: core.exchange.common,
      changes: false,
      repeatable: true,
      bytes: 0,
      message: (id) => ({ type: 'statsRequest', id, query: encoded }),
    },
    waitingFor(core, options),
  );
  const answer = message.type === 'statsResponse' ? readable(decodeStatsResult, message.result) : null;
  if (answer?.about === question.about) return answer as Extract<StatsResult, { readonly about: Q['about'] }>;
  throw new ConclaveError(
    'PROTOCOL',
    `a question about ${question.about} was answered by ${answer?.about ?? message.type}`,
  );
}

function readable<T>(decode: (bytes: Uint8Array) => T, bytes: Uint8Array): T {
  try {
    return decode(bytes);
  } catch (error) {
    throw asConclaveError(error);
  }
}
