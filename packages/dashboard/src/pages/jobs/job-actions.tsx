import { controlJob, deleteJob, type JobActionResult, requestRun, stopRun } from '@conclave/admin-tasks';
import type { WriteOptions } from '@conclave/client';
import { type JobCheck, type JobId, wholeJobKey } from '@conclave/client/internal';
import type { Job } from '@conclave/formats';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { clientIn } from '../../cluster/connection.ts';
import { ActionButton } from '../../design/controls.tsx';
import { notify } from '../../design/feedback.tsx';

const actions = {
  run: { label: 'Run', effect: 'One instance runs the job as soon as no other run is in progress or due.' },
  withdraw: { label: 'Withdraw run', effect: 'The manual run that is waiting will not start. The schedule continues.' },
  stop: { label: 'Stop', effect: 'The current run is aborted and recorded as failed. No instance starts it again.' },
  pause: { label: 'Pause', effect: 'The job does not fire until somebody resumes it. A run in progress continues.' },
  resume: { label: 'Resume', effect: 'The job continues with its next firing. Those that it has missed do not run.' },
  delete: {
    label: 'Delete',
    effect: 'Its run stops, and its history goes too. An instance that still has the job registers it again.',
  },
} as const;

/** After this long without a start, the dialog says what the run waits for. */
const waitMs = 2_000;

type Action = keyof typeof actions;

const afterStop = {
  cron: 'The schedule continues, unless you pause the job.',
  once: 'Every call of once() fails until somebody deletes the key of the job.',
} as const;

/** Offers what on call can do to a job. `job` is `null` if its record is invalid, and `undefined` if there is none. */
export function JobActions({ id, job }: { readonly id: JobId; readonly job: Job | null | undefined }): JSX.Element {
  const [chosen, choose] = useState<Action | null>(null);
  const stop: Action[] = job?.running && may.value.revokeLock('lock', wholeJobKey(id)) ? ['stop'] : [];
  const controls: Action[] = job?.cron
    ? [job.cron.requestedAt === null ? 'run' : 'withdraw', ...stop, job.cron.isPaused ? 'resume' : 'pause']
    : [];
  const possible: Action[] = id.kind === 'cron' ? [...controls, 'delete'] : stop;
  const offered = job !== undefined && may.value.writeKey(wholeJobKey(id)) ? possible : [];
  const basis = chosen && job !== undefined ? describeBasis(chosen, job) : null;
  return (
    <>
      {offered.length === 0 ? null : (
        <div class="toolbar">
          {offered.map((action) => (
            <ActionButton key={action} onClick={() => choose(action)}>
              {actions[action].label}
            </ActionButton>
          ))}
        </div>
      )}
      {chosen && (
        <ChangeDialog
          target={wholeJobKey(id)}
          title={`${actions[chosen].label} ${chosen === 'withdraw' ? 'of ' : ''}${id.name}?`}
          action={actions[chosen].label}
          danger={chosen === 'stop' || chosen === 'delete'}
          basis={basis}
          basisName={id.namespace + id.name}
          disabled={!offered.includes(chosen)}
          change={(options) => apply(id, chosen, basis, options)}
          onClose={() => choose(null)}
        >
          <p>{actions[chosen].effect}</p>
          {chosen === 'stop' ? <p>{afterStop[id.kind]}</p> : null}
        </ChangeDialog>
      )}
    </>
  );
}

/** Runs start and end by themselves, so only a stop depends on one. */
function describeBasis(action: Action, job: Parameters<JobCheck>[0]): string {
  if (job === null) return 'The record is not valid';
  const { cron, running } = job;
  return [
    cron && `Schedule: ${cron.schedule} in ${cron.timezone}`,
    cron?.isPaused && `Paused: ${cron.pauseReason ?? 'no reason given'}`,
    ['run', 'withdraw', 'stop'].includes(action) && cron?.requestedAt && 'A manual run is waiting',
    action === 'stop' && running && `Running on ${running.by} since ${running.startedAt.toISOString()}`,
  ]
    .filter(Boolean)
    .join('\n');
}

async function apply(id: JobId, action: Action, basis: string | null, options: WriteOptions): Promise<void> {
  const client = clientIn(id.namespace);
  const check: JobCheck = (job) => {
    if (describeBasis(action, job) !== basis) throw new Error('The job has changed since you opened this dialog.');
  };
  const start = async (): Promise<JobActionResult> => {
    if (action === 'run') return requestRun(client, id.name, { ...options, waitMs }, check);
    if (action === 'stop') return stopRun(client, id, options, check);
    if (action === 'delete') return deleteJob(client, id.name, options, check);
    return controlJob(client, id.name, action, options, check);
  };
  const { changed, message, ok } = await start();
  if (!ok || !changed) throw new Error(message);
  notify(message);
}
