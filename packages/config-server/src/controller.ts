import { type CallOptions, type Client, ConclaveError } from '@conclave/client';
import { type Environment, sleep, unwrap } from '@conclave/client/internal';
import type { Release, StoredDocument } from '@conclave/config';
import {
  awaitsApproval,
  deleteReports,
  type Fleet,
  isOpen,
  type ReleaseChange,
  readFleet,
  readStored,
  rolledBack,
  toReason,
  toRelease,
  transition,
} from '@conclave/config/internal';
import { configKeys } from '@conclave/formats';
import type { LeaderDuty, Logger, Member } from '@conclave/member';
import { ChangeLog, changeId } from './change-log.ts';
import { decide, dependsOnTime, type Observed } from './decide.ts';
import { connectInMemory } from './memory-socket.ts';
import { recordId } from './record-id.ts';
import type { ReleaseCensus } from './release-census.ts';

export interface ControllerOptions extends Pick<Environment, 'clock' | 'timers' | 'random'> {
  readonly log: Logger;
  readonly member: () => Pick<Member, 'connectClient' | 'isOutOfSpace' | 'isRenewedSince'>;
  /** If omitted, the member has no metrics of releases. */
  readonly createCensus?: () => ReleaseCensus;
  readonly onFailure?: () => void;
}

const minPauseMs = 250;
const maxPauseMs = 2_000;
/**
 * About nine times what reading a key costs, so that a large fleet takes a tenth of the leader's time. The duration of
 * a round would be a poor measure, because it includes waiting for the disk and for other clients.
 */
const pauseMsPerKey = 0.1;

/** Errors that a second attempt would get too. */
const refusals: ReadonlySet<string> = new Set(['POLICY_VIOLATION', 'LIMIT_EXCEEDED', 'TOO_LARGE']);

const noInstances = { labels: [], live: new Map(), reports: new Map() };
/** The instances of all documents of a release are in memory at once. About 100,000 ordinary keys fit. */
const maxFleetsBytes = 67_108_864;

/**
 * Advances releases on the leader. It is an ordinary client, which is connected only while a release can advance.
 *
 * It keeps no state that matters and no bake timers. Each decision is one guarded transaction, so a leader
 * change only pauses a rollout, and a former leader's late decision is harmless.
 */
export class Controller implements LeaderDuty {
  readonly #options: ControllerOptions;
  /** The ID of each record whose release has ended or waits for approval, which saves reading it again. */
  #idle = new Set<string>();
  /** When each document of a rolling release was first read with its current departures. */
  readonly #departures = new Map<string, { readonly tally: number; readonly atMs: number; readonly round: number }>();
  /** When each release was first read with its current step passed. */
  readonly #passes = new Map<string, { readonly atMs: number; readonly round: number }>();
  #rounds = 0;
  #running: AbortController | null = null;
  #census: ReleaseCensus | undefined;
  #isWoken = false;
  /** Records and instance keys that the current round has read. */
  #keysRead = 0;

  constructor(options: ControllerOptions) {
    this.#options = options;
  }

