// Cluster-wide settings and compaction.

import {
  array,
  boolean,
  check,
  checkArgumentCount,
  checkPart,
  integer,
  mapList,
  type Rules,
  toBytes,
} from '@conclave/formats';
import { limits, type Revision } from '@conclave/protocol';
import { type CallOptions, callRules, type WriteOptions, writeRules } from '../call/call.ts';
import { failAfterWrite } from '../call/error.ts';
import type { Client } from '../client.ts';
import { beginCall, getInternals } from '../client-handle.ts';
import type { Key } from '../entries/key-space.ts';
import { perform } from './perform.ts';

/** History is compacted soon after it exceeds any of the `history` limits. 0 disables a limit. */
export interface ClusterSettings<Prefix = Key> {
  /** Whether the leader serves linearizable reads from a lease, which assumes bounded clock drift. */
  readonly leaseReads: boolean;
  readonly historyMs: number;
  readonly historyRevisions: number;
  /** Each old version counts as its key and value plus 1 KiB. Each namespace's documents have the same allowance. */
  readonly historyBytes: number;
  /** Keys under these prefixes keep their history for `extendedMs`, as documents and audit records always do. */
  readonly extendedPrefixes: readonly Prefix[];
  readonly extendedMs: number;
  /** Applies separately to each namespace, the root, each subject of the audit trail, and all `extendedPrefixes`. */
  readonly extendedChanges: number;
}

/** The result of `inspectCluster`. */
export interface ClusterInfo extends ClusterSettings<Uint8Array> {
  /** The oldest revision at which all keys can be read, or 0 if nothing has been compacted. */
  readonly oldestRevision: Revision;
}

const settingsRules: Rules<ClusterSettings> = {
  leaseReads: boolean,
  historyMs: integer(0, limits.maxRetentionMs),
  historyRevisions: integer(0),
  historyBytes: integer(0),
  extendedPrefixes: array,
  extendedMs: integer(0, limits.maxRetentionMs),
  extendedChanges: integer(0),
};

/** Returns the cluster-wide settings, as the connected member knows them. Works without a quorum. */
export async function inspectCluster(client: Client, options: CallOptions = {}): Promise<ClusterInfo> {
  checkArgumentCount('inspectCluster', arguments, 2);
  const call = beginCall(client, options, callRules);
  const history = { type: 'history', key: null, before: null, limit: 0 } as const;
  const { oldest, retention } = await perform(client, history, { ...call, consistency: 'local' });
  return {
    leaseReads: (await client.status(call)).leaseReads,
    historyMs: retention.ageMs,
    historyRevisions: retention.revisions,
    historyBytes: retention.bytes,
    extendedPrefixes: retention.extendedPrefixes.map((prefix) => prefix.slice()),
    extendedMs: retention.extendedAgeMs,
    extendedChanges: retention.extendedChanges,
    oldestRevision: oldest,
  };
}

/** Changes the given settings: first the retention of history, then `leaseReads`. Returns `false` if none changed. */
export async function setCluster(
  client: Client,
  settings: Partial<ClusterSettings>,
  options: WriteOptions = {},
): Promise<boolean> {
  checkArgumentCount('setCluster', arguments, 3);
  const call = beginCall(client, options, writeRules);
  checkPart('settings', settings, settingsRules);
  getInternals(client).space.checkIsRoot('setCluster()');
  const { extendedPrefixes, leaseReads } = settings;
  const retention = {
    ageMs: settings.historyMs ?? null,
    revisions: settings.historyRevisions ?? null,
    bytes: settings.historyBytes ?? null,
    extendedPrefixes:
      extendedPrefixes === undefined
        ? null
        : mapList('settings.extendedPrefixes', extendedPrefixes, limits.maxRetentionPrefixes, toPrefix),
    extendedAgeMs: settings.extendedMs ?? null,
    extendedChanges: settings.extendedChanges ?? null,
  };
  const changed =
    Object.values(retention).some((value) => value !== null) &&
    (await perform(client, { type: 'retentionSet', ...retention }, call)).changed;
  if (leaseReads === undefined) return changed;
  const setting = perform(client, { type: 'clusterSet', leaseReads }, call);
  return (await (changed ? setting.catch(failAfterWrite) : setting)).changed || changed;
}

function toPrefix(prefix: Key, path: string): Uint8Array {
  return toBytes(prefix, path, 1, limits.maxRetentionPrefixBytes);
}

/** Discards the history before `revision`, including extended history and the audit trail. Keeps current values. */
export async function compact(client: Client, revision: Revision, options: WriteOptions = {}): Promise<void> {
  checkArgumentCount('compact', arguments, 3);
  check('revision', revision, integer(1));
  getInternals(client).space.checkIsRoot('compact()');
  await perform(client, { type: 'compact', revision, keepExtended: false }, options);
}

/**
 * Raises the cluster to `level`, which is the `maxLevel` of its members in `client.status()`. Releases that do not
 * support that level can never run in this cluster again. Returns `false` if the cluster had already reached it.
 *
 * Rejects with `UNSUPPORTED_VERSION` unless every member is reachable and supports the level.
 */
export async function finalizeUpgrade(client: Client, level: number, options: WriteOptions = {}): Promise<boolean> {
  checkArgumentCount('finalizeUpgrade', arguments, 3);
  check('level', level, integer(1, limits.maxLevelNumber));
  return (await perform(client, { type: 'clusterLevel', level }, options)).changed;
}
