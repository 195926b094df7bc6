import type { Random } from '@conclave/member/in-memory';
import type { ClientProcess } from './client-process.ts';
import type { WatchChecker } from './invariants/watches.ts';
import { MirrorReader } from './mirror-reader.ts';
import type { LeaderRecord, MemberObserver } from './observer.ts';
import { WatchReader, watchSettings } from './watch-reader.ts';

/** Fractions of the clients that run a watch, a mirror and an election observer. */
const watchingShare = 0.6;
const mirroringShare = 0.4;
const observingShare = 0.4;
/** Fraction of leaders after which the application replaces its observer. */
const reopenShare = 0.1;

export type Reader = WatchReader | MirrorReader;

/** Starts a random selection of a watch, an election observer and a mirror on `client`. */
export function startReaders(
  client: ClientProcess,
  random: Random,
  watchBufferBytes: number,
  revision: number,
  watches: WatchChecker,
  observers: readonly MemberObserver[],
): Reader[] {
  const readers: Reader[] = [];
  if (random.chance(watchingShare)) {
    const watch = watchSettings(random, watchBufferBytes, revision);
    readers.push(new WatchReader(client, watch, random.fork('watch'), watches));
  }
  if (random.chance(observingShare)) observeElection(client, 'l0', random.fork('observer'), observers);
  const mirror = random.fork('mirror');
  if (mirror.chance(mirroringShare)) readers.push(new MirrorReader(client, mirror, watches));
  return readers;
}

/** Observes an election until the client closes, and reports each leader to the invariants. */
function observeElection(
  client: ClientProcess,
  election: string,
  random: Random,
  observers: readonly MemberObserver[],
): void {
  const record: LeaderRecord = { name: client.name, lock: `election/${election}`, positions: [] };
  client.loopUntilClosed(async () => {
    const sdk = await client.client();
    const leaders = await sdk.election(election).observe({ timeoutMs: Number.POSITIVE_INFINITY });
    for (const observer of observers) observer.onObserverStarted?.(record);
    for await (const leader of leaders) {
      const { fence, gap, session } = leader ?? { fence: 0, gap: false, session: null };
      const observed = leader === null ? null : { fence, session, value: leader.text() };
      for (const observer of observers) observer.onLeaderObserved?.(record, observed, gap);
      if (random.chance(reopenShare)) return;
    }
  });
}
