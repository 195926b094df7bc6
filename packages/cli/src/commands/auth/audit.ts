import { auditTrail } from '@conclave/client/admin';
import { type Action, formatTime, report } from './action.ts';

export const auditActions: readonly Action[] = [
  {
    name: 'audit',
    isReadOnly: true,
    flags: ['subject', 'limit', 'before'],
    help: 'Show who changed rules, members or settings, or revoked locks or sessions',
    prepare: (parsed) => {
      const subject = parsed.choice('subject', ['rules', 'members', 'settings', 'locks', 'sessions']);
      const before = parsed.number('before', 1, Number.MAX_SAFE_INTEGER);
      const filter = {
        limit: parsed.number('limit', 1, 1_000, 100),
        ...(subject !== undefined && { subject }),
        ...(before !== undefined && { before }),
      };
      return async ({ call, client }) => {
        const entries = await auditTrail(client, { ...filter, ...call });
        const rows = entries.map(({ details, principal, reason, revision, time }) => [
          `${revision}`,
          formatTime(time),
          principal ?? '(no credentials)',
          `${details.join('; ')}${reason === null ? '' : ` (reason: ${reason})`}`,
        ]);
        report(parsed, { entries }, [['REVISION', 'TIME', 'PRINCIPAL', 'ACTION'], ...rows]);
      };
    },
  },
];
