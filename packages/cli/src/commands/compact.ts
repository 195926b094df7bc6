import { perform } from '@conclave/client/admin';
import { clientOptions, parseReason, parseTimeout, reasonOption, withClient } from '../client.ts';
import { type Command, parseInteger } from '../command.ts';
import { exitCode, UsageError } from '../exit.ts';
import { printJson } from '../output.ts';

export const compact: Command = {
  name: 'compact',
  usage: 'REVISION | --keep N',
  summary: [
    'Discard history before a revision.',
    '',
    'The cluster compacts automatically (see `conclave cluster`). Use this command to free space or remove old values',
    'right away. It also applies to prefixes with extended retention. Current values are not affected.',
    'JSON: {compacted}',
  ].join('\n'),
  options: {
    keep: { type: 'string', value: 'N', help: 'keep only the latest N revisions' },
    ...reasonOption,
    ...clientOptions,
  },
  run: async (parsed) => {
    const [text, ...extra] = parsed.positionals;
    const keep = parsed.number('keep', 0, Number.MAX_SAFE_INTEGER);
    const explicitRevision = text === undefined ? undefined : parseInteger('REVISION', text, 1);
    if (extra.length > 0 || (keep === undefined) === (explicitRevision === undefined)) {
      throw new UsageError('expected either REVISION or --keep N');
    }
    // A warning would come too late, because the history cannot be brought back.
    if (process.env['CONCLAVE_NAMESPACE'])
      throw new UsageError('this discards the history of all namespaces: unset $CONCLAVE_NAMESPACE if you mean it');
    const options = { timeoutMs: parseTimeout(parsed), ...parseReason(parsed) };
    const revision = await withClient(parsed, async (client) => {
      const before = explicitRevision ?? Math.max(1, (await client.status(options)).revision - (keep ?? 0));
      await perform(client, { type: 'compact', revision: before }, options);
      return before;
    });
    if (parsed.flag('json')) printJson({ compacted: revision });
    else console.log(`compacted history before revision ${revision}`);
    return exitCode.ok;
  },
};
