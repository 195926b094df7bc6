import type { Release } from '@conclave/config';
import { abbreviateSecrets } from '@conclave/config/internal';
import type { JSX } from 'preact';
import { formatCount } from '../../design/format.ts';
import { Ago } from '../../design/time.tsx';
import { NotFound, ValueText } from '../keys/key-detail.tsx';
import type { LiveEntry } from '../keys/queries.ts';
import { detectView, formatValue } from '../keys/value.ts';

export interface DocumentValueProps {
  readonly live: LiveEntry;
  /** The release whose completion wrote the value. The author of that write is the leader. */
  readonly release?: Release | null;
}

/** Shows a document or a policy with its latest change. The Keys page has its bytes and its lease. */
export function DocumentValue({ live, release }: DocumentValueProps): JSX.Element {
  const { entry, time } = live;
  const { author, reason } = release ?? live;
  if (entry === null) return <NotFound title="Document not found" author={author} />;
  return (
    <>
      <ValueText
        revision={entry.modRevision}
        text={abbreviateSecrets(formatValue(entry.value, detectView(entry.value)))}
      />
      <p class="muted byline">
        Changed {time === null ? null : <Ago timeMs={time.getTime()} />} in revision {formatCount(entry.modRevision)}
        {author === null ? null : ` by ${author}`}
        {release?.approver === undefined ? null : `, approved by ${release.approver}`}
        {reason === null ? null : `: ${reason}`}
      </p>
    </>
  );
}
