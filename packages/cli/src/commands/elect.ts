import { parseKey } from '../client.ts';
import { type Command, command } from '../command-line/command.ts';
import { missingCommand } from '../command-line/missing-command.ts';
import { acquireAndHold, holdFlags } from '../hold.ts';

export const elect: Command = command({
  summary: 'Campaign in an election and run a command while leader.',
  details: [
    'Candidates win in order of arrival. The winner publishes VALUE and leads until COMMAND and all processes that',
    'it starts have ended. COMMAND gets SIGTERM, then SIGKILL, before another candidate can win.',
    '',
    'Environment of COMMAND: CONCLAVE_ELECTION, CONCLAVE_FENCE, CONCLAVE_NAMESPACE',
  ],
  json: '{name,fence}, on stderr if there is a COMMAND',
  arguments: ['NAME', 'VALUE', '[-- COMMAND…]'],
  flags: holdFlags,
  async run(flags, name, value, child) {
    if (child.length === 0 && !flags.hold)
      throw missingCommand('elect', [name, value], [], 'To lead without a command, add --hold.');
    return acquireAndHold(flags, {
      command: 'elect',
      child,
      environment: { CONCLAVE_ELECTION: name },
      name,
      acquire: async (client, { isTry: _isTry, ...options }) =>
        client.election(parseKey(flags, name)).campaign(value, options),
      release: async (leadership, options) => leadership.resign(options),
    });
  },
});
