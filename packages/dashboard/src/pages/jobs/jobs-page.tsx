import { type Job } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { NoneFound, NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { Segments } from '../../design/controls.tsx';
import { Empty, Failure } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Ago } from '../../design/time.tsx';
import { type Column, VirtualTable } from '../../design/virtual-scroll.tsx';
import { ListView } from '../../list-view.tsx';
import { chosenNamespace, hrefTo, navigate, route } from '../../router.ts';
import { UnknownPrefix } from '../keys/unknown-prefix.tsx';
import { type JobId, type JobKind, jobKey } from './job.ts';
import { Instance, JobDetail, NextRun, StatusBadge } from './job-detail.tsx';
import { useJob, useJobIds, useJobNamespaces } from './queries.ts';

export function JobsPage(): JSX.Element {
  const { job = null, prefix = chosenNamespace.value, show } = route.value.query;
  const kind = show === 'once' ? 'once' : 'cron';
  const { error, found: namespaces, isDone } = useJobNamespaces(prefix);
  const selected: JobId | null = job === null ? null : { namespace: prefix, kind, name: job };
  // Without any namespace that the user may read, an empty list would claim that there are no jobs.
  const isAllowed =
    may.value.readPrefix(`${prefix}jobs/`) || (prefix === chosenNamespace.value && (namespaces.length > 0 || !isDone));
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
        <input
          class="input side job-prefix"
          placeholder="Add prefix"
          aria-label="Add prefix"
          onChange={({ currentTarget }) =>
            navigate('jobs', { show: kind, namespace: null, prefix: withSeparator(currentTarget.value) })
          }
        />
      </div>
      <Failure error={error} />
      {prefix === chosenNamespace.value ? null : <UnknownPrefix prefix={prefix} />}
      {isAllowed ? (
        <div class={selected === null ? 'stack' : 'split has-selection'}>
          <JobList
            key={`${kind} ${namespaces.join()}`}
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

function withSeparator(prefix: string): string {
  return prefix.trim().replace(/[\p{L}\p{N}]$/u, '$&/');
}

interface JobColumn extends Column {
  readonly cell: (job: Job) => JSX.Element | string;
}

const recentRuns = 12;

const status: JobColumn = { name: 'Status', width: '122px', cell: (job) => <StatusBadge job={job} /> };
const lastRun: JobColumn = {
  name: 'Last run',
  width: '132px',
  cell: ({ running, runs }) => {
    const run = latestRun({ running, runs });
    return run === undefined ? '–' : <Ago timeMs={run.startedAt.getTime()} />;
  },
};

/** The columns after the name. The `wide-only` ones are also hidden next to the detail panel. */
const columnsByKind: Readonly<Record<JobKind, readonly JobColumn[]>> = {
  cron: [
    status,
    {
      name: 'Schedule',
      class: 'wide-only',
      cell: ({ cron }) => <code title={cron?.timezone}>{cron?.schedule}</code>,
    },
    { name: 'Recent runs', width: '124px', class: 'wide-only', cell: ({ runs }) => <RunStrip runs={runs} /> },
    { ...lastRun, class: 'wide-only' },
    { name: 'Next run', width: '120px', cell: (job) => <NextRun job={job} /> },
    {
      name: 'Instances',
      width: '88px',
      class: 'number wide-only',
      cell: ({ instances }) => (instances === null ? '–' : formatCount(instances.count)),
    },
  ],
  once: [
    status,
    {
      name: 'Run by',
      class: 'wide-only',
      cell: (job) => <Instance by={latestRun(job)?.by ?? ''} />,
    },
    { ...lastRun, name: 'Started' },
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
  const columns = columnsByKind[kind].filter((column) => selected === null || column.class === undefined);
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
      A job appears here when your application calls <code>{kind}()</code> from <code>@conclave/client/jobs</code>. If
      its prefix is no namespace and no instance is running, add the prefix above.
    </NoneFound>
  );
  return (
    <section class="panel choices jobs" aria-label="Job list">
      <ListView list={list} search={null} empty={isSearching ? <Empty title="Loading…" /> : empty}>
        {(ids, onViewportChange) => (
          <VirtualTable
            label="Jobs"
            columns={[{ name: 'Job' }, ...columns]}
            items={ids}
            row={row}
            onViewportChange={onViewportChange}
          />
        )}
      </ListView>
    </section>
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
      <td class="mono">
        <a class="row-link" href={hrefTo('jobs', query)} title={id.namespace + id.name}>
          <span class="muted">{id.namespace}</span>
          {id.name}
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
  return running ?? runs.find(({ state }) => state !== 'skipped');
}

/** Draws one bar per run, oldest first. Failures are taller, so they stand out without color. */
function RunStrip({ runs }: Pick<Job, 'runs'>): JSX.Element {
  const label = `${runs.filter(({ state }) => state === 'failed').length} of the last ${runs.length} runs failed`;
  return (
    <span class="run-strip" title={label}>
      <span class="visually-hidden">{label}</span>
      {Array.from({ length: recentRuns }, (_, slot) => (
        <i key={slot} class={runs[recentRuns - 1 - slot]?.state} />
      ))}
    </span>
  );
}
