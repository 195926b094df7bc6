import { compact as compactHistory } from '@conclave/client/admin';
import { clientFlags, reason, withClient } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { integer, parseInteger } from '../command-line/flag.ts';
import { UsageError } from '../exit.ts';
import { report } from '../output.ts';

export const compact: Command = command({
  summary: 'Discard history before a revision.',
  details: [
    'The cluster compacts automatically (see `conclave cluster inspect`). Use this command to free space sooner.',
    'It also applies to prefixes with extended retention. Current values are not affected.',
    'Later backups hold no discarded value. Disks and earlier backups can, so change a password stored by mistake.',
  ],
  json: '{compacted}',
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
    await withClient(flags, async ({ call, client, write }) => {
      const revision = explicit ?? Math.max(1, (await client.status(call)).revision - (flags.keep ?? 0));
      await compactHistory(client, revision, write);
      report(flags, { compacted: revision }, `compacted history before revision ${revision}`);
    });
  },
});
