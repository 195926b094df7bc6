// Estimates how much of the keys' memory or disk space each application takes. Keys do not record their writer, so an
// application is a prefix: a namespace, or else a folder that has a quarter of all keys' bytes. The remaining keys
// count as one application, with the empty prefix.

import { configKeys } from '@conclave/formats';
import { itemBytes } from '../item-bytes.ts';
import type { State } from '../state.ts';

export type KeyResource = 'memory' | 'disk';

/** Reading this many keys takes a few milliseconds. */
const maxSamples = 4_096;
const minFolderShare = 1 / 4;
const maxFolderDepth = 4;

/** The records of a document belong to its application. */
const recordPrefix = new RegExp(`^(?:${configKeys.policy}|${configKeys.release}|${configKeys.instances})`);

export class Applications {
  readonly #prefixQuotas: State['prefixQuotas'];
  /** Longest first. */
  readonly #largeFolders: readonly string[];
  readonly #folders = new Map<string, number>();
  readonly #bytes = new Map<string, number>();

  constructor({ keys, prefixQuotas }: Pick<State, 'keys' | 'prefixQuotas'>, resource: KeyResource) {
    this.#prefixQuotas = prefixQuotas;
    // An odd stride also meets both keys of each pair, such as a small index entry and its large value.
    const stride = Math.floor(keys.size / maxSamples) | 1;
    const samples = keys.sample(stride).map((version) => {
      const key = keys.key(version);
      const added = resource === 'disk' ? keys.valueBytes(version) : itemBytes.key + itemBytes.version;
      return { key, bytes: stride * (key.length + added) };
    });
    const folders = this.#folders;
    for (const { bytes, key } of samples) for (const folder of foldersOf(key)) add(folders, folder, bytes);
    const minBytes = minFolderShare * samples.reduce((sum, { bytes }) => sum + bytes, 0);
    const large = [...folders].flatMap(([folder, bytes]) => (bytes >= minBytes ? [folder] : []));
    this.#largeFolders = large.toSorted((a, b) => b.length - a.length);
    for (const { bytes, key } of samples) add(this.#bytes, this.prefixOf(key), bytes);
  }

  /** Returns the prefix of the application that a key belongs to. */
  prefixOf(key: string): string {
    const name = key.replace(recordPrefix, '');
    return this.#prefixQuotas.namespaceOf(name) || (this.#largeFolders.find((folder) => name.startsWith(folder)) ?? '');
  }

  /** Returns the bytes in the top-level folder of a key, or `null` if it is in none. */
  folderBytesOf(key: string): number | null {
    const [folder] = foldersOf(key);
    return folder === undefined ? null : (this.#folders.get(folder) ?? 0);
  }

  bytesOf(prefix: string): number {
    return this.#bytes.get(prefix) ?? 0;
  }
}

function foldersOf(key: string): string[] {
  const name = key.replace(recordPrefix, '');
  let end = 0;
  const parts = name.split(/[/:]/, maxFolderDepth + 1).slice(0, -1);
  return parts.map((part) => name.slice(0, (end += part.length + 1)));
}

function add(sums: Map<string, number>, name: string, bytes: number): void {
  sums.set(name, (sums.get(name) ?? 0) + bytes);
}
