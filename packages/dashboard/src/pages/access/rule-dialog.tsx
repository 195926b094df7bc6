import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { refreshNow } from '../../cluster/polling.ts';
import { ReasonField } from '../../design/controls.tsx';
import { Dialog, type DialogProps } from '../../design/dialog.tsx';

export interface RuleDialogProps extends Omit<DialogProps, 'onSubmit'> {
  readonly change: (options: { readonly reason?: string }) => Promise<unknown>;
}

/** Confirms a change to the access rules, and asks for the reason that goes into the audit trail. */
export function RuleDialog({ change, children, ...dialog }: RuleDialogProps): JSX.Element {
  const [reason, setReason] = useState('');
  const submit = async (): Promise<void> => {
    await change(reason.trim() === '' ? {} : { reason: reason.trim() });
    refreshNow();
  };
  return (
    <Dialog {...dialog} onSubmit={submit}>
      {children}
      <ReasonField value={reason} onInput={setReason} />
    </Dialog>
  );
}
