import type { JSX } from 'preact';
import { NoPermission } from '../../auth/no-permission.tsx';
import { may } from '../../auth/user.ts';
import { Segments } from '../../design/controls.tsx';
import { Empty } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Ago } from '../../design/time.tsx';
import { type Column, VirtualTable } from '../../design/virtual-scroll.tsx';
import { ListView } from '../../list-view.tsx';
import { hrefTo, navigate, route } from '../../router.ts';
import type { Job, JobId, JobKind } from './job.ts';
import { Instance, JobDetail, NextRun, StatusBadge } from './job-detail.tsx';
import { useActiveNamespaces, useJob, useJobIds } from './queries.ts';

export function JobsPage(): JSX.Element {
  const { jobNamespaces } = may.value;
  const { job = null, namespace = jobNamespaces[0] ?? '', show } = route.value.query;
  const kind = show === 'once' ? 'once' : 'cron';
  const others = [...new Set([...jobNamespaces, ...useActiveNamespaces()])].filter(
    (other) => other !== namespace && may.value.readPrefix(`${other}jobs/`),
  );
  return (
    <>
      <div class="page-head">
        <h1>Jobs</h1>
        <Segments
          label="Kind of job"
          options={{ cron: 'Scheduled', once: 'One-time' }}
          value={kind}
          onChange={(next) => navigate('jobs', { show: next, namespace })}
        />
        <input
          key={namespace}
          class="input side namespace"
          placeholder="Namespace"
          aria-label="Namespace"
          defaultValue={namespace}
          onChange={({ currentTarget }) => navigate('jobs', { show: kind, namespace: currentTarget.value })}
        />
      </div>
      {others.length === 0 ? null : (
        <p class="toolbar muted">
          Other namespaces:
          {others.map((other) => (
            <a key={other} class="badge accent" href={hrefTo('jobs', { show: kind, namespace: other })}>
              {other === '' ? 'top level' : other}
            </a>
          ))}
        </p>
      )}
      {may.value.readPrefix(`${namespace}jobs/`) ? (
        <div key={`${kind} ${namespace}`} class={job === null ? 'stack' : 'split has-selection'}>
          <JobList namespace={namespace} kind={kind} selected={job} />
          {job === null ? null : <JobDetail key={job} id={{ namespace, kind, name: job }} />}
        </div>
      ) : (
        <NoPermission needs={`keys read ${namespace}jobs/`} />
      )}
    </>
  );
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
    const run = running ?? runs[0];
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
      cell: ({ running, runs }) => <Instance by={(running ?? runs[0])?.by ?? ''} />,
    },
    { ...lastRun, name: 'Started' },
  ],
};

interface JobListProps extends Omit<JobId, 'name'> {
  readonly selected: string | null;
}

function JobList({ kind, namespace, selected }: JobListProps): JSX.Element {
  const list = useJobIds(namespace, kind);
  const columns = columnsByKind[kind].filter((column) => selected === null || column.class === undefined);
  const row = (id: JobId, index: number): JSX.Element => (
    <JobRow key={id.name} id={id} index={index} columns={columns} isSelected={id.name === selected} />
  );
  const empty = (
    <Empty title={kind === 'cron' ? 'No scheduled jobs' : 'No one-time jobs'}>
      A job appears here when your application calls <code>{kind}()</code> from <code>@conclave/client/jobs</code>.
    </Empty>
  );
  return (
    <section class="panel choices jobs" aria-label="Job list">
      <ListView list={list} search={null} empty={empty}>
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
  const query = { show: id.kind, namespace: id.namespace, job: id.name };
  return (
    <tr aria-rowindex={index + 2} class={isSelected ? 'selected' : ''} onClick={() => navigate('jobs', query)}>
      <td class="mono">
        <a class="row-link" href={hrefTo('jobs', query)} title={id.name}>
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
