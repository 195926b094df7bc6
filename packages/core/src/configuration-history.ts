import { assert } from './assertion.ts';
import { decodeConfiguration } from './configuration.ts';
import { type BootState, type Configuration, type Entry, EntryKind, type Index } from './types.ts';

interface Version {
  /** Index from which the configuration is in effect. */
  readonly index: Index;
  readonly configuration: Configuration;
}

/**
 * The configuration in effect at each index since the latest checkpoint.
 *
 * A configuration takes effect when its entry is appended, committed or not (Raft §6). The history is derived only from
 * the checkpoint and the log, so truncation reverts configurations and a snapshot replaces them (openraft #1808, etcd
 * #13741).
 */
export class ConfigurationHistory {
  /** Sorted by index. */
  #versions: Version[];

  constructor({ applied, configuration, entries }: BootState) {
    this.#versions = [{ index: applied, configuration }];
    for (const entry of entries) if (entry.index > applied) this.append(entry);
  }

  get latest(): Configuration {
    return this.#last.configuration;
  }

  /** Index of the entry that holds `latest`, or of the checkpoint or snapshot it was loaded from. */
  get latestIndex(): Index {
    return this.#last.index;
  }

  get #last(): Version {
    const last = this.#versions.at(-1);
    assert(last !== undefined, 'no configuration is known');
    return last;
  }

  /** Returns the configuration in effect at `index`, which must not precede the latest checkpoint. */
  at(index: Index): Configuration {
    const version = this.#versions.findLast((candidate) => candidate.index <= index);
    assert(version !== undefined, `no configuration is known at ${index}`);
    return version.configuration;
  }

  /** Returns the configuration in effect at `index` and all later ones. */
  from(index: Index): Configuration[] {
    return [
      this.at(index),
      ...this.#versions.filter((version) => version.index > index).map((version) => version.configuration),
    ];
  }

  append(entry: Entry): void {
    if (entry.kind !== EntryKind.Configuration) return;
    assert(entry.index > this.latestIndex, `configuration index ${entry.index} must exceed ${this.latestIndex}`);
    this.#versions.push({ index: entry.index, configuration: decodeConfiguration(entry.data).configuration });
  }

  /** Reverts the configurations appended at or after `index`. */
  truncateFrom(index: Index): void {
    while (this.latestIndex >= index) this.#versions.pop();
  }

  /** Drops the configurations that were already superseded at `index`. */
  compactTo(index: Index): void {
    const first = this.#versions.findLastIndex((version) => version.index <= index);
    this.#versions = this.#versions.slice(Math.max(first, 0));
  }

  /** Resets the history to the configuration of a snapshot at `index`. */
  resetTo(index: Index, configuration: Configuration): void {
    this.#versions = [{ index, configuration }];
  }
}
