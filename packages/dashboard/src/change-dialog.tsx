import type { JSX } from 'preact';
import { useEdit } from './auth/kept-edits.ts';
import { refreshNow } from './cluster/polling.ts';
import { ReasonField, toReasonOption } from './design/controls.tsx';
import { Dialog, type DialogProps } from './design/dialog.tsx';
import { TargetNamespace, type TargetProps } from './namespaces/target-namespace.tsx';

/** Names the namespace of its target. Every dialog that changes something in the cluster is one. */
export function TargetDialog({ children, target, ...dialog }: DialogProps & TargetProps): JSX.Element {
  return (
    <Dialog {...dialog}>
      <TargetNamespace target={target} />
      {children}
    </Dialog>
  );
}

export interface ChangeDialogProps extends Omit<DialogProps, 'onSubmit'>, TargetProps {
  readonly change: (options: { readonly reason?: string }) => Promise<unknown>;
  readonly needsReason?: boolean;
}

/** Confirms a change to the cluster, and asks for the reason to record with it. */
export function ChangeDialog(props: ChangeDialogProps): JSX.Element {
  const { change, children, disabled = false, needsReason = false, ...dialog } = props;
  const [reason, setReason] = useEdit(`reason ${location.hash} ${dialog.title}`, '');
  const submit = async (): Promise<void> => {
    await change(toReasonOption(reason));
    refreshNow();
  };
  return (
    <TargetDialog {...dialog} disabled={disabled || (needsReason && reason.trim() === '')} onSubmit={submit}>
      {children}
      <ReasonField value={reason} onInput={setReason} />
    </TargetDialog>
  );
}
