import { listAuditEntries } from '@conclave/client/admin';
import { clientFlags, withClient } from '../../client.ts';
import { type Command, command } from '../../command-line/command.ts';
import { choice, given, integer, withDefault } from '../../command-line/flag.ts';
import { report } from '../../output.ts';
import { formatTime } from './tables.ts';

const subjects = ['rules', 'members', 'settings', 'locks', 'sessions', 'approvals'] as const;

const list = command({
  summary: 'List who changed the cluster, revoked locks or sessions, or bypassed approvals.',
  flags: {
    subject: choice('SUBJECT', 'rules, members, settings, locks, sessions or approvals', subjects),
    limit: withDefault(integer('N', 'maximum number of entries', 1, 1_000), 100),
    before: integer('N', 'list only entries before revision N', 1),
    ...clientFlags,
  },
  async run(flags) {
    const { before, limit, subject } = flags;
    const entries = await withClient(flags, async ({ call, client }) =>
      listAuditEntries(client, { ...given({ before, limit, subject }), ...call }),
    );
    const rows = entries.map(({ details, principal, reason, revision, time }) => [
      revision,
      formatTime(time),
      principal ?? '(no credentials)',
      `${details.join('; ')}${reason === null ? '' : ` (reason: ${reason})`}`,
    ]);
    report(flags, { entries }, [['REVISION', 'TIME', 'PRINCIPAL', 'ACTION'], ...rows]);
  },
});

export const audit: Command = { summary: 'List administrative actions.', subcommands: { list } };
