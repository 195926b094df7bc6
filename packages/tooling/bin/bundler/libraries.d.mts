export interface Library {
  readonly name: string;
  readonly version: string;
  /** An SPDX expression. */
  readonly license: string | undefined;
  /** The license files. */
  readonly texts: readonly string[];
  /** The package URL, unless the library comes from npm. */
  readonly purl?: string;
}

export function writeLicenses(dir: string, libraries: readonly Library[]): void;
