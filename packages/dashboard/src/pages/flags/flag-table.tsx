import { type Flag, findPendingChanges, isOpen, readFlags, textOf } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { useMemo, useState } from 'preact/hooks';
import { useEdit } from '../../auth/kept-edits.ts';
import { may } from '../../auth/user.ts';
import { RowAction, SearchBox } from '../../design/controls.tsx';
import { Empty, Failure } from '../../design/feedback.tsx';
import { Icon } from '../../design/icon.tsx';
import { hrefTo } from '../../router.ts';
import { FlagDialog, type FlagDocument, mayUseKillSwitch, type Opened } from './flag-dialogs.tsx';
import { FlagSummary, Variant } from './flag-summary.tsx';
import { evaluate, type TestUser, TestUserFields, useEngine } from './test-user.tsx';

const decoder = new TextDecoder('utf-8', { ignoreBOM: true });

export function FlagTable(props: FlagDocument): JSX.Element {
  const { document, entry, release } = props;
  const text = useMemo(() => decoder.decode(entry.value), [entry]);
  const flags = useMemo(() => readFlags(text), [text]);
  const candidate = isOpen(release) ? release?.text : undefined;
  const pending = useMemo(() => findPendingChanges(text, candidate ?? text), [text, candidate]);
  const [searchText, setSearchText] = useState('');
  const [opened, setOpened] = useEdit<Opened | null>(`flag dialog ${document.key}`, null);
  const open = (dialog: Exclude<Opened['dialog'], 'create'>, { name, node }: Flag): void =>
    setOpened({ dialog, name, json: textOf(node) });
  const [user, setUser] = useState<TestUser | null>(null);
  const { engine, error } = useEngine(user === null ? null : text.replace(/^\ufeff/, ''));
  const mayWrite = may.value.writeKey(document.key);
  const mayKeepOff = ({ name, state }: Flag): boolean =>
    state !== 'on' && pending.get(name)?.canBeOn === true && mayWrite && mayUseKillSwitch(props);
  const shown = flags.filter((flag) =>
    `${flag.name} ${flag.description ?? ''}`.toLowerCase().includes(searchText.toLowerCase()),
  );
  return (
    <>
      <div class="toolbar flag-tools">
        <SearchBox class="grow" label="Search flags" onSearch={setSearchText} />
        <button
          type="button"
          class="button"
          aria-expanded={user !== null}
          onClick={() => setUser(user ? null : new Map())}
        >
          Test a user
        </button>
        {mayWrite && (
          <button type="button" class="button" onClick={() => setOpened({ dialog: 'create' })}>
            <Icon name="add" />
            New flag
          </button>
        )}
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
              onClick={() => open(flag.state === 'on' ? 'off' : 'on', flag)}
            />
            <div class="flag-summary">
              <h3 class="mono">
                {flag.name} {flag.state === 'disabled' ? <span class="badge warn">Disabled</span> : null}
              </h3>
              {flag.description && <p class="muted">{flag.description}</p>}
              <FlagSummary flag={flag} />
              {pending.has(flag.name) && (
                <div class="toolbar">
                  <a class="badge warn" href={hrefTo('config', { key: document.key, show: 'release' })}>
                    Pending change
                  </a>
                  {mayKeepOff(flag) && (
                    <RowAction text="Keep off" subject={flag.name} onClick={() => open('off', flag)} />
                  )}
                </div>
              )}
              {user && engine && (
                <p class="test-result">
                  This user gets <Variant flag={flag} variant={evaluate(engine, flag, user)} />
                </p>
              )}
            </div>
            {mayWrite && (
              <div class="flag-actions">
                <RowAction text="Rules" subject={flag.name} onClick={() => open('rules', flag)} />
                <RowAction text="Retire" subject={flag.name} onClick={() => open('retire', flag)} />
              </div>
            )}
          </li>
        ))}
      </ul>
      {opened && <FlagDialog {...props} text={text} flags={flags} opened={opened} onClose={() => setOpened(null)} />}
    </>
  );
}
