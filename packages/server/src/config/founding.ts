// Decides which cluster a founder belongs to, and how it recognizes the other founders.
import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import type { EnrollmentMethod } from '@conclave/member';
import { deriveClusterId, isRestored } from './cluster-id.ts';
import {
  CannotJoinError,
  type FoundingOptions,
  isLoopback,
  OptionError,
  parseEndpoint,
  parseListen,
} from './options.ts';
import { howToCreate, minSecretBytes, readRejoinSecret, readSecret } from './secret-file.ts';

export class Founding {
  readonly #options: FoundingOptions;
  readonly #secret: Uint8Array | null;

  /** Reads the founding secret, unless its file has been deleted. Throws OptionError. */
  constructor(options: FoundingOptions) {
    const path = options.foundingSecret;
    this.#options = options;
    this.#secret = path !== undefined && existsSync(path) ? readSecret('founding', path) : null;
  }

  /** Returns the ID for a new data directory. A sole founder needs no shared secret to pick a unique one. */
  newClusterId(): string {
    return this.#clusterId(this.#options.members.length === 1 ? randomBytes(minSecretBytes) : this.#secret);
  }

  /** Returns how this member enrolls founders of the cluster that its directory belongs to. */
  method(clusterId: string): EnrollmentMethod {
    const secret = this.#secretFor(clusterId);
    if (secret !== null) return { by: 'secret', secret };
    // Dropping the flag or the file must not open a cluster that was founded with a secret.
    const hadNoSecret = this.#options.foundingSecret === undefined && this.#matches(clusterId);
    return hadNoSecret && this.#trustsNetwork() ? { by: 'network' } : { by: 'none' };
  }

  /** Throws OptionError if a member that has never met the other founders could not do so with these options. */
  assertPossible(clusterId: string, founders: readonly number[]): void {
    const { directory, foundingSecret, members } = this.#options;
    // The value is left out, because it may be the secret itself.
    if (foundingSecret !== undefined && this.#secretFor(clusterId) === null) {
      const remedy = isRestored(clusterId)
        ? `All restored members need the same new file: ${howToCreate}`
        : 'If this member lost its disk, replace it or restore a backup (see docs/operations/disaster.md)';
      throw new CannotJoinError(
        `cannot found a cluster in ${directory}: --founding-secret is not the path of a readable file. ${remedy}`,
      );
    }
    if (members.length !== founders.length || members.some(({ id }) => !founders.includes(id))) {
      const ids = members.map(({ id }) => id).join(', ');
      throw new OptionError(
        `${directory} was created for the members ${founders.join(', ')}, but --member lists ${ids}`,
      );
    }
    if (members.length === 1) return;
    if (!this.#matches(clusterId)) {
      throw new OptionError(
        `--founding-secret differs from when ${directory} was created: undo the change, ` +
          'or delete the directory, which holds no data yet',
      );
    }
    if (this.method(clusterId).by !== 'none') return;
    throw new OptionError(
      `founding a cluster beyond loopback requires --founding-secret FILE or --insecure. All founding members need the same file: ${howToCreate}`,
    );
  }

  /** Restored members can use the rejoin secret. It cannot found an empty cluster, not even if a restore has failed. */
  #secretFor(clusterId: string): Uint8Array | null {
    return this.#secret ?? (isRestored(clusterId) ? (readRejoinSecret(this.#options) ?? null) : null);
  }

  /** A restored cluster takes its ID from the backup, so it can be founded with any secret. */
  #matches(clusterId: string): boolean {
    return isRestored(clusterId) || clusterId === this.#clusterId(this.#secret);
  }

  #clusterId(seed: Uint8Array | null): string {
    const { cluster, members } = this.#options;
    const founders = members.map(({ id }) => id);
    return deriveClusterId(cluster, founders, seed);
  }

  #trustsNetwork(): boolean {
    const { insecure, listenPeer, members } = this.#options;
    const endpoints = members.map(({ peerUrl }) => parseEndpoint(peerUrl));
    if (listenPeer !== undefined) endpoints.push(parseListen(listenPeer));
    return insecure === true || endpoints.every(({ host }) => isLoopback(host));
  }
}
