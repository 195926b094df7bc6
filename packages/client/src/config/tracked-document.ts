import { type DocumentSpec, readDocument, type SchemaIssue } from '@conclave/formats';
import type { Revision } from '@conclave/protocol';
import type { Entry } from '../entries/entry.ts';
import type { ValidDocument } from './cache.ts';

/**
 * The validation state of one document. The default stands for a missing document and for nothing else, so running and
 * new instances agree on when it applies.
 */
export class TrackedDocument {
  readonly spec: DocumentSpec;
  /** The last valid version, or `null` if there has been none since the default last applied. */
  valid: ValidDocument | null = null;
  /** Issues of the stored version, or `null` if it is valid. */
  issues: readonly SchemaIssue[] | null = null;
  /** Whether the cluster or the cache has ever provided a valid version. */
  wasValid = false;
  #entry: Entry | null | undefined;

  constructor(spec: DocumentSpec) {
    this.spec = spec;
  }

  /** The `modRevision` of the stored version, or 0 if there is none. */
  get revision(): Revision {
    return this.#entry?.modRevision ?? 0;
  }

  get usesDefault(): boolean {
    return this.#entry === null && this.spec.fallback !== null;
  }

  get isUsable(): boolean {
    return this.issues === null || this.usesDefault;
  }

  /** Whether the document exists and is invalid. */
  get isRejected(): boolean {
    return this.issues !== null && this.#entry !== null;
  }

  /** Whether to emit `invalid`. A document that is missing and was never valid is not reported. */
  get isInvalid(): boolean {
    return this.isRejected || (this.issues !== null && this.wasValid);
  }

  /** Validates a new version. Returns false if nothing changed. */
  async update(entry: Entry | null): Promise<boolean> {
    if (entry === this.#entry) return false;
    const wasInvalid = this.issues !== null;
    const document = await readDocument(entry?.value ?? null, this.spec);
    this.#entry = entry;
    this.issues = document.issues;
    if (this.usesDefault) {
      const isSame = !wasInvalid && !this.wasValid;
      this.valid = null;
      return !isSame;
    }
    if (document.issues !== null) return true;
    const { text, value } = document;
    const { revision } = this;
    // The first version from the cluster is usually the one that the cache provided.
    const isSame = !wasInvalid && this.valid?.revision === revision && this.valid.text === text;
    this.valid = { text, revision, value };
    this.wasValid = true;
    return !isSame;
  }
}
