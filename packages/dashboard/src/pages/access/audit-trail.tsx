import { listAuditEntries } from '@conclave/client/admin';
import type { JSX } from 'preact';
import { useRef } from 'preact/hooks';
import { client } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { SearchBox } from '../../design/controls.tsx';
import { Cut, Empty } from '../../design/feedback.tsx';
import { DateTime } from '../../design/time.tsx';
import { Panel } from '../../panel.tsx';
import { matchesSearch, searchText } from '../../router.ts';

const maxRecords = 500;

/** Lists the latest administrative actions, newest first. */
export function AuditTrail(): JSX.Element {
  const latest = useRef<Awaited<ReturnType<typeof listAuditEntries>>>([]);
  const query = useQuery('audit', async (signal) => {
    const [newest] = await listAuditEntries(client, { limit: 1, signal });
    if (newest?.revision !== latest.current[0]?.revision) {
      latest.current = await listAuditEntries(client, { limit: maxRecords, signal });
    }
    return latest.current;
  });
  const records = query.value;
  const shown = (records ?? []).filter(({ details, principal, reason, subject }) =>
    matchesSearch(searchText.value, principal, subject, reason, ...details),
  );
  const header = <SearchBox label="Filter the audit trail" placeholder="Filter by principal, action or reason" />;
  return (
    <Panel title="Audit trail" header={header} data={[query]}>
      {records === undefined ? (
        <Loading />
      ) : shown.length === 0 ? (
        <Empty title="No actions to show" />
      ) : (
        <ol class="audit">
          {shown.map(({ details, principal, reason, revision, subject, time }) => (
            <li key={`${revision} ${subject}`}>
              <DateTime timeMs={time.getTime()} />
              {principal === null ? <em class="muted">not signed in</em> : <strong>{principal}</strong>}
              <span class="badge wide-only">{subject}</span>
              <div>
                {details.map((detail) => (
                  <p key={detail}>{detail}</p>
                ))}
                {reason === null ? null : <p class="muted">Reason: {reason}</p>}
              </div>
            </li>
          ))}
        </ol>
      )}
      <Cut shown={shown.length} total={shown.length} more={records?.length === maxRecords}>
        Only the latest {maxRecords} actions are searched.
      </Cut>
      <footer class="list-footer muted">
        Actions stay until history is compacted. For a permanent record that includes refused requests, start members
        with <code>--audit-log</code>.
      </footer>
    </Panel>
  );
}
