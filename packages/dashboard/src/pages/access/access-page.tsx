import { getAccessRules } from '@conclave/client/internal';
import type { JSX } from 'preact';
import { user } from '../../auth/user.ts';
import { client } from '../../cluster/connection.ts';
import { useRead } from '../../cluster/use-read.ts';
import { Loading } from '../../connection-status.tsx';
import { Segments } from '../../design/controls.tsx';
import { Callout } from '../../design/feedback.tsx';
import { PageHead, Panel } from '../../panel.tsx';
import { choiceOf, navigate } from '../../router.ts';
import { AuditTrail } from './audit-trail.tsx';
import { Issuers } from './issuers.tsx';
import { Principals } from './principals.tsx';
import { Roles } from './roles.tsx';

const views = { principals: Principals, roles: Roles, issuers: Issuers } as const;
const titles = { principals: 'Principals', roles: 'Roles', issuers: 'JWT issuers', audit: 'Audit trail' } as const;

export function AccessPage(): JSX.Element {
  const [name] = choiceOf('show', titles);
  const rules = useRead(`${user.value?.rulesIndex}`, (signal) => getAccessRules(client, { signal }));
  const View = name === 'audit' ? null : views[name];
  const mode = user.value?.mode;
  return (
    <>
      <PageHead page="access">
        {mode === 'enforce' ? <span class="badge good">Enforced</span> : null}
        <Segments label="View" options={titles} value={name} onChange={(show) => navigate('access', { show })} />
      </PageHead>
      {mode === 'enforce' ? null : (
        <Callout tone="warn">
          <strong>Access rules are not enforced.</strong>{' '}
          {mode === 'observe'
            ? 'Members only log the requests that they would refuse.'
            : 'Anyone who can connect can read and change all data.'}{' '}
          Once every client has a token, run <code>conclave auth {mode === 'observe' ? 'enforce' : 'observe'}</code>.
        </Callout>
      )}
      {View === null ? (
        <AuditTrail />
      ) : (
        <Panel title={titles[name]} header={null} data={[rules]}>
          {rules.value === undefined ? <Loading /> : <View rules={rules.value} />}
        </Panel>
      )}
    </>
  );
}
