// Only `code-editor.tsx` imports this module, on demand, because CodeMirror is about as large as the whole dashboard.
import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { json, jsonLanguage } from '@codemirror/lang-json';
import { bracketMatching, HighlightStyle, indentOnInput, syntaxHighlighting } from '@codemirror/language';
import { Compartment, type Extension, type Text } from '@codemirror/state';
import { Decoration, EditorView, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';

/** Offsets into the text. */
export interface Span {
  readonly start: number;
  readonly end: number;
}

export interface EditorContent {
  readonly label: string;
  /** Lines end with a line feed. */
  readonly text: string;
  readonly isJson: boolean;
  /** The place to mark. `syntax` stands for the first syntax error, because `JSON.parse` does not always locate it. */
  readonly problem: Span | 'syntax' | null;
}

export interface Editor {
  show(content: EditorContent): void;
  destroy(): void;
}

/** Custom properties reach into the shadow root, so the editor follows the page's theme. */
const theme = EditorView.theme({
  '&': { maxHeight: '55dvh', backgroundColor: 'var(--surface)' },
  '&.cm-focused': { outline: 'none' },
  '.cm-scroller': { font: '12px / 1.5 var(--mono)' },
  '.cm-content': { caretColor: 'var(--text)' },
  '.cm-content, .cm-gutter': { minHeight: '200px' },
  '.cm-gutters': { border: 'none', backgroundColor: 'var(--sunken)', color: 'var(--muted)' },
  '.problem-line': { backgroundColor: 'var(--bad-fill)' },
  '.problem': { textDecoration: 'underline wavy var(--bad)', textDecorationSkipInk: 'none' },
});

const colors = HighlightStyle.define([
  { tag: tags.propertyName, color: 'var(--accent)' },
  { tag: tags.string, color: 'var(--good)' },
  { tag: [tags.number, tags.bool, tags.null], color: 'var(--warn)' },
]);

const jsonSupport = [json(), syntaxHighlighting(colors), bracketMatching(), indentOnInput()];

/** Creates an editor in `host` and focuses it. Tab is not bound, so it leaves the editor as it leaves any field. */
export function createEditor(host: HTMLElement, initialText: string, onInput: (text: string) => void): Editor {
  const settings = new Compartment();
  const view = new EditorView({
    // The Content-Security-Policy forbids `<style>`. In a shadow root, CodeMirror adopts a style sheet instead.
    parent: host.attachShadow({ mode: 'open' }),
    doc: initialText,
    extensions: [
      theme,
      lineNumbers(),
      highlightSpecialChars(),
      history(),
      keymap.of([...defaultKeymap, ...historyKeymap]),
      EditorView.lineWrapping,
      EditorView.updateListener.of(({ docChanged, state }) => docChanged && onInput(state.doc.toString())),
      settings.of([]),
    ],
  });
  // The editor can load after the user has begun to type in another field of its form.
  const active = document.activeElement;
  if (!(active instanceof HTMLInputElement && host.closest('form')?.contains(active) === true)) view.focus();
  const show = ({ isJson, label, problem, text }: EditorContent): void => {
    const { doc } = view.state;
    if (text !== doc.toString()) view.dispatch({ changes: { from: 0, to: doc.length, insert: text } });
    const span = problem === 'syntax' ? findSyntaxError(text) : problem;
    const attributes = { 'aria-label': label, 'aria-invalid': `${problem !== null}`, tabindex: '0' };
    const marks = span === null ? [] : mark(view.state.doc, span);
    view.dispatch({
      effects: settings.reconfigure([EditorView.contentAttributes.of(attributes), isJson ? jsonSupport : [], marks]),
    });
    // Scrolling to a syntax error would take the view away from where the user types.
    if (problem !== null && problem !== 'syntax') view.dispatch({ effects: EditorView.scrollIntoView(problem.start) });
  };
  return { show, destroy: () => view.destroy() };
}

function findSyntaxError(text: string): Span | null {
  const cursor = jsonLanguage.parser.parse(text).cursor();
  while (cursor.next()) if (cursor.type.isError) return { start: cursor.from, end: cursor.to };
  return null;
}

/** Highlights the first line of the span. The marks apply only to `doc`, and `show` replaces them after a change. */
function mark(doc: Text, { end, start }: Span): Extension {
  const line = doc.lineAt(start);
  const to = Math.min(Math.max(end, start + 1), line.to);
  const marks = Decoration.set([
    Decoration.line({ class: 'problem-line' }).range(line.from),
    ...(start < to ? [Decoration.mark({ class: 'problem' }).range(start, to)] : []),
  ]);
  return EditorView.decorations.of(({ state }) => (state.doc === doc ? marks : Decoration.none));
}
