import { assessJob, describeRerun, type Job, rerunJob, rerunsPrefix } from '@conclave/client/internal';
import type { CronRun, JobOutcome } from '@conclave/client/jobs';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { clientIn } from '../../cluster/connection.ts';
import { sessionText } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { BackLink, Segments } from '../../design/controls.tsx';
import { Callout, Empty, Failure, notify } from '../../design/feedback.tsx';
import { formatCount, formatDuration } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { DateTime, nowMs, Since, Until } from '../../design/time.tsx';
import { hrefTo } from '../../router.ts';
import { Requester } from '../locks/labels.tsx';
import { type JobId, jobKey } from './job.ts';
import { useJob } from './queries.ts';

const maxRuns = 100;
const maxInstances = 8;
const maxResultLength = 500;

/** Shows a job's schedule, instances and runs. */
export function JobDetail({ id }: { readonly id: JobId }): JSX.Element {
  const { error, value: job } = useJob(id, maxRuns);
  const back = hrefTo('jobs', { show: id.kind, prefix: id.namespace });
  return (
    <section class="panel" aria-labelledby="job">
      <header>
        <BackLink href={back} />
        <h2 id="job" class="mono key-title">
          <span class="muted">{id.namespace}</span>
          {id.name}
        </h2>
        {job && <StatusBadge job={job} />}
        {job && <RunAgain id={id} job={job} />}
        <a class="button quiet icon-only side wide-only" href={back} aria-label="Close">
          <Icon name="close" />
        </a>
      </header>
      <Failure error={error} />
      {job === undefined && error === null ? <Loading /> : null}
      {job === null ? <Empty title="Job not found" /> : null}
      {job && (
        <div class="body stack">
          <Facts job={job} />
          <Runs runs={job.runs} />
        </div>
      )}
    </section>
  );
}

function RunAgain({ id, job }: { readonly id: JobId; readonly job: Job }): JSX.Element | null {
  const [isOpen, setOpen] = useState(false);
  if (!may.value.writeUnder(id.namespace + rerunsPrefix)) return null;
  const hasFailed = job.runs.find(({ state }) => state !== 'skipped')?.state === 'failed';
  const request = async (options: { readonly reason?: string }): Promise<void> => {
    await rerunJob(clientIn(id.namespace), id, options);
    notify(`Requested another run of ${id.name}.`);
  };
  return (
    <>
      {hasFailed ? (
        <button type="button" class="button" onClick={() => setOpen(true)}>
          Run again
        </button>
      ) : null}
      {isOpen ? (
        <ChangeDialog
          target={jobKey(id)}
          title={`Run ${id.name} again?`}
          action="Run again"
          change={request}
          onClose={() => setOpen(false)}
        >
          <p>{describeRerun(job)}</p>
        </ChangeDialog>
      ) : null}
    </>
  );
}

export function StatusBadge({ job }: { readonly job: Job }): JSX.Element {
  const { text, tone } = assessJob(job, nowMs.value);
  return <span class={`badge ${tone}`}>{text}</span>;
}

export function NextRun({ job }: { readonly job: Job }): JSX.Element {
  const next = job.cron?.next ?? null;
  return next === null ? <>never</> : <Until timeMs={next.getTime()} />;
}

/** Names the instance of a run. A browser's default name is only a session ID, so this prefers the session's labels. */
export function Instance({ by }: { readonly by: string }): JSX.Element {
  const session = /^session ([1-9]\d{0,14})$/.exec(by)?.[1];
  const label = session === undefined ? '' : sessionText(Number(session));
  return <span title={by}>{label === '' ? by : label}</span>;
}

