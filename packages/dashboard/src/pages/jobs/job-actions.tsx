import { controlCron, type Job } from '@conclave/client/internal';
import { deleteCron } from '@conclave/client/jobs';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { clientIn } from '../../cluster/connection.ts';
import { type JobId, jobKey } from './job.ts';

const actions = {
  run: { label: 'Run', effect: 'One instance runs the job as soon as no other run is in progress or due.' },
  pause: { label: 'Pause', effect: 'The job does not fire until somebody resumes it. A run in progress continues.' },
  resume: { label: 'Resume', effect: 'The job continues with its next firing. Those that it has missed do not run.' },
  delete: {
    label: 'Delete',
    effect: 'Its history goes too. An instance that still has the job registers it again, without a pause.',
  },
} as const;

type Action = keyof typeof actions;

/** Offers what on call can do to a scheduled job. One with an invalid record has no `cron`, and can only be deleted. */
export function JobActions({ cron, id }: { readonly id: JobId } & Pick<Job, 'cron'>): JSX.Element | null {
  const [chosen, choose] = useState<Action | null>(null);
  if (!may.value.writeKey(jobKey(id))) return null;
  const offered: Action[] = cron === null ? ['delete'] : ['run', cron.isPaused ? 'resume' : 'pause', 'delete'];
  const client = clientIn(id.namespace);
  return (
    <div class="job-actions">
      {offered.map((action) => (
        <button key={action} type="button" class="button" onClick={() => choose(action)}>
          {actions[action].label}
        </button>
      ))}
      {chosen && (
        <ChangeDialog
          target={jobKey(id)}
          title={`${actions[chosen].label} ${id.name}?`}
          action={actions[chosen].label}
          danger={chosen === 'delete'}
          change={(options) =>
            chosen === 'delete' ? deleteCron(client, id.name, options) : controlCron(client, id.name, chosen, options)
          }
          onClose={() => choose(null)}
        >
          <p>{actions[chosen].effect}</p>
        </ChangeDialog>
      )}
    </div>
  );
}
