import type { JSX } from 'preact';

export function RoleList({ roles }: { readonly roles: readonly string[] }): JSX.Element {
  return (
    <span class="tags">
      {roles.length === 0 ? <span class="muted">no roles</span> : null}
      {roles.map((role) => (
        <span key={role} class={`badge ${role === 'admin' ? 'accent' : ''}`}>
          {role}
        </span>
      ))}
    </span>
  );
}

export function GrantList({ grants }: { readonly grants: readonly string[] }): JSX.Element {
  return (
    <span class="tags">
      {grants.length === 0 ? <span class="muted">none</span> : null}
      {grants.map((grant) => (
        <code key={grant} class="grant">
          {grant}
        </code>
      ))}
    </span>
  );
}
