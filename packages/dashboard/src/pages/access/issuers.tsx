import type { AccessRules } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { GrantList, RoleList } from '../../auth/rule-lists.tsx';
import { Empty } from '../../design/feedback.tsx';

/** Lists the trusted identity providers, and the claims for which their JWTs get roles. */
export function Issuers({ rules: { issuers } }: { readonly rules: AccessRules }): JSX.Element {
  return (
    <>
      {issuers.length === 0 ? (
        <Empty title="No JWT issuers">
          People can sign in with your identity provider, and workloads with JWTs from Kubernetes or GitHub Actions.
        </Empty>
      ) : (
        <ul class="rules">
          {issuers.map(({ audience, issuer, keysUrl, name, rules, signInScope, subjectClaim }) => (
            <li key={name}>
              <strong class="toolbar">{name}</strong>
              <dl class="facts">
                <dt>Issuer</dt>
                <dd>{issuer}</dd>
                <dt>Audience</dt>
                <dd>{audience}</dd>
                <dt>Principals</dt>
                <dd>
                  named after the claim <code class="grant">{subjectClaim ?? 'sub'}</code>
                </dd>
                <dt>Sign-in</dt>
                <dd>
                  {signInScope === null ? (
                    'not offered'
                  ) : (
                    <>
                      with the scopes <GrantList grants={signInScope.split(' ')} />
                    </>
                  )}
                </dd>
                <dt>Public keys</dt>
                <dd>{keysUrl ?? 'stored in the cluster'}</dd>
                <dt>Rules</dt>
                <dd class="stack">
                  {rules.map(({ claims, roles }) => (
                    <p key={JSON.stringify([claims, roles])}>
                      <RoleList roles={roles} /> if{' '}
                      <GrantList grants={Object.entries(claims).map(([claim, value]) => `${claim} = ${value}`)} />
                    </p>
                  ))}
                </dd>
              </dl>
            </li>
          ))}
        </ul>
      )}
      <footer class="list-footer muted">
        Manage issuers with <code>conclave issuer</code>.
      </footer>
    </>
  );
}
