import type { PrefixResource, PrincipalResource } from '@conclave/protocol';
import type { RecordReader, RecordWriter } from '../encoding/record-codec.ts';

/** The usage of one limit, for metrics. */
export interface QuotaGauge {
  readonly resource: PrefixResource | PrincipalResource;
  /** The principal, or the prefix with unprintable bytes escaped. */
  readonly name: string;
  readonly used: number;
  readonly limit: number;
}

/** The limits that an admin has set for one prefix or principal. */
export class LimitTable<Resource extends string> {
  readonly #resources: readonly Resource[];
  readonly #limits = new Map<Resource, number>();

  /** The limits are stored in the order of `resources`. */
  constructor(resources: readonly Resource[]) {
    this.#resources = resources;
  }

  get isEmpty(): boolean {
    return this.#limits.size === 0;
  }

  get(resource: Resource): number | null {
    return this.#limits.get(resource) ?? null;
  }

  /** Returns whether the limit changed. */
  set(resource: Resource, limit: number | null): boolean {
    if (limit === this.get(resource)) return false;
    if (limit === null) this.#limits.delete(resource);
    else this.#limits.set(resource, limit);
    return true;
  }

  write(writer: RecordWriter): void {
    for (const resource of this.#resources) {
      const limit = this.get(resource);
      if (limit === null) writer.u8(0);
      else writer.u8(1).u64(limit);
    }
  }

  read(reader: RecordReader): void {
    for (const resource of this.#resources) if (reader.u8() === 1) this.set(resource, reader.u64());
  }
}
