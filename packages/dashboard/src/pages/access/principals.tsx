import type { AccessRules } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useState } from 'preact/hooks';
import { RoleList } from '../../auth/rule-lists.tsx';
import { user } from '../../auth/user.ts';
import { AddButton, RowAction, SearchBox } from '../../design/controls.tsx';
import { Cut, Empty } from '../../design/feedback.tsx';
import { Icon } from '../../design/icon.tsx';
import { Until, useNow } from '../../design/time.tsx';
import { matchesSearch, searchText } from '../../router.ts';
import { type Choice, NewToken, PrincipalDialog } from './principal-dialogs.tsx';

type Token = AccessRules['tokens'][number];

const maxPrincipals = 100;
const maxTokensEach = 20;

/** Lists people and services with their roles and tokens. Also lists blocked workloads, which have neither. */
export function Principals({ rules }: { readonly rules: AccessRules }): JSX.Element {
  const [choice, choose] = useState<Choice | 'new' | null>(null);
  const search = searchText.value;
  const roles = new Map(rules.principals.map((principal) => [principal.name, principal.roles]));
  const tokens = Map.groupBy(rules.tokens.toReversed(), ({ principal }) => principal);
  const found = [...new Set([...roles.keys(), ...rules.blocked])].toSorted().flatMap((name) => {
    const isMatch = matchesSearch(search, name, ...(roles.get(name) ?? []));
    const own = (tokens.get(name) ?? []).filter(({ id, note }) => isMatch || matchesSearch(search, id, note));
    return isMatch || own.length > 0 ? [{ name, own }] : [];
  });
  const row = ({ name, own }: (typeof found)[number]): JSX.Element => {
    const [isBlocked, isSelf] = [rules.blocked.includes(name), name === user.value?.principal];
    const block = isBlocked ? 'Unblock' : 'Block';
    // Admins are not offered the actions that would lock themselves out.
    const actions: Choice['action'][] = isSelf ? [] : roles.has(name) ? ['Edit roles', block, 'Delete'] : [block];
    return (
      <li key={name}>
        <div class="toolbar">
          <strong>{name}</strong>
          {isSelf ? <span class="muted">(you)</span> : null}
          {roles.has(name) ? <RoleList roles={roles.get(name) ?? []} /> : null}
          {isBlocked ? <span class="badge bad">Blocked</span> : null}
          <span class="side">
            {actions.map((action) => (
              <RowAction key={action} text={action} subject={name} onClick={() => choose({ action, name })} />
            ))}
          </span>
        </div>
        {own.slice(0, maxTokensEach).map((token) => (
          <TokenRow key={token.id} token={token} onRevoke={() => choose({ action: 'Revoke', name, token: token.id })} />
        ))}
        <Cut shown={maxTokensEach} total={own.length}>
          Search for a token’s ID or note.
        </Cut>
      </li>
    );
  };
  const dialog = { rules, onClose: () => choose(null) };
  return (
    <>
      <header class="toolbar">
        <SearchBox class="grow" label="Search principals" placeholder="Search by name, role or token" />
        <AddButton text="New token" onClick={() => choose('new')} />
      </header>
      {found.length === 0 ? (
        <Empty title={search === '' ? 'No principals yet' : 'No matching principals'}>
          A principal is a person or a service. Select “New token” to add one.
        </Empty>
      ) : (
        <ul class="rules">{found.slice(0, maxPrincipals).map(row)}</ul>
      )}
      <Cut shown={maxPrincipals} total={found.length}>
        Search to find the others.
      </Cut>
      {choice === 'new' ? <NewToken {...dialog} /> : choice && <PrincipalDialog {...dialog} {...choice} />}
    </>
  );
}

function TokenRow({ onRevoke, token }: { readonly token: Token; readonly onRevoke: () => void }): JSX.Element {
  const { expiresAt, id, note } = token;
  const isExpired = useNow() >= (expiresAt?.getTime() ?? Infinity);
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
      <RowAction text="Revoke" subject={id} onClick={onRevoke} />
    </div>
  );
}
