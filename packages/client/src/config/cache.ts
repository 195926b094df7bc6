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
export interface SavedDocument {
  readonly text: string;
  readonly revision: Revision;
}

export interface CacheContents {
  /** Wall-clock time of the save. */
  readonly savedMs: number;
  /** In the order of the specs. `null` for a document that uses its default. */
  readonly documents: readonly (SavedDocument | null)[];
  readonly values: readonly unknown[];
}

const formatVersion = 1;

export function encodeCache(
  savedMs: number,
  specs: readonly DocumentSpec[],
  documents: readonly (SavedDocument | null)[],
): string {
  const entries = specs.map(({ name }, index) => [name, documents[index] ?? null] as const);
  return JSON.stringify({ format: formatVersion, savedMs, documents: Object.fromEntries(entries) });
}

/** Parses the cache and validates it against the current schemas. Throws if it is unusable. */
export async function decodeCache(text: string, specs: readonly DocumentSpec[]): Promise<CacheContents> {
  const saved: unknown = JSON.parse(text);
  if (!isObject(saved) || saved['format'] !== formatVersion || typeof saved['savedMs'] !== 'number')
    throw invalidCache('unknown format');
  const savedByName = saved['documents'];
  if (!isObject(savedByName)) throw invalidCache('unknown format');
  const documents: (SavedDocument | null)[] = [];
  const values: unknown[] = [];
  for (const spec of specs) {
    const savedDocument = parseSaved(Object.hasOwn(savedByName, spec.name) ? savedByName[spec.name] : null);
    const document: Document = await readDocument(savedDocument?.text ?? null, spec);
    if (document.issues !== null && (savedDocument !== null || spec.fallback === null)) {
      throw invalidCache(`${spec.name}: ${formatIssues(document.issues)}`);
    }
    documents.push(savedDocument);
    values.push(document.issues === null ? document.value : spec.fallback?.value);
  }
  return { savedMs: saved['savedMs'], documents, values };
}

function parseSaved(value: unknown): SavedDocument | null {
  if (value === null) return null;
  if (!isObject(value)) throw invalidCache('unknown format');
  const { revision, text } = value;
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
