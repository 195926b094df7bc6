import { memberStats } from '@conclave/client/internal';
import { type MemberSample, type StatsSpan, statsSpans, type Timings } from '@conclave/protocol';
import type { JSX } from 'preact';
import { useEffect, useMemo, useState } from 'preact/hooks';
import { client } from '../../cluster/connection.ts';
import { connectedTo } from '../../cluster/freshness.ts';
import { freshSamples } from '../../cluster/stats.ts';
import { status } from '../../cluster/status.ts';
import { Loading } from '../../connection-status.tsx';
import { Segments } from '../../design/controls.tsx';
import { Cut } from '../../design/feedback.tsx';
import { formatBytes, formatCompact, formatLatency } from '../../design/format.ts';
import { SortHeader, useSort } from '../../design/sortable.tsx';
import { formatTime } from '../../design/time.tsx';
import { MemberLabel, memberColor } from '../../member-label.tsx';
import { PageHead, Panel } from '../../panel.tsx';
import { choiceOf, route, setParameter } from '../../router.ts';
import { Chart } from './chart.tsx';
import { buildPlot, findLeaderChanges, mergeSamples, type PlotRow, type Samples, toTableRows } from './samples.ts';

const spans: Readonly<Record<StatsSpan, string>> = { minutes: '5 minutes', hours: '6 hours', day: '24 hours' };
const views = { chart: 'Chart', table: 'Table' } as const;

export function LoadPage(): JSX.Element {
  const [span, setSpan] = choiceOf('span', spans);
  const [view, setView] = choiceOf('view', views);
  const hidden = new Set(route.value.query['hide']?.split(',').map(Number));
  const members = (status.value?.members ?? []).map(({ id }) => id);
  const samples = useSamples(span, members);
  const shown = members.filter((id) => !hidden.has(id));
  const toggle = (id: number): void =>
    setParameter('hide', members.filter((other) => hidden.has(other) !== (other === id)).join() || null);
  return (
    <>
      <PageHead page="load">
        <Segments label="Time range" options={spans} value={span} onChange={setSpan} />
        <fieldset class="members-shown" aria-label="Members shown">
          {members.map((id) => (
            <button
              key={id}
              type="button"
              class="button quiet"
              aria-pressed={!hidden.has(id)}
              onClick={() => toggle(id)}
            >
              <MemberLabel id={id} />
            </button>
          ))}
        </fieldset>
        <div class="side">
          <Segments label="View" options={views} value={view} onChange={setView} />
        </div>
      </PageHead>
      {members.length === 0 ? (
        <Loading />
      ) : (
        <div class="charts">
          {measures.map((measure) => (
            <Figure
              key={measure.title}
              measure={measure}
              members={shown}
              samples={samples}
              span={span}
              isTable={view === 'table'}
            />
          ))}
        </div>
      )}
      <p class="muted">
        Latency charts show p99 as a solid line and p50 as a dotted line. Dashed vertical lines mark leader changes.
      </p>
    </>
  );
}

interface FigureProps {
  readonly measure: Measure;
  readonly members: readonly number[];
  readonly samples: Samples;
  readonly span: StatsSpan;
  readonly isTable: boolean;
}

function Figure({ isTable, measure, members, samples, span }: FigureProps): JSX.Element {
  const { median, select, format, title } = measure;
  const ids = members.join(' ');
  const plot = useMemo(() => buildPlot(samples, members, select), [samples, ids, select]);
  const drawn = useMemo(() => {
    if (median === undefined) return plot;
    const { rows } = buildPlot(samples, members, median);
    return { times: plot.times, rows: [...plot.rows, ...rows] };
  }, [plot, median]);
  const { periodMs, samples: count } = statsSpans[span];
  const latest = members.map((member) => {
    const isDown = status.value?.members.find(({ id }) => id === member)?.role === 'unreachable';
    const sample = isDown ? undefined : samples.get(member)?.at(-1);
    const last = sample === undefined ? null : select(sample);
    return (
      <li key={member} class="member" style={{ '--color': `var(${memberColor(member)})` }}>
        {last === null ? '–' : format(last)}
      </li>
    );
  });
  return (
    <Panel title={title} side={<ul class="now side">{latest}</ul>} class="figure" isDirect>
      {isTable ? (
        <SampleTable
          key={ids}
          rows={toTableRows(plot, periodMs / 1_000)}
          members={members}
          format={format}
          title={title}
        />
      ) : (
        <Chart
          plot={drawn}
          members={members}
          format={format}
          leaderChanges={findLeaderChanges(samples)}
          seconds={(periodMs * count) / 1_000}
        />
      )}
    </Panel>
  );
}

