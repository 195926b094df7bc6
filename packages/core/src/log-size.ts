import type { Index } from './types.ts';

interface Span {
  readonly first: Index;
  bytes: number;
}

/** Granularity of the size estimate. */
const spanBytes = 65_536;

/** Estimates the byte size of any log suffix to within one span, without reading entries from disk. */
export class LogSize {
  #spans: Span[] = [];

  append(index: Index, bytes: number): void {
    const last = this.#spans.at(-1);
    if (last !== undefined && last.bytes < spanBytes) last.bytes += bytes;
    else this.#spans.push({ first: index, bytes });
  }

  /** Accounts for the removal of the last entry. */
  removeLast(index: Index, bytes: number): void {
    const last = this.#spans.at(-1);
    if (last === undefined) return;
    last.bytes -= bytes;
    if (last.first === index) this.#spans.pop();
  }

  compactTo(index: Index): void {
    const covering = this.#spans.findLastIndex((span) => span.first <= index + 1);
    if (covering > 0) this.#spans = this.#spans.slice(covering);
  }

  clear(): void {
    this.#spans = [];
  }

  /** Returns the first index of a suffix that fits in `maxBytes`. Entries not loaded at boot count as 0 bytes. */
  firstWithin(maxBytes: number): Index {
    let bytes = 0;
    for (let i = this.#spans.length - 1; i >= 0; i--) {
      bytes += this.#spans[i]?.bytes ?? 0;
      if (bytes > maxBytes) return this.#spans[i + 1]?.first ?? (Number.POSITIVE_INFINITY as Index);
    }
    return 1 as Index;
  }
}
