import { ConclaveError, type DocumentSpec, formatIssues, readDocument } from '@conclave/formats';
import type { ProtocolError, Revision } from '@conclave/protocol';
import type { ClientCore } from '../client-core.ts';
import { type ClusterIdentity, checkCluster } from '../link/cluster-check.ts';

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

/** The cluster from which documents came, and the addresses at which the application looked for it. */
export interface Origin extends ClusterIdentity {
  readonly endpoints: readonly string[];
}

export interface CacheContents {
  /** Wall-clock time of the save. */
  readonly savedMs: number;
  readonly origin: Origin;
  readonly documents: Versions;
}

const formatVersion = 2;

/** `keys` has the whole key of each document, which includes its namespace. */
export function encodeCache({ documents, origin, savedMs }: CacheContents, keys: readonly string[]): string {
  const entries = documents.map((saved, index) => [
    keys[index],
    saved && { text: saved.text, revision: saved.revision },
  ]);
  return JSON.stringify({ format: formatVersion, savedMs, origin, documents: Object.fromEntries(entries) });
}

/**
 * Parses the cache and validates it against the current schemas. Returns `null` if it has nothing but defaults, and
 * throws if it is unusable.
 */
export async function decodeCache(
  text: string,
  specs: readonly DocumentSpec[],
  keys: readonly string[],
): Promise<CacheContents | null> {
  const { documents: byKey, format, origin, savedMs } = fieldsOf(JSON.parse(text));
  if (format !== formatVersion || typeof savedMs !== 'number') throw invalidCache('another release has saved it');
  const { clusterId, endpoints } = fieldsOf(origin);
  if (typeof clusterId !== 'string' || !Array.isArray(endpoints)) throw invalidCache('unknown format');
  const saved = new Map(Object.entries(fieldsOf(byKey)));
  const missing = keys.find((key) => !saved.has(key));
  if (missing !== undefined) throw invalidCache(`it was saved for ${[...saved.keys()].join(', ')}, not for ${missing}`);
  const documents: (ValidDocument | null)[] = [];
  for (const [index, spec] of specs.entries()) documents.push(await decodeDocument(saved.get(keys[index]!), spec));
  return documents.every((document) => document === null) ? null : { savedMs, origin: origin as Origin, documents };
}

/**
 * Returns why a client must not use what came from `origin`, or `null`. Until it has reached its cluster, it knows
 * nothing about it but its addresses.
 */
export function findOriginError(origin: Origin, { endpoints, link }: ClientCore): ConclaveError | null {
  const error = invalidCache(`it was saved for the cluster ${origin.clusterId} at ${origin.endpoints.join(', ')}`);
  if (link.cluster === null) return endpoints.some((url) => origin.endpoints.includes(url)) ? null : error;
  try {
    checkCluster(origin, link.cluster);
    return null;
  } catch (cause) {
    // Any other error means that a member of the same cluster lags.
    return (cause as ProtocolError).code === 'INVALID_ARGUMENT' ? error : null;
  }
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
