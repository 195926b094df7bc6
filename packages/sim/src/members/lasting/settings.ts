import type { Random } from '@conclave/member/in-memory';

/**
 * - `isolated`: the member can reach neither its peers nor any client.
 * - `cutFromPeers`: only clients can reach it.
 * - `mute`, `deaf`: its links to its peers work in one direction.
 * - `slowLinks`: all messages between it and its peers are late.
 * - `lagging`: heartbeats reach it on time, but entries do not.
 */
const faults = [
  'isolated',
  'cutFromPeers',
  'mute',
  'deaf',
  'slowLinks',
  'lagging',
  'paused',
  'slowDisk',
  'stalledDisk',
] as const;
export type LastingFault = (typeof faults)[number];

export interface LastingSettings {
  /** Each faulty member suffers one of these. */
  readonly faults: readonly LastingFault[];
  /** Whether the minority includes the leader. */
  readonly hitsLeader: boolean;
  /** Whether a healthy member gets so many connections that it sends its quiet clients to other members. */
  readonly isCrowded: boolean;
}

/** Returns `null` for three seeds out of four, because the phase lasts longer than the default TTL. */
export function lastingSettings(random: Random): LastingSettings | null {
  if (!random.chance(0.25)) return null;
  return {
    faults: random.pick([faults, [random.pick(faults)], [random.pick(faults)], ['stalledDisk']]),
    hitsLeader: random.chance(0.5),
    isCrowded: random.chance(0.3),
  };
}