  wake(): void {
    this.#census ??= this.#options.createCensus?.();
    this.#isWoken = true;
    if (this.#running !== null) return;
    this.#running = new AbortController();
    void this.#run(this.#running.signal);
  }

  stop(): void {
    this.#census?.close();
    this.#census = undefined;
    this.#passes.clear();
    this.#running?.abort();
    this.#running = null;
  }

  async #run(signal: AbortSignal): Promise<void> {
    const client = await connectInMemory(this.#options, (error) => this.#warn(error, null));
    const changes = new ChangeLog();
    let waiting: ReadonlySet<string> = new Set();
    while ((this.#isWoken || waiting.size > 0) && !signal.aborted) {
      this.#keysRead = 0;
      try {
        const changed = await changes.take(client, signal);
        if (this.#isWoken || changed?.size !== 0) {
          this.#isWoken = false;
          const stillWaits = (id: string, key: string): boolean =>
            waiting.has(id) && changed?.has(changeId(key)) === false;
          waiting = await this.#round(client, stillWaits, { signal });
          if (this.#census !== undefined) await this.#census.update(client, { signal });
        }
      } catch (error) {
        this.#isWoken = true;
        waiting = new Set();
        if (!signal.aborted) this.#warn(error, null);
      }
      const pauseMs = pauseMsPerKey * this.#keysRead;
      await sleep(unwrap(client).environment, Math.min(maxPauseMs, Math.max(minPauseMs, pauseMs)), signal);
    }
    if (!signal.aborted) this.#running = null;
    await client.close();
  }

  /** Returns the ID of each record whose release waits for its instances. An approval wakes the controller. */
  async #round(
    client: Client,
    stillWaits: (id: string, key: string) => boolean,
    options: CallOptions,
  ): Promise<Set<string>> {
    const round = ++this.#rounds;
    const idle = new Set<string>();
    const active = new Set<string>();
    const waiting = new Set<string>();
    // At first, every record is new. Reading the ended ones one by one would hold up a rollback after an election.
    const keysOnly = round > 1;
    for await (const entry of client.list(configKeys.release, { ...options, keysOnly })) {
      const { key: record, modRevision } = entry;
      this.#keysRead++;
      const key = record.slice(configKeys.release.length);
      const id = recordId(modRevision, key);
      if (active.has(id)) continue;
      if (stillWaits(id, key)) {
        waiting.add(id);
        continue;
      }
      try {
        const isIdle = keysOnly ? this.#idle.has(id) : !isOpen(toRelease(entry));
        const first = isIdle ? null : await readWithoutSchema(client, key, options);
        if (first === null || !canAdvance(first)) idle.add(id);
        else {
          const [keys, at] = [first.release?.documents ?? [], { ...options, revision: first.revision }];
          for (const document of keys) active.add(recordId(modRevision, document));
          const documents = keys.map(async (other) => (other === key ? first : readWithoutSchema(client, other, at)));
          if (await this.#advance(client, await Promise.all(documents), options)) this.#isWoken = true;
          else for (const document of keys) waiting.add(recordId(modRevision, document));
        }
      } catch (error) {
        options.signal?.throwIfAborted();
        this.#isWoken = true;
        this.#warn(error, key);
      }
    }
    this.#idle = idle;
    for (const times of [this.#departures, this.#passes])
      for (const [id, known] of times) if (known.round < round) times.delete(id);
    return waiting;
  }

  /** Returns false if the release cannot advance before an instance or a policy changes. */
  async #advance(client: Client, documents: readonly StoredDocument[], options: CallOptions): Promise<boolean> {
    const [{ key: first, policy, release, revision, revisions }] = documents as [
      StoredDocument & { readonly release: Release },
    ];
    const id = release.id ?? revisions.release;
    try {
      const observed: Observed[] = [];
      let heapBytes = 0;
      const reserve = (bytes: number): void => {
        if ((heapBytes += bytes) > maxFleetsBytes) throw tooManyInstances();
      };
      for (const { key, release: record } of documents) {
        if (release.state === 'proposed') await deleteReports(client, key, options);
        const steps = policy?.rollout?.steps;
        const fleet = steps ? await readFleet(client, key, id, steps, { ...options, revision }, reserve) : noInstances;
        this.#keysRead += fleet.live.size + fleet.reports.size;
        const sinceDepartureMs = this.#sinceDepartureMs(recordId(id, key), fleet);
        observed.push({ key, step: record?.step, started: id, began: revisions.release, fleet, sinceDepartureMs });
      }
      const change = decide(policy?.rollout, observed);
      if (change === null) return observed.some(dependsOnTime);
      if (endsStep(release, change) && !this.#areAlive(recordId(revisions.release, first), observed)) return true;
      await this.#commit(client, documents, release, { ...change, id }, options);
    } catch (error) {
      if (!ConclaveError.is(error) || !refusals.has(error.code)) throw error;
      await this.#commit(client, documents, release, rolledBack(error.message), options);
    }
    return true;
  }

  /**
   * Returns whether every instance that has passed has renewed its session since the whole step passed. A live key
   * proves less, because it outlasts a crash by up to a TTL. A dead instance holds the step up until it counts as
   * failed.
   */
  #areAlive(id: string, documents: readonly Observed[]): boolean {
    const atMs = this.#passes.get(id)?.atMs ?? this.#options.clock.nowMs();
    this.#passes.set(id, { atMs, round: this.#rounds });
    const member = this.#options.member();
    return documents.every(({ fleet: { live, reports } }) =>
      [...reports].every(
        ([instance, { result, session }]) =>
          result !== 'passed' || live.get(instance)?.session !== session || member.isRenewedSince(session, atMs),
      ),
    );
  }

  /** A new leader or a failed read starts from zero, which only prolongs the wait for a replacement. */
  #sinceDepartureMs(id: string, { reports }: Fleet): number {
    const nowMs = this.#options.clock.nowMs();
    const tally = [...reports.values()].reduce((sum, { departures }) => sum + departures, 0);
    const known = this.#departures.get(id);
    const atMs = known?.tally === tally ? known.atMs : nowMs;
    this.#departures.set(id, { tally, atMs, round: this.#rounds });
    return nowMs - atMs;
  }

  async #commit(
    client: Client,
    documents: readonly StoredDocument[],
    release: Release,
    change: ReleaseChange,
    options: CallOptions,
  ): Promise<void> {
    const isRollback = change.state === 'rolled-back' || release.emergency === 'rollback';
    // The write would be retried until its deadline, and hold up the rollbacks of all releases.
    if (!isRollback && this.#options.member().isOutOfSpace) return;
    const write = { ...options, reason: toReason(describe(release, change)) };
    const { ok, revision } = await client.txn(
      transition(documents, change),
      isRollback ? { ...write, emergency: 'rollback' } : write,
    );
    const fields = {
      documents: release.documents,
      state: change.state ?? release.state,
      step: change.steps?.[0]?.index,
      revision,
    };
    // The outcome is not logged, because an instance's reason may quote a value.
    if (ok)
      this.#options.log[change.state === 'rolled-back' ? 'warn' : 'info'](
        fields,
        'a configuration release has changed',
      );
  }

  #warn(error: unknown, document: string | null): void {
    this.#options.onFailure?.();
    this.#options.log.warn(
      { error: String(error), document },
      'cannot advance configuration releases, and will try again',
    );
  }
}

