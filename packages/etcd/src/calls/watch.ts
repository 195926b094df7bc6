// The Watch service. Each etcd watch is one watch of the member, which also decides when a slow reader falls behind.
import type { ScopedWatch, WatchNotice, WatchOptions } from '@conclave/member';
import { type ErrorBody, fromErrorBody, type Revision, type WatchEvents, wireLimits } from '@conclave/protocol';
import type { Call, Encoded, Requests, Responses, StreamHandler } from '../call.ts';
import type { EchoedId } from '../schema/messages.ts';
import { codes, errors, toStatus } from '../status.ts';
import { noBytes, toKeyRange } from './keys.ts';
import { encodeFields, transcodeEvents, type WatchResponse } from './watch-events.ts';

interface WatchRequest {
  readonly create_request?: WatchCreateRequest | null;
  readonly cancel_request?: { readonly watch_id: EchoedId } | null;
  readonly progress_request?: object | null;
}

interface WatchCreateRequest {
  readonly key: Uint8Array;
  readonly range_end: Uint8Array;
  readonly start_revision: number;
  readonly progress_notify: boolean;
  readonly filters: readonly number[];
  readonly prev_kv: boolean;
  readonly watch_id: EchoedId;
  readonly fragment: boolean;
}

const filters = { noPut: 0, noDelete: 1 } as const;

/** In a request, asks the server to choose the ID. */
const automaticId = 0;
/** In a response, marks a refused watch, or progress that holds for all watches of the stream. */
const noId = -1;

const progressIntervalMs = 5_000;
/** Unsent events of one watch. Beyond that, it falls behind and catches up from history. */
const creditBytes = 262_144;
/** Events that a stream collects before it sends them. gRPC clients accept responses of 4 MiB by default. */
const maxBatchBytes = 1_048_576;

const fragmentField = encodeFields({ fragment: true });

class Watch {
  readonly id: EchoedId;
  readonly idField: Uint8Array;
  readonly allowsFragments: boolean;
  /** `null` only while the member is creating it. */
  source: ScopedWatch | null = null;
  /** The first parts of a revision. The member sends the rest in the same step. */
  readonly parts: Uint8Array[] = [];
  /** Events in the stream's current batch, up to `revision`. */
  events: Uint8Array[] = [];
  revision: Revision = 0;
  /** Progress in the stream's current batch. It follows `events`. */
  progress: Revision | null = null;
  /** Credit that has been used and not returned. */
  usedBytes = 0;

  constructor(id: EchoedId, allowsFragments: boolean) {
    this.id = id;
    // The encoder's result is a view of a larger buffer, which it would keep in memory.
    this.idField = Uint8Array.from(encodeFields({ watch_id: id }));
    this.allowsFragments = allowsFragments;
  }
}

export const watch: StreamHandler<WatchRequest, WatchResponse> = (call, responses) => new WatchStream(call, responses);

/**
 * The watches of one stream.
 *
 * Events and progress that the member produces in one step form a batch, which takes one response for each watch. Any
 * other response sends the batch first, so nothing overtakes an event.
 */
class WatchStream implements Requests<WatchRequest> {
  readonly #call: Call;
  readonly #responses: Responses<WatchResponse>;
  readonly #watches = new Map<EchoedId, Watch>();
  readonly #batch = new Set<Watch>();
  #batchBytes = 0;
  #nextId = 0;
  #isProgressRequested = false;
  #isHalfClosed = false;

  constructor(call: Call, responses: Responses<WatchResponse>) {
    this.#call = call;
    this.#responses = responses;
  }

  receive({ cancel_request, create_request, progress_request }: WatchRequest): Promise<void> | void {
    if (create_request) return this.#create(create_request);
    if (cancel_request) this.#cancel(cancel_request.watch_id);
    else if (progress_request && this.#watches.size > 0) {
      this.#isProgressRequested = true;
      this.#call.requestProgress();
    }
  }

