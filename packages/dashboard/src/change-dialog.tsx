import { compareBytes } from '@conclave/formats';
import { Signal } from '@preact/signals';
import type { JSX, RenderableProps } from 'preact';
import { useMemo } from 'preact/hooks';
import { useEdit } from './auth/kept-edits.ts';
import { ReasonField, toReasonOption } from './design/controls.tsx';
import { Dialog, type DialogProps, Modal } from './design/dialog.tsx';
import { Callout } from './design/feedback.tsx';
import { describeKey } from './design/wording.ts';
import { TargetNamespace, type TargetProps } from './namespaces/target-namespace.tsx';
import { Diff, type DiffProps } from './pages/keys/diff.tsx';
import { useChange } from './use-change.tsx';

/** Names the namespace of its target. It asks for a step that writes nothing yet, such as the name of a new key. */
export function TargetDialog({ children, target, ...dialog }: DialogProps & TargetProps): JSX.Element {
  return (
    <Dialog {...dialog}>
      <TargetNamespace target={target} />
      {children}
    </Dialog>
  );
}

/** Pass these to every call of a change. */
export interface ChangeOptions {
  readonly signal: AbortSignal;
  readonly reason?: string;
}

export interface ChangeDialogProps extends Omit<DialogProps, 'onSubmit'>, TargetProps {
  /**
   * What the change depends on, as it is now and in a form that a person can read. `null` if it does not exist. If
   * this changes while the dialog is open, the user must look at the difference before confirming.
   */
  readonly basis: string | Uint8Array | null;
  /** Names what `basis` describes, if the user can choose that in the dialog. Another choice is no conflict. */
  readonly basisName?: string;
  /** Set if the dialog's content already shows `basis` as it is now, so that a conflict needs no difference. */
  readonly isBasisShown?: boolean;
  /** Must write on the condition that the state from which `basis` was rendered still holds, and throw otherwise. */
  readonly change: (options: ChangeOptions) => Promise<unknown>;
  /** Styles the action as destructive. */
  readonly danger?: boolean;
  /** Called after a success. Default: `onClose`. */
  readonly onDone?: () => void;
  /** Default: `optional`. */
  readonly reason?: 'required' | 'optional' | 'none';
}

/** Confirms a change to the cluster, and asks for the reason to record with it. */
export function ChangeDialog(props: ChangeDialogProps): JSX.Element {
  const { action, basis, change, children, danger, onClose, onDone = onClose, reason: asked, target, title } = props;
  const [reason, setReason] = useEdit(`reason ${location.hash} ${title}`, '');
  const current = useMemo(() => (typeof basis === 'string' ? new TextEncoder().encode(basis) : basis), [basis]);
  const accepted = useMemo(() => new Signal(current), [props.basisName]);
  const seen = accepted.value;
  const write = async (stopped: AbortSignal): Promise<void> =>
    change({ signal: stopped, ...toReasonOption(reason) }).then(onDone);
  const named = props.basisName ?? target ?? '';
  const subject = title.replace(/\?$/, '') + (title.includes(named) ? '' : ` (${describeKey(named)})`);
  const { canSubmit, cancel, clearError, feedback, isBusy, isOver, submit } = useChange(subject, write, onClose);
  const hasChanged = seen !== current && (seen === null || current === null || compareBytes(seen, current) !== 0);
  const accept = (): void => {
    accepted.value = current;
    clearError();
  };
  const disabled = !canSubmit || hasChanged || props.disabled === true || (asked === 'required' && !reason.trim());
  return (
    <Modal title={title} onCancel={cancel} onClose={onClose} onSubmit={submit}>
      <TargetNamespace target={target} />
      {children}
      {asked === 'none' ? null : <ReasonField value={reason} onInput={setReason} />}
      {hasChanged && !isBusy && !isOver ? (
        <Conflict diff={props.isBasisShown === true ? null : { before: seen, after: current }} onAccept={accept} />
      ) : (
        feedback
      )}
      <div class="dialog-buttons">
        <button type="button" class="button" onClick={cancel}>
          {isOver ? 'Close' : 'Cancel'}
        </button>
        <button class={`button ${danger === true ? 'danger' : 'primary'}`} disabled={disabled}>
          {isBusy ? 'Working…' : action}
        </button>
      </div>
    </Modal>
  );
}

interface ConflictProps {
  /** `null` if the form itself shows the new state. */
  readonly diff: DiffProps | null;
  readonly onAccept: () => void;
}

/** Shows what has changed since a form was opened. */
export function Conflict({ children, diff, onAccept }: RenderableProps<ConflictProps>): JSX.Element {
  return (
    <Callout tone="warn">
      <div class="stack">
        <strong>This has changed since you opened it. Nothing was written.</strong>
        {diff === null ? <p>The dialog now shows the new version.</p> : <Diff {...diff} />}
        {children}
        <button type="button" class="button" onClick={onAccept}>
          {diff === null ? 'Decide on the new version' : 'Continue with my change'}
        </button>
      </div>
    </Callout>
  );
}