interface SampleTableProps extends Pick<FigureProps, 'members'> {
  readonly title: string;
  readonly rows: readonly PlotRow[];
  readonly format: (value: number) => string;
}

const maxRows = 120;

function SampleTable({ members, rows, format, title }: SampleTableProps): JSX.Element {
  const byMember = members.map((id, index) => [id, ({ values }: PlotRow) => values[index] ?? null] as const);
  const sort = useSort<PlotRow, string>(rows, { Time: ({ time }) => time, ...Object.fromEntries(byMember) }, 'Time');
  return (
    <section class="numbers" tabIndex={0} aria-label={`${title} table`}>
      <table class="table">
        <thead>
          <tr>
            <SortHeader sort={sort} by="Time" />
            {members.map((id) => (
              <SortHeader key={id} sort={sort} by={`${id}`} class="number">
                <MemberLabel id={id} />
              </SortHeader>
            ))}
          </tr>
        </thead>
        <tbody>
          {sort.rows.slice(0, maxRows).map(({ time, values }) => (
            <tr key={time}>
              <td class="mono">{formatTime(time * 1_000)}</td>
              {values.map((value, index) => (
                <td key={members[index]} class="number">
                  {value === null ? 'gap' : value === undefined ? '' : format(value)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      <Cut shown={maxRows} total={rows.length} />
    </section>
  );
}

/** Loads the sample history of `members` and appends new samples as they arrive. */
function useSamples(span: StatsSpan, members: readonly number[]): Samples {
  const [samples, setSamples] = useState<Samples>(new Map());
  const connectedMember = connectedTo.value;
  const ids = members.join(' ');
  useEffect(() => setSamples(new Map()), [span]);
  useEffect(() => {
    const abort = new AbortController();
    const { samples: max } = statsSpans[span];
    const add = (member: number, incoming: Parameters<typeof mergeSamples>[1]): void => {
      if (abort.signal.aborted || incoming.length === 0) return;
      setSamples((previous) => new Map(previous).set(member, mergeSamples(previous.get(member) ?? [], incoming, max)));
    };
    // This also runs after a failover, to fill in samples missed while disconnected.
    const loadHistory = async (member: number): Promise<void> => {
      try {
        add(member, await memberStats(client, { member, span, signal: abort.signal }));
      } catch {
        // Without history, the chart starts with the live samples.
      }
    };
    for (const member of members) void loadHistory(member);
    const stop = freshSamples.subscribe((incoming) => {
      for (const fresh of incoming) add(fresh.member, fresh[span]);
    });
    return () => {
      stop();
      abort.abort();
    };
  }, [span, connectedMember, ids]);
  return samples;
}

/** Defines one chart on the Load page. */
export interface Measure {
  readonly title: string;
  readonly select: (sample: MemberSample) => number | null;
  /** An optional p50 series, drawn as a dotted line. */
  readonly median?: (sample: MemberSample) => number | null;
  readonly format: (value: number) => string;
}

type TimingName = 'writes' | 'reads' | 'syncs';

function rate(count: (sample: MemberSample) => number): Measure['select'] {
  return (sample) => (count(sample) * 1_000) / sample.periodMs;
}

function perSecond(value: number): string {
  return `${formatCompact(value)}/s`;
}

function latency(name: TimingName): Pick<Measure, 'select' | 'median' | 'format'> {
  const part = (field: keyof Timings) => (sample: MemberSample) => sample[name][field];
  return { select: part('p99Us'), median: part('p50Us'), format: formatLatency };
}

export const measures: readonly Measure[] = [
  { title: 'Writes', select: rate(({ writes }) => writes.count), format: perSecond },
  { title: 'Write latency', ...latency('writes') },
  { title: 'Reads', select: rate(({ reads }) => reads.count), format: perSecond },
  { title: 'Read latency', ...latency('reads') },
  { title: 'Disk sync', ...latency('syncs') },
  { title: 'Events delivered', select: rate(({ events }) => events), format: perSecond },
  { title: 'Requests rejected', select: rate(({ refused }) => refused), format: perSecond },
  { title: 'Event loop lag', select: ({ loopLagUs }) => loopLagUs, format: formatLatency },
  { title: 'Memory', select: ({ memoryBytes }) => memoryBytes, format: formatBytes },
  { title: 'Connections', select: ({ connections }) => connections, format: formatCompact },
];
