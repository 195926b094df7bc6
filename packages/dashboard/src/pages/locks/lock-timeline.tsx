import type { JSX } from 'preact';
import type { Reading } from '../../cluster/polling.ts';
import { formatCount, formatDuration } from '../../design/format.ts';
import { Clock, formatTime } from '../../design/time.tsx';
import { Panel } from '../../panel.tsx';
import { endings, Requester } from './labels.tsx';
import { type Bar, type Lane, layOut } from './timeline-layout.ts';

interface LockTimelineProps {
  readonly bars: readonly Bar[];
  readonly isStandby: boolean;
  readonly data: readonly Reading[];
}

/** Draws when each process waited for a lock and held it. */
export function LockTimeline({ bars, data, isStandby }: LockTimelineProps): JSX.Element | null {
  if (bars.length === 0) return null;
  const { fromMs, lanes, omitted, toMs } = layOut(bars);
  const percent = (ms: number): string => `${(100 * ms) / (toMs - fromMs)}%`;
  const draw = (bar: Bar): JSX.Element => {
    const waitEndMs = bar.grantedMs ?? bar.toMs;
    const part = (type: string, startMs: number, endMs: number): JSX.Element => (
      <i
        class={type}
        title={describeBar(bar)}
        style={{ left: percent(startMs - fromMs), width: percent(endMs - startMs) }}
      />
    );
    const isLost = bar.end !== null && endings[bar.end].tone === 'bad';
    return (
      <>
        {waitEndMs > bar.fromMs ? part(bar.end === 'gave-up' ? 'gave-up' : 'waiting', bar.fromMs, waitEndMs) : null}
        {bar.grantedMs === null ? null : part(isLost ? 'lost' : 'holding', bar.grantedMs, bar.toMs)}
      </>
    );
  };
  const legend = {
    holding: 'Holding',
    waiting: isStandby ? 'Standing by' : 'Waiting',
    'gave-up': 'Gave up',
    lost: 'Lost',
  };
  const side = (
    <ul class="side muted" aria-hidden="true">
      {Object.entries(legend).map(([type, text]) => (
        <li key={type}>
          <i class={type} /> {text}
        </li>
      ))}
    </ul>
  );
  return (
    <Panel title="Timeline" class={`lock-timeline ${isStandby ? 'standby' : ''}`} side={side} data={data}>
      <div class="body">
        {lanes.map((lane) => (
          <div key={lane.name} class="lane">
            <p class="truncate">
              <Requester of={lane.first} />
            </p>
            <figure class="tracks" aria-label={describeLane(lane)}>
              {lane.tracks.map((track, index) => (
                <div key={index}>{track.map(draw)}</div>
              ))}
            </figure>
          </div>
        ))}
        <div class="lane muted">
          <p>{omitted === 0 ? null : `${formatCount(omitted)} more not drawn`}</p>
          <p class="time-axis">
            <Clock timeMs={fromMs} />
            <span>← {formatDuration(toMs - fromMs)} →</span>
            <Clock timeMs={toMs} />
          </p>
        </div>
      </div>
    </Panel>
  );
}

function describeBar({ end, fromMs, grantedMs, toMs }: Bar): string {
  const waitedMs = (grantedMs ?? toMs) - fromMs;
  const waited = waitedMs === 0 ? [] : [`waited ${formatDuration(waitedMs)}`];
  const held = grantedMs === null ? [] : [`held ${formatDuration(toMs - grantedMs)}`];
  return [formatTime(fromMs), ...waited, ...held, end === null ? 'Ongoing' : endings[end].text].join(' · ');
}

function describeLane({ tracks }: Lane): string {
  const bars = tracks.flat();
  const granted = bars.filter(({ grantedMs }) => grantedMs !== null);
  return `${granted.length} of ${bars.length} requests granted`;
}
