import { ConclaveError } from '@conclave/client/internal';
import type { Random } from '@conclave/member/testing';
import type { ClientProcess } from './client-process.ts';
import { MirrorReader } from './mirror-reader.ts';
import type { LeaderRecord, MemberObserver } from './observer.ts';
import { WatchReader, watchSettings } from './watch-reader.ts';

/** Fractions of the clients that run a watch, a mirror and an election observer. */
const watchingShare = 0.6;
const mirroringShare = 0.4;
const observingShare = 0.4;

export type Reader = WatchReader | MirrorReader;

export interface ReaderCounts {
  readonly snapshots: number;
  readonly compacted: number;
  /** Mirror states compared with the history. */
  readonly mirrored: number;
  /** Mirror changes that came from a resync. */
  readonly resynced: number;
  /** Completed `Mirror.waitFor` calls. */
  readonly awaited: number;
}

/** Starts a random selection of a watch, an election observer and a mirror on `client`. */
export function startReaders(
  client: ClientProcess,
  random: Random,
  watchBufferBytes: number,
  revision: number,
  observers: readonly MemberObserver[],
): Reader[] {
  const readers: Reader[] = [];
  if (random.chance(watchingShare)) {
    const watch = watchSettings(random, watchBufferBytes, revision);
    readers.push(new WatchReader(client, watch, random.fork('watch'), observers));
  }
  if (random.chance(observingShare)) observeElection(client, 'l0', observers);
  const mirror = random.fork('mirror');
  if (mirror.chance(mirroringShare)) readers.push(new MirrorReader(client, mirror, observers));
  return readers;
}

export function countReaders(readers: readonly Reader[]): ReaderCounts {
  const totals = { snapshots: 0, compacted: 0, mirrored: 0, resynced: 0, awaited: 0 };
  for (const { counts } of readers) {
    for (const [name, count] of Object.entries(counts)) totals[name as keyof ReaderCounts] += count;
  }
  return totals;
}

/** Observes an election until the client closes, and reports each leader to the invariants. */
function observeElection(client: ClientProcess, election: string, observers: readonly MemberObserver[]): void {
  const record: LeaderRecord = { name: client.name, lock: `election/${election}`, positions: [] };
  client.process.spawn(async () => {
    const sdk = await client.client();
    try {
      for await (const leader of sdk.election(election).observe()) {
        const { fence, gap, session } = leader ?? { fence: 0, gap: false, session: null };
        const observed = leader === null ? null : { fence, session, value: leader.text() };
        for (const observer of observers) observer.onLeaderObserved?.(record, observed, gap);
      }
    } catch (error) {
      if (!ConclaveError.is(error, 'CLIENT_CLOSED')) throw error;
    }
  });
}
