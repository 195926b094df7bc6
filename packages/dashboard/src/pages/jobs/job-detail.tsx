import { assessJob, type Job, skipCauses, stringifyJson } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { sessionText } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { BackLink, Segments } from '../../design/controls.tsx';
import { Callout, Empty } from '../../design/feedback.tsx';
import { formatDuration } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { DateTime, Since, Until, useNow } from '../../design/time.tsx';
import { Panel } from '../../panel.tsx';
import { choiceOf, hrefWith } from '../../router.ts';
import type { JobId } from './job.ts';
import { JobActions } from './job-actions.tsx';
import { useJob } from './queries.ts';

const maxRuns = 100;
const maxResultLength = 500;

type AnyRun = Job['runs'][number];

/** Shows a job's schedule and runs. */
export function JobDetail({ id }: { readonly id: JobId }): JSX.Element {
  const query = useJob(id, maxRuns);
  const { error, value: job } = query;
  const back = hrefWith({ job: null, prefix: null, runs: null });
  const header = (
    <>
      <BackLink href={back} />
      <h2 class="mono key-title">
        <span class="muted">{id.namespace}</span>
        {id.name}
      </h2>
      {job && <StatusBadge job={job} />}
      <a class="button quiet icon-only side wide-only" href={back} aria-label="Close">
        <Icon name="close" />
      </a>
    </>
  );
  return (
    <Panel title={id.namespace + id.name} header={header} data={[query]}>
      {job === undefined && error === null ? <Loading /> : null}
      {job === null ? <Empty title="Job not found" /> : null}
      <div class="body stack">
        <JobActions id={id} job={job ?? (error === null ? undefined : null)} />
        {job && <Facts job={job} />}
        {job && <Runs runs={job.runs} />}
      </div>
    </Panel>
  );
}

export function StatusBadge({ job }: { readonly job: Job }): JSX.Element {
  const { text, tone } = assessJob(job, useNow());
  return <span class={`badge ${tone}`}>{text}</span>;
}

export function NextRun({ job }: { readonly job: Job }): JSX.Element {
  if (job.cron?.isPaused) return <>paused</>;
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
  const { cron, running } = job;
  const { advice } = assessJob(job, useNow());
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
                {cron.next && !cron.isPaused && (
                  <>
                    · <DateTime timeMs={cron.next.getTime()} />
                  </>
                )}
              </span>
            </dd>
          </>
        )}
        {cron?.isPaused && cron.pauseReason ? (
          <>
            <dt>Paused because</dt>
            <dd>{cron.pauseReason}</dd>
          </>
        ) : null}
        {running === null ? null : (
          <>
            <dt>Current run</dt>
            <dd>
              on <Instance by={running.by} /> for <Since timeMs={running.startedAt.getTime()} />
              {formatNotes(running)}
            </dd>
          </>
        )}
        {cron?.requestedAt ? (
          <>
            <dt>Manual run</dt>
            <dd>
              waiting for <Since timeMs={cron.requestedAt.getTime()} />
            </dd>
          </>
        ) : null}
      </dl>
    </>
  );
}

function Runs({ runs }: Pick<Job, 'runs'>): JSX.Element {
  const failed = runs.filter(({ state }) => state === 'failed');
  const options = { all: `Recent runs (${runs.length})`, failed: `Failures (${failed.length})` };
  const [filter, setFilter] = choiceOf('runs', options);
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

function Skipped({ run }: { readonly run: AnyRun & { state: 'skipped' } }): JSX.Element {
  const { cause, firing, firstFiring } = run;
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
        <span class="muted">skipped, because {skipCauses[cause]}</span>
      </div>
    </li>
  );
}

function Run({ run }: { readonly run: Exclude<AnyRun, { state: 'skipped' }> }): JSX.Element {
  const { by, endedAt, startedAt, state } = run;
  const tookMs = Math.max(0, endedAt.getTime() - startedAt.getTime());
  const result = 'result' in run && run.result !== undefined ? formatResult(run.result) : '';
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
          {formatNotes(run)}
        </span>
        {run.state === 'failed' ? <pre class="bad">{run.error}</pre> : null}
        {result === '' ? null : <pre class="muted">{result}</pre>}
      </div>
      <span class={`number ${'heldUp' in run && run.heldUp !== null ? 'warn' : 'muted'}`}>
        {formatDuration(tookMs)}
      </span>
    </li>
  );
}

function formatResult(result: unknown): string {
  const text = stringifyJson(result);
  return text.length > maxResultLength ? `${text.slice(0, maxResultLength)}…` : text;
}

function formatNotes(run: NonNullable<Job['running']>): string {
  return ('isManual' in run && run.isManual ? ', manual' : '') + (run.attempt > 1 ? `, attempt ${run.attempt}` : '');
}
