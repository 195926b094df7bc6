import {
  blockPrincipal,
  createToken,
  deletePrincipal,
  revokeToken,
  setPrincipal,
  unblockPrincipal,
} from '@conclave/client/admin';
import { type AccessRules, suggestName } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { RoleList } from '../../auth/rule-lists.tsx';
import { user } from '../../auth/user.ts';
import { ChangeDialog, TargetDialog } from '../../change-dialog.tsx';
import { client } from '../../cluster/connection.ts';
import { refreshNow } from '../../cluster/polling.ts';
import { Field, Segments, TextField } from '../../design/controls.tsx';
import { SecretDialog } from '../../design/dialog.tsx';
import { Callout } from '../../design/feedback.tsx';

export type Token = AccessRules['tokens'][number];
export type PrincipalAction = 'Edit roles' | 'Block' | 'Unblock' | 'Delete';

interface RulesProps {
  readonly rules: AccessRules;
  readonly onClose: () => void;
}

const disconnects = 'Clients are disconnected within a second, and their locks are released after their TTL.';

const confirmations = {
  Block: [blockPrincipal, `Its tokens stop working until you unblock it. ${disconnects}`],
  Unblock: [unblockPrincipal, 'Its credentials will work again.'],
  Delete: [deletePrincipal, `This permanently revokes all of its tokens. ${disconnects}`],
} as const;

interface PrincipalDialogProps extends RulesProps {
  readonly action: PrincipalAction;
  readonly name: string;
}

export function PrincipalDialog({ action, name, onClose, rules }: PrincipalDialogProps): JSX.Element {
  const [roles, setRoles] = useState(rules.principals.find((principal) => principal.name === name)?.roles ?? []);
  if (action === 'Edit roles') {
    return (
      <ChangeDialog
        target={null}
        title={`Edit the roles of ${name}`}
        action="Save"
        onClose={onClose}
        change={async (options) => setPrincipal(client, name, roles, options)}
      >
        <RolePicker rules={rules} value={roles} onChange={setRoles} />
      </ChangeDialog>
    );
  }
  const [perform, consequence] = confirmations[action];
  return (
    <ChangeDialog
      target={null}
      title={`${action} ${name}?`}
      action={action}
      danger={action !== 'Unblock'}
      onClose={onClose}
      change={async (options) => perform(client, name, options)}
    >
      <p>{consequence}</p>
    </ChangeDialog>
  );
}

export function RevokeToken({ onClose, token }: { readonly token: Token; readonly onClose: () => void }): JSX.Element {
  const { id, principal } = token;
  return (
    <ChangeDialog
      target={null}
      title={`Revoke token ${id} of ${principal}?`}
      action="Revoke"
      danger
      onClose={onClose}
      change={async (options) => revokeToken(client, id, options)}
    >
      <p>This cannot be undone. {disconnects}</p>
      {id === user.value?.tokenId ? <Callout tone="warn">You are signed in with this token.</Callout> : null}
    </ChangeDialog>
  );
}

const hourMs = 3_600_000;
/** By number of hours. */
const lifetimes = { '12': '12 hours', '168': '7 days', '2160': '90 days', '8760': '1 year' } as const;

export function NewToken({ onClose, rules }: RulesProps): JSX.Element {
  const [name, setName] = useState('');
  const [roles, setRoles] = useState<readonly string[]>([]);
  const [hours, setHours] = useState<keyof typeof lifetimes>('12');
  const [note, setNote] = useState('');
  const [secret, setSecret] = useState<string | null>(null);
  if (secret !== null) {
    return (
      <SecretDialog title={`Token for ${name}`} secret={secret} power={`act as ${name}`} onClose={onClose}>
        Use it to sign in to the dashboard, or as the credentials of the SDK or the CLI.
      </SecretDialog>
    );
  }
  const existing = rules.principals.find((principal) => principal.name === name);
  const known = rules.principals.map((principal) => principal.name);
  const suggestion = existing === undefined ? suggestName(name, known) : '';
  const create = async (): Promise<void> => {
    const options = { note, ttlMs: Number(hours) * hourMs, ...(existing === undefined && { roles }) };
    setSecret((await createToken(client, name, options)).token);
    refreshNow();
  };
  return (
    <TargetDialog
      target={null}
      title="New token"
      action="Create token"
      disabled={existing === undefined && roles.length === 0}
      onClose={onClose}
      onDone={() => {}}
      onSubmit={create}
    >
      <TextField
        label="Principal"
        hint="A new or existing person or service, such as ana or billing."
        required
        value={name}
        onInput={(text) => setName(text.trim())}
      />
      {suggestion === '' ? null : <Callout tone="warn">{`The principal ${name} is new${suggestion}`}</Callout>}
      {existing === undefined ? (
        <RolePicker rules={rules} value={roles} onChange={setRoles} />
      ) : (
        <Field label="Roles" hint={`All tokens of ${name} have the same roles.`} isGroup>
          <RoleList roles={existing.roles} />
        </Field>
      )}
      <Field label="Expires after" isGroup>
        <Segments label="Expires after" options={lifetimes} value={hours} onChange={setHours} />
      </Field>
      <TextField label="Note" hint="Optional. Where the token is used." value={note} onInput={setNote} />
    </TargetDialog>
  );
}

interface RolePickerProps extends Pick<RulesProps, 'rules'> {
  readonly value: readonly string[];
  readonly onChange: (roles: readonly string[]) => void;
}

function RolePicker({ onChange, rules, value }: RolePickerProps): JSX.Element {
  const toggle = (name: string): void =>
    onChange(value.includes(name) ? value.filter((role) => role !== name) : [...value, name]);
  return (
    <Field label="Roles" isGroup>
      <div class="role-picker">
        {rules.roles.map(({ grants, name }) => (
          <label key={name} class="check" title={grants.join('\n')}>
            <input type="checkbox" checked={value.includes(name)} onChange={() => toggle(name)} />
            {name}
          </label>
        ))}
      </div>
    </Field>
  );
}
