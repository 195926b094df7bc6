export interface Patch {
  /** Replaces the version in package.json. */
  readonly version: string;
  /** The new text of source files, by absolute path. */
  readonly sources: ReadonlyMap<string, string>;
}

export function bundleCommand(root: string, patch?: Patch): Promise<string>;
