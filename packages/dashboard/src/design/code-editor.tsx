import type { JSX } from 'preact';
import { useEffect, useLayoutEffect, useRef, useState } from 'preact/hooks';
import type { Editor, EditorContent } from './codemirror.ts';

export interface CodeEditorProps extends EditorContent {
  readonly onInput: (text: string) => void;
}

/** Loads CodeMirror on first use. Falls back to a text area, because the member that served the page may be down. */
export function CodeEditor(props: CodeEditorProps): JSX.Element {
  const host = useRef<HTMLDivElement>(null);
  const latest = useRef(props);
  latest.current = props;
  const [editor, setEditor] = useState<Editor | 'unavailable' | null>(null);
  useEffect(() => {
    const created = import('./codemirror.ts').then(
      ({ createEditor }) =>
        host.current && createEditor(host.current, latest.current.text, (text) => latest.current.onInput(text)),
    );
    created.then(setEditor, () => setEditor('unavailable'));
    return () => void created.then((loaded) => loaded?.destroy()).catch(() => {});
  }, []);
  // A deferred effect could run after the next keystroke, and put the older text back.
  useLayoutEffect(() => {
    if (editor !== 'unavailable') editor?.show(props);
  }, [editor, props.text, props.label, props.isJson, props.problem]);
  if (editor !== 'unavailable') return <div ref={host} class="code-editor" />;
  return (
    <textarea
      class="textarea"
      spellcheck={false}
      value={props.text}
      aria-label={props.label}
      aria-invalid={props.problem !== null}
      onInput={({ currentTarget }) => props.onInput(currentTarget.value)}
    />
  );
}
