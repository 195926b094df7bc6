import type { Entry, WriteOptions } from '@conclave/client';
import { type Policy, switchOffFlag } from '@conclave/config';
import {
  type Flag,
  isOpen,
  locateJson,
  type ReleaseRecord,
  readFlag,
  switchFlag,
  textOf,
  whyNoKillSwitch,
  withTargeting,
} from '@conclave/config/internal';
import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { useEdit } from '../../auth/kept-edits.ts';
import { may } from '../../auth/user.ts';
import { ChangeDialog } from '../../change-dialog.tsx';
import { clientIn } from '../../cluster/connection.ts';
import { TextField } from '../../design/controls.tsx';
import { Callout, notify } from '../../design/feedback.tsx';
import type { Document } from '../config/document.ts';
import { SaveDialog } from '../keys/saving.tsx';
import { addFlag, type NewFlag, removeFlag } from './flag-list.ts';
import { FlagSummary } from './flag-summary.tsx';
import { pasteAsList } from './pasted-list.ts';
import { TargetingEditor } from './rule-editor.tsx';

const encoder = new TextEncoder();

/** An open dialog. `json` is the flag as it was when the user opened it. */
export type Opened =
  | { readonly dialog: 'create' }
  | { readonly dialog: 'on' | 'off' | 'rules' | 'retire'; readonly name: string; readonly json: string };

export interface FlagDocument {
  readonly document: Document;
  readonly entry: Entry;
  readonly policy: Policy;
  readonly release: ReleaseRecord | null;
}

export function mayUseKillSwitch({ document, policy }: FlagDocument): boolean {
  return whyNoKillSwitch(document.key, policy) === null && may.value.writeKey(document.release);
}

interface DialogProps extends FlagDocument {
  /** The live text and flags. A change applies to them, so it keeps concurrent changes to other flags. */
  readonly text: string;
  readonly flags: readonly Flag[];
  readonly onClose: () => void;
}

export function FlagDialog({ opened, ...props }: DialogProps & { readonly opened: Opened }): JSX.Element {
  if (opened.dialog === 'create') return <CreateDialog {...props} />;
  const { document, entry, flags, onClose, policy, text } = props;
  const { dialog, json, name } = opened;
  const live = flags.find((each) => each.name === name);
  // Only switching off, which is urgent and keeps the rules, goes ahead if the flag has changed.
  const isCurrent = live !== undefined && (dialog === 'off' || textOf(live.node) === json);
  const flag = isCurrent ? live : readFlag(name, locateJson(json));
  if (dialog === 'off' && mayUseKillSwitch(props)) return <KillSwitchDialog {...props} flag={flag} />;
  if (dialog === 'rules') return <RulesDialog {...props} flag={flag} isCurrent={isCurrent} />;
  const action = dialog === 'retire' ? 'Retire' : `Switch ${dialog}`;
  const change = (): string =>
    dialog === 'retire' ? removeFlag(text, name) : switchFlag(flag, dialog === 'on').node.source;
  return (
    <SaveDialog
      title={`${action} ${name} in ${document.key}?`}
      action={action}
      danger={dialog === 'retire'}
      disabled={!isCurrent}
      name={document.key}
      entry={entry}
      value={isCurrent ? encoder.encode(change()) : entry.value}
      onClose={onClose}
    >
      {dialog === 'retire' ? (
        <p>This removes the flag. An application that still asks for it gets the default that its code passes.</p>
      ) : null}
      {dialog === 'off' && policy.killSwitch === false ? (
        <Callout tone="warn">The policy forbids the kill switch, so this is a change like any other.</Callout>
      ) : null}
      {dialog === 'off' ? <DisablingWarning flag={flag} /> : null}
      {isCurrent ? null : <Outdated />}
    </SaveDialog>
  );
}

function Outdated(): JSX.Element {
  return <Callout tone="bad">This flag has changed meanwhile. Cancel, and open it again.</Callout>;
}

function DisablingWarning({ flag }: { readonly flag: Flag }): JSX.Element | null {
  if (flag.booleans !== null) return null;
  return <Callout tone="warn">This disables the flag. Each application gets the default that its code passes.</Callout>;
}

function KillSwitchDialog({ document, flag, onClose, release }: DialogProps & { readonly flag: Flag }): JSX.Element {
  const switchOff = async (options: WriteOptions): Promise<void> => {
    await switchOffFlag(clientIn(document.namespace), document.name, flag.name, options);
    notify(`Switched off ${flag.name} in ${document.key}.`);
  };
  return (
    <ChangeDialog
      target={document.key}
      title={`Switch off ${flag.name} in ${document.key}?`}
      action="Switch off"
      danger
      change={switchOff}
      onClose={onClose}
    >
      <FlagSummary flag={{ ...flag, state: flag.booleans === null ? 'disabled' : 'off' }} />
      <DisablingWarning flag={flag} />
      <Callout tone="plain">
        <p>Every application gets this at once, without approval or steps.</p>
        {isOpen(release) ? (
          <p>The release by {release?.author ?? 'someone'} stays open, unless it cannot keep this flag off.</p>
        ) : null}
      </Callout>
    </ChangeDialog>
  );
}

function RulesDialog(props: DialogProps & { readonly flag: Flag; readonly isCurrent: boolean }): JSX.Element {
  const { document, entry, flag, isCurrent, onClose } = props;
  const [targeting, setTargeting] = useEdit(`rules ${document.key} ${flag.name}`, flag.targeting);
  const value = useMemo(
    () => (isCurrent ? encoder.encode(withTargeting(flag, targeting).node.source) : entry.value),
    [flag, targeting],
  );
  return (
    <SaveDialog
      title={`Rules of ${flag.name} in ${document.key}`}
      action="Save"
      disabled={!isCurrent}
      name={document.key}
      entry={entry}
      value={value}
      onClose={onClose}
    >
      <TargetingEditor flag={flag} value={targeting} onChange={setTargeting} />
      {flag.state === 'disabled' || flag.kept !== undefined ? (
        <Callout tone="plain">The flag stays off. These rules apply once you switch it on.</Callout>
      ) : null}
      {isCurrent ? null : <Outdated />}
    </SaveDialog>
  );
}

function CreateDialog({ document, entry, flags, onClose, text }: DialogProps): JSX.Element {
  const [form, setForm] = useEdit<NewFlag>(`new flag ${document.key}`, { name: '', description: '', values: '' });
  const bind = (field: keyof NewFlag): { value: string; onInput: (value: string) => void } => ({
    value: form[field],
    onInput: (value) => setForm({ ...form, [field]: value }),
  });
  const paste = (event: ClipboardEvent): void => {
    const values = pasteAsList(event);
    if (values !== null) setForm({ ...form, values });
  };
  const name = form.name.trim();
  const isTaken = flags.some((flag) => flag.name === name);
  const isValid = name !== '' && !isTaken;
  return (
    <SaveDialog
      title={`New flag in ${document.key}`}
      action="Create"
      disabled={!isValid}
      name={document.key}
      entry={entry}
      value={isValid ? encoder.encode(addFlag(text, form)) : entry.value}
      onClose={onClose}
    >
      <TextField label="Name" hint="The key that your code asks for." autocapitalize="off" {...bind('name')} />
      {isTaken ? <Callout tone="warn">The flag {name} already exists.</Callout> : null}
      <TextField label="Description" {...bind('description')} />
      <TextField
        label="Values"
        hint="Leave it empty for on and off. Otherwise list texts or numbers, of which everyone gets the first."
        autocapitalize="off"
        onPaste={paste}
        {...bind('values')}
      />
    </SaveDialog>
  );
}