function Facts({ job }: { readonly job: Job }): JSX.Element | null {
  const { cron, instances, running } = job;
  const { advice } = assessJob(job, nowMs.value);
  if (cron === null && running === null) return null;
  return (
    <>
      {advice === undefined ? null : <Callout tone="warn">{advice}</Callout>}
      <dl class="facts">
        {cron === null ? null : (
          <>
            <dt>Schedule</dt>
            <dd>
              <code>{cron.schedule}</code> <span class="muted">· {cron.timezone}</span>
            </dd>
            <dt>Next run</dt>
            <dd>
              <NextRun job={job} />{' '}
              <span class="muted">
                {cron.next && (
                  <>
                    · <DateTime timeMs={cron.next.getTime()} />
                  </>
                )}
              </span>
            </dd>
          </>
        )}
        {running === null ? null : (
          <>
            <dt>Current run</dt>
            <dd>
              on <Instance by={running.by} /> for <Since timeMs={running.startedAt.getTime()} />
              {formatAttempt(running.attempt)}
            </dd>
          </>
        )}
        {instances === null || instances.count === 0 ? null : (
          <>
            <dt>Instances</dt>
            <dd>
              {instances.sessions.slice(0, maxInstances).map(({ owner, process, session }, index) => (
                <p key={index}>
                  <Requester of={{ owner, process, session }} />{' '}
                  {index === 0 && running === null ? <span class="badge">runs next</span> : null}
                </p>
              ))}
              {instances.count > maxInstances ? `and ${formatCount(instances.count - maxInstances)} more` : null}
            </dd>
          </>
        )}
      </dl>
    </>
  );
}

function Runs({ runs }: Pick<Job, 'runs'>): JSX.Element {
  const [filter, setFilter] = useState<'all' | 'failed'>('all');
  const failed = runs.filter(({ state }) => state === 'failed');
  const options = { all: `Recent runs (${runs.length})`, failed: `Failures (${failed.length})` };
  if (runs.length === 0) return <h3>No finished runs</h3>;
  return (
    <>
      {runs.length === 1 ? (
        <h3>Last run</h3>
      ) : (
        <Segments label="Runs" options={options} value={filter} onChange={setFilter} />
      )}
      <ol class="rows runs">
        {(filter === 'all' ? runs : failed).map((run) =>
          run.state === 'skipped' ? (
            <Skipped key={run.firing.toISOString()} run={run} />
          ) : (
            <Run key={run.fence} run={run} />
          ),
        )}
      </ol>
    </>
  );
}

function Skipped({ run: { firing, firstFiring } }: { readonly run: CronRun & { state: 'skipped' } }): JSX.Element {
  return (
    <li>
      <span class="warn">
        <Icon name="close" />
      </span>
      <div>
        <DateTime timeMs={firstFiring.getTime()} />
        {firing > firstFiring ? (
          <>
            {' '}
            to <DateTime timeMs={firing.getTime()} />
          </>
        ) : null}{' '}
        <span class="muted">skipped, because no instance could start in time</span>
      </div>
    </li>
  );
}

function Run({ run }: { readonly run: JobOutcome }): JSX.Element {
  const { attempt, by, endedAt, startedAt, state } = run;
  const tookMs = Math.max(0, endedAt.getTime() - startedAt.getTime());
  const result = run.state === 'done' && run.result !== null ? formatResult(run.result) : '';
  return (
    <li>
      <span class={state === 'done' ? 'good' : 'bad'}>
        <Icon name={state === 'done' ? 'done' : 'close'} />
        <span class="visually-hidden">{state}</span>
      </span>
      <div>
        <DateTime timeMs={startedAt.getTime()} />{' '}
        <span class="muted">
          on <Instance by={by} />
          {formatAttempt(attempt)}
        </span>
        {run.state === 'failed' ? <pre class="bad">{run.error}</pre> : null}
        {result === '' ? null : <pre class="muted">{result}</pre>}
      </div>
      <span class="muted number">{formatDuration(tookMs)}</span>
    </li>
  );
}

function formatResult(result: unknown): string {
  try {
    const text = JSON.stringify(result);
    return text.length > maxResultLength ? `${text.slice(0, maxResultLength)}…` : text;
  } catch {
    return 'The result is nested too deeply to show.';
  }
}

function formatAttempt(attempt: number): string {
  return attempt === 1 ? '' : `, attempt ${attempt}`;
}
