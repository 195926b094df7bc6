import { ConclaveError } from '@conclave/formats';
import {
  asConclaveError,
  type ClientMessage,
  type ErrorBody,
  type MemberMessage,
  type WatchCreated,
  type WatchEvents,
  type WatchPacked,
  type Welcome,
  wireLimits,
} from '@conclave/protocol';
import { compression } from '#process';
import { bounds } from '../bounds.ts';
import { clientClosedError, fromBody } from '../call/error.ts';
import type { Exchange } from '../exchange/exchange.ts';
import { backoffMs } from '../link/endpoints.ts';
import type { Link, LinkListener } from '../link/link.ts';
import type { Environment } from '../platform/environment.ts';
import { type BaseBudget, Bases } from './bases.ts';
import { ReceivedEvents } from './batch.ts';
import { type StreamOptions, type StreamWire, WatchStream } from './watch-stream.ts';

const maxWatchId = 0xffff_ffff;

/** The protocol version that has `watchPacked`. */
const packedVersion = 4;

/** All watches of a client. Routes their messages and recreates them on each new connection. */
export class Watches implements LinkListener, StreamWire {
  readonly exchange: Exchange;
  readonly #environment: Environment;
  readonly #link: Link;
  readonly #streams = new Set<WatchStream>();
  readonly #byWireId = new Map<number, WatchStream>();
  readonly #baseBudget: BaseBudget = { usedBytes: 0 };
  #nextId = 1;
  #rejections = 0;
  #canPack = false;
  #isClosed = false;

  constructor(environment: Environment, link: Link, exchange: Exchange) {
    this.#environment = environment;
    this.#link = link;
    this.exchange = exchange;
  }

  get count(): number {
    return this.#streams.size;
  }

  open(options: StreamOptions): WatchStream {
    if (this.#isClosed) throw clientClosedError();
    const limit = wireLimits.maxWatchesPerConnection;
    if (this.#streams.size >= limit) {
      const message = `a client can have at most ${limit} watches, mirrors and configs: reuse each one, or close() it`;
      throw new ConclaveError('LIMIT_EXCEEDED', message, { details: { limit } });
    }
    const stream = new WatchStream(this, options);
    this.#streams.add(stream);
    if (this.#link.isConnected) stream.connected({ incarnation: this.#link.cluster?.incarnation ?? 0, revision: 0 });
    this.create(stream);
    return stream;
  }

  create(stream: WatchStream): void {
    if (!this.#link.isConnected || !stream.canCreate) return;
    const id = this.#nextId;
    this.#nextId = id === maxWatchId ? 1 : id + 1;
    this.#byWireId.set(id, stream);
    try {
      stream.create(id, compression && this.#canPack ? new Bases(compression, this.#baseBudget) : null);
    } catch (error) {
      // Fail only this watch. Rethrowing would drop the connection every time the watch is recreated.
      stream.fail(asConclaveError(error));
    }
  }

  send(message: ClientMessage): void {
    this.#link.send(message);
  }

  cancel(stream: WatchStream): void {
    this.#streams.delete(stream);
    stream.cancelRetry?.();
    if (stream.wireId === null) return;
    this.#byWireId.delete(stream.wireId);
    this.#link.send({ type: 'watchCancel', watch: stream.wireId });
    stream.wireId = null;
  }

  nowMs(): number {
    return this.#environment.clock.nowMs();
  }

  connected(welcome: Welcome): void {
    this.#canPack = welcome.version >= packedVersion;
    for (const stream of this.#streams) {
      stream.connected(welcome);
      this.create(stream);
    }
  }

  prepareMove(): void {
    for (const stream of this.#streams) stream.prepareMove(this.exchange.revision);
  }

  canMove(): boolean {
    return [...this.#streams].every((stream) => stream.canMove);
  }

  disconnected(): void {
    this.#canPack = false;
    this.#byWireId.clear();
    for (const stream of this.#streams) stream.disconnected();
  }

  handleMessage(message: MemberMessage): boolean {
    if (message.type === 'watchEvents') this.#handleEvents(message);
    else if (message.type === 'watchPacked') this.#handlePacked(message);
    else if (message.type === 'watchProgress') {
      for (const id of message.watches) this.#byWireId.get(id)?.progress(message.revision);
    } else if (message.type === 'watchEnded') this.#ended(message.watch, message.error);
    else if (message.type === 'watchSnapshot') {
      this.#byWireId.get(message.watch)?.snapshotChunk(message.entries, message.revision);
    } else if (message.type === 'watchSynced') this.#byWireId.get(message.watch)?.synced(message.revision);
    else if (message.type === 'watchCreated') this.#created(message);
    else return false;
    return true;
  }

  #created({ revision, watch }: WatchCreated): void {
    const stream = this.#byWireId.get(watch);
    if (stream?.isAheadOf(revision) === true) {
      this.#link.send({ type: 'watchCancel', watch });
      const message = `the member lags behind, at revision ${revision}`;
      return this.#ended(watch, { code: 'UNAVAILABLE', message, outcome: 'not-applied', details: {} });
    }
    this.#rejections = 0;
    stream?.created(revision);
  }

  #handleEvents({ bytes, more, watches }: Omit<WatchEvents, 'type'>): void {
    const received = new ReceivedEvents(bytes, this.nowMs());
    for (const id of watches) this.#byWireId.get(id)?.events(bytes, more, received);
  }

  /** Each of the watches has been sent the same bases, so any that has kept them can unpack for all. */
  #handlePacked(message: WatchPacked): void {
    const { revision, watches } = message;
    for (const id of watches) {
      const bytes = this.#byWireId.get(id)?.unpack(message) ?? null;
      if (bytes !== null) return this.#handleEvents({ bytes, more: false, watches });
    }
    for (const watch of watches) {
      const stream = this.#byWireId.get(watch);
      if (stream === undefined) continue;
      this.#byWireId.delete(watch);
      this.#link.send({ type: 'watchCancel', watch });
      stream.resumeUnpacked(revision);
      this.create(stream);
    }
  }

  #ended(watch: number, error: ErrorBody | null): void {
    const stream = this.#byWireId.get(watch);
    this.#byWireId.delete(watch);
    if (stream === undefined) return;
    const { random, timers } = this.#environment;
    const retry = (waitMs: number): void => {
      stream.cancelRetry?.();
      stream.cancelRetry = timers.after(waitMs, () => this.create(stream));
    };
    if (!stream.endedByMember(error)) {
      // A missing permission takes a person to fix.
      if (stream.refused(fromBody(error as ErrorBody))) retry(bounds.refusedWatchRetryMs * (0.5 + random.fraction()));
      return;
    }
    retry(backoffMs(this.#rejections++, random));
    // The iterator sees none of these retries, so the application would not learn why its watch is silent.
    if (error !== null && this.#rejections === bounds.reportedWatchRejections) {
      this.#environment.report(fromBody(error), 'reconnecting a watch');
    }
  }

  close(): void {
    this.#isClosed = true;
    this.failAll(clientClosedError());
  }

  failAll(error: ConclaveError): void {
    for (const stream of this.#streams) stream.fail(error);
  }
}
