import { describeEpisode } from '@conclave/admin-tasks';
import { inspectLock } from '@conclave/client/admin';
import { inspectLockActivity, type LockActivity } from '@conclave/client/internal';
import { type LockFigures, lockStatsLimits } from '@conclave/protocol';
import type { JSX } from 'preact';
import { useEffect, useRef } from 'preact/hooks';
import { client } from '../../cluster/connection.ts';
import { type QueryResult, useQuery } from '../../cluster/polling.ts';
import { Loading } from '../../connection-status.tsx';
import { Cut, Empty } from '../../design/feedback.tsx';
import { formatCount, formatCountOf, formatDuration } from '../../design/format.ts';
import { Icon } from '../../design/icon.tsx';
import { Clock } from '../../design/time.tsx';
import { Panel } from '../../panel.tsx';
import { hrefWith } from '../../router.ts';
import { parseKey } from '../keys/key-name.ts';
import { Entries } from '../timeline/entries.tsx';
import type { Fold } from '../timeline/folding.ts';
import { formatAverage } from './contention.tsx';
import { FailingLeaders } from './failing-leaders.tsx';
import { firstRows } from './first-rows.tsx';
import { EndingBadge, isStandby, kinds, type LockId, Requester } from './labels.tsx';
import { LockState } from './lock-state.tsx';
import { LockTimeline } from './lock-timeline.tsx';
import { LossPanel, useLosses } from './lost-locks.tsx';
import { CountedSince, chooseSpan } from './span.tsx';
import { toBars } from './timeline-layout.ts';

const firstHolds = 5;
const firstEpisodes = 3;

interface ActivityProps {
  readonly activity: QueryResult<LockActivity>;
}

/** The page of one lock, election or semaphore. Its props must not change between renders. */
export function LockDetail({ kind, name }: LockId): JSX.Element {
  const [span, spanPicker] = chooseSpan();
  const isElection = kind === 'election';
  // These are separate queries because only the first needs a quorum.
  const current = useQuery('current', async (signal) => ({
    ...(await inspectLock(client, parseKey(name), { kind, signal })),
    leader: isElection ? await client.election(parseKey(name)).leader({ signal }) : null,
  }));
  const activity = useQuery(span, (signal) => inspectLockActivity(client, parseKey(name), { kind, span, signal }));
  const losses = useLosses({ kind, name });
  useEffect(() => {
    scrollTo(0, 0);
  }, []);
  const { figures, requests = [], since } = activity.value ?? {};
  const bars = toBars(requests, current.value, current.readMs ?? 0);
  // The answers arrive separately, so a lock that has just been released is in none of them for a moment.
  const isKnown = useRef(false);
  isKnown.current ||= Boolean(figures || bars.length > 0 || current.value?.holding || losses.value?.length);
  const isLoaded = current.value !== undefined && [activity, losses].every(({ error, value }) => value ?? error);
  return (
    <section class="stack lock-page" aria-labelledby="lock">
      <div class="page-head">
        <a class="button icon-only" href={hrefWith({ kind: null, lock: null })} aria-label="Back to the list">
          <Icon name="back" />
        </a>
        <h1 id="lock">{name}</h1>
        <span class="badge">{kinds[kind]}</span>
        <div class="toolbar side">
          <CountedSince span={span} since={since} />
          {isElection ? null : spanPicker}
        </div>
      </div>
      {activity.error === null && (!figures || isElection) ? null : (
        <Panel title="Figures" header={null} data={[activity]}>
          {figures ? <Figures figures={figures} /> : null}
        </Panel>
      )}
      {isElection ? <FailingLeaders name={name} /> : null}
      <Episodes activity={activity} waiting={current.value?.waiting ?? Infinity} />
      {losses.error === null && !losses.value?.length ? null : <LossPanel query={losses} />}
      <LockTimeline bars={bars} isStandby={isStandby({ kind, name })} data={[current, activity]} />
      <div class="split">
        <Panel title="Now" data={[current]}>
          {current.value === undefined || !(isKnown.current || isLoaded) ? (
            <Loading />
          ) : !isKnown.current ? (
            <Empty title="Unknown name">
              The cluster has no holder and no recent record under this name. Check its spelling and its namespace.
            </Empty>
          ) : (
            <LockState name={name} lock={current.value} losses={losses.value ?? []} />
          )}
        </Panel>
        <div class="stack">
          {isElection ? null : <LongestHolders activity={activity} />}
          <EarlierHolders isElection={isElection} activity={activity} />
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
    <dl class="summary">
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

/** An episode is some seconds older than `waiting`. */
function Episodes({ activity, waiting }: ActivityProps & { readonly waiting: number }): JSX.Element | null {
  const episodes = (activity.value?.episodes ?? []).map((episode) =>
    episode.pattern === null ? { ...episode, waiting: Math.min(episode.waiting, waiting) } : episode,
  );
  const [shown, more] = firstRows('episodes', episodes, firstEpisodes);
  if (shown.length === 0) return null;
  return (
    <Panel title="Timeouts and long waits" class="lock-panel" data={[activity]}>
      <Entries folds={shown.map((episode): Fold => [describeEpisode(episode, null)])} empty="" />
      {more}
    </Panel>
  );
}

function LongestHolders({ activity }: ActivityProps): JSX.Element | null {
  const holders = activity.value?.figures?.holders ?? [];
  if (holders.length === 0) return null;
  return (
    <Panel title="Held longest by" data={[activity]}>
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
    </Panel>
  );
}

function EarlierHolders({ activity, isElection }: ActivityProps & { isElection: boolean }): JSX.Element | null {
  const requests = activity.value?.requests ?? [];
  const holds = requests.flatMap(({ grantedAt, ...request }) =>
    grantedAt === null ? [] : { ...request, heldMs: request.endedAt.getTime() - grantedAt.getTime() },
  );
  const [shown, more] = firstRows('earlier', holds, firstHolds);
  if (holds.length === 0) return null;
  return (
    <Panel title={isElection ? 'Earlier leaders' : 'Earlier holders'} data={[activity]}>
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
      <Cut shown={holds.length} total={holds.length} more={requests.length >= lockStatsLimits.maxRequests} />
    </Panel>
  );
}
