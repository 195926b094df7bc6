import type { ComponentChildren, JSX } from 'preact';
import { useEffect, useRef, useState } from 'preact/hooks';
import { CopyButton } from './controls.tsx';
import { Callout, Failure } from './feedback.tsx';

export interface ModalProps {
  readonly title: string;
  readonly onClose: () => void;
  /** Without a handler, submitting the form closes the dialog. */
  readonly onSubmit?: (event: Event) => void;
  /** Called for Escape, instead of closing the dialog. Browsers close it at the second press. */
  readonly onCancel?: () => void;
  readonly children: ComponentChildren;
}

/** A form in a modal dialog that is open while it is mounted. */
export function Modal({ children, onClose, onCancel = onClose, onSubmit, title }: ModalProps): JSX.Element {
  const element = useRef<HTMLDialogElement>(null);
  useEffect(() => element.current?.showModal(), []);
  const cancel = (event: Event): void => {
    event.preventDefault();
    onCancel();
  };
  return (
    <dialog ref={element} aria-label={title} onCancel={cancel} onClose={onClose}>
      <form method="dialog" onSubmit={onSubmit}>
        <h2>{title}</h2>
        {children}
      </form>
    </dialog>
  );
}

export interface DialogProps extends Omit<ModalProps, 'onSubmit'> {
  readonly action: string;
  readonly disabled?: boolean;
  /** The dialog stays open until this resolves, and shows the error if it rejects. */
  readonly onSubmit: () => Promise<void>;
}

/** Confirms a step that changes only the browser. A change of the cluster needs a `ChangeDialog`. */
export function Dialog({ action, children, disabled, onClose, onSubmit, title }: DialogProps): JSX.Element {
  const { error, isBusy, submit } = useSubmit(async () => onSubmit().then(onClose));
  return (
    <Modal title={title} onClose={onClose} onSubmit={submit}>
      {children}
      <Failure error={error} />
      <div class="dialog-buttons">
        <button type="button" class="button" onClick={onClose}>
          Cancel
        </button>
        <button class="button primary" disabled={isBusy || disabled === true}>
          {isBusy ? 'Working…' : action}
        </button>
      </div>
    </Modal>
  );
}

export interface SecretDialogProps extends Omit<ModalProps, 'onSubmit'> {
  readonly secret: string;
  /** Completes the sentence "Anyone who has it can". */
  readonly power: string;
}

/** Shows a new token that cannot be retrieved later. */
export function SecretDialog({ children, onClose, power, secret, title }: SecretDialogProps): JSX.Element {
  return (
    <Modal title={title} onClose={onClose}>
      <p>{children}</p>
      <pre class="command">{secret}</pre>
      <Callout tone="warn">This token is shown only once. Keep it secret: anyone who has it can {power}.</Callout>
      <div class="dialog-buttons">
        <CopyButton text={secret} />
        <button class="button primary">Done</button>
      </div>
    </Modal>
  );
}

export interface Submission {
  /** Stays true after a success, because the form is then about to disappear. */
  readonly isBusy: boolean;
  /** The error of the latest attempt, or `null`. */
  readonly error: unknown;
  readonly submit: (event: Event) => void;
}

/** Runs `action` when a form is submitted, and tracks its progress. */
export function useSubmit(action: () => Promise<void>): Submission {
  const [state, setState] = useState<Omit<Submission, 'submit'>>({ isBusy: false, error: null });
  const submit = (event: Event): void => {
    event.preventDefault();
    setState({ isBusy: true, error: null });
    action().catch((error: unknown) => setState({ isBusy: false, error }));
  };
  return { ...state, submit };
}
