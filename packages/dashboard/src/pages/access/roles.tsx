import { deleteRole, setRole } from '@conclave/client/admin';
import type { AccessRules } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { GrantList } from '../../auth/rule-lists.tsx';
import { client } from '../../cluster/connection.ts';
import { AddButton, Field, RowAction, TextField } from '../../design/controls.tsx';
import { Callout } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { UnknownPrefix } from '../keys/unknown-prefix.tsx';
import { RulesDialog, type RulesProps } from './rules-dialog.tsx';

const maxNamedUsers = 3;
const maxCheckedPrefixes = 20;

export function Roles({ rules }: { readonly rules: AccessRules }): JSX.Element {
  const [[action, chosen], choose] = useState<readonly ['edit' | 'delete' | null, string | null]>([null, null]);
  const row = ({ builtIn, grants, name }: AccessRules['roles'][number]): JSX.Element => {
    const users = [
      ...rules.principals.filter(({ roles }) => roles.includes(name)),
      ...rules.issuers.filter((issuer) => issuer.rules.some(({ roles }) => roles.includes(name))),
    ].map((user) => user.name);
    return (
      <li key={name}>
        <div class="toolbar">
          <strong>{name}</strong>
          {builtIn ? <span class="badge">Built in</span> : null}
          <span class="muted">
            {users.length === 0 ? 'given to nobody' : `given to ${users.slice(0, maxNamedUsers).join(', ')}`}
            {users.length > maxNamedUsers ? ` and ${formatCount(users.length - maxNamedUsers)} more` : null}
          </span>
          {builtIn ? null : (
            <span class="side">
              <RowAction text="Edit" subject={name} onClick={() => choose(['edit', name])} />
              {users.length > 0 ? null : (
                <RowAction text="Delete" subject={name} onClick={() => choose(['delete', name])} />
              )}
            </span>
          )}
        </div>
        <GrantList grants={grants} />
      </li>
    );
  };
  const dialog = { rules, onClose: () => choose([null, null]) };
  return (
    <>
      <header>
        <h2>Roles</h2>
        <AddButton text="New role" class="side" onClick={() => choose(['edit', null])} />
      </header>
      <ul class="rules">{rules.roles.map(row)}</ul>
      {action === 'edit' ? <RoleEditor {...dialog} existing={chosen} /> : null}
      {action === 'delete' && chosen !== null ? (
        <RulesDialog
          {...dialog}
          title={`Delete role ${chosen}?`}
          action="Delete"
          danger
          describe={(latest) => grantsOf(latest, chosen)}
          write={async (options) => deleteRole(client, chosen, options)}
        >
          <p>A role that a principal, an issuer or a policy uses cannot be deleted.</p>
        </RulesDialog>
      ) : null}
    </>
  );
}

function grantsOf({ roles }: AccessRules, name: string): readonly string[] | undefined {
  return roles.find((role) => role.name === name)?.grants;
}

/** `existing` is `null` for a new role. */
function RoleEditor({ existing, ...dialog }: RulesProps & { readonly existing: string | null }): JSX.Element {
  const [name, setName] = useState(existing ?? '');
  const stored = grantsOf(dialog.rules, existing ?? '') ?? [];
  const [[base, typed], setEdit] = useState([stored, stored.join('\n')] as const);
  // Merge in the grants that another admin has added or removed since the last keystroke.
  const kept = typed.split('\n').filter((line) => stored.includes(line.trim()) || !base.includes(line.trim()));
  const text = [...kept, ...stored.filter((grant) => !base.includes(grant))].join('\n');
  const isTaken = existing === null && grantsOf(dialog.rules, name) !== undefined;
  const grants = text.split('\n').flatMap((line) => line.trim() || []);
  return (
    <RulesDialog
      {...dialog}
      title={existing === null ? 'New role' : `Edit role ${name}`}
      action="Save"
      disabled={isTaken}
      describe={(latest) => grantsOf(latest, name)}
      basisName={name}
      write={async (options) => setRole(client, name, grants, options)}
    >
      {existing === null ? (
        <TextField label="Name" required value={name} onInput={(next) => setName(next.trim())} />
      ) : null}
      {isTaken ? <Callout tone="warn">The role {name} already exists.</Callout> : null}
      <Field label="Grants" hint="One per line: area, permissions, scope. A scope that ends with / or * is a prefix.">
        <textarea
          class="textarea grants"
          spellcheck={false}
          placeholder={'keys read,write payments/\nlocks hold payments/\ncluster read'}
          value={text}
          onInput={({ currentTarget }) => setEdit([stored, currentTarget.value])}
        />
      </Field>
      {[...new Set(text.match(/(?<=^ *keys +\S+ +)\S+\/(?= *$)/gm))].slice(0, maxCheckedPrefixes).map((prefix) => (
        <UnknownPrefix key={prefix} prefix={prefix} mayBeNew />
      ))}
    </RulesDialog>
  );
}
