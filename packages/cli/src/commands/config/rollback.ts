import { ConclaveError } from '@conclave/client';
import { type KeyRevision, listKeyHistory } from '@conclave/client/admin';
import { unwrap } from '@conclave/client/internal';
import { rollbackConfig } from '@conclave/config';
import { differences, findLiveRelease, keyOf, policyKey, releaseKey } from '@conclave/config/internal';
import { type Connection, reason } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { given, integer } from '../../command-line/flag.ts';
import { NegativeResult, UsageError } from '../../exit.ts';
import { printJson, printLine, warnOnce } from '../../output.ts';
import { type DocumentFlags, documentFlags, formatCommand, mayRead, withDocument } from './document.ts';
import { force, reportWrite } from './values.ts';

export const rollback: Command = command({
  summary: 'Undo the latest change of the document.',
  details: [
    'If that is a release, this withdraws or undoes it, at once and in all of its documents. Otherwise it acts like',
    '`config set` with the previous value, or with that of --to. Without --to, it never undoes a rollback or a',
    'forced change.',
    '--to ends an open release. If it has the value before the release that is live, that one is undone at once.',
    'A rollback never changes the policy.',
  ],
  json: [
    '{name,revision,changed,proposed,documents,restored,ended,previous}',
    'restored is the revision of the restored value, and previous is the state of the undone release. One is null.',
    'ended has the documents whose open release had to end.',
  ].join('\n'),
  arguments: ['NAME'],
  flags: { to: integer('N', 'restore the value of revision N', 1), force, reason, ...documentFlags },
  async run(flags, name) {
    const { to } = flags;
    if (flags.force && to === undefined) throw new UsageError('--force requires --to N');
    await withDocument(flags, name, async (connection) => {
      const options = { ...connection.write, ...given({ to }), force: flags.force };
      const result = await rollbackConfig(connection.client, name, options).catch(async (error: unknown) => {
        if (to !== undefined || !ConclaveError.is(error, 'NOT_FOUND')) throw error;
        const undo = await formatUndo(flags, connection, name);
        const advice =
          undo === null
            ? `Pass --to with a revision of \`${formatCommand(flags, 'history', name)}\`, or have an owner use --force`
            : `To undo the release that is live, run \`${undo}\``;
        throw new NegativeResult(`nothing changed: ${error.message}. ${advice}`);
      });
      if (!result.ok) throw new NegativeResult(`${name} was not rolled back: another client has just changed it`);
      const { changed, documents, ended, previous, proposed, restored, revision } = result;
      // The rollback has succeeded, even if these reads fail.
      if (changed && (previous === null || previous === 'completed'))
        await reportPolicy(flags, connection, name, revision).catch(() => {});
      if (flags.json) return printJson({ name, revision, changed, proposed, documents, restored, ended, previous });
      if (ended.length > 0) printLine(`ended the open release of ${ended.join(', ')}, which must be proposed again`);
      const subject = `${documents.join(', ')} at revision ${revision}`;
      if (proposed) await reportWrite(flags, connection, name, { revision, proposed });
      else if (previous === 'completed') printLine(`rolled back the completed release of ${subject}`);
      else if (previous !== null) {
        printLine(
          previous === 'proposed'
            ? `closed the proposal for ${subject}. The live value has not changed`
            : `stopped the rollout of ${subject}. Its instances return to the live value, which has not changed`,
        );
        // The rollback has succeeded, even if this read fails.
        const undo = await formatUndo(flags, connection, name).catch(() => null);
        if (undo !== null) printLine(`if the live value is the problem, undo its release: ${undo}`);
      } else if (changed) printLine(`${name} rolled back to revision ${restored} (new revision ${revision})`);
      else printLine(`${name} already matches revision ${restored}`);
    });
  },
});

/** Warns if the policy differs from the one that the value of the rollback at `revision` had. */
async function reportPolicy(
  flags: DocumentFlags & { readonly to: number | undefined },
  connection: Connection,
  name: string,
  revision: number,
): Promise<void> {
  const { call, client } = connection;
  const [{ root }, key] = [unwrap(client), keyOf(client, name)];
  const latestChange = async (part: string, upTo: number): Promise<KeyRevision | undefined> =>
    (await listKeyHistory(root, part, { ...call, before: upTo + 1, limit: 1 })).revisions[0];
  if (!(await mayRead(connection, [policyKey(key)]))) return;
  const undone = await latestChange(key, revision - 1);
  const current = await latestChange(policyKey(key), revision);
  // Earlier releases deleted the policy together with the document.
  const since = flags.to ?? (undone?.entry === null ? undone.revision - 1 : (undone?.revision ?? revision));
  const earlier = await latestChange(policyKey(key), since);
  if (differences(earlier?.entry?.text() ?? null, current?.entry?.text() ?? null).length === 0) return;
  const history = formatCommand(flags, 'history', name);
  warnOnce(`the policy of ${name} has changed since revision ${since}, and is not rolled back (see \`${history}\`)`);
}

/** Returns the command that undoes the live release without approval, or `null` if there is none. */
async function formatUndo(flags: DocumentFlags, connection: Connection, name: string): Promise<string | null> {
  const { call, client } = connection;
  if (!(await mayRead(connection, [releaseKey(keyOf(client, name))]))) return null;
  const live = await findLiveRelease(client, name, call);
  return live && formatCommand(flags, 'rollback', name, '--to', live.replaced);
}
