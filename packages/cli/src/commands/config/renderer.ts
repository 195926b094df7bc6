import type { Revision, Rollout } from '@conclave/client';
import type { RolloutGuest, RolloutHost, ValidDocument } from '@conclave/client/internal';
import { type InstanceOptions, instance } from '@conclave/config';
import { messageOf } from '@conclave/formats';
import { printError } from '../../output.ts';

/** A value of the document, with its exact text. */
export interface Version {
  readonly text: string;
  readonly value: unknown;
  readonly revision: Revision;
  readonly isCandidate: boolean;
}

/** A stable value that fails is tried again, because the cause may be local. The delay doubles each time. */
const minRetryMs = 1_000;
const maxRetryMs = 300_000;

/**
 * An instance that installs one version at a time, and skips those that are superseded while they wait. It wraps the
 * rollout because `change` events tell neither the exact text nor whether a value is a candidate.
 */
export class Renderer implements Rollout {
  readonly #install: (version: Version) => Promise<void>;
  readonly #instance: Rollout;
  #host: RolloutHost | null = null;
  #guest: RolloutGuest | null = null;
  #wanted: Version | null = null;
  /** Resolves once no installation is pending, with the error of the last one or `null`. */
  #outcome: Promise<unknown> = Promise.resolve(null);
  /** Why the stable value is not installed. The instance's live key shows it. */
  #issues: readonly { readonly message: string }[] | null = null;
  #isStopped = false;

  constructor(
    options: InstanceOptions & Required<Pick<InstanceOptions, 'health'>>,
    install: (version: Version) => Promise<void>,
  ) {
    this.#install = install;
    const health = async (): Promise<unknown> => {
      const error = await this.#outcome;
      if (error !== null) throw error;
      return options.health();
    };
    // Each command has its own time limit, and an installation can run several.
    this.#instance = instance({ ...options, health, workTimeoutMs: Number.POSITIVE_INFINITY });
  }

  attach(host: RolloutHost): RolloutGuest {
    const issues = (): RolloutHost['documents'][number]['issues'] => this.#issues;
    const documents = host.documents.map((document) => ({
      spec: document.spec,
      get issues() {
        return document.issues ?? issues();
      },
    }));
    const guest = this.#instance.attach({ ...host, documents, applied: async () => void (await this.#outcome) });
    this.#guest = guest;
    this.#host = host;
    this.#want({ ...(host.stable[0] as ValidDocument), isCandidate: false });
    return {
      select: (stable) => {
        const selected = guest.select(stable);
        const shown = selected.versions[0] as ValidDocument;
        this.#want({ ...shown, isCandidate: shown.text !== stable[0]?.text });
        return selected;
      },
      validated: () => guest.validated(),
      listenerFailed: (error) => guest.listenerFailed(error),
    };
  }

  /** Resolves once the current installation has ended. */
  async stop(): Promise<void> {
    this.#isStopped = true;
    await this.#outcome;
  }

  #want(version: Version): void {
    this.#wanted = version;
    this.#enqueue(version, minRetryMs);
  }

  #enqueue(version: Version, retryMs: number): void {
    this.#outcome = this.#outcome.then(async (previous) => {
      if (this.#isStopped || version !== this.#wanted) return previous;
      const error: unknown = await this.#install(version).then(
        () => null,
        (thrown: unknown) => thrown,
      );
      if (error !== null) printError(`conclave config: ${messageOf(error)}`);
      if (version.isCandidate) return error;
      this.#issues = error === null ? null : [{ message: messageOf(error) }];
      this.#host?.refuse(0, version.revision, error === null ? null : messageOf(error));
      this.#guest?.validated();
      if (error !== null) setTimeout(() => this.#enqueue(version, Math.min(2 * retryMs, maxRetryMs)), retryMs);
      return error;
    });
  }
}
