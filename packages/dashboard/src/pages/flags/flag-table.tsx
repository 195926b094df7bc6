import type { Entry } from '@conclave/client';
import { textOf } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { may } from '../../auth/user.ts';
import { RowAction, SearchBox } from '../../design/controls.tsx';
import { Callout, Empty, Failure } from '../../design/feedback.tsx';
import { SaveDialog } from '../keys/saving.tsx';
import { FlagSummary, Variant } from './flag-summary.tsx';
import { type Flag, readFlags, switchFlag, withTargeting } from './flags.ts';
import { TargetingEditor } from './rule-editor.tsx';
import { evaluate, type TestUser, TestUserFields, useEngine } from './test-user.tsx';

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const encoder = new TextEncoder();

/** A flag and its document, as they were when the user opened a dialog. */
interface Opened {
  readonly dialog: 'switch' | 'edit';
  readonly flag: Flag;
  readonly entry: Entry;
}

export function FlagTable({ entry, name }: { readonly name: string; readonly entry: Entry }): JSX.Element {
  const text = useMemo(() => decoder.decode(entry.value), [entry]);
  const flags = useMemo(() => readFlags(text), [text]);
  const [searchText, setSearchText] = useState('');
  const [opened, setOpened] = useState<Opened | null>(null);
  const [user, setUser] = useState<TestUser | null>(null);
  const { engine, error } = useEngine(user === null ? null : text.replace(/^\ufeff/, ''));
  const mayWrite = may.value.writeKey(name);
  const shown = flags.filter((flag) =>
    `${flag.name} ${flag.description ?? ''}`.toLowerCase().includes(searchText.toLowerCase()),
  );
  return (
    <>
      <div class="toolbar">
        <SearchBox class="grow" label="Search flags" onSearch={setSearchText} />
        <button
          type="button"
          class="button"
          aria-expanded={user !== null}
          onClick={() => setUser(user ? null : new Map())}
        >
          Test a user
        </button>
      </div>
      {user && <TestUserFields text={text} user={user} onChange={setUser} />}
      <Failure error={error} />
      {shown.length === 0 ? <Empty title="No flags found" /> : null}
      <ul class="rows flags" aria-label="Flags">
        {shown.map((flag) => (
          <li key={flag.name} aria-label={flag.name}>
            <button
              type="button"
              class="switch"
              role="switch"
              aria-label={flag.name}
              aria-checked={flag.state === 'on'}
              disabled={!mayWrite}
              onClick={() => setOpened({ dialog: 'switch', flag, entry })}
            />
            <div class="flag-summary">
              <h3 class="mono">
                {flag.name} {flag.state === 'disabled' ? <span class="badge warn">Disabled</span> : null}
              </h3>
              {flag.description && <p class="muted">{flag.description}</p>}
              <FlagSummary flag={flag} />
              {user && engine && (
                <p class="test-result">
                  This user gets <Variant flag={flag} variant={evaluate(engine, flag, user)} />
                </p>
              )}
            </div>
            {mayWrite && (
              <RowAction text="Rules" subject={flag.name} onClick={() => setOpened({ dialog: 'edit', flag, entry })} />
            )}
          </li>
        ))}
      </ul>
      {opened && <FlagDialog name={name} entry={entry} flags={flags} opened={opened} onClose={() => setOpened(null)} />}
    </>
  );
}

interface FlagDialogProps {
  readonly name: string;
  readonly entry: Entry;
  readonly flags: readonly Flag[];
  readonly opened: Opened;
  readonly onClose: () => void;
}

function FlagDialog({ entry, flags, name, onClose, opened }: FlagDialogProps): JSX.Element {
  const [targeting, setTargeting] = useState(opened.flag.targeting);
  const isSwitch = opened.dialog === 'switch';
  const isOn = opened.flag.state !== 'on';
  // The change applies to the live document, so it keeps changes to other flags. If this flag has changed, the form
  // stays on the old revision, and saving fails. Only switching off, which is urgent and keeps the rules, goes ahead.
  const live = flags.find((flag) => flag.name === opened.flag.name);
  const isLive = ({ node }: Flag): boolean => live !== undefined && textOf(live.node) === textOf(node);
  const isCurrent = live !== undefined && ((isSwitch && !isOn) || isLive(opened.flag));
  const base = isCurrent ? { flag: live, entry } : opened;
  const flag = useMemo(
    () => (isSwitch ? switchFlag(base.flag, isOn) : withTargeting(base.flag, targeting)),
    [base.flag, targeting],
  );
  const action = isSwitch ? `Switch ${isOn ? 'on' : 'off'}` : 'Save';
  const title = isSwitch ? `${action} ${flag.name}?` : `Rules of ${flag.name}`;
  const value = encoder.encode(flag.node.source);
  return (
    <SaveDialog
      title={title}
      action={action}
      name={name}
      entry={base.entry}
      value={value}
      isDiffFolded
      onClose={onClose}
    >
      {isSwitch ? (
        <FlagSummary flag={flag} />
      ) : (
        <TargetingEditor flag={flag} value={targeting} onChange={setTargeting} />
      )}
      {isSwitch && flag.state === 'disabled' ? (
        <Callout tone="warn">This disables the flag. Each application gets the default that its code passes.</Callout>
      ) : null}
      {!isSwitch && (flag.state === 'disabled' || base.flag.kept !== undefined) ? (
        <Callout tone="plain">The flag stays off. These rules apply once you switch it on.</Callout>
      ) : null}
      {isCurrent || isLive(flag) ? null : (
        <Callout tone="bad">Someone else has changed this flag. Cancel, and open it again.</Callout>
      )}
    </SaveDialog>
  );
}
