import { assessJob, type Job, lastOutcome } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { NoneFound, NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { maxMatches } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { Segments } from '../../design/controls.tsx';
import { Callout, Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { useSort } from '../../design/sortable.tsx';
import { Ago } from '../../design/time.tsx';
import { type Column, VirtualTable } from '../../design/virtual-scroll.tsx';
import { ListView } from '../../list-view.tsx';
import { isCovered } from '../../namespaces/coverage.ts';
import { Panel } from '../../panel.tsx';
import { chosenNamespace, hrefTo, navigate, route } from '../../router.ts';
import { type JobId, type JobKind, jobKey } from './job.ts';
import { Instance, JobDetail, NextRun, StatusBadge } from './job-detail.tsx';
import { type ListedJob, useAllJobs, useJob, useJobIds, useJobNamespaces } from './queries.ts';

export function JobsPage(): JSX.Element {
  const { job = null, prefix = chosenNamespace.value, show } = route.value.query;
  const kind = show === 'once' ? 'once' : 'cron';
  const { error, found: namespaces, isDone } = useJobNamespaces();
  const selected: JobId | null = job === null ? null : { namespace: prefix, kind, name: job };
  // Without any namespace that the user may read, an empty list would claim that there are no jobs.
  const isAllowed =
    may.value.readPrefix(`${prefix}jobs/`) ||
    (prefix === chosenNamespace.value && may.value.jobNamespaces.some(isCovered));
  return (
    <>
      <div class="page-head">
        <h1>Jobs</h1>
        <Segments
          label="Kind of job"
          options={{ cron: 'Scheduled', once: 'One-time' }}
          value={kind}
          onChange={(next) => navigate('jobs', { show: next, prefix })}
        />
      </div>
      <Failure error={error} />
      {isAllowed ? (
        <div class={selected === null ? 'stack' : 'split has-selection'}>
          <JobList
            key={JSON.stringify([kind, namespaces])}
            namespaces={namespaces}
            isSearching={!isDone}
            kind={kind}
            selected={selected}
          />
          {selected === null ? null : <JobDetail key={jobKey(selected)} id={selected} />}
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

const recentRuns = 12;

const tonesByUrgency = ['', 'good', 'accent', 'warn', 'bad'];

const status: JobColumn = {
  name: 'Status',
  width: '122px',
  cell: (job) => <StatusBadge job={job} />,
  sortValue: (job) => tonesByUrgency.indexOf(assessJob(job, Date.now()).tone),
};
const lastRun: JobColumn = {
  name: 'Last run',
  width: '132px',
  cell: (job) => {
    const run = latestRun(job);
    return run === undefined ? '–' : <Ago timeMs={run.startedAt.getTime()} />;
  },
  sortValue: (job) => latestRun(job)?.startedAt.getTime() ?? null,
};

/** The columns after the name. The `wide-only` ones are also hidden next to the detail panel. */
const columnsByKind: Readonly<Record<JobKind, readonly JobColumn[]>> = {
  cron: [
    status,
    {
      name: 'Schedule',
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
    status,
    {
      name: 'Run by',
      class: 'wide-only',
      cell: (job) => <Instance by={latestRun(job)?.by ?? ''} />,
      sortValue: (job) => latestRun(job)?.by ?? null,
    },
    { ...lastRun, name: 'Started', class: 'job-time' },
  ],
};

interface JobListProps {
  readonly namespaces: readonly string[];
  /** Whether more namespaces may still be found. */
  readonly isSearching: boolean;
  readonly kind: JobKind;
  readonly selected: JobId | null;
}

function JobList({ isSearching, kind, namespaces, selected }: JobListProps): JSX.Element {
  const list = useJobIds(namespaces, kind);
  const columns = columnsByKind[kind].filter((column) => selected === null || !column.class?.includes('wide-only'));
  const [isSorted, setSorted] = useState(false);
  const all = useAllJobs(namespaces, kind, recentRuns, isSorted);
  const sort = useSort<ListedJob, string>(all.found, {
    Job: ({ id }) => id.namespace + id.name,
    ...Object.fromEntries(
      columnsByKind[kind].map(({ name, sortValue }) => [name, ({ job }: ListedJob) => job && sortValue(job)]),
    ),
  });
  const choose = (by: string): void => {
    setSorted(true);
    sort.choose(by);
  };
  const row = (id: JobId, index: number): JSX.Element => (
    <JobRow
      key={jobKey(id)}
      id={id}
      index={index}
      columns={columns}
      isSelected={selected !== null && jobKey(id) === jobKey(selected)}
    />
  );
  const empty = (
    <NoneFound
      title={kind === 'cron' ? 'No scheduled jobs found' : 'No one-time jobs found'}
      seesAll={may.value.readPrefix(chosenNamespace.value)}
    >
      A job appears here when your application calls <code>{kind}()</code> from <code>@conclave/client/jobs</code>.
    </NoneFound>
  );
  return (
    <Panel title="Job list" header={null} class="choices jobs" data={[list, all]}>
      {all.found.length < maxMatches ? null : (
        <Callout tone="plain">A sorted list has only the first {formatCount(maxMatches)} jobs by name.</Callout>
      )}
      <ListView list={list} search={null} empty={isSearching ? <Loading /> : empty}>
        {(ids, onViewportChange) => (
          <VirtualTable
            label="Jobs"
            columns={[{ name: 'Job' }, ...columns]}
            sort={{ ...sort, choose }}
            items={all.isDone ? sort.rows.map(({ id }) => id) : ids}
            row={row}
            onViewportChange={onViewportChange}
          />
        )}
      </ListView>
    </Panel>
  );
}

interface JobRowProps {
  readonly id: JobId;
  readonly index: number;
  readonly columns: readonly JobColumn[];
  readonly isSelected: boolean;
}

function JobRow({ columns, id, index, isSelected }: JobRowProps): JSX.Element {
  const { error, value: job = null } = useJob(id, recentRuns);
  const query = { show: id.kind, prefix: id.namespace, job: id.name };
  return (
    <tr aria-rowindex={index + 2} class={isSelected ? 'selected' : ''} onClick={() => navigate('jobs', query)}>
      <td class="mono" aria-label={id.namespace + id.name}>
        <a class="row-link job-name" href={hrefTo('jobs', query)} title={id.namespace + id.name}>
          <span class="muted">{id.namespace}</span>
          <span>{id.name}</span>
        </a>
      </td>
      {columns.map((column) => (
        <td key={column.name} class={column.class}>
          {error !== null && column === status ? <span class="badge warn">Unreadable</span> : job && column.cell(job)}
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
