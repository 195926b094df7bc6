import { switchOffFlag } from '@conclave/config';
import { reason } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { printLine, report } from '../../output.ts';
import { documentFlags, withDocument } from './document.ts';

export const switchOff: Command = command({
  summary: 'Switch a feature flag off at once, without approval or steps.',
  details: [
    'A flag with a variant false then gives everyone false, and keeps its rules. Others are disabled.',
    'An open release gets the flag off too, or ends if it cannot keep it off.',
    'No rollback switches the flag on, even if it was already off. Switching it on is an ordinary change.',
  ],
  json: '{name,flag,revision,changed,amended,ended}, where amended says that a release is open',
  arguments: ['NAME', 'FLAG'],
  flags: { reason, ...documentFlags },
  async run(flags, name, flag) {
    const result = await withDocument(flags, name, async ({ client, write }) =>
      switchOffFlag(client, name, flag, write),
    );
    const line = result.changed
      ? `switched off ${flag} in ${name} at revision ${result.revision}`
      : `${flag} is already off in ${name}`;
    report(flags, { name, flag, ...result }, line);
    if (flags.json) return;
    if (result.amended) printLine('the open release now has it off too');
    if (result.ended.length > 0)
      printLine(`ended the open release of ${result.ended.join(', ')}, which could not keep it off`);
  },
});
