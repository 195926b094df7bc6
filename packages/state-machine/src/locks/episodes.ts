// The episodes of contention that leaders have recorded. Each namespace has one record, with its own bound.

import { toLatin1 } from '@conclave/formats';
import { boolean, bytes, latin1, list, nullable, oneOf, struct, text, uint } from '@conclave/formats/fields';
import type { ContentionEpisode, EpisodeHolder, EpisodeSet, LockName } from '@conclave/protocol';
import { episodeBounds } from '../bounds.ts';
import type { ChangeTracker } from '../checkpoint/change-tracker.ts';
import { defineTable, type StoredRecord, type Table } from '../checkpoint/table.ts';
import type { PrefixQuotas } from '../quotas/prefix-quotas.ts';

export interface EpisodesRecord extends StoredRecord {
  readonly table: 'episodes';
  /** Empty for the root. */
  readonly namespace: string;
  /** In the order in which they were first recorded. */
  episodes: readonly ContentionEpisode[];
}

interface EpisodeState {
  readonly episodes: Map<string, EpisodesRecord>;
  readonly prefixQuotas: PrefixQuotas;
  readonly tracker: ChangeTracker;
}

const episodeFields = struct<ContentionEpisode>({
  id: uint,
  lock: struct<LockName>({ kind: oneOf('lock', 'election', 'semaphore'), name: bytes }),
  pattern: nullable(bytes),
  sinceMs: uint,
  untilMs: uint,
  isOngoing: boolean,
  timeouts: uint,
  longWaits: uint,
  waiting: uint,
  maxWaitMs: uint,
  holder: nullable(
    struct<EpisodeHolder>({
      owner: nullable(text),
      process: nullable(text),
      mode: oneOf('exclusive', 'shared', 'permits'),
      heldMs: uint,
    }),
  ),
});

export const episodesTable: Table<EpisodeState> = defineTable({
  name: 'episodes',
  prefix: 0x12,
  fields: struct({ namespace: latin1, episodes: list(episodeFields) }),
  key: ({ namespace }) => [encodeURIComponent(namespace)],
  load: (state, row) => Object.assign(recordOf(state, row.namespace), row),
});

export function episodeSet(state: EpisodeState, operation: EpisodeSet): void {
  const namespace = toLatin1(operation.namespace);
  const { lock, pattern } = operation.episode;
  // The namespace was deleted while the command was in flight.
  if (namespace !== '' && namespace !== state.prefixQuotas.namespaceOf(toLatin1(lock.name))) return;
  const copies = { lock: { ...lock, name: lock.name.slice() }, pattern: pattern?.slice() ?? null };
  const episode = { ...operation.episode, ...copies };
  const record = recordOf(state, namespace);
  const at = record.episodes.findIndex(({ id }) => id === episode.id);
  const episodes = at < 0 ? [...record.episodes, episode] : record.episodes.with(at, episode);
  while (episodes.reduce((sum, each) => sum + sizeOf(each), 0) > episodeBounds.namespaceBytes)
    episodes.splice(findVictim(episodes), 1);
  record.episodes = episodes;
  state.tracker.markDirty(record);
}

/** Deletes the episodes of a prefix. The root has those from times when the prefix was no namespace. */
export function deleteEpisodes({ episodes, tracker }: EpisodeState, prefix: string): void {
  for (const record of [episodes.get(prefix), episodes.get('')]) {
    if (record === undefined) continue;
    record.episodes = record.episodes.filter(({ lock }) => !toLatin1(lock.name).startsWith(prefix));
    if (record.episodes.length > 0) tracker.markDirty(record);
    else {
      tracker.markDeleted(record);
      episodes.delete(record.namespace);
    }
  }
}

/** Chooses the oldest ended episode of the name that has the most, so that a chronic problem evicts its own past. */
function findVictim(episodes: readonly ContentionEpisode[]): number {
  const names = episodes.map(({ lock, pattern }) => toLatin1(pattern ?? lock.name));
  const counts = episodes.map(({ isOngoing }, i) => (isOngoing ? 0 : names.filter((name) => name === names[i]).length));
  return counts.indexOf(Math.max(...counts));
}

function sizeOf({ holder, lock, pattern }: ContentionEpisode): number {
  const characters = (holder?.owner?.length ?? 0) + (holder?.process?.length ?? 0);
  return episodeBounds.episodeBytes + lock.name.length + (pattern?.length ?? 0) + 2 * characters;
}

function recordOf({ episodes }: EpisodeState, namespace: string): EpisodesRecord {
  return episodes.getOrInsertComputed(namespace, () => ({
    table: 'episodes',
    checksum: null,
    namespace,
    episodes: [],
  }));
}
