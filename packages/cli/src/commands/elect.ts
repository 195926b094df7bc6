import { base64Option, parseKey } from '../client.ts';
import type { Command } from '../command.ts';
import { UsageError } from '../exit.ts';
import { acquireAndHold, childFlags, holdOptions, priorityOption } from '../hold.ts';
import { holdOption, rejectMissingSeparator } from '../missing-separator.ts';

export const elect: Command = {
  name: 'elect',
  usage: 'NAME VALUE [-- COMMAND …]',
  summary: [
    'Campaign in an election and run a command while leader.',
    '',
    'Candidates win in order of priority, then arrival. The winner publishes VALUE and leads until COMMAND exits or',
    'this process is interrupted. COMMAND gets SIGTERM, then SIGKILL, before another candidate can win.',
    '',
    'Environment of COMMAND: CONCLAVE_ELECTION, CONCLAVE_FENCE, CONCLAVE_NAMESPACE',
    'JSON: {name,fence}, on stderr if there is a COMMAND',
  ].join('\n'),
  options: { ...holdOption, ...priorityOption, ...base64Option, ...holdOptions },
  takesCommand: true,
  subcommandFlags: { 'NAME VALUE': [], 'NAME VALUE -- COMMAND': childFlags },
  subcommandOf: ({ childCommand }) => (childCommand.length > 0 ? 'NAME VALUE -- COMMAND' : 'NAME VALUE'),
  run: async (parsed) => {
    rejectMissingSeparator(parsed, 'elect', ['NAME', 'VALUE'], 'To lead without a command, add --hold.');
    const [name, value, ...extra] = parsed.positionals;
    if (name === undefined || value === undefined || extra.length > 0) {
      throw new UsageError('expected NAME VALUE [-- COMMAND …]');
    }
    return acquireAndHold(parsed, {
      command: 'elect',
      canTry: false,
      environment: { CONCLAVE_ELECTION: name },
      name,
      acquire: async (client, options) => client.election(parseKey(parsed, name)).campaign(value, options),
      release: async (leadership, options) => leadership.resign(options),
    });
  },
};
