import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useId, useRef, useState } from 'preact/hooks';
import { CopyButton } from './controls.tsx';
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
        <div class="dialog-buttons">
          <button type="button" class="button" onClick={onClose}>
            Cancel
          </button>
          <button class={`button ${danger === true ? 'danger' : 'primary'}`} disabled={isBusy || disabled === true}>
            {isBusy ? 'Working…' : action}
          </button>
        </div>
      </form>
    </dialog>
  );
}

export interface SecretDialogProps extends Pick<DialogProps, 'title' | 'onClose' | 'children'> {
  readonly secret: string;
  /** Completes the sentence "Anyone who has it can". */
  readonly power: string;
}

/** Shows a new token that cannot be retrieved later. */
export function SecretDialog({ children, onClose, power, secret, title }: SecretDialogProps): JSX.Element {
  const element = useRef<HTMLDialogElement>(null);
  useEffect(() => {
    element.current?.showModal();
  }, []);
  return (
    <dialog ref={element} aria-label={title} onClose={onClose}>
      <form method="dialog">
        <h2>{title}</h2>
        <p>{children}</p>
        <pre class="command">{secret}</pre>
        <Callout tone="warn">This token is shown only once. Keep it secret: anyone who has it can {power}.</Callout>
        <div class="dialog-buttons">
          <CopyButton text={secret} />
          <button class="button primary">Done</button>
        </div>
      </form>
    </dialog>
  );
}
