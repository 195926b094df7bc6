import type { Random } from '@conclave/member/in-memory';
import type { MemberHost } from '../host.ts';
import type { PeerNetwork } from '../peer-network.ts';
import type { LastingFault, LastingSettings } from './settings.ts';

/** Longer than any run. */
const foreverMs = 1e8;
/** Longer than a member waits for a peer. */
const maxSlownessMs = 8_000;
/** A leader that is slower than this may cost clients their locks. */
const maxLeaderSlownessMs = 200;

export interface Cluster {
  readonly hosts: readonly MemberHost[];
  readonly network: PeerNetwork;
  readonly electionMs: number;
}

/** Returns a random minority of the voters. Lost machines count toward it, so it can be empty. */
export function pickMinority(
  hosts: readonly MemberHost[],
  { hitsLeader }: LastingSettings,
  random: Random,
): MemberHost[] {
  const leader = hosts.find(({ isLeader }) => isLeader);
  const voters = leader?.member?.raft.configuration.voters ?? [];
  const running = random.shuffle(hosts.filter(({ id, isUp }) => isUp && voters.includes(id)));
  const spare = running.length - (Math.floor(voters.length / 2) + 1);
  if (leader === undefined || spare < 1) return [];
  const followers = running.filter((host) => host !== leader);
  return (hitsLeader ? [leader, ...followers] : followers).slice(0, random.integer(1, spare + 1));
}

/** Injects a fault that ends only when the host crashes and the network heals. */
export function inject(fault: LastingFault, host: MemberHost, cluster: Cluster, random: Random): void {
  const { electionMs, hosts, network } = cluster;
  const { slowness } = host;
  const slowMs = random.between(0, random.pick([electionMs, 3 * electionMs, maxSlownessMs]));
  for (const { id } of hosts) {
    if (['isolated', 'cutFromPeers', 'mute'].includes(fault)) network.cut(host.id, id);
    if (['isolated', 'cutFromPeers', 'deaf'].includes(fault)) network.cut(id, host.id);
  }
  if (fault === 'isolated') slowness.clientsMs = foreverMs;
  else if (fault === 'slowLinks') slowness.peersMs = slowMs;
  else if (fault === 'lagging') slowness.entriesMs = random.pick([slowMs, foreverMs]);
  else if (fault === 'paused') host.pause(foreverMs);
  else if (fault === 'slowDisk') slowness.diskMs = slowMs;
  else if (fault === 'stalledDisk') slowness.diskMs = foreverMs;
}

/** Stops a very slow leader, as an operator would. Raft keeps it as long as it meets the election timeout. */
export function stopSlowLeader(minority: readonly MemberHost[]): void {
  for (const host of minority) {
    const slowMs = host.slowness.peersMs + host.slowness.diskMs;
    if (host.isLeader && !host.isPaused && slowMs > maxLeaderSlownessMs && slowMs < foreverMs) host.pause(foreverMs);
  }
}
