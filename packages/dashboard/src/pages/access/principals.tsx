import type { AccessRules } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { RoleList } from '../../auth/rule-lists.tsx';
import { user } from '../../auth/user.ts';
import { RowAction, SearchBox } from '../../design/controls.tsx';
import { Empty } from '../../design/feedback.tsx';
import { formatCount } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { nowMs, Until } from '../../design/time.tsx';
import { searchText as urlSearch } from '../../router.ts';
import { NewToken, type PrincipalAction, PrincipalDialog, RevokeToken, type Token } from './principal-dialogs.tsx';

const maxPrincipals = 100;
const maxTokensEach = 20;

/** Lists people and services with their roles and tokens. Also lists blocked workloads, which have neither. */
export function Principals({ rules }: { readonly rules: AccessRules }): JSX.Element {
  const searchText = urlSearch.value;
  const [isAdding, setAdding] = useState(false);
  const roles = new Map(rules.principals.map((principal) => [principal.name, principal.roles]));
  const tokens = Map.groupBy(rules.tokens.toReversed(), ({ principal }) => principal);
  const matches = (...texts: string[]): boolean => texts.join(' ').toLowerCase().includes(searchText.toLowerCase());
  const found = [...new Set([...roles.keys(), ...rules.blocked])].toSorted().flatMap((name) => {
    const isMatch = matches(name, ...(roles.get(name) ?? []));
    const own = (tokens.get(name) ?? []).filter(({ id, note }) => isMatch || matches(id, note));
    return isMatch || own.length > 0 ? [{ name, tokens: own }] : [];
  });
  return (
    <section class="panel" aria-label="Principals">
      <header class="toolbar">
        <SearchBox class="grow" label="Search principals" placeholder="Search by name, role or token" />
        <button type="button" class="button" onClick={() => setAdding(true)}>
          <Icon name="add" />
          New token
        </button>
      </header>
      {found.length === 0 ? (
        <Empty title={searchText === '' ? 'No principals yet' : 'No matching principals'}>
          A principal is a person or a service. Select “New token” to add one.
        </Empty>
      ) : (
        <ul class="rules">
          {found.slice(0, maxPrincipals).map((principal) => (
            <Principal key={principal.name} {...principal} roles={roles.get(principal.name) ?? null} rules={rules} />
          ))}
        </ul>
      )}
      {found.length > maxPrincipals ? (
        <footer class="list-footer muted">
          Showing {maxPrincipals} of {formatCount(found.length)}. Search to find the others.
        </footer>
      ) : null}
      {isAdding ? <NewToken rules={rules} onClose={() => setAdding(false)} /> : null}
    </section>
  );
}

interface PrincipalProps {
  readonly name: string;
  /** `null` if the rules know this name only as blocked. */
  readonly roles: readonly string[] | null;
  readonly tokens: readonly Token[];
  readonly rules: AccessRules;
}

function Principal({ name, roles, rules, tokens }: PrincipalProps): JSX.Element {
  const [action, setAction] = useState<PrincipalAction | null>(null);
  const isBlocked = rules.blocked.includes(name);
  const isSelf = name === user.value?.principal;
  const block = isBlocked ? 'Unblock' : 'Block';
  // Admins are not offered the actions that would lock themselves out.
  const actions: readonly PrincipalAction[] = isSelf ? [] : roles === null ? [block] : ['Edit roles', block, 'Delete'];
  return (
    <li>
      <div class="toolbar">
        <strong>{name}</strong>
        {isSelf ? <span class="muted">(you)</span> : null}
        {roles === null ? null : <RoleList roles={roles} />}
        {isBlocked ? <span class="badge bad">Blocked</span> : null}
        <span class="side">
          {actions.map((text) => (
            <RowAction key={text} text={text} subject={name} onClick={() => setAction(text)} />
          ))}
        </span>
      </div>
      {tokens.slice(0, maxTokensEach).map((token) => (
        <TokenRow key={token.id} token={token} />
      ))}
      {tokens.length > maxTokensEach ? (
        <p class="muted">{formatCount(tokens.length - maxTokensEach)} more. Search for a token’s ID or note.</p>
      ) : null}
      {action === null ? null : (
        <PrincipalDialog action={action} name={name} rules={rules} onClose={() => setAction(null)} />
      )}
    </li>
  );
}

function TokenRow({ token }: { readonly token: Token }): JSX.Element {
  const [isRevoking, setRevoking] = useState(false);
  const { expiresAt, id, note } = token;
  const isExpired = expiresAt !== null && expiresAt.getTime() <= nowMs.value;
  return (
    <div class="token">
      <Icon name="key" />
      <p>
        <code>{id}</code>
        {note === '' ? null : <span>{note}</span>}
        <span class={isExpired ? 'bad' : 'muted'}>
          {expiresAt === null ? 'never expires' : isExpired ? 'expired ' : 'expires '}
          {expiresAt && <Until timeMs={expiresAt.getTime()} />}
        </span>
      </p>
      <RowAction text="Revoke" subject={id} onClick={() => setRevoking(true)} />
      {isRevoking ? <RevokeToken token={token} onClose={() => setRevoking(false)} /> : null}
    </div>
  );
}
