import type { Episode } from '@conclave/client/internal';
import { formatElapsed } from '@conclave/formats';
import { lockStatsLimits } from '@conclave/protocol';
import { sentences, type TimelineEntry } from './entry.ts';

const holdings = { exclusive: 'held it exclusively', shared: 'held it in shared mode', permits: 'held permits' };

/** While requests keep timing out, the leader records them every five seconds. */
const recentMs = 8_000;

/** `namespace` is `null` where the reader already knows it. */
export function describeEpisode(episode: Episode, namespace: string | null): TimelineEntry {
  const { kind, name, pattern, since, timeouts, until, waiting } = episode;
  // The leader keeps an episode open for half a minute after the last wait, so that later ones can join it.
  const isOngoing = episode.isOngoing && (waiting > 0 || (timeouts > 0 && Date.now() - until.getTime() < recentMs));
  const verb = timeouts > 0 ? 'timed out' : 'waited long';
  return {
    kind: 'contention',
    tone: timeouts > 0 ? 'bad' : 'warn',
    at: since,
    until,
    isOngoing,
    namespace,
    title: `Requests ${verb} for the ${pattern === null ? `${kind} ${name}` : `${kind}s ${pattern}`}`,
    detail: sentences(describeWaits(episode), describeHolder(episode)),
    target: { type: 'lock', kind, name },
  };
}

function describeWaits({ longWaits, maxWaitMs, timeouts, waiting }: Episode): string {
  const long = `${formatElapsed(lockStatsLimits.longWaitMs)} or more`;
  const parts = [
    timeouts === 0 ? '' : `${timeouts} timed out or ${timeouts === 1 ? 'was' : 'were'} aborted`,
    longWaits === 0 ? '' : `${longWaits} waited ${long}`,
    waiting === 0 ? '' : `${waiting} ${waiting === 1 ? 'is' : 'are'} still waiting`,
  ];
  return sentences(parts.filter((part) => part !== '').join(', '), `the longest wait was ${formatElapsed(maxWaitMs)}`);
}

function describeHolder({ holder, name, pattern }: Episode): string {
  const worst = pattern === null ? '' : `the worst was ${name}`;
  if (holder === null) return sentences(worst);
  const { heldMs, mode, owner, process } = holder;
  const who = process ?? owner ?? 'an unnamed client';
  return sentences(worst, `the longest holder, ${who}, ${holdings[mode]} for at least ${formatElapsed(heldMs)}`);
}
