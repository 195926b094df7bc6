import type { MemberId } from '@conclave/core';
import {
  type ClientDetails,
  decodeStatsResult,
  encodeStatsResult,
  type MemberDetails,
  ProtocolError,
  type SnapshotDelivery,
  type StatsResult,
  statsLimits,
} from '@conclave/protocol';
import type { Cancel, Host } from '../environment.ts';
import type { Parts } from '../parts.ts';
import type { Inspect, Inspected, InspectSnapshots, PeerRequestId } from '../peers/messages.ts';
import { bounds } from '../settings.ts';
import type { Watchman } from './alarm-monitor.ts';

interface Waiting {
  readonly resolve: (answer: StatsResult) => void;
  readonly reject: (error: ProtocolError) => void;
  readonly patience: Cancel;
}

/** What one member alone knows, asked for through any other. */
export class Inspections {
  readonly #parts: Pick<
    Parts,
    'clock' | 'connections' | 'links' | 'machine' | 'membership' | 'raft' | 'snapshots' | 'timers'
  >;
  readonly #id: MemberId;
  readonly #host: Host | undefined;
  readonly #alarmMonitor: Pick<Watchman, 'alarms'>;
  readonly #startedMs: number;
  readonly #waiting = new Map<PeerRequestId, Waiting>();
  /** Questions to other members that are not answered yet. All who ask meanwhile get the same answer. */
  readonly #asking = new Map<string, Promise<StatsResult>>();
  /** To collect them takes long when there are ten thousand connections. */
  #details: { readonly untilMs: number; readonly details: MemberDetails } | null = null;

  constructor(parts: Parts, id: MemberId, host: Host | undefined, alarmMonitor: Pick<Watchman, 'alarms'>) {
    this.#parts = parts;
    this.#id = id;
    this.#host = host;
    this.#alarmMonitor = alarmMonitor;
    this.#startedMs = parts.clock.wallMs();
  }

  /** Null: this member. Rejects with ProtocolError. */
  async inspect(member: MemberId | null): Promise<MemberDetails> {
    const { membership } = this.#parts;
    if (member === null || member === this.#id) return this.#own();
    const isKnown = membership.directory.present.some(({ id }) => id === member);
    if (!isKnown) throw new ProtocolError('NOT_FOUND', `there is no member ${member}`);
    const answer = await this.#ask(member, 'inspect');
    return answer.about === 'member' ? answer.details : elsewhere(member, answer);
  }

  /** Whole states on their way. Rejects with ProtocolError. */
  async snapshots(): Promise<readonly SnapshotDelivery[]> {
    const { raft, snapshots } = this.#parts;
    const { leader } = raft();
    // Then nobody sends any.
    if (leader === null) return [];
    if (leader === this.#id) return snapshots.deliveries();
    const answer = await this.#ask(leader, 'inspectSnapshots');
    return answer.about === 'snapshots' ? answer.deliveries : elsewhere(leader, answer);
  }

  async #ask(member: MemberId, type: 'inspect' | 'inspectSnapshots'): Promise<StatsResult> {
    const question = `${type} ${member}`;
    const answer = this.#asking.get(question) ?? this.#send(member, type).finally(() => this.#asking.delete(question));
    this.#asking.set(question, answer);
    return answer;
  }

  async #send(member: MemberId, type: 'inspect' | 'inspectSnapshots'): Promise<StatsResult> {
    const { links, timers } = this.#parts;
    return new Promise((resolve, reject) => {
      const request = links.takeRequest();
      const message = `member ${member} does not answer member ${this.#id}`;
      const patience = timers.after(bounds.inspectionPatienceMs, () =>
        this.#take(request)?.reject(new ProtocolError('UNAVAILABLE', message)),
      );
      this.#waiting.set(request, { resolve, reject, patience });
      links.send(member, { type, request });
    });
  }

  asked(from: MemberId, { request }: Inspect): void {
    const answer = encodeStatsResult({ about: 'member', details: this.#own() });
    this.#parts.links.send(from, { type: 'inspected', request, answer });
  }

  askedForSnapshots(from: MemberId, { request }: InspectSnapshots): void {
    const { links, snapshots } = this.#parts;
    void snapshots.deliveries().then((deliveries) => {
      links.send(from, { type: 'inspected', request, answer: encodeStatsResult({ about: 'snapshots', deliveries }) });
    });
  }

  answered({ answer: bytes, request }: Inspected): void {
    const waiting = this.#take(request);
    try {
      waiting?.resolve(decodeStatsResult(bytes));
    } catch (error) {
      // A member of another release says it otherwise.
      if (!(error instanceof ProtocolError)) throw error;
      waiting?.reject(new ProtocolError('UNAVAILABLE', `its answer cannot be read here: ${error.message}`));
    }
  }

  abandon(): void {
    const stopping = new ProtocolError('UNAVAILABLE', 'this member is stopping');
    for (const request of this.#waiting.keys()) this.#take(request)?.reject(stopping);
  }

  #take(request: PeerRequestId): Waiting | undefined {
    const waiting = this.#waiting.get(request);
    this.#waiting.delete(request);
    waiting?.patience();
    return waiting;
  }

  #own(): MemberDetails {
    const nowMs = this.#parts.clock.nowMs();
    if (this.#details === null || this.#details.untilMs <= nowMs) {
      this.#details = { untilMs: nowMs + bounds.inspectionReuseMs, details: this.#collect() };
    }
    return this.#details.details;
  }

  #collect(): MemberDetails {
    const { connections, machine } = this.#parts;
    const all = connections.details(machine.revision);
    return {
      member: this.#id,
      version: this.#host?.version ?? '',
      runtime: this.#host?.runtime ?? '',
      startedMs: this.#startedMs,
      connections: all.length,
      clients: all.toSorted(byInterest).slice(0, statsLimits.maxClientDetails),
      alarms: this.#alarmMonitor.alarms,
    };
  }
}

function elsewhere(member: MemberId, { about }: StatsResult): never {
  throw new ProtocolError('UNAVAILABLE', `member ${member} has answered about ${about}, which it was not asked`);
}

/** Slow ones first, then those with the most that hangs on them. */
function byInterest(a: ClientDetails, b: ClientDetails): number {
  return (
    b.revisionsBehind - a.revisionsBehind ||
    b.bufferedBytes - a.bufferedBytes ||
    b.watches + b.sessions - (a.watches + a.sessions) ||
    a.sinceMs - b.sinceMs
  );
}
