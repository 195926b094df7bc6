import { abbreviateSecrets, reveal } from '@conclave/config/internal';
import { diffLines } from 'diff';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { changedFields, type Row } from './changed-fields.ts';
import { detectView, formatValue, prettyJson } from './value.ts';

/** Unchanged lines shown around each change. */
const contextLines = 2;
/** A line diff of larger values would freeze the page. */
const maxBytes = 262_144;

export interface DiffProps {
  /** `null` if the key did not exist. */
  readonly before: Uint8Array | null;
  readonly after: Uint8Array | null;
}

/** Shows JSON by path. Any other value gets a line diff. */
export function Diff({ after, before }: DiffProps): JSX.Element {
  const rows = useMemo(() => changedFields(before, after), [before, after]);
  const [isOpen, setOpen] = useState(false);
  if (rows === null || rows.length === 0) return <LineDiff before={before} after={after} />;
  return (
    <div class="changes">
      <Rows rows={rows} />
      <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
        <summary class="muted">Show in context</summary>
        {isOpen ? <LineDiff before={before} after={after} /> : null}
      </details>
    </div>
  );
}

/** JSON is pretty-printed first, so formatting changes are ignored. */
function LineDiff({ after, before }: DiffProps): JSX.Element {
  const rows = changedLines(before, after);
  if (rows === null) return <p class="muted">The values are too large or differ too much to compare.</p>;
  if (rows.every(({ kind }) => kind === 'same' || kind === 'gap')) {
    return <p class="muted">{isEqual(before, after) ? 'No difference.' : 'Only the formatting is different.'}</p>;
  }
  return <Rows rows={rows} />;
}

function Rows({ rows }: { readonly rows: readonly Row[] }): JSX.Element {
  const marks: Readonly<Record<string, string>> = { added: '+', removed: '−' };
  // A line with an unchanged secret can differ by its comma.
  const removed = rows.flatMap(({ kind, line }) => (kind === 'removed' ? line : [])).join();
  return (
    <pre class="difference">
      {rows.map(({ kind, line }, index) => {
        const shown = abbreviateSecrets(line, (secret) => kind === 'added' && !removed.includes(secret));
        return (
          <span key={`${index} ${line}`} class={kind}>
            <i>{marks[kind] ?? ' '}</i>
            {shown}
            {'\n'}
          </span>
        );
      })}
    </pre>
  );
}

/** Returns `null` if the comparison would take too long. */
function changedLines(before: Uint8Array | null, after: Uint8Array | null): Row[] | null {
  if ((before?.length ?? 0) + (after?.length ?? 0) > maxBytes) return null;
  const changes = diffLines(toDiffText(before), toDiffText(after), { timeout: 500 });
  if (changes === undefined) return null;
  return changes.flatMap(({ added, removed, value }, index) => {
    const kind = added ? 'added' : removed ? 'removed' : 'same';
    const lines = value.replace(/\n$/, '').split('\n');
    const isFirst = index === 0;
    const isLast = index === changes.length - 1;
    const shown = kind === 'same' ? collapse(lines, isFirst, isLast) : lines;
    return shown.map((line): Row => ({ kind: line === null ? 'gap' : kind, line: line ?? '⋯' }));
  });
}

/** Collapses a run of unchanged lines. `null` marks the omitted part. */
function collapse(lines: readonly string[], isFirst: boolean, isLast: boolean): readonly (string | null)[] {
  const head = isFirst ? 0 : contextLines;
  const tail = isLast ? 0 : contextLines;
  if (lines.length <= head + tail + 1) return lines;
  return [...lines.slice(0, head), null, ...lines.slice(lines.length - tail)];
}

function toDiffText(value: Uint8Array | null): string {
  if (value === null) return '';
  // Indentation stays as it is. In plain text, backslashes are doubled so that they cannot imitate an escape.
  const text =
    prettyJson(value)?.replace(/[^ \n][^\n]*/g, reveal) ??
    formatValue(value, detectView(value))
      .replaceAll('\\', '\\\\')
      .replace(/[^ \n]+/g, reveal);
  return text.endsWith('\n') || text === '' ? text : `${text}\n`;
}

function isEqual(before: Uint8Array | null, after: Uint8Array | null): boolean {
  return before?.length === after?.length && (before ?? []).every((byte, index) => byte === after?.[index]);
}
