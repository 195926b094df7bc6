import { abbreviateSecrets, hasRightToLeft } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { allLines, changedFields, changedLines, type Row } from './diff-rows.ts';

/** More rows at once would freeze the page. */
const rowsPerStep = 5_000;

export interface DiffProps {
  /** `null` if the key did not exist. */
  readonly before: Uint8Array | null;
  readonly after: Uint8Array | null;
}

/** Shows JSON by path, and any other value by lines. The whole new value can be opened. */
export function Diff({ after, before }: DiffProps): JSX.Element {
  const fields = useMemo(() => changedFields(before, after), [before, after]);
  const rows = useMemo(() => (fields.length > 0 ? fields : changedLines(before, after)), [fields]);
  if (rows.length === 0)
    return <p class="muted">{isEqual(before, after) ? 'No difference.' : 'Only the formatting is different.'}</p>;
  return (
    <div class="changes">
      <Rows rows={rows} />
      {fields.length > 0 ? <MoreRows title="Show in context" listRows={() => changedLines(before, after)} /> : null}
      {before === null || after === null ? null : (
        <MoreRows title="Show the new value" listRows={() => allLines(after)} />
      )}
    </div>
  );
}

function MoreRows({ listRows, title }: { readonly title: string; readonly listRows: () => Row[] }): JSX.Element {
  const [isOpen, setOpen] = useState(false);
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary class="muted">{title}</summary>
      {isOpen ? <Rows rows={listRows()} /> : null}
    </details>
  );
}

function Rows({ rows }: { readonly rows: readonly Row[] }): JSX.Element {
  const [count, setCount] = useState(rowsPerStep);
  const marks: Readonly<Record<string, string>> = { added: '+', removed: '−' };
  // A line with an unchanged secret can differ by its comma.
  const removed = rows.flatMap(({ kind, line }) => (kind === 'removed' ? line : [])).join();
  return (
    <>
      <pre class="difference">
        {rows.slice(0, count).map(({ kind, line }, index) => (
          <span key={index} class={kind}>
            <i>{marks[kind] ?? ' '}</i>
            {inOrder(abbreviateSecrets(line, (secret) => kind === 'added' && !removed.includes(secret)))}
            {'\n'}
          </span>
        ))}
      </pre>
      {rows.length <= count ? null : (
        <button type="button" class="button" onClick={() => setCount(count + rowsPerStep)}>
          {`These are ${count.toLocaleString()} of ${rows.length.toLocaleString()} lines. Show more`}
        </button>
      )}
    </>
  );
}

/** Keeps right-to-left text from changing the order of the strings around it. */
function inOrder(line: string): string | JSX.Element[] {
  if (!hasRightToLeft(line)) return line;
  return line.split(/(?<!\\)(")/).map((part, index) => (
    <bdi key={index} dir="ltr">
      {part}
    </bdi>
  ));
}

function isEqual(before: Uint8Array | null, after: Uint8Array | null): boolean {
  return before?.length === after?.length && (before ?? []).every((byte, index) => byte === after?.[index]);
}
