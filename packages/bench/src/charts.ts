// Draws the charts of docs/operations/performance.md from the reports in results/.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { TopLevelSpec } from 'vega-lite';
import type { FleetReport } from './benchmarks/fleet.ts';
import type { SoakReport } from './benchmarks/soak.ts';
import type { SideBySideReport } from './etcd/side-by-side.ts';

const results = join(import.meta.dirname, '../results');
const images = join(import.meta.dirname, '../../../docs/images');

/** These can be told apart with any kind of color blindness (Okabe and Ito). */
const colors = ['#0072b2', '#d55e00', '#009e73'] as const;
const panel = { width: 210, height: 170 };

type Saved<Report> = Report & { readonly nodeVersion: string };

function etcdChart({ etcdVersion, nodeVersion, rows }: Saved<SideBySideReport>): TopLevelSpec {
  // The snapshot's row is not a ratio to etcd.
  const values = rows
    .filter(({ work }) => !work.includes('snapshot'))
    .map(({ better, max, min, ratio, work }) => {
      const gain = (value: number): number => (better === 'higher' ? value : 1 / value);
      return { work, gain: gain(ratio), from: gain(min), to: gain(max) };
    });
  const x = { type: 'quantitative', scale: { type: 'log', base: 2 } } as const;
  return {
    title: `Conclave on Node.js ${nodeVersion} against etcd ${etcdVersion.split(' ').at(-1)}`,
    width: 380,
    data: { values },
    encoding: { y: { field: 'work', sort: null, title: null, axis: { labelLimit: 0, ticks: false } } },
    layer: [
      {
        mark: { type: 'bar', height: 12 },
        encoding: {
          x: { ...x, field: 'gain', title: 'times better than etcd: median, and range of the runs' },
          x2: { datum: 1 },
          color: { condition: { test: 'datum.gain >= 1', value: colors[0] }, value: colors[1] },
        },
      },
      { mark: 'rule', encoding: { x: { ...x, field: 'from' }, x2: { field: 'to' } } },
    ],
  };
}

function fleetChart({ nodeVersion, results: sizes }: Saved<FleetReport>): TopLevelSpec {
  const values = sizes.map(({ clients, cpuPercents, deliveryMs, residentMiB }) => ({
    clients,
    memory: Math.max(...residentMiB),
    cpu: Math.max(...cpuPercents),
    deliveryMs,
  }));
  const titles = {
    memory: 'Memory of a member, MiB',
    cpu: 'CPU of a member, % of a core',
    deliveryMs: 'A change reaches all clients, ms',
  };
  return {
    title: caption(nodeVersion),
    data: { values },
    hconcat: Object.entries(titles).map(([field, title]) => ({
      ...panel,
      title,
      mark: { type: 'line', point: true },
      encoding: { x: { field: 'clients', type: 'quantitative' }, y: { field, type: 'quantitative', title: null } },
    })),
  };
}

function soakChart({ minutes, nodeVersion, series }: Saved<SoakReport>): TopLevelSpec {
  const titles = { 'resident memory': 'Resident memory, MiB', disk: 'Data directory, MiB' };
  return {
    title: caption(nodeVersion),
    hconcat: Object.entries(titles).map(([name, title]) => ({
      ...panel,
      width: 320,
      title,
      data: {
        values: series
          .filter(({ resource }) => resource === name)
          .flatMap(({ member, mib }) => mib.map((y, i) => ({ member, y, minutes: ((i + 1) * minutes) / mib.length }))),
      },
      mark: { type: 'line', strokeWidth: 1 },
      encoding: {
        x: { field: 'minutes', type: 'quantitative' },
        y: { field: 'y', type: 'quantitative', title: null },
        color: { field: 'member', type: 'nominal', scale: { range: [...colors] } },
      },
    })),
  };
}

function caption(nodeVersion: string): NonNullable<TopLevelSpec['title']> {
  return { text: `Node.js ${nodeVersion}`, orient: 'bottom', anchor: 'end', fontSize: 11, fontWeight: 'normal' };
}

/** The chart of each benchmark that has one. */
const charts: Readonly<Record<string, (report: never) => TopLevelSpec>> = {
  etcd: etcdChart,
  fleet: fleetChart,
  soak: soakChart,
};

export function canSave(benchmark: string): boolean {
  return Object.hasOwn(charts, benchmark);
}

/** Replaces the published results of a benchmark, and its chart. */
export async function saveReport(benchmark: string, report: Saved<object>): Promise<void> {
  await writeFile(join(results, `${benchmark}.json`), `${JSON.stringify(report)}\n`);
  await drawCharts();
}

export async function drawCharts(): Promise<void> {
  // Loaded late, so that the libraries do not share a heap with a load generator.
  const [{ parse, View }, { compile }] = await Promise.all([import('vega'), import('vega-lite')]);
  for (const [name, chart] of Object.entries(charts)) {
    const report = JSON.parse(await readFile(join(results, `${name}.json`), 'utf8')) as never;
    const { spec } = compile({ ...chart(report), padding: 12 }, { config: { mark: { color: colors[0] } } });
    await writeFile(join(images, `performance-${name}.svg`), await new View(parse(spec), { renderer: 'none' }).toSVG());
  }
}
