import type { WatchBatch } from './batch.ts';

interface Buffered {
  readonly batch: WatchBatch;
  readonly bytes: number;
}

interface Reader {
  readonly resolve: (result: IteratorResult<WatchBatch, void>) => void;
  readonly reject: (error: unknown) => void;
}

const noReader = { resolve: null, reject: null };

/** Batches that the application has not read yet. Flow control bounds the buffer: only reading grants new credit. */
export class BatchBuffer {
  #batches: Buffered[] = [];
  /** The first waiting reader, stored inline to save an allocation per watch and event. */
  #resolve: Reader['resolve'] | null = null;
  #reject: Reader['reject'] | null = null;
  /** Further readers, if `next` is called concurrently. */
  #queuedReaders: Reader[] = [];
  #bytes = 0;
  #end: { readonly error: unknown } | null = null;
  readonly #onConsumed: (bytes: number) => void;

  /** `onConsumed` receives the size of each batch that the application reads. */
  constructor(onConsumed: (bytes: number) => void) {
    this.#onConsumed = onConsumed;
  }

  get bytes(): number {
    return this.#bytes;
  }

  add(batch: WatchBatch, bytes: number): void {
    if (this.#end !== null) return;
    const resolve = this.#resolve;
    if (resolve !== null) {
      ({ resolve: this.#resolve, reject: this.#reject } = this.#queuedReaders.shift() ?? noReader);
      this.#onConsumed(bytes);
      return resolve({ done: false, value: batch });
    }
    // A progress batch supersedes the one directly before it.
    if (batch.type === 'progress' && this.#batches.at(-1)?.batch.type === 'progress') this.#batches.pop();
    this.#batches.push({ batch, bytes });
    this.#bytes += bytes;
  }

  /** Not `async`, which would add promises for every watch and event. */
  next(): Promise<IteratorResult<WatchBatch, void>> {
    const first = this.#batches.shift();
    if (first !== undefined) {
      this.#bytes -= first.bytes;
      this.#onConsumed(first.bytes);
      return Promise.resolve({ done: false, value: first.batch });
    }
    if (this.#end !== null) {
      // The final error is thrown once.
      const { error } = this.#end;
      this.#end = { error: undefined };
      return error === undefined ? Promise.resolve({ done: true, value: undefined }) : Promise.reject(error);
    }
    return new Promise((resolve, reject) => {
      if (this.#resolve === null) {
        this.#resolve = resolve;
        this.#reject = reject;
      } else {
        this.#queuedReaders.push({ resolve, reject });
      }
    });
  }

  /** Ends the stream after the buffered batches, with `error` unless it is `undefined`. */
  finish(error: unknown): void {
    if (this.#end !== null) return;
    const [resolve, reject, queued] = [this.#resolve, this.#reject, this.#queuedReaders];
    this.#resolve = null;
    this.#reject = null;
    this.#queuedReaders = [];
    this.#end = { error: resolve === null ? error : undefined };
    if (error === undefined) resolve?.({ done: true, value: undefined });
    else reject?.(error);
    for (const reader of queued) reader.resolve({ done: true, value: undefined });
  }

  /** Drops the buffered batches and ends the stream without an error. */
  discard(): void {
    this.#batches = [];
    this.#bytes = 0;
    this.finish(undefined);
    this.#end = { error: undefined };
  }
}
