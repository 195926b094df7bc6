import type { LockListing, LockRequestInfo } from '@conclave/client/admin';
import { isJobLock } from '@conclave/formats';
import type { JSX } from 'preact';
import { linkToSession, ProcessName, sanitizeLabel } from '../../cluster/sessions.tsx';
import { RowName } from '../../design/row-name.tsx';
import { hrefTo, route } from '../../router.ts';
import type { Ending } from './timeline-layout.ts';

export const kinds = { lock: 'Lock', election: 'Election', semaphore: 'Semaphore' } as const;

/** Identifies a lock. `name` is in the form that `formatKey` returns. */
export type LockId = Pick<LockListing, 'kind' | 'name'>;

/** Returns whether waiting is the normal state, as it is for a candidate or an idle instance of a job. */
export function isStandby({ kind, name }: LockId): boolean {
  return kind === 'election' || (kind === 'lock' && isJobLock(name));
}

/** Within the Locks page, the link keeps the search and the span. Without a kind, the lock's page looks for one. */
export function hrefToLock(kind: LockId['kind'] | null, name: string): string {
  return hrefTo('locks', { ...(route.value.page === 'locks' && route.value.query), kind, lock: name });
}

/** With `others`, the name fits into one line. */
export function LockLink({ kind, name, others }: LockId & { readonly others?: readonly string[] }): JSX.Element {
  return (
    <span class="lock-link">
      <a class="row-link mono" href={hrefToLock(kind, name)} title={name} aria-label={name}>
        {others === undefined ? name : <RowName name={name} others={others} />}
      </a>
      <KindBadge kind={kind} />
    </span>
  );
}

/** Marks the kinds that are rare in a list. */
export function KindBadge({ kind }: Pick<LockId, 'kind'>): JSX.Element | null {
  return kind === 'lock' ? null : <span class="badge lock-kind">{kinds[kind]}</span>;
}

type Identity = Pick<LockRequestInfo, 'owner' | 'process'> & { readonly session?: number };

/** Names the process behind a request. The verified principal is a badge, which no process name can imitate. */
export function Requester({ of: { owner, process, session } }: { readonly of: Identity }): JSX.Element {
  const unnamed = session !== undefined ? `session ${session}` : owner === null ? 'unnamed process' : '';
  const name = sanitizeLabel(process ?? unnamed);
  return (
    <span class="requester">
      <ProcessName name={name} />{' '}
      {owner === null ? null : (
        <span class="badge" title="Verified principal">
          {owner}
        </span>
      )}
    </span>
  );
}

/** Names a live session, with a link if the user may inspect it. */
export function SessionId({ id }: { readonly id: number }): JSX.Element {
  return (
    <a class="session-id" {...linkToSession(id)}>
      session {id}
    </a>
  );
}

export const endings: Readonly<Record<Ending, { readonly text: string; readonly tone: '' | 'warn' | 'bad' }>> = {
  released: { text: 'Released', tone: '' },
  closed: { text: 'Session closed', tone: '' },
  'gave-up': { text: 'Gave up', tone: 'warn' },
  expired: { text: 'Session expired', tone: 'bad' },
  exited: { text: 'Process ended', tone: 'bad' },
  revoked: { text: 'Revoked', tone: 'bad' },
  sessionRevoked: { text: 'Session revoked', tone: 'bad' },
};

export function EndingBadge({ end }: { readonly end: Ending }): JSX.Element {
  return <span class={`badge ${endings[end].tone}`}>{endings[end].text}</span>;
}
