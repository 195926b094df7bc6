import type { WriteOptions } from '@conclave/client';
import { controlCron, type Job } from '@conclave/client/internal';
import { deleteJob, requestRun, stopRun } from '@conclave/operator';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { clientIn } from '../../cluster/connection.ts';
import { type JobId, jobKey } from './job.ts';

const actions = {
  run: { label: 'Run', effect: 'One instance runs the job as soon as no other run is in progress or due.' },
  stop: { label: 'Stop', effect: 'The current run is aborted and recorded as failed. No instance starts it again.' },
  pause: { label: 'Pause', effect: 'The job does not fire until somebody resumes it. A run in progress continues.' },
  resume: { label: 'Resume', effect: 'The job continues with its next firing. Those that it has missed do not run.' },
  delete: {
    label: 'Delete',
    effect: 'Its run stops, and its history goes too. An instance that still has the job registers it again.',
  },
} as const;

type Action = keyof typeof actions;

const afterStop = {
  cron: 'The schedule continues, unless you pause the job.',
  once: 'Every call of once() fails until somebody deletes the key of the job.',
} as const;

/** Offers what on call can do to a job. `job` is `null` if its record is invalid, and it can then only be deleted. */
export function JobActions({ id, job }: { readonly id: JobId; readonly job: Job | null }): JSX.Element | null {
  const [chosen, choose] = useState<Action | null>(null);
  const stop: Action[] = job?.running && may.value.revokeLock('lock', jobKey(id)) ? ['stop'] : [];
  const controls: Action[] = job?.cron ? ['run', ...stop, job.cron.isPaused ? 'resume' : 'pause'] : [];
  const offered: Action[] = id.kind === 'cron' ? [...controls, 'delete'] : stop;
  if (!may.value.writeKey(jobKey(id)) || offered.length === 0) return null;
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
          danger={chosen === 'stop' || chosen === 'delete'}
          change={(options) => apply(id, chosen, options)}
          onClose={() => choose(null)}
        >
          <p>{actions[chosen].effect}</p>
          {chosen === 'stop' ? <p>{afterStop[id.kind]}</p> : null}
        </ChangeDialog>
      )}
    </div>
  );
}

async function apply(id: JobId, action: Action, options: WriteOptions): Promise<void> {
  const client = clientIn(id.namespace);
  if (action === 'pause' || action === 'resume') {
    await controlCron(client, id.name, action, options);
    return;
  }
  const { message, ok } = await (action === 'stop'
    ? stopRun(client, id, options)
    : (action === 'run' ? requestRun : deleteJob)(client, id.name, options));
  if (!ok) throw new Error(message);
}
