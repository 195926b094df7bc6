import type { JoinKeys } from './join-secret.ts';

/** Loading the elliptic curve takes nearly as long as loading the SDK, and only adding a member needs it. */
export async function loadJoinKeys(): Promise<JoinKeys> {
  return (await import('./join-keys.ts')).joinKeys;
}
