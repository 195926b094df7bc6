import type { Revision } from '@conclave/protocol';
import { ConclaveError } from '../call/error.ts';
import { type DocumentSpec, formatIssues, readDocument } from './document.ts';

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

/** The text of a document, the revision that wrote it, and the schema's output for it. */
export interface ValidDocument {
  readonly text: string;
  readonly revision: Revision;
  readonly value: unknown;
}

/** One version of each document, in the order of the specs. `null` for a document that uses its default. */
export type Versions = readonly (ValidDocument | null)[];

export interface CacheContents {
  /** Wall-clock time of the save. */
  readonly savedMs: number;
  readonly documents: Versions;
}

const formatVersion = 1;

export function encodeCache(savedMs: number, specs: readonly DocumentSpec[], documents: Versions): string {
  const entries = specs.map(({ name }, index) => {
    const saved = documents[index] ?? null;
    return [name, saved && { text: saved.text, revision: saved.revision }] as const;
  });
  return JSON.stringify({ format: formatVersion, savedMs, documents: Object.fromEntries(entries) });
}

/** Parses the cache and validates it against the current schemas. Throws if it is unusable. */
export async function decodeCache(text: string, specs: readonly DocumentSpec[]): Promise<CacheContents> {
  const { documents: byName, format, savedMs } = fieldsOf(JSON.parse(text));
  if (format !== formatVersion || typeof savedMs !== 'number') throw invalidCache('unknown format');
  const saved = new Map(Object.entries(fieldsOf(byName)));
  const documents: (ValidDocument | null)[] = [];
  for (const spec of specs) documents.push(await decodeDocument(saved.get(spec.name) ?? null, spec));
  return { savedMs, documents };
}

async function decodeDocument(saved: unknown, spec: DocumentSpec): Promise<ValidDocument | null> {
  if (saved === null && spec.fallback !== null) return null;
  if (saved === null) throw invalidCache(`${spec.name}: there is no document`);
  const { revision, text } = fieldsOf(saved);
  if (typeof revision !== 'number' || typeof text !== 'string') throw invalidCache('unknown format');
  const document = await readDocument(text, spec);
  if (document.issues !== null) throw invalidCache(`${spec.name}: ${formatIssues(document.issues)}`);
  return { text, revision, value: document.value };
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  if (typeof value !== 'object' || value === null) throw invalidCache('unknown format');
  return value as Record<string, unknown>;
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