  end(): void {
    this.#isHalfClosed = true;
    this.#endIfUnused();
  }

  /** etcd leaves such a stream open. jetcd abandons one for each watch, and would use up the connection's calls. */
  #endIfUnused(): void {
    if (this.#isHalfClosed && this.#watches.size === 0) this.#responses.end();
  }

  /** Clients match responses to create requests by their order, so the next request waits for the member's decision. */
  #create(request: WatchCreateRequest): Promise<void> | void {
    const problem = this.#findProblem(request);
    if (problem !== null) return this.#refuse(problem);
    while (this.#watches.has(this.#nextId)) this.#nextId++;
    const isAutomatic = request.watch_id === automaticId;
    const created = new Watch(isAutomatic ? this.#nextId : request.watch_id, request.fragment);
    // Looking it up for each notice would be slow, because a client can choose IDs that collide.
    let isCreated = false;
    let decided: () => void;
    const decision = new Promise<void>((resolve) => (decided = resolve));
    // No closure here may use `request`. The watch would keep it in memory, with up to 2 MiB that no pool counts.
    const onNotice = (notice: WatchNotice): void => {
      if (isCreated) return this.#notified(created, notice);
      if (notice.type === 'watchCreated') {
        isCreated = true;
        if (isAutomatic) this.#nextId++;
        this.#watches.set(created.id, created);
        this.#send({ header: this.#call.header(notice.revision), watch_id: created.id, created: true });
      } else if (notice.type === 'watchEnded') this.#refuse(describeStatus(fromErrorBody(notice.error!)));
      decided();
    };
    try {
      created.source = this.#call.watch(toWatchOptions(request), onNotice);
    } catch (error) {
      return this.#refuse(describeStatus(error));
    }
    return decision;
  }

  #findProblem({ key, range_end: end, start_revision, watch_id }: WatchCreateRequest): string | null {
    if (start_revision < 0) return errors.compacted.message;
    const hasEnd = end.length > 1 || (end.length === 1 && end[0] !== 0);
    if (hasEnd && Buffer.compare(key, end) >= 0) return 'mvcc: watcher range is empty';
    const isDuplicate = watch_id !== automaticId && this.#watches.has(watch_id);
    return isDuplicate ? 'mvcc: duplicate watch ID provided on the WatchStream' : null;
  }

