import type { Revision } from '@conclave/protocol';
import { ConclaveError } from '../error.ts';
import { type Document, type DocumentSpec, formatIssues, readDocument } from './document.ts';

/**
 * Stores the last valid documents as one string, so that an application can start without the cluster. Use
 * `@conclave/client/file-cache`, or implement it on top of `localStorage` or similar.
 */
export interface ConfigCache {
  /** Returns the last saved string, or `null` if there is none. Should reject if the data is corrupt. */
  load(): Promise<string | null>;
  /** Replaces the saved string atomically. Calls never overlap. */
  save(text: string): Promise<void>;
}

/** The text of a document and the revision that wrote it. */
export interface Saved {
  readonly text: string;
  readonly revision: Revision;
}

export interface Cached {
  /** Wall-clock time of the save. */
  readonly savedMs: number;
  /** In the order of the specs. `null` for a document that uses its default. */
  readonly documents: readonly (Saved | null)[];
  readonly values: readonly unknown[];
}

const format = 1;

export function encodeCache(
  savedMs: number,
  specs: readonly DocumentSpec[],
  documents: readonly (Saved | null)[],
): string {
  const named = specs.map(({ name }, index) => [name, documents[index] ?? null] as const);
  return JSON.stringify({ format, savedMs, documents: Object.fromEntries(named) });
}

/** Parses the cache and validates it against the current schemas. Throws if it is unusable. */
export async function decodeCache(text: string, specs: readonly DocumentSpec[]): Promise<Cached> {
  const saved: unknown = JSON.parse(text);
  if (!isObject(saved) || saved['format'] !== format || typeof saved['savedMs'] !== 'number')
    throw invalidCache('unknown format');
  const all = saved['documents'];
  if (!isObject(all)) throw invalidCache('unknown format');
  const documents: (Saved | null)[] = [];
  const values: unknown[] = [];
  for (const spec of specs) {
    const found = parseSaved(Object.hasOwn(all, spec.name) ? all[spec.name] : null);
    const document: Document = await readDocument(found?.text ?? null, spec);
    if (document.issues !== null && (found !== null || spec.fallback === null)) {
      throw invalidCache(`${spec.name}: ${formatIssues(document.issues)}`);
    }
    documents.push(found);
    values.push(document.issues === null ? document.value : spec.fallback?.value);
  }
  return { savedMs: saved['savedMs'], documents, values };
}

function parseSaved(found: unknown): Saved | null {
  if (found === null) return null;
  if (!isObject(found)) throw invalidCache('unknown format');
  const { revision, text } = found;
  if (typeof revision !== 'number' || typeof text !== 'string') throw invalidCache('unknown format');
  return { revision, text };
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null;
}

function invalidCache(problem: string): ConclaveError {
  return new ConclaveError('INVALID_ARGUMENT', `cache: ${problem}`);
}

/** Runs one save at a time, and skips versions that are superseded while they wait. */
export class CacheWriter {
  readonly #cache: ConfigCache;
  readonly #onError: (error: unknown) => void;
  #next: string | null = null;
  #writing: Promise<void> | null = null;

  constructor(cache: ConfigCache, onError: (error: unknown) => void) {
    this.#cache = cache;
    this.#onError = onError;
  }

  save(text: string): void {
    this.#next = text;
    this.#writing ??= this.#write();
  }

  /** Resolves once no save is pending. Never rejects. */
  async settled(): Promise<void> {
    await this.#writing;
  }

  async #write(): Promise<void> {
    while (this.#next !== null) {
      const text = this.#next;
      this.#next = null;
      try {
        await this.#cache.save(text);
      } catch (error) {
        this.#onError(error);
      }
    }
    this.#writing = null;
  }
}
