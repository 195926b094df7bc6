import {
  blockPrincipal,
  createToken,
  deletePrincipal,
  revokeToken,
  setPrincipal,
  unblockPrincipal,
} from '@conclave/client/admin';
import type { AccessRules, RuleChangeOptions } from '@conclave/client/internal';
import { hourMs, suggestName } from '@conclave/formats';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { RoleList } from '../../auth/rule-lists.tsx';
import { user } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { Field, Segments, TextField } from '../../design/controls.tsx';
import { SecretDialog } from '../../design/dialog.tsx';
import { Callout } from '../../design/feedback.tsx';
import { RulesDialog, type RulesProps } from './rules-dialog.tsx';

export interface Choice {
  readonly action: 'Edit roles' | 'Block' | 'Unblock' | 'Delete' | 'Revoke';
  /** The principal. */
  readonly name: string;
  /** The ID of the token to revoke. */
  readonly token?: string;
}

const disconnects = 'Clients are disconnected within a second, and their locks are released after their TTL.';

const confirmations = {
  Block: [blockPrincipal, `Its tokens stop working until you unblock it. ${disconnects}`],
  Unblock: [unblockPrincipal, 'Its credentials will work again.'],
  Delete: [deletePrincipal, `This permanently revokes all of its tokens. ${disconnects}`],
  Revoke: [revokeToken, `This cannot be undone. ${disconnects}`],
} as const;

function rolesOf({ principals }: AccessRules, name: string): readonly string[] | undefined {
  return principals.find((principal) => principal.name === name)?.roles;
}

/** Lists what is known about a principal, or only about one of its tokens. */
function describe(rules: AccessRules, name: string, token?: string): string[] | undefined {
  if (token !== undefined) return rules.tokens.some(({ id }) => id === token) ? [`token ${token}`] : undefined;
  const roles = rolesOf(rules, name)?.map((role) => `role ${role}`);
  return rules.blocked.includes(name) ? [...(roles ?? []), 'blocked'] : roles;
}

export function PrincipalDialog({ action, name, token, ...dialog }: Choice & RulesProps): JSX.Element {
  const [roles, picker] = useRolePicker(dialog.rules, rolesOf(dialog.rules, name));
  const common = { ...dialog, describe: (rules: AccessRules) => describe(rules, name, token) };
  if (action === 'Edit roles') {
    return (
      <RulesDialog
        {...common}
        title={`Edit the roles of ${name}`}
        action="Save"
        disabled={rolesOf(dialog.rules, name) === undefined}
        write={async (options) => setPrincipal(client, name, roles, options)}
      >
        {picker}
      </RulesDialog>
    );
  }
  const [perform, consequence] = confirmations[action];
  return (
    <RulesDialog
      {...common}
      title={`${action} ${token === undefined ? '' : `token ${token} of `}${name}?`}
      action={action}
      danger={action !== 'Unblock'}
      disabled={
        common.describe(dialog.rules) === undefined ||
        action === (dialog.rules.blocked.includes(name) ? 'Block' : 'Unblock')
      }
      write={async (options) => perform(client, token ?? name, options)}
    >
      <p>{consequence}</p>
      {token === user.value?.tokenId ? <Callout tone="warn">You are signed in with this token.</Callout> : null}
    </RulesDialog>
  );
}

/** By number of hours. */
const lifetimes = { '12': '12 hours', '168': '7 days', '2160': '90 days', '8760': '1 year' } as const;

export function NewToken({ onClose, rules }: RulesProps): JSX.Element {
  const [name, setName] = useState('');
  const [roles, picker] = useRolePicker(rules);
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
  const existing = rolesOf(rules, name);
  const known = rules.principals.map((principal) => principal.name);
  const suggestion = existing === undefined ? suggestName(name, known) : '';
  const create = async (options: RuleChangeOptions): Promise<void> => {
    const settings = { note, ttlMs: Number(hours) * hourMs, ...(existing === undefined && { roles }) };
    setSecret((await createToken(client, name, { ...options, ...settings })).token);
  };
  return (
    <RulesDialog
      rules={rules}
      describe={(latest) => describe(latest, name)}
      basisName={name}
      reason="none"
      title="New token"
      action="Create token"
      disabled={existing === undefined && roles.length === 0}
      onClose={onClose}
      onDone={() => {}}
      write={create}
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
        picker
      ) : (
        <Field label="Roles" hint={`All tokens of ${name} have the same roles.`} isGroup>
          <RoleList roles={existing} />
        </Field>
      )}
      <Field label="Expires after" isGroup>
        <Segments label="Expires after" options={lifetimes} value={hours} onChange={setHours} />
      </Field>
      <TextField label="Note" hint="Optional. Where the token is used." value={note} onInput={setNote} />
    </RulesDialog>
  );
}

/** Keeps only the user's own choices, so that a role which another admin removes meanwhile stays removed. */
function useRolePicker(rules: AccessRules, stored: readonly string[] = []): [string[], JSX.Element] {
  const [choices, setChoices] = useState(new Map<string, boolean>());
  const value = [...new Set([...stored, ...choices.keys()])].filter((role) => choices.get(role) ?? true);
  const toggle = (role: string): void => setChoices(new Map(choices).set(role, !value.includes(role)));
  const picker = (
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
  return [value, picker];
}
