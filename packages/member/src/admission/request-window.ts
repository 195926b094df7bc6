import { type Flow, FlowShare } from '@conclave/protocol';
import { bounds } from '../settings.ts';
import { SharedBlocks } from './shared-blocks.ts';

/** The pending requests of all clients, by count and by bytes. */
export class RequestTables {
  readonly requests: FlowShare = new FlowShare(bounds.maxRequests / bounds.requestBlock);
  readonly bytes: FlowShare = new FlowShare(bounds.maxRequestBytes / bounds.requestBlockBytes);
}

/** Counts the pending requests of one connection. The window shrinks when other connections need the room. */
export class RequestWindow {
  readonly #shareOfRequests: SharedBlocks;
  readonly #shareOfBytes: SharedBlocks;
  #requests = 0;
  #bytes = 0;
  #isClosed = false;

  constructor(tables: RequestTables, client: Flow) {
    this.#shareOfRequests = new SharedBlocks(tables.requests, client, bounds.requestBlock);
    this.#shareOfBytes = new SharedBlocks(tables.bytes, client, bounds.requestBlockBytes);
  }

  /** Number of pending requests. */
  get requests(): number {
    return this.#requests;
  }

  /** Returns whether one more request of `bytes` can be started. */
  hasRoom(bytes: number): boolean {
    if (this.#requests >= bounds.windowRequests || this.#bytes >= bounds.windowBytes) return false;
    return this.#shareOfRequests.hasRoom(this.#requests + 1) && this.#shareOfBytes.hasRoom(this.#bytes + bytes);
  }

  /** Adds a request. Returns the function to call when it completes. */
  enter(bytes: number): () => void {
    this.#adjustUsage(1, bytes);
    let isDone = false;
    return () => {
      if (isDone || this.#isClosed) return;
      isDone = true;
      this.#adjustUsage(-1, -bytes);
    };
  }

  /** Releases the share of a closed connection. */
  close(): void {
    if (this.#isClosed) return;
    this.#adjustUsage(-this.#requests, -this.#bytes);
    this.#isClosed = true;
  }

  #adjustUsage(requests: number, bytes: number): void {
    this.#requests += requests;
    this.#bytes += bytes;
    this.#shareOfRequests.use(this.#requests);
    this.#shareOfBytes.use(this.#bytes);
  }
}
