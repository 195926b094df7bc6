import { abbreviateSecrets, hasRightToLeft } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { formatCountOf } from '../../design/format.ts';
import { allLines, changedFields, changedLines, type Row } from './diff-rows.ts';
import { markWords, type Piece } from './diff-words.ts';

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
  const count = rows.at(-1)!.change + 1;
  return (
    <div class="changes">
      {count > 1 ? <p class="muted">{formatCountOf(count, 'change')}</p> : null}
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

/** `Review` finds the changed pieces by `data-change`, and the changes that are not drawn yet by `data-more`. */
function Rows({ rows }: { readonly rows: readonly Row[] }): JSX.Element {
  const [count, setCount] = useState(rowsPerStep);
  const marks: Readonly<Record<string, string>> = { added: '+', removed: '−' };
  const marked = useMemo(() => {
    // A line with an unchanged secret can differ by its comma.
    const removed = rows.flatMap(({ kind, line }) => (kind === 'removed' ? line : [])).join();
    const abbreviate = ({ kind, line }: Row): string =>
      abbreviateSecrets(line, (secret) => kind === 'added' && !removed.includes(secret));
    return markWords(rows.slice(0, count).map((row) => ({ ...row, line: abbreviate(row) })));
  }, [rows, count]);
  return (
    <>
      <pre class="difference">
        {rows.slice(0, count).map(({ change, kind, line }, index) => (
          <span key={index} class={kind}>
            <i>{marks[kind] ?? ' '}</i>
            {hasRightToLeft(line) ? drawInOrder(marked[index]!, change) : draw(marked[index]!, change)}
            {'\n'}
          </span>
        ))}
      </pre>
      {rows.length <= count ? null : (
        <button
          type="button"
          class="button"
          data-more={rows.at(-1)!.change - rows[count]!.change + 1}
          onClick={() => setCount(count + rowsPerStep)}
        >
          {`These are ${count.toLocaleString()} of ${rows.length.toLocaleString()} lines. Show more`}
        </button>
      )}
    </>
  );
}

function draw(pieces: readonly Piece[], change: number): (JSX.Element | string)[] {
  return pieces.map(({ kind, text }, index) => {
    if (kind === 'same') return text;
    const Tag = ({ folded: 'small', words: 'mark', line: 'span' } as const)[kind];
    return (
      <Tag key={index} data-change={kind === 'folded' ? undefined : change}>
        {text}
      </Tag>
    );
  });
}

/** Keeps right-to-left text from changing the order of the strings around it. */
function drawInOrder(pieces: readonly Piece[], change: number): JSX.Element[] {
  const groups: Piece[][] = [[]];
  for (const { kind, text } of pieces) {
    for (const part of text.split(/(?<!\\)(")/).filter((each) => each !== '')) {
      if (part === '"') groups.push([{ kind, text: part }], []);
      else groups.at(-1)!.push({ kind, text: part });
    }
  }
  return groups.map((group, index) => (
    <bdi key={index} dir="ltr">
      {draw(group, change)}
    </bdi>
  ));
}

function isEqual(before: Uint8Array | null, after: Uint8Array | null): boolean {
  return before?.length === after?.length && (before ?? []).every((byte, index) => byte === after?.[index]);
}
