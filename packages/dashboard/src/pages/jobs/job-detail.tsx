import type { JobId } from '@conclave/client/internal';
import { type Job, type JobStatus, skipCauses, skipsNext, stringifyJson } from '@conclave/formats';
import type { ComponentChildren, JSX } from 'preact';
import { useQuery } from '../../cluster/polling.ts';
import { sessionText } from '../../cluster/sessions.tsx';
import { Loading } from '../../connection-status.tsx';
import { BackLink, Segments } from '../../design/controls.tsx';
import { Callout, Cut, Empty } from '../../design/feedback.tsx';
import { formatDuration } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { DateTime, Since, Until } from '../../design/time.tsx';
import { Panel } from '../../panel.tsx';
import { choiceOf, hrefWith } from '../../router.ts';
import { JobActions } from './job-actions.tsx';
import { fetchJobs, withStatus } from './job-list.ts';

/** The default history, with its older failures. */
const maxRuns = 120;
const maxResultLength = 500;

type AnyRun = Job['runs'][number];

/** Shows a job's schedule and runs. */
export function JobDetail({ id }: { readonly id: JobId }): JSX.Element {
  const query = useQuery('job', async (signal) => {
    const startedMs = Date.now();
    return (await fetchJobs([id], maxRuns, signal)).map((stored) => withStatus(stored, startedMs));
  });
  const { hasOlderRuns = false, job, status } = query.value?.[0] ?? {};
  const back = hrefWith({ job: null, prefix: null, runs: null });
  const header = (
    <>
      <BackLink href={back} />
      <h2 class="mono key-title">
        <span class="muted">{id.namespace}</span>
        {id.name}
      </h2>
      {status && <StatusBadge {...status} />}
      <a class="button quiet icon-only side wide-only" href={back} aria-label="Close">
        <Icon name="close" />
      </a>
    </>
  );
  return (
    <Panel title={id.namespace + id.name} header={header} data={[query]}>
      <div class="body stack">
        {query.value === undefined && query.error === null ? <Loading /> : null}
        {query.value?.length === 0 ? <Empty title="Job not found" /> : null}
        <JobActions id={id} job={job} />
        {status?.advice && <Callout tone="warn">{status.advice}</Callout>}
        {job && <Facts job={job} />}
        {job && <Runs runs={job.runs} />}
      </div>
      {job && <Cut shown={job.runs.length} total={job.runs.length + Number(hasOlderRuns)} more={hasOlderRuns} />}
    </Panel>
  );
}

export function StatusBadge({ text, tone }: JobStatus): JSX.Element {
  return <span class={`badge ${tone}`}>{text}</span>;
}

export function NextRun({ job }: { readonly job: Job }): JSX.Element {
  if (job.cron?.isPaused) return <>paused</>;
  if (job.cron && skipsNext(job.cron)) return <>as scheduled</>;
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
  if (cron === null && running === null) return null;
  return (
    <dl class="facts">
      {cron && (
        <Fact name="Schedule">
          <code>{cron.schedule}</code> <span class="muted">· {cron.timezone}</span>
        </Fact>
      )}
      {cron && (
        <Fact name="Next run">
          <NextRun job={job} />
          {cron.next && !cron.isPaused && !skipsNext(cron) && (
            <span class="muted">
              {' · '}
              <DateTime timeMs={cron.next.getTime()} />
            </span>
          )}
        </Fact>
      )}
      {cron?.isPaused && cron.pauseReason && <Fact name="Paused because">{cron.pauseReason}</Fact>}
      {running && (
        <Fact name="Current run">
          on <Instance by={running.by} /> for <Since timeMs={running.startedAt.getTime()} />
          {formatNotes(running)}
        </Fact>
      )}
      {cron?.requestedAt && (
        <Fact name="Manual run">
          waiting for <Since timeMs={cron.requestedAt.getTime()} />
        </Fact>
      )}
    </dl>
  );
}

function Fact({ children, name }: { readonly name: string; readonly children: ComponentChildren }): JSX.Element {
  return (
    <>
      <dt>{name}</dt>
      <dd>{children}</dd>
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
        {firing > firstFiring ? [' to ', <DateTime key="last" timeMs={firing.getTime()} />] : null}{' '}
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
