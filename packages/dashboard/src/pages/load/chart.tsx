import type { JSX } from 'preact';
import { useLayoutEffect, useRef } from 'preact/hooks';
import uPlot from 'uplot';
import { isDark } from '../../design/theme.ts';
import { formatTime } from '../../design/time.tsx';
import { memberColor } from '../../member-label.tsx';
import type { LeaderChange, Plot } from './samples.ts';

export interface ChartProps {
  readonly plot: Plot;
  /** One member per plot row. An optional second set of rows holds the medians, in the same order. */
  readonly members: readonly number[];
  readonly format: (value: number) => string;
  readonly leaderChanges: readonly LeaderChange[];
  /** Width of the time window. */
  readonly seconds: number;
}

const height = 148;
const minWindowSeconds = 60;

/** A time series chart. It is hidden from screen readers, which can use the table view instead. */
export function Chart({ members, plot, seconds, format, leaderChanges }: ChartProps): JSX.Element {
  const element = useRef<HTMLDivElement>(null);
  const chart = useRef<uPlot | null>(null);
  const latest = useRef({ leaderChanges, seconds });
  latest.current = { leaderChanges, seconds };
  const rows = plot.rows.length;
  const isPaintedDark = isDark.value;
  useLayoutEffect(() => {
    const parent = element.current as HTMLDivElement;
    const color = (name: string): string => resolveColor(parent, name);
    const [line, muted] = [color('--line'), color('--muted')];
    const font = `11px ${getComputedStyle(parent).fontFamily}`;
    const axis = { stroke: muted, font, ticks: { show: false }, grid: { stroke: line, width: 1 } };
    const drawLeaderChanges = (self: uPlot): void => {
      const { ctx } = self;
      const { height: length, left, top, width } = self.bbox;
      ctx.save();
      ctx.setLineDash([3 * devicePixelRatio, 3 * devicePixelRatio]);
      ctx.lineWidth = devicePixelRatio;
      for (const { leader, sinceMs } of latest.current.leaderChanges) {
        const x = self.valToPos(sinceMs / 1_000, 'x', true);
        if (x < left || x > left + width) continue;
        ctx.strokeStyle = color(memberColor(leader));
        ctx.beginPath();
        ctx.moveTo(x, top);
        ctx.lineTo(x, top + length);
        ctx.stroke();
      }
      ctx.restore();
    };
    const instance = new uPlot(
      {
        width: parent.clientWidth,
        height,
        legend: { show: false },
        cursor: { sync: { key: 'load' }, y: false, points: { size: 5 }, drag: { x: false, y: false } },
        padding: [8, 8, 0, 0],
        scales: {
          x: {
            time: true,
            // Narrow the window if there is little data yet.
            range: (_self, min, max) => [
              Math.max(max - latest.current.seconds, Math.min(min, max - minWindowSeconds)),
              max,
            ],
          },
          y: { range: (_self, _min, max) => [0, (max ?? 0) > 0 ? max * 1.1 : 1] },
        },
        axes: [
          {
            ...axis,
            size: 24,
            space: 70,
            values: (_self, times, _axis, _space, step) => times.map((time) => formatTick(time, step)),
          },
          { ...axis, size: 62, space: 34, values: (_self, values) => values.map(format) },
        ],
        series: [
          {},
          ...Array.from({ length: rows }, (_, index) => {
            const isMedian = index >= members.length;
            const member = members[index % members.length] ?? 0;
            return {
              stroke: color(memberColor(member)),
              width: isMedian ? 1 : 1.6,
              ...(isMedian ? { dash: [2, 3] } : {}),
              points: { show: true, size: 3, filter: findIsolatedPoints },
            };
          }),
        ],
        hooks: { drawAxes: [drawLeaderChanges] },
      },
      [[], ...Array.from({ length: rows }, () => [])],
      parent,
    );
    chart.current = instance;
    const resized = new ResizeObserver(() => instance.setSize({ width: parent.clientWidth, height }));
    resized.observe(parent);
    return () => {
      resized.disconnect();
      instance.destroy();
    };
  }, [members.join(' '), rows, isPaintedDark]);
  useLayoutEffect(() => {
    chart.current?.setData([plot.times, ...plot.rows] as unknown as uPlot.AlignedData);
  }, [plot, isPaintedDark, rows]);
  return <div ref={element} class="chart" aria-hidden="true" />;
}

/** Returns the indexes of values between two gaps. They have no line segment, so they are drawn as dots. */
function findIsolatedPoints({ data }: uPlot, series: number): number[] {
  const points = [...(data[series] ?? []).entries()].filter(([, value]) => value !== undefined);
  const isIsolated = ([, value]: (typeof points)[number], index: number): boolean =>
    typeof value === 'number' &&
    typeof points[index - 1]?.[1] !== 'number' &&
    typeof points[index + 1]?.[1] !== 'number';
  return points.filter(isIsolated).map(([index]) => index);
}

/** Resolves a `light-dark()` CSS variable to a concrete color for the canvas. */
function resolveColor(element: HTMLElement, name: string): string {
  const probe = document.createElement('i');
  probe.style.color = `var(${name})`;
  element.append(probe);
  const { color } = getComputedStyle(probe);
  probe.remove();
  return color;
}

/** Omits the seconds if ticks are at least a minute apart. */
function formatTick(seconds: number, step: number): string {
  const text = formatTime(seconds * 1_000);
  return step < 60 ? text : text.slice(0, -3);
}
