import { ConclaveError, type Revision } from '@conclave/client';
import { whoami } from '@conclave/client/admin';
import { perform } from '@conclave/client/internal';
import { isAt, isOpen, toRelease } from '@conclave/config/internal';
import { configKeys } from '@conclave/formats';
import { clientFlags, reason, type WriteConnection, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { integer, parseInteger } from '../command-line/flag.ts';
import { NegativeResult, UsageError } from '../exit.ts';
import { printError, printJson, printLine } from '../output.ts';

export const compact: Command = command({
  summary: 'Discard history before a revision.',
  details: [
    'The cluster compacts automatically (see `conclave cluster inspect`). Use this command to free space sooner.',
    'It also applies to prefixes with extended retention. Current values and open releases are not affected.',
    'It deletes the releases that had ended by that revision, because each holds a replaced or rejected value. That',
    'needs `keys read,write` on them and their documents. Only --keep 0 also discards the history of these deletions.',
    'After --keep 0, new backups hold no old value, except in a response that the cluster keeps for a retry.',
    'Disks and earlier backups can, so change a password stored by mistake.',
  ],
  json: '{compacted,changed,deletedReleases}',
  arguments: ['[REVISION]'],
  usage: 'REVISION | --keep N',
  flags: { keep: integer('N', 'keep only the latest N revisions', 0), reason, ...clientFlags },
  async run(flags, operand) {
    const explicit = operand === undefined ? undefined : parseInteger('REVISION', operand, 1);
    if ((flags.keep === undefined) === (explicit === undefined))
      throw new UsageError('expected either REVISION or --keep N');
    // A warning would come too late, because the history cannot be brought back.
    if (process.env['CONCLAVE_NAMESPACE'])
      throw new UsageError('this discards the history of all namespaces: unset $CONCLAVE_NAMESPACE if you mean it');
    await withClient(flags, async (connection) => {
      const { call, client, write } = connection;
      const discardBefore = async (revision: Revision): Promise<boolean> =>
        (await perform(client, { type: 'compact', revision, keepExtended: false }, write)).changed;
      let compacted = explicit ?? Math.max(1, (await client.status(call)).revision - (flags.keep ?? 0));
      // Members let a release go only after its history.
      let hasDiscarded = await discardBefore(compacted);
      const { deleted, refused } = await deleteEndedReleases(connection, compacted);
      const lines: string[] = [];
      if (deleted.length > 0) {
        const { revision } = await client.list({ key: configKeys.release }, { ...call, countOnly: true });
        lines.push(`deleted the ended releases of ${deleted.join(', ')}`);
        if (flags.keep === 0) [compacted, hasDiscarded] = [revision, (await discardBefore(revision)) || hasDiscarded];
        else
          lines.push(`their old values stay in the history and in new backups until \`conclave compact ${revision}\``);
      }
      if (hasDiscarded) lines.unshift(`compacted history before revision ${compacted}`);
      const result = { compacted, changed: lines.length > 0, deletedReleases: deleted };
      if (lines.length === 0) lines.push(`nothing changed: there is no history before revision ${compacted}`);
      if (flags.json) printJson(result);
      else for (const line of lines) printLine(line);
      if (refused.length === 0) return;
      throw new NegativeResult(
        `the ended releases of ${refused.join(', ')} keep their old values: repeat this as an admin, once all members are upgraded`,
      );
    });
  },
});

/** Deletes the releases that ended up to `revision`. Both lists have the keys of documents. */
async function deleteEndedReleases(
  { call, client, write }: WriteConnection,
  revision: Revision,
): Promise<{ readonly deleted: readonly string[]; readonly refused: readonly string[] }> {
  const [deleted, refused]: [string[], string[]] = [[], []];
  // Asks for the permissions first, because each refusal would appear in the audit log.
  const { allows } = await whoami(client, call);
  if (!allows('keys read', { prefix: configKeys.release })) {
    printError(
      `conclave compact: ended releases keep their old values, because you may not read ${configKeys.release}`,
    );
    return { deleted, refused };
  }
  const mayEdit = (key: string): boolean => allows('keys read', key) && allows('keys write', key);
  for await (const record of client.list(configKeys.release, call)) {
    if (record.modRevision > revision || isOpen(toRelease(record))) continue;
    const key = record.key.slice(configKeys.release.length);
    if (!mayEdit(key) || !mayEdit(record.key)) {
      refused.push(key);
      continue;
    }
    try {
      const deletion = { if: [isAt(record.key, record.modRevision)], then: [{ delete: record.key }] };
      if (!(await client.txn(deletion, write)).ok) continue;
    } catch (error) {
      // A leader of 1.0.0-rc.4 refuses the deletion.
      if (!ConclaveError.is(error, 'POLICY_VIOLATION')) throw error;
      refused.push(key);
      continue;
    }
    deleted.push(key);
  }
  return { deleted, refused };
}
