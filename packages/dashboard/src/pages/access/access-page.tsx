import { type AccessRules, getAccessRules } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { user } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { type QueryResult, useQuery } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { Segments } from '../../design/controls.tsx';
import { Callout, Failure } from '../../design/feedback.tsx';
import { navigate, route } from '../../router.ts';
import { AuditTrail } from './audit-trail.tsx';
import { Issuers } from './issuers.tsx';
import { Principals } from './principals.tsx';
import { Roles } from './roles.tsx';

const views = { principals: Principals, roles: Roles, issuers: Issuers, audit: AuditTrail } as const;

export function AccessPage(): JSX.Element {
  const { show = '' } = route.value.query;
  const name = Object.hasOwn(views, show) ? (show as keyof typeof views) : 'principals';
  const View = views[name];
  const { error, value: rules } = useRules();
  const mode = user.value?.mode;
  return (
    <>
      <div class="page-head">
        <h1>Access control</h1>
        {mode === 'enforce' ? <span class="badge good">Enforced</span> : null}
        <Segments
          label="View"
          options={{ principals: 'Principals', roles: 'Roles', issuers: 'JWT issuers', audit: 'Audit trail' }}
          value={name}
          onChange={(next) => navigate('access', { show: next })}
        />
      </div>
      {mode === 'enforce' ? null : (
        <Callout tone="warn">
          <strong>Access rules are not enforced.</strong>{' '}
          {mode === 'observe'
            ? 'Members only log the requests that they would refuse.'
            : 'Anyone who can connect can read and change all data.'}{' '}
          Once every client has a token, run <code>conclave auth {mode === 'observe' ? 'enforce' : 'observe'}</code>.
        </Callout>
      )}
      <Failure error={error} />
      {rules === undefined ? <Loading /> : <View rules={rules} />}
    </>
  );
}

/** The rules can be large, so they are fetched again only after they have changed. */
function useRules(): QueryResult<AccessRules> {
  const latest = useRef<AccessRules | null>(null);
  const index = user.value?.rulesIndex;
  const { error } = useQuery(`rules ${index}`, async (signal) => {
    if (latest.current?.index !== index) latest.current = await getAccessRules(client, { signal });
  });
  return { error, value: latest.current ?? undefined };
}
