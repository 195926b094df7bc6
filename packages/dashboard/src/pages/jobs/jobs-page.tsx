import { type JobId, wholeJobKey } from '@conclave/client/internal';
import { type Job, lastOutcome } from '@conclave/formats';
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { NoneFound, NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { Loading } from '../../connection-status.tsx';
import { Segments } from '../../design/controls.tsx';
import { Cut } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { around, RowName } from '../../design/row-name.tsx';
import { useSort } from '../../design/sortable.tsx';
import { Ago } from '../../design/time.tsx';
import { type Column, VirtualTable } from '../../design/virtual-scroll.tsx';
import { isCovered } from '../../namespaces/coverage.ts';
import { PageHead, Panel } from '../../panel.tsx';
import { choiceOf, chosenNamespace, hrefWith, navigate, route } from '../../router.ts';
import { parseJobKey } from './job.ts';
import { Instance, JobDetail, NextRun, StatusBadge } from './job-detail.tsx';
import { jobList, type ListedJob, recentRuns, visibleJobs } from './job-list.ts';

const kinds = { cron: 'Scheduled', once: 'One-time' };

export function JobsPage(): JSX.Element {
  const { job = '', prefix = chosenNamespace.value } = route.value.query;
  const [kind] = choiceOf('show', kinds);
  const selected = parseJobKey(`${prefix}jobs/${kind}/${encodeURIComponent(job)}`);
  // Without any namespace that the user may read, an empty list would claim that there are no jobs.
  const isAllowed =
    may.value.readPrefix(`${prefix}jobs/`) ||
    (prefix === chosenNamespace.value && may.value.jobNamespaces.some(isCovered));
  return (
    <>
      <PageHead page="jobs">
        <Segments label="Kind of job" options={kinds} value={kind} onChange={(show) => navigate('jobs', { show })} />
      </PageHead>
      {isAllowed ? (
        <div class={selected === null ? 'stack' : 'split has-selection'}>
          <JobList key={kind} kind={kind} selected={selected && wholeJobKey(selected)} />
          {selected === null ? null : <JobDetail key={wholeJobKey(selected)} id={selected} />}
        </div>
      ) : (
        <NoPermission needs={`keys read ${prefix}jobs/`} />
      )}
    </>
  );
}

interface JobColumn extends Column {
  readonly cell: (job: Job) => JSX.Element | string;
  readonly sortValue: (job: Job) => string | number | null;
}

const tonesByUrgency = ['', 'good', 'accent', 'warn', 'bad'];

const lastRun: JobColumn = {
  name: 'Last run',
  width: '132px',
  cell: (job) => {
    const run = latestRun(job);
    return run === undefined ? '–' : <Ago timeMs={run.startedAt.getTime()} />;
  },
  sortValue: (job) => latestRun(job)?.startedAt.getTime() ?? null,
};

/** The columns after the name and the status. The `wide-only` ones are also hidden next to the detail panel. */
const columnsByKind: Readonly<Record<JobId['kind'], readonly JobColumn[]>> = {
  cron: [
    {
      name: 'Schedule',
      width: '180px',
      class: 'wide-only',
      cell: ({ cron }) => <code title={cron?.timezone}>{cron?.schedule}</code>,
      sortValue: ({ cron }) => cron?.schedule ?? null,
    },
    {
      name: 'Recent runs',
      width: '124px',
      class: 'wide-only',
      cell: ({ runs }) => <RunStrip runs={runs} />,
      sortValue: countFailures,
    },
    { ...lastRun, class: 'wide-only' },
    {
      name: 'Next run',
      width: '120px',
      class: 'job-time',
      cell: (job) => <NextRun job={job} />,
      sortValue: ({ cron }) => cron?.next?.toISOString() ?? null,
    },
  ],
  once: [
    {
      name: 'Run by',
      class: 'wide-only',
      cell: (job) => <Instance by={latestRun(job)?.by ?? ''} />,
      sortValue: (job) => latestRun(job)?.by ?? null,
    },
    { ...lastRun, name: 'Started', class: 'job-time' },
  ],
};

/** `selected` is the key of a job. */
function JobList({ kind, selected }: Pick<JobId, 'kind'> & { readonly selected: string | null }): JSX.Element {
  const { error, value: { isPartial = false, items } = {} } = jobList.value;
  const all = (items ?? []).filter(({ id }) => id.kind === kind).toSorted((a, b) => (a.key < b.key ? -1 : 1));
  const columns = columnsByKind[kind].filter((column) => selected === null || !column.class?.includes('wide-only'));
  const read = all.filter(({ details }) => details !== undefined);
  const sort = useSort<ListedJob, string>(read, {
    Job: ({ id }) => id.namespace + id.name,
    Status: ({ details }) => tonesByUrgency.indexOf(details?.status.tone ?? ''),
    ...Object.fromEntries(
      columnsByKind[kind].map(({ name, sortValue }) => [
        name,
        ({ details }: ListedJob) => (details?.job ? sortValue(details.job) : null),
      ]),
    ),
  });
  const rows = sort.by === null ? all : sort.rows;
  const row = (job: ListedJob, index: number): JSX.Element => (
    <JobRow
      key={job.key}
      job={job}
      index={index}
      columns={columns}
      others={around(rows, index)}
      isSelected={job.key === selected}
    />
  );
  return (
    <Panel title="Job list" header={null} class="choices jobs" data={[jobList.value]}>
      {items === undefined && error === null ? <Loading /> : null}
      {items !== undefined && all.length === 0 ? (
        <NoneFound
          title={`No ${kinds[kind].toLowerCase()} jobs found`}
          seesAll={may.value.readPrefix(chosenNamespace.value)}
        >
          A job appears here when your application calls <code>{kind}()</code> from <code>@conclave/client/jobs</code>.
        </NoneFound>
      ) : null}
      {all.length === 0 ? null : (
        <VirtualTable
          label="Jobs"
          columns={[{ name: 'Job' }, { name: 'Status', width: '122px' }, ...columns]}
          sort={sort}
          items={rows}
          row={row}
          onViewportChange={undefined}
        />
      )}
      {all.length === 0 || isPartial || rows.length < all.length ? null : (
        <footer class="list-footer muted">{formatCount(all.length)} total</footer>
      )}
      <Cut shown={rows.length} total={all.length} more={isPartial}>
        {rows.length < all.length ? 'A sorted list has only the jobs that changed last.' : null}
      </Cut>
    </Panel>
  );
}

interface JobRowProps {
  readonly job: ListedJob;
  readonly index: number;
  readonly columns: readonly JobColumn[];
  readonly isSelected: boolean;
  readonly others: readonly ListedJob[];
}

function JobRow({ columns, index, isSelected, others, job: { details, id, key } }: JobRowProps): JSX.Element {
  useEffect(() => {
    visibleJobs.add(key);
    return () => void visibleJobs.delete(key);
  }, []);
  const href = hrefWith({ prefix: id.namespace, job: id.name });
  return (
    <tr aria-rowindex={index + 2} class={isSelected ? 'selected' : ''} onClick={() => location.assign(href)}>
      <td class="mono" aria-label={id.namespace + id.name}>
        <a class="row-link job-name" href={href} title={id.namespace + id.name} aria-label={id.namespace + id.name}>
          <span class="muted">
            <RowName name={id.namespace} others={others.map((job) => job.id.namespace)} />
          </span>
          <RowName name={id.name} others={others.map((job) => job.id.name)} />
        </a>
      </td>
      <td>{details && <StatusBadge {...details.status} />}</td>
      {columns.map((column) => (
        <td key={column.name} class={column.class}>
          {details?.job && column.cell(details.job)}
        </td>
      ))}
    </tr>
  );
}

function latestRun({ running, runs }: Pick<Job, 'running' | 'runs'>): NonNullable<Job['running']> | undefined {
  return running ?? lastOutcome({ runs }) ?? undefined;
}

function countFailures({ runs }: Pick<Job, 'runs'>): number {
  return runs.filter(({ state }) => state === 'failed').length;
}

/** Draws one bar per run, oldest first. Failures are taller, so they stand out without color. */
function RunStrip({ runs }: Pick<Job, 'runs'>): JSX.Element {
  const label = `${countFailures({ runs })} of the last ${runs.length} runs failed`;
  return (
    <span class="run-strip" title={label}>
      <span class="visually-hidden">{label}</span>
      {Array.from({ length: recentRuns }, (_, slot) => (
        <i key={slot} class={runs[recentRuns - 1 - slot]?.state} />
      ))}
    </span>
  );
}
