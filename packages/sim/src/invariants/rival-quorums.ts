import { type Configuration, decodeConfiguration, EntryKind, type MemberId, type Output } from '@conclave/core';
import type { DiskImage } from '@conclave/core/testing/disk-image.ts';
import type { Driver } from '@conclave/core/testing/driver.ts';
import type { Observer } from '../observer.ts';
import { assertInvariant } from '../violation.ts';
import { disjointQuorums } from './quorum.ts';

/**
 * Every quorum that could commit a leader's new configuration intersects every quorum that could elect another member,
 * with the configuration on that member's disk. Otherwise one partition would be enough to lose a committed entry.
 */
export class RivalQuorums implements Observer {
  readonly name = 'rival quorums intersect';
  readonly #hosts = new Set<Driver>();

  onStart(host: Driver): void {
    this.#hosts.add(host);
  }

  onOutput(leader: Driver, { persist }: Output): void {
    const raft = leader.node?.state;
    if (raft?.role !== 'leader' || persist?.entries.some(({ kind }) => kind === EntryKind.Configuration) !== true)
      return;
    for (const rival of this.#hosts) {
      const configuration = latestConfiguration(rival.disk);
      if (rival === leader || !configuration.voters.includes(rival.id)) continue;
      const followers = this.#select((host) => host !== rival && host.disk.hardState.term <= raft.term);
      const supporters = this.#select((host) => host !== leader && isUpToDate(rival.disk, host.disk));
      const disjoint = disjointQuorums(raft.configuration, configuration, followers, supporters);
      assertInvariant(
        disjoint === null,
        this.name,
        () =>
          `${leader.id} can commit with [${disjoint?.[0].join()}], and [${disjoint?.[1].join()}] can elect ${rival.id}`,
      );
    }
  }

  #select(predicate: (host: Driver) => boolean): MemberId[] {
    return [...this.#hosts].filter(predicate).map(({ id }) => id);
  }
}

function latestConfiguration({ checkpoint, entries }: DiskImage): Configuration {
  const entry = entries.findLast(({ kind }) => kind === EntryKind.Configuration);
  return entry === undefined ? checkpoint.configuration : decodeConfiguration(entry.data).configuration;
}

/** Returns whether the candidate's log is at least as up to date as the voter's (Raft §5.4.1). */
function isUpToDate(candidate: DiskImage, voter: DiskImage): boolean {
  const ours = candidate.entries.at(-1) ?? candidate.base;
  const theirs = voter.entries.at(-1) ?? voter.base;
  return ours.term === theirs.term ? ours.index >= theirs.index : ours.term > theirs.term;
}
