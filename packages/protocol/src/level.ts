// Levels are the version numbers of everything that members share: commands, stored records, peer messages and disk
// formats. docs/internals/levels.md explains how to add one.
//
// History (level, changes):
// 1 Initial level.
// 2 Every document has extended history, and a namespace that nobody created gets a budget of its own.
//   A namespace has the role `reader`. A join secret is a private key, and a roster holds the level.
// 3 A deletion records how its lease has ended, and a session its revoked holds. A change to the access rules ends the
//   waits that it no longer allows. A new leader gives reprieves. The command `sessionExit`. Large values
//   are compressed, in the log and in history blocks.
import { ProtocolError } from './error.ts';
import type { Operation } from './operations/operation.ts';

export interface LevelRange {
  /** The oldest level whose peer messages a release speaks. Stored data of all older levels stays readable. */
  readonly minLevel: number;
  /** The newest level that a release supports. */
  readonly maxLevel: number;
}

export const supportedLevels: LevelRange = { minLevel: 1, maxLevel: 3 };

/** The level from which the log may have packed operations. */
export const packedLevel = 3;

/** The level that introduced each mutation added after level 1. */
const mutationLevels: Readonly<Partial<Record<Operation['type'], number>>> = { sessionExit: 3 };

export function isMutationEnabled(type: Operation['type'], level: number): boolean {
  return (mutationLevels[type] ?? 1) <= level;
}

/** Throws `UNSUPPORTED_VERSION` if a cluster at this level must not log the mutation. */
export function assertMutationEnabled(type: Operation['type'], level: number): void {
  if (isMutationEnabled(type, level)) return;
  const needed = mutationLevels[type] as number;
  const problem = `${type} needs a cluster at level ${needed}, and this one is at level ${level}`;
  const message = `${problem}: see \`conclave upgrade status\``;
  throw new ProtocolError('UNSUPPORTED_VERSION', message, 'not-applied', { level, needed });
}
