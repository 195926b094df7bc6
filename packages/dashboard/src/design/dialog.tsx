import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { Callout } from './feedback.tsx';
import { formatError } from './format.ts';

export interface DialogProps {
  readonly title: string;
  readonly action: string;
  /** Styles the action as destructive. */
  readonly danger?: boolean;
  readonly disabled?: boolean;
  /** The dialog stays open until this resolves, and shows the error if it rejects. */
  readonly onSubmit: () => Promise<void>;
  readonly onClose: () => void;
  /** Called after a successful submit. Defaults to `onClose`. */
  readonly onDone?: () => void;
  readonly children: ComponentChildren;
}

/** A modal confirmation dialog. */
export function Dialog(props: DialogProps): JSX.Element {
  const { action, children, danger, disabled, onClose, onDone = onClose, onSubmit, title } = props;
  const element = useRef<HTMLDialogElement>(null);
  const heading = useId();
  const [isBusy, setBusy] = useState(false);
  const [problem, setProblem] = useState<string | null>(null);
  useEffect(() => {
    element.current?.showModal();
  }, []);
  const submit = async (event: Event): Promise<void> => {
    event.preventDefault();
    setBusy(true);
    setProblem(null);
    try {
      await onSubmit();
      onDone();
    } catch (error) {
      setProblem(formatError(error));
      setBusy(false);
    }
  };
  return (
    <dialog ref={element} aria-labelledby={heading} onClose={onClose}>
      <form onSubmit={(event) => void submit(event)}>
        <h2 id={heading}>{title}</h2>
        {children}
        {problem === null ? null : <Callout tone="bad">{problem}</Callout>}
        <footer>
          <button type="button" class="button" onClick={onClose}>
            Cancel
          </button>
          <button class={`button ${danger === true ? 'danger' : 'primary'}`} disabled={isBusy || disabled === true}>
            {isBusy ? 'Working…' : action}
          </button>
        </footer>
      </form>
    </dialog>
  );
}
