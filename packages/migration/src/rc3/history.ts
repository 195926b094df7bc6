// Every version keeps its revision, so watches, approvals and rollbacks see no change.

import { fromLatin1, toLatin1 } from '@conclave/formats';
import { auditKey } from '@conclave/protocol';
import type { Change } from '@conclave/state-machine';
import { assignHistory, BlockStore, type Hash64, type State, type Version } from '@conclave/state-machine/records';
import { type Context, convertValue, parseFailure } from './values.ts';

/** A kill switch went around the approval, so its audit records join those of other such writes. */
const killSwitches = '\u0000aflags';
const bypasses = toLatin1(auditKey('approvals'));

const batchBytes = 8_388_608;

/**
 * Yields the records of the converted history in batches, and returns the checksum of each key's current put. It also
 * updates the quotas and the retention of `state`.
 */
export function* convertHistory(
  state: State,
  renamedRoles: Context['renamedRoles'],
): Generator<readonly Change[], Iterable<Hash64>> {
  const { keys, prefixQuotas, retention } = state;
  const context = { renamedRoles, lastFailures: findLastFailures(state) };
  const blocks = new BlockStore({ read: () => undefined });
  const checksums = new Map<string, Hash64>();
  for (const version of versionsOf(state)) {
    const oldName = keys.key(version);
    const name = oldName === killSwitches ? bypasses : oldName;
    const [key, kind, stored] = [fromLatin1(name), keys.kind(version), keys.value(version, true)];
    const value = name === oldName ? convertValue(key, stored, context) : convertAuditRecord(stored);
    const { high, low } = blocks.append(keys.origin(version), {
      kind,
      key,
      value,
      createRevision: keys.createRevision(version),
      putCount: keys.putCount(version),
      lease: keys.lease(version),
    });
    if (kind === 'put') checksums.set(name, { high, low });
    else checksums.delete(name);
    if (keys.isLatest(version)) prefixQuotas.record({ key: name, keys: 0, bytes: value.length - stored.length });
    if (blocks.appendedBytes < batchBytes) continue;
    const { changes, token } = blocks.takeChanges();
    yield changes;
    blocks.unpin(token);
  }
  yield blocks.takeChanges().changes;
  retention.prefixes = retention.prefixes
    .filter(({ text }) => text !== bypasses)
    .map((prefix) => (prefix.text === killSwitches ? { ...prefix, text: bypasses } : prefix))
    .toSorted((a, b) => (a.text < b.text ? -1 : 1));
  assignHistory(
    state,
    prefixQuotas.namespaces.map(({ prefix }) => prefix),
  );
  return checksums.values();
}

function* versionsOf({ keys: { byRevision } }: State): Generator<Version> {
  for (let position = byRevision.start; position < byRevision.end; position++) yield byRevision.at(position);
}

function findLastFailures(state: State): Context['lastFailures'] {
  const { keys } = state;
  const failures = new Map<string, unknown>();
  for (const version of versionsOf(state)) {
    const failure = parseFailure(keys.key(version), () => keys.value(version, true));
    if (failure !== null) failures.set(...failure);
  }
  return failures;
}

function convertAuditRecord(value: Uint8Array): Uint8Array {
  return Buffer.from(JSON.stringify({ ...JSON.parse(Buffer.from(value).toString()), subject: 'approvals' }));
}
