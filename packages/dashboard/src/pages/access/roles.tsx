import type { WriteOptions } from '@conclave/client';
import { deleteRole, setRole } from '@conclave/client/admin';
import type { AccessRules } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { GrantList } from '../../auth/rule-lists.tsx';
import { ChangeDialog } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { Field, RowAction, TextField } from '../../design/controls.tsx';
import { formatCount } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { UnknownPrefix } from '../keys/unknown-prefix.tsx';

type Role = AccessRules['roles'][number];

const maxNamedUsers = 3;
const maxCheckedPrefixes = 20;

export function Roles({ rules }: { readonly rules: AccessRules }): JSX.Element {
  const [isAdding, setAdding] = useState(false);
  return (
    <section class="panel" aria-labelledby="roles">
      <header>
        <h2 id="roles">Roles</h2>
        <button type="button" class="button side" onClick={() => setAdding(true)}>
          <Icon name="add" />
          New role
        </button>
      </header>
      <ul class="rules">
        {rules.roles.map((role) => (
          <RoleRow key={role.name} role={role} rules={rules} />
        ))}
      </ul>
      {isAdding ? <RoleEditor existing={null} rules={rules} onClose={() => setAdding(false)} /> : null}
    </section>
  );
}

function RoleRow({ role, rules }: { readonly role: Role; readonly rules: AccessRules }): JSX.Element {
  const { builtIn, grants, name } = role;
  const [action, setAction] = useState<'edit' | 'delete' | null>(null);
  const close = (): void => setAction(null);
  const users = [
    ...rules.principals.filter(({ roles }) => roles.includes(name)),
    ...rules.issuers.filter((issuer) => issuer.rules.some(({ roles }) => roles.includes(name))),
  ].map((user) => user.name);
  return (
    <li>
      <div class="toolbar">
        <strong>{name}</strong>
        {builtIn ? <span class="badge">Built in</span> : null}
        <span class="muted">
          {users.length === 0 ? 'not in use' : `used by ${users.slice(0, maxNamedUsers).join(', ')}`}
          {users.length > maxNamedUsers ? ` and ${formatCount(users.length - maxNamedUsers)} more` : null}
        </span>
        {builtIn ? null : (
          <span class="side">
            <RowAction text="Edit" subject={name} onClick={() => setAction('edit')} />
            {users.length > 0 ? null : <RowAction text="Delete" subject={name} onClick={() => setAction('delete')} />}
          </span>
        )}
      </div>
      <GrantList grants={grants} />
      {action === 'edit' ? <RoleEditor existing={role} rules={rules} onClose={close} /> : null}
      {action === 'delete' ? (
        <ChangeDialog
          target={null}
          title={`Delete role ${name}?`}
          action="Delete"
          danger
          onClose={close}
          change={async (options) => deleteRole(client, name, options)}
        >
          <p>No principal or issuer uses this role.</p>
        </ChangeDialog>
      ) : null}
    </li>
  );
}

interface RoleEditorProps {
  /** `null` for a new role. */
  readonly existing: Role | null;
  readonly rules: AccessRules;
  readonly onClose: () => void;
}

function RoleEditor({ existing, onClose, rules }: RoleEditorProps): JSX.Element {
  const [original] = useState(existing?.grants.join('\n'));
  const [name, setName] = useState(existing?.name ?? '');
  const [text, setText] = useState(original ?? '');
  const save = async (options: WriteOptions): Promise<void> => {
    if (rules.roles.find((other) => other.name === name)?.grants.join('\n') !== original) {
      throw new Error(`Role ${name} ${existing === null ? 'already exists' : 'was changed while you were editing'}.`);
    }
    const lines = text.split('\n').map((line) => line.trim());
    const grants = lines.filter((line) => line !== '');
    await setRole(client, name, grants, options);
  };
  return (
    <ChangeDialog
      target={null}
      title={existing === null ? 'New role' : `Edit role ${name}`}
      action="Save"
      onClose={onClose}
      change={save}
    >
      {existing === null ? (
        <TextField label="Name" required value={name} onInput={(next) => setName(next.trim())} />
      ) : null}
      <Field label="Grants" hint="One per line: area, permissions, scope. A scope that ends with / or * is a prefix.">
        <textarea
          class="textarea grants"
          spellcheck={false}
          placeholder={'keys read,write payments/\nlocks hold payments/\ncluster read'}
          value={text}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
      </Field>
      {[...new Set(text.match(/(?<=^ *keys +\S+ +)\S+\/(?= *$)/gm))].slice(0, maxCheckedPrefixes).map((prefix) => (
        <UnknownPrefix key={prefix} prefix={prefix} mayBeNew />
      ))}
    </ChangeDialog>
  );
}
