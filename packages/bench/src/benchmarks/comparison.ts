// Times the comparison of two documents of about a megabyte, for ordinary edits and for hostile pairs.
import { describeChanges } from '@conclave/config/internal';
import { formatNumber } from '../harness/format.ts';
import { median } from '../harness/statistics.ts';

export interface DocumentComparisonReport {
  readonly rows: readonly { readonly name: string; readonly changes: number; readonly medianMs: number }[];
  readonly met: boolean;
}

const targetMs = 1_000;
const rounds = 3;

let seed = 1;
const random = (below: number): number => (seed = (seed * 48_271) % 2_147_483_647) % below;
const listOf = <T>(length: number, item: (index: number) => T): T[] => Array.from({ length }, (_, i) => item(i));
const letters = (length: number, first: number, count: number): string =>
  listOf(length, () => String.fromCharCode(first + random(count))).join('');

const routes = (): object[] =>
  listOf(14_000, (i) => ({ path: `/api/v1/r${i}`, upstream: `web-${i % 50}`, timeoutMs: i, on: true }));
const lines = (): string[] => listOf(40_000, (i) => `line number ${i} of text`);
const bits = (): number[] => listOf(500_000, () => random(2));
const russian = (): string => listOf(80_000, () => letters(3 + random(6), 0x430, 32)).join(' ');
const nested = (leaf: number): string => `${'['.repeat(500_000)}${leaf}${']'.repeat(500_000)}`;
const asJson = (...values: unknown[]): string[] => values.map((value) => JSON.stringify(value));

const pairs: Readonly<Record<string, () => string[]>> = {
  'one of 14,000 routes removed': () => asJson(routes(), routes().toSpliced(5, 1)),
  'every route edited': () =>
    asJson(
      routes(),
      routes().map((route) => ({ ...route, on: false })),
    ),
  'the routes reversed': () => asJson(routes(), routes().toReversed()),
  'every tenth line of a text edited': () =>
    asJson(
      lines().join('\n'),
      lines()
        .map((line, i) => (i % 10 === 0 ? `${line}!` : line))
        .join('\n'),
    ),
  'a Russian text replaced': () => asJson(russian(), russian()),
  'a Chinese text replaced': () => asJson(letters(330_000, 0x4e00, 5_000), letters(330_000, 0x4e00, 5_000)),
  'a letter with 500,000 accents': () => asJson('a', `a${'\u0301\u0323'.repeat(250_000)}`),
  'two lists of random bits': () => asJson(bits(), bits()),
  'lists nested 500,000 deep': () => [nested(1), nested(2)],
};

export function measureDocumentComparison(progress: (text: string) => void): DocumentComparisonReport {
  const rows = Object.entries(pairs).map(([name, create]) => {
    progress(name);
    const [before = '', after = ''] = create();
    let changes = 0;
    const timesMs = listOf(rounds, () => {
      const startedMs = performance.now();
      changes = describeChanges(before, after).length;
      return performance.now() - startedMs;
    });
    return { name, changes, medianMs: median(timesMs) };
  });
  return { rows, met: rows.every(({ medianMs }) => medianMs < targetMs) };
}

export function formatDocumentComparison({ rows }: DocumentComparisonReport): string {
  return rows
    .map(({ changes, medianMs, name }) => `${name}: ${formatNumber(medianMs)} ms, ${changes} changes`)
    .join('\n');
}
