import { type CallOptions, type Client, ConclaveError, type Revision } from '@conclave/client';
import type { Cause, RolloutGuest, RolloutHost, ValidDocument, Versions } from '@conclave/client/internal';
import { formatIssues, readDocument } from '@conclave/formats';
import { keyOf } from '../stored-document.ts';

/** Validated candidates, by the whole key of their documents. */
export type Candidates = ReadonlyMap<string, ValidDocument>;

interface Shown {
  readonly candidates: Candidates;
  readonly listenerFailed: (error: unknown) => void;
}

/** One `Config` of an instance. Lays the candidates that are being tried over its stable values. */
export class FollowedConfig implements RolloutGuest {
  readonly host: RolloutHost;
  /** The whole keys of its documents. */
  readonly keys: readonly string[];
  readonly validated: () => void;
  /** The candidates of each release that is being tried, by its `Rolling.name`. */
  readonly #shown = new Map<string, Shown>();
  #delivered: Versions;
  #wasCandidate: readonly boolean[] = [];

  constructor(host: RolloutHost, validated: () => void) {
    this.host = host;
    this.keys = host.documents.map(({ spec }) => keyOf(host.client as Client, spec.name));
    this.validated = validated;
    this.#delivered = host.stable;
  }

  /** Returns why the application's schema rejects the stable value, or `null`. */
  rejection(key: string): string | null {
    const issues = this.host.documents[this.keys.indexOf(key)]?.issues ?? null;
    return issues === null ? null : formatIssues(issues);
  }

  /** Checks the texts that concern this `Config` with the application's schemas. Throws if one is invalid. */
  async validate(texts: ReadonlyMap<string, string>, revision: Revision, signal: AbortSignal): Promise<Candidates> {
    const candidates = new Map<string, ValidDocument>();
    for (const [index, { spec }] of this.host.documents.entries()) {
      const key = this.keys[index] as string;
      const text = texts.get(key);
      if (text === undefined) continue;
      signal.throwIfAborted();
      const document = await readDocument(text, spec);
      if (document.issues !== null) throw new Error(`${spec.name} is invalid: ${formatIssues(document.issues)}`);
      candidates.set(key, { text, value: document.value, revision });
    }
    return candidates;
  }

  /** Resolves once the `Config` has seen all stable values up to `revision`, or has stopped. */
  async reach(revision: Revision, options: CallOptions): Promise<void> {
    await this.host.reach(revision, options).catch((error: unknown) => {
      if (!this.host.signal.aborted) throw error;
    });
  }

  show(release: string, shown: Shown, cause: Cause): void {
    this.#shown.set(release, shown);
    this.#publish(cause);
  }

  withdraw(release: string, cause: Cause): void {
    if (this.#shown.delete(release)) this.#publish(cause);
  }

  /** A closed `Config` is silent. One that an error has stopped still returns to its stable values. */
  #publish(cause: Cause): void {
    if (!ConclaveError.is(this.host.signal.reason, 'CANCELLED')) this.host.publish(cause);
  }

  /**
   * A document cannot change while its release is open, so one newer stable value means that the release has ended.
   * That voids all its candidates, even if the trial has not seen the end yet.
   */
  select(stable: Versions): ReturnType<RolloutGuest['select']> {
    const isCurrent = ([key, { revision }]: [string, ValidDocument]): boolean =>
      revision > (stable[this.keys.indexOf(key)]?.revision ?? 0);
    const releases = [...this.#shown.values()].map(({ candidates }) => [...candidates]);
    const current = new Map(releases.filter((candidates) => candidates.every(isCurrent)).flat());
    const selected = stable.map((version, index) => current.get(this.keys[index] as string) ?? version);
    // A completed release makes the candidate the stable value, which is no change for this process.
    const isSame = selected.every((version, index) => {
      const delivered = this.#delivered[index];
      return version === delivered || (this.#wasCandidate[index] === true && version?.text === delivered?.text);
    });
    this.#delivered = selected;
    this.#wasCandidate = selected.map((version, index) => version !== stable[index]);
    return { versions: selected, isNew: !isSame };
  }

  listenerFailed(error: unknown): void {
    for (const shown of this.#shown.values()) shown.listenerFailed(error);
  }
}