  #refuse(reason: string): void {
    this.#send({ header: this.#call.header(), watch_id: noId, created: true, canceled: true, cancel_reason: reason });
  }

  #cancel(id: EchoedId): void {
    const canceled = this.#watches.get(id);
    if (canceled === undefined) return;
    canceled.source?.cancel();
    this.#remove(canceled, null);
  }

  #remove({ id }: Watch, error: ErrorBody | null): void {
    const response = { header: this.#call.header(), watch_id: id, canceled: true };
    if (error === null) this.#send(response);
    else if (error.code !== 'COMPACTED')
      this.#send({ ...response, cancel_reason: describeStatus(fromErrorBody(error)) });
    // As in etcd, the header has no revision. A client that resumed after it would skip the compacted events.
    else this.#send({ ...response, header: this.#call.header(0), compact_revision: Number(error.details['oldest']) });
    this.#watches.delete(id);
    this.#endIfUnused();
  }

  #notified(target: Watch, notice: WatchNotice): void {
    if (notice.type === 'watchEvents') this.#addEvents(target, notice);
    else if (notice.type === 'watchEnded') this.#remove(target, notice.error);
    else if (notice.type === 'watchProgress') {
      target.progress = notice.revision;
      this.#addToBatch(target);
    }
  }

  #addEvents(target: Watch, notice: WatchEvents): void {
    if (notice.more) return void target.parts.push(notice.bytes);
    const parts = [...target.parts.splice(0), notice.bytes];
    const { revision } = transcodeEvents(this.#call, notice.bytes);
    const fragments = parts.flatMap((part) => transcodeEvents(this.#call, part).fragments);
    const length = parts.reduce((bytes, part) => bytes + part.length, 0);
    const isFragmented = target.allowsFragments && fragments.length > 1;
    if (isFragmented || this.#batchBytes + length > maxBatchBytes) this.#flush();
    target.usedBytes += length;
    if (isFragmented) return this.#sendFragments(target, revision, fragments);
    this.#batchBytes += length;
    target.events.push(...fragments);
    target.revision = revision;
    // These events report more progress than an earlier notice did.
    target.progress = null;
    this.#addToBatch(target);
  }

  #sendFragments(target: Watch, revision: Revision, fragments: Encoded): void {
    const header = encodeFields({ header: this.#call.header(revision) });
    for (const part of fragments.slice(0, -1)) this.#responses.send([header, target.idField, fragmentField, part]);
    this.#sendEvents(target, header, fragments.slice(-1));
  }

  #addToBatch(target: Watch): void {
    if (this.#batch.size === 0) queueMicrotask(() => this.#flush());
    this.#batch.add(target);
  }

  #send(response: WatchResponse): void {
    this.#flush();
    this.#responses.send(response);
  }

  #flush(): void {
    const batch = [...this.#batch];
    this.#batch.clear();
    this.#batchBytes = 0;
    let header = { revision: 0, field: noBytes };
    for (const target of batch) {
      const { events, revision } = target;
      if (events.length === 0) continue;
      target.events = [];
      if (header.revision !== revision)
        header = { revision, field: encodeFields({ header: this.#call.header(revision) }) };
      this.#sendEvents(target, header.field, events);
    }
    this.#sendProgress(batch.filter(({ progress }) => progress !== null));
  }

  #sendEvents(target: Watch, header: Uint8Array, events: Encoded): void {
    const response = [header, target.idField, ...events];
    const { usedBytes } = target;
    if (usedBytes < creditBytes / 2) return this.#responses.send(response);
    target.usedBytes = 0;
    this.#responses.send(response, () => target.source?.grant(Math.min(usedBytes, wireLimits.maxCreditBytes)));
  }

  /**
   * Clients apply a response without an ID to all their watches, so it requires that all have caught up (etcd #15220).
   * Otherwise etcd drops the request. Here, each watch responds under its own ID once it has caught up.
   */
  #sendProgress(synced: readonly Watch[]): void {
    const revision = synced[0]?.progress;
    if (revision === undefined) return;
    const isShared =
      this.#isProgressRequested &&
      synced.length === this.#watches.size &&
      synced.every(({ progress }) => progress === revision);
    this.#isProgressRequested = false;
    if (isShared) this.#responses.send({ header: this.#call.header(revision!), watch_id: noId });
    for (const target of synced) {
      if (!isShared) this.#responses.send({ header: this.#call.header(target.progress!), watch_id: target.id });
      target.progress = null;
    }
  }
}

function toWatchOptions(request: WatchCreateRequest): WatchOptions {
  const { key, range_end, start_revision: revision } = request;
  const [noPut, noDelete] = [request.filters.includes(filters.noPut), request.filters.includes(filters.noDelete)];
  // etcd reads an empty key as the smallest one.
  const range = toKeyRange(key.length === 0 ? Uint8Array.of(0) : key, range_end);
  return {
    selectors: noPut && noDelete ? [] : [range],
    from: revision === 0 ? { at: 'now' } : { at: 'revision', revision },
    previous: request.prev_kv,
    events: noPut ? 'delete' : noDelete ? 'put' : 'all',
    progressMs: request.progress_notify ? progressIntervalMs : null,
    creditBytes,
  };
}

/** Formats an error as Go's gRPC library does. Clients recognize a `cancel_reason` in that form. */
function describeStatus(error: unknown): string {
  const status = toStatus(error);
  if (status === null) throw error;
  const [name] = Object.entries(codes).find(([, code]) => code === status.code)!;
  return `rpc error: code = ${name[0]!.toUpperCase()}${name.slice(1)} desc = ${status.message}`;
}