function endsStep({ step }: Release, { state, steps }: ReleaseChange): boolean {
  return step !== undefined && (state === 'completed' || (steps?.[0]?.index ?? 0) > step.index);
}

function tooManyInstances(): ConclaveError {
  const message = `the instances of all documents of the release take more than ${maxFleetsBytes} bytes of memory`;
  return new ConclaveError('LIMIT_EXCEEDED', message);
}

/** A parsed schema can take 40 times as much memory as its text. */
async function readWithoutSchema(...read: Parameters<typeof readStored>): Promise<StoredDocument> {
  const stored = await readStored(...read);
  const { schema: _, ...settings } = stored.policy ?? {};
  return { ...stored, policy: stored.policy && settings };
}

function canAdvance({ policy, release }: StoredDocument): boolean {
  return isOpen(release) && !awaitsApproval(policy, release);
}

/** Returns the reason that the history shows. A completion is written by the leader, so it names the people. */
function describe({ approver, author, comment, reason }: Release, { outcome, state, steps }: ReleaseChange): string {
  if (state !== 'completed') return outcome ?? `step ${(steps?.[0]?.index ?? 0) + 1} of the rollout`;
  const released = author === null ? 'released' : `released by ${author}`;
  const people = approver === undefined ? released : `${released}, approved by ${approver}`;
  const story = reason === null ? people : `${people}: ${reason}`;
  return comment === undefined ? story : `${story} (${approver}: ${comment})`;
}
