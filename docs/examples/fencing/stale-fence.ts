/**
 * A `Lock` or `Leadership` from @conclave/client. All writers of a resource must use the same name. A `lockAll` handle
 * has a combined name, so pass `{ name: 'a', fence: handle.fence }` instead.
 */
export interface FencedBy {
  readonly name: string;
  /** A positive safe integer. Store it in 64 bits, because it exceeds 2^40 after a restore. */
  readonly fence: number;
}

/** The store has seen a newer holder. Nothing was written, and a retry with this fence will fail too. */
export class StaleFence extends Error {
  readonly lock: string;
  readonly fence: number;

  constructor({ fence, name }: FencedBy) {
    super(`${name}: fence ${fence} is stale`);
    this.name = 'StaleFence';
    this.lock = name;
    this.fence = fence;
  }
}
