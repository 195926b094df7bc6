import { ConclaveError } from '@conclave/client';
import { configHistory, type KeyRevision, rollbackConfig } from '@conclave/client/history';
import { documentKey, emergencyOf, emergencyReason } from '@conclave/client/internal';
import { inspectDocument, isOpen, requiresRelease, rollBackRelease, type StoredDocument } from '@conclave/config';
import { keyOf, policyKey, releaseKey } from '@conclave/config/internal';
import { type Connection, reason } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { integer } from '../../command-line/flag.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import { report } from '../../output.ts';
import { type DocumentFlags, documentFlags, formatCommand, mayRead, parseJson, withDocument } from './document.ts';
import { force, reportWrite, write } from './values.ts';

export const rollback: Command = command({
  summary: 'Undo the latest change of the document.',
  details: [
    'If the document requires releases, this withdraws the open one or undoes the completed one, at once and in all of',
    'its documents. Otherwise it restores the previous value. It never undoes a rollback or a forced change.',
    'With --to, it acts like `config set` with the value of that revision.',
  ],
  json: [
    '{name,revision,previous,documents} for a release, {name,revision,restored,changed} for a value,',
    'or that of `config set` if the value is proposed or forced',
  ].join('\n'),
  arguments: ['NAME'],
  flags: { to: integer('N', 'restore the value of revision N', 1), force, reason, ...documentFlags },
  async run(flags, name) {
    const { to } = flags;
    if (flags.force && to === undefined) throw new UsageError('--force requires --to N');
    await withDocument(flags, name, async (connection) => {
      if (to === undefined && usesReleases(await inspectIfReadable(connection, name)))
        return undoRelease(flags, connection, name);
      if (
        !flags.force &&
        (await restore(flags, connection, name, to ?? (await previousRevision(flags, connection, name))))
      )
        return;
      // The policy was hidden from this principal, so this fails and names the missing permission.
      if (to === undefined) return undoRelease(flags, connection, name);
      const { call, client } = connection;
      const old = await client.get(documentKey(name), { ...call, revision: to });
      if (old === null) throw new NegativeResult(`${name} did not exist at revision ${to}`);
      const { text } = parseJson(`the value of revision ${to}`, old.value);
      const label = `rollback to revision ${old.modRevision}` as const;
      const explained = { client, call: { ...call, reason: emergencyReason(label, call.reason) } };
      await reportWrite(flags, connection, name, await write(flags, explained, { name, text }));
    });
  },
});

function usesReleases(stored: StoredDocument | null): boolean {
  return stored !== null && (requiresRelease(stored.policy) || isOpen(stored.release));
}

/** Returns `null` if the principal may not read the policy. */
async function inspectIfReadable(connection: Connection, name: string): Promise<StoredDocument | null> {
  const { call, client } = connection;
  const key = keyOf(client, name);
  return (await mayRead(connection, [policyKey(key), releaseKey(key)])) ? inspectDocument(client, name, call) : null;
}

async function undoRelease(
  flags: DocumentFlags,
  { call, client }: Connection,
  name: string,
  condition: { readonly ifRevision?: number } = {},
): Promise<void> {
  const result = await rollBackRelease(client, name, { ...call, ...condition }).catch((error: unknown) => {
    if (!ConclaveError.is(error, 'NOT_FOUND')) throw error;
    throw needsRevision(flags, name, error.message);
  });
  if (!result.ok) throw new NegativeResult(`${name} was not rolled back: its release has changed`);
  const { documents, previous, revision } = result;
  const line = `rolled back the ${previous} release of ${documents.join(', ')} at revision ${revision}`;
  report(flags, { name, revision, previous, documents }, line);
}

/** Skips writes that changed nothing. */
async function previousRevision(flags: DocumentFlags, { call, client }: Connection, name: string): Promise<number> {
  const { revisions } = await configHistory(client, name, call);
  const earlier = revisions.findIndex(({ entry }) => entry?.text() !== revisions[0]?.entry?.text());
  const same = earlier === -1 ? revisions : revisions.slice(0, earlier);
  const emergency = same.find((item) => emergencyOf(item.reason) !== null);
  if (emergency !== undefined) {
    const what = emergencyOf(emergency.reason) === 'forced' ? 'forced' : 'already rolled back';
    throw needsRevision(flags, name, `${name} was ${what} at revision ${emergency.revision}`);
  }
  if (earlier === -1) throw needsRevision(flags, name, `${name} has no earlier value in its recent history`);
  // The earlier value may be readable here even if its own revision has been compacted.
  return (same.at(-1) as KeyRevision).revision - 1;
}

function needsRevision(flags: DocumentFlags, name: string, problem: string): NegativeResult {
  const history = formatCommand(flags, 'history', name);
  return new NegativeResult(`${problem}. Pass --to with a revision of \`${history}\`, or set a value with --force`);
}

/** Writes the value of a revision directly. Returns `false` if the document changes only through releases. */
async function restore(flags: DocumentFlags, connection: Connection, name: string, to: number): Promise<boolean> {
  const { call, client } = connection;
  const result = await rollbackConfig(client, name, { ...call, to }).catch((error: unknown) => {
    if (ConclaveError.is(error, 'POLICY_VIOLATION') && error.details['rule'] === 'release-required') return null;
    throw error;
  });
  if (result === null) return false;
  if (!result.ok) {
    const change = result.current === null ? 'deleted' : `modified at revision ${result.current.modRevision}`;
    throw new NegativeResult(`${name} was not rolled back: it was ${change} by another client`);
  }
  const { changed, restored, revision } = result;
  // The document has this value, but an open release is about to replace it.
  const stored = changed ? null : await inspectIfReadable(connection, name);
  if (stored !== null && isOpen(stored.release) && stored.release?.text !== stored.text) {
    await undoRelease(flags, connection, name, { ifRevision: stored.revisions.release });
    return true;
  }
  const line = changed
    ? `${name} rolled back to revision ${restored} (new revision ${revision})`
    : `${name} already matches revision ${restored}`;
  report(flags, { name, revision, restored, changed }, line);
  return true;
}
