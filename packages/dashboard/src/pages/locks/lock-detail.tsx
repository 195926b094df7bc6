import { inspectLock } from '@conclave/client/admin';
import { type Episode, inspectLockActivity, type LockFigures } from '@conclave/client/internal';
import { describeEpisode } from '@conclave/operator';
import type { JSX } from 'preact';
import { useEffect } from 'preact/hooks';
import { client } from '../../cluster/connection.ts';
import { useQuery } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { Failure } from '../../design/feedback.tsx';
import { formatCount, formatCountOf, formatDuration } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Clock } from '../../design/time.tsx';
import { hrefTo } from '../../router.ts';
import { parseKey } from '../keys/key-name.ts';
import { Entries } from '../timeline/entries.tsx';
import type { Fold } from '../timeline/folding.ts';
import { formatAverage } from './contention.tsx';
import { useFirstRows } from './first-rows.tsx';
import { EndingBadge, isStandby, kinds, type LockId, Requester } from './labels.tsx';
import { LockState } from './lock-state.tsx';
import { LockTimeline } from './lock-timeline.tsx';
import { LossesOf } from './lost-locks.tsx';
import { CountedSince, chosenSpan, SpanPicker } from './span.tsx';
import { type EndedRequest, toBars } from './timeline-layout.ts';

const firstRows = 5;
const firstEpisodes = 3;

/** The page of one lock, election or semaphore. */
export function LockDetail({ kind, name }: LockId): JSX.Element {
  const span = chosenSpan.value;
  // These are separate queries because only the first needs a quorum.
  const current = useQuery(`${kind} ${name}`, async (signal) => ({
    ...(await inspectLock(client, parseKey(name), { kind, signal })),
    readMs: Date.now(),
  }));
  const activity = useQuery(`activity ${span} ${kind} ${name}`, (signal) =>
    inspectLockActivity(client, parseKey(name), { kind, span, signal }),
  );
  useEffect(() => {
    scrollTo(0, 0);
  }, []);
  const { episodes = [], figures = null, requests = [], since } = activity.value ?? {};
  const isElection = kind === 'election';
  return (
    <section class="lock-page" aria-labelledby="lock">
      <div class="page-head">
        <a class="button icon-only" href={hrefTo('locks')} aria-label="Back to the list">
          <Icon name="back" />
        </a>
        <h1 id="lock">{name}</h1>
        <span class="badge">{kinds[kind]}</span>
        <div class="toolbar side">
          <CountedSince span={span} since={since} />
          {isElection ? null : <SpanPicker />}
        </div>
      </div>
      <Failure error={activity.error} />
      {figures === null || isElection ? null : <Figures figures={figures} />}
      <Episodes episodes={episodes} />
      <LossesOf kind={kind} name={name} />
      <LockTimeline
        bars={toBars(requests, current.value, current.value?.readMs ?? 0)}
        isStandby={isStandby({ kind, name })}
      />
      <div class="split">
        <section class="panel" aria-labelledby="lock-now">
          <header>
            <h2 id="lock-now">Now</h2>
          </header>
          <Failure error={current.error} />
          {current.value === undefined ? <Loading /> : <LockState kind={kind} name={name} lock={current.value} />}
        </section>
        <div class="stack">
          {isElection ? null : <LongestHolders holders={figures?.holders ?? []} />}
          <EarlierHolders isElection={isElection} requests={requests} />
        </div>
      </div>
    </section>
  );
}

function Figures({ figures }: { readonly figures: LockFigures }): JSX.Element {
  const { grants, holdMs, holds, losses, maxHoldMs, maxWaitMs, timeouts, waitMs, waits } = figures;
  const facts = [
    ['Time waited', formatDuration(waitMs), `in ${formatCountOf(waits, 'wait')}`],
    ['Timeouts', formatCount(timeouts), ''],
    ['Average wait', formatAverage(waitMs, waits), waits === 0 ? '' : `max ${formatDuration(maxWaitMs)}`],
    ['Average hold', formatAverage(holdMs, holds), holds === 0 ? '' : `max ${formatDuration(maxHoldMs)}`],
    ['Grants', formatCount(grants), ''],
    ['Losses', formatCount(losses), ''],
  ];
  return (
    <dl class="panel summary">
      {facts.map(([term, value, note]) => (
        <div key={term}>
          <dt>{term}</dt>
          <dd>
            {value} <small>{note}</small>
          </dd>
        </div>
      ))}
    </dl>
  );
}

function Episodes({ episodes }: { readonly episodes: readonly Episode[] }): JSX.Element | null {
  const [shown, more] = useFirstRows(episodes, firstEpisodes);
  if (episodes.length === 0) return null;
  return (
    <section class="panel lock-panel" aria-labelledby="episodes">
      <header>
        <h2 id="episodes">Timeouts and long waits</h2>
      </header>
      <Entries folds={shown.map((episode): Fold => [describeEpisode(episode, null)])} empty="" />
      {more}
    </section>
  );
}

function LongestHolders({ holders }: Pick<LockFigures, 'holders'>): JSX.Element | null {
  if (holders.length === 0) return null;
  return (
    <section class="panel" aria-labelledby="longest">
      <header>
        <h2 id="longest">Held longest by</h2>
      </header>
      <ol class="rows holds">
        {holders.map((holder) => (
          <li key={`${holder.owner} ${holder.process}`}>
            <strong class="elapsed">{formatDuration(holder.maxHoldMs)}</strong>
            <div>
              <Requester of={holder} />
            </div>
            <span class="muted">
              {formatCountOf(holder.holds, 'hold')} · avg {formatAverage(holder.holdMs, holder.holds)}
            </span>
          </li>
        ))}
      </ol>
    </section>
  );
}

interface EarlierHoldersProps {
  readonly isElection: boolean;
  readonly requests: readonly EndedRequest[];
}

function EarlierHolders({ isElection, requests }: EarlierHoldersProps): JSX.Element | null {
  const holds = requests.flatMap(({ grantedAt, ...request }) =>
    grantedAt === null ? [] : { ...request, heldMs: request.endedAt.getTime() - grantedAt.getTime() },
  );
  const [shown, more] = useFirstRows(holds, firstRows);
  if (holds.length === 0) return null;
  return (
    <section class="panel" aria-labelledby="earlier">
      <header>
        <h2 id="earlier">{isElection ? 'Earlier leaders' : 'Earlier holders'}</h2>
      </header>
      <ol class="rows holds">
        {shown.map((hold) => (
          <li key={`${hold.session} ${hold.fence}`}>
            <strong class="elapsed">{formatDuration(hold.heldMs)}</strong>
            <div>
              <Requester of={hold} />
            </div>
            <span class="muted">
              {isElection && hold.end === 'released' ? (
                <span class="badge">Resigned</span>
              ) : (
                <EndingBadge end={hold.end} />
              )}{' '}
              <Clock timeMs={hold.endedAt.getTime()} />
            </span>
          </li>
        ))}
      </ol>
      {more}
    </section>
  );
}
