import { commandVersion, levelOf, type Mutation, ProtocolError } from '@conclave/protocol';

/** The commands that a release supports. Tests override it to run different releases in one cluster. */
export interface Commands {
  /** The highest supported level. */
  readonly known: number;
  /** Returns the cluster level that a mutation requires. */
  readonly levelOf: (type: Mutation['type']) => number;
}

const releaseCommands: Commands = { known: commandVersion, levelOf };

export function commandsOf(settings: { readonly commands?: Commands }): Commands {
  return settings.commands ?? releaseCommands;
}

/** Throws `UNSUPPORTED_VERSION` if the command requires a cluster level above `level`. */
export function assertCommandEnabled(type: Mutation['type'], level: number, commands: Commands): void {
  const needed = commands.levelOf(type);
  if (needed <= level) return;
  throw new ProtocolError(
    'UNSUPPORTED_VERSION',
    `${type} needs a cluster at level ${needed}, and this one is at ${level}: upgrade all members first`,
    'not-applied',
    { level, needed },
  );
}

/** Throws if the cluster's log may contain commands that this release cannot apply. */
export function assertLevelSupported(level: number, settings: { readonly commands?: Commands }): void {
  const { known } = commandsOf(settings);
  if (level <= known) return;
  throw new Error(
    `the cluster is at level ${level}, but this release supports up to level ${known}: ` +
      'run the release that wrote this state, or a newer one',
  );
}
