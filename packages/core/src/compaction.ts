import { assert } from './assertion.ts';
import type { Progress } from './progress.ts';
import type { Raft } from './raft.ts';
import type { Index } from './types.ts';

/** The part of the log window that stays in memory even if no peer needs it, for the next leader's first appends. */
const spareWindowShare = 1 / 64;

/** Drops applied entries from memory as early as possible, because only a full garbage collection frees old ones. */
export function evictEntries({ durability, log, options, progress }: Raft): void {
  let keepFrom = durability.durableIndex;
  log.shrinkWindow(options.maxLogWindowBytes, keepFrom);
  for (const { match } of progress.values()) if (match < keepFrom) keepFrom = match;
  log.shrinkWindow(spareWindowShare * options.maxLogWindowBytes, keepFrom);
}

/**
 * Compacts the log after a state machine checkpoint has become durable. A tail is retained so that a slightly lagging
 * follower needs no snapshot. The next persist job carries the new base to storage.
 */
export function checkpointed(raft: Raft, index: Index, spareBytes: number): void {
  // An installed snapshot may have superseded this checkpoint.
  if (index <= raft.checkpointed) return;
  assert(index <= raft.log.applied, `checkpoint index ${index} exceeds applied index ${raft.log.applied}`);
  raft.checkpointed = index;
  raft.configurations.compactTo(index);
  const { log, options } = raft;
  const tail = Math.min(index, log.indexBeforeTail(options.keptLogEntries, options.keptLogBytes)) as Index;
  const target = limitCompactionForPeers(raft, tail, spareBytes);
  if (target > log.base.index) log.compactTo(target);
}

/**
 * Lowers the compaction index from `tail` to retain the entries that peers still need. Otherwise a peer that has just
 * installed a snapshot would need another. Retention is bounded so that a slow peer cannot fill the disk.
 */
function limitCompactionForPeers(raft: Raft, tail: Index, spareBytes: number): Index {
  const { log, options, progress } = raft;
  const { keptForPeersBytes, keptForSnapshotsBytes } = options;
  const snapshotRetentionBytes = Math.max(keptForPeersBytes, Math.min(keptForSnapshotsBytes, spareBytes));
  let needed = tail;
  for (const peer of progress.values()) {
    const peerLimit = compactionLimitOf(raft, peer);
    if (peerLimit === null || peerLimit >= needed) continue;
    const bytes = isCatchingUpFromSnapshot(raft, peer) ? snapshotRetentionBytes : keptForPeersBytes;
    needed = Math.min(needed, Math.max(peerLimit, log.indexBeforeTail(Number.POSITIVE_INFINITY, bytes))) as Index;
  }
  for (const peer of progress.values()) if (peer.canLead && peer.match >= tail) peer.catchingUpSince = null;
  return needed;
}

/** Returns whether the peer is receiving a snapshot, or is still making progress on the entries that follow one. */
function isCatchingUpFromSnapshot({ now, options }: Raft, { catchingUpSince, snapshot }: Progress): boolean {
  if (snapshot !== null) return true;
  return catchingUpSince !== null && now - catchingUpSince <= options.snapshotDeadlineMs;
}

/** Returns the highest compaction index that is safe for the peer, or null if it is inactive or needs a snapshot. */
function compactionLimitOf({ log, now, options }: Raft, peer: Progress): Index | null {
  if (peer.snapshot !== null) return peer.snapshot.atLeast;
  if (now - peer.lastContact > options.electionMs) return null;
  // In-flight appends may be lost, so only `match` is reliable. While probing, `next` is the best estimate.
  const peerLimit = peer.state === 'replicate' ? peer.match : ((peer.next - 1) as Index);
  return peerLimit < log.base.index ? null : peerLimit;
}
