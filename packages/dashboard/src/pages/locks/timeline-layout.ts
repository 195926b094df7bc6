import type { LockInfo, LockRequestInfo } from '@conclave/client/admin';
import type { LockActivity } from '@conclave/client/internal';

export type EndedRequest = LockActivity['requests'][number];
export type Ending = EndedRequest['end'];

/** One request on the timeline. Its times are wall-clock milliseconds. */
export interface Bar extends Pick<LockRequestInfo, 'session' | 'owner' | 'process'> {
  readonly fromMs: number;
  /** `null` if the request was not granted. */
  readonly grantedMs: number | null;
  readonly toMs: number;
  /** `null` if the request still waits or holds. */
  readonly end: Ending | null;
}

/** The requests of one process. Those that overlap in time are on different tracks. */
export interface Lane {
  readonly name: string;
  readonly first: Bar;
  readonly tracks: Bar[][];
}

export interface TimelineLayout {
  readonly fromMs: number;
  readonly toMs: number;
  readonly lanes: readonly Lane[];
  /** The number of requests that did not fit. */
  readonly omitted: number;
}

export const maxLanes = 10;
export const maxTracks = 6;

/** Joins the ended and the current requests of a lock, in the order of their claim to space: holds, then waits. */
export function toBars(
  ended: readonly EndedRequest[],
  current: Pick<LockInfo, 'holders' | 'queue'> | undefined,
  nowMs: number,
): Bar[] {
  const past = ended.map((request) => ({
    ...request,
    fromMs: request.queuedAt.getTime(),
    grantedMs: request.grantedAt?.getTime() ?? null,
    toMs: request.endedAt.getTime(),
  }));
  const toOpenBar = (request: LockRequestInfo, isHeld: boolean): Bar => {
    const fromMs = request.since.getTime();
    return { ...request, fromMs, grantedMs: isHeld ? fromMs : null, toMs: Math.max(fromMs, nowMs), end: null };
  };
  // The two lists come from separate queries, so a request can be in both.
  const holders = (current?.holders ?? []).filter(
    ({ delayMs, fence, session }) =>
      delayMs === null && !ended.some((each) => each.fence === fence && each.session === session),
  );
  const waiters = (current?.queue ?? []).filter(
    ({ session, since }) => !past.some((each) => each.session === session && each.fromMs === since.getTime()),
  );
  return [
    ...holders.map((holder) => toOpenBar(holder, true)),
    ...past.filter(({ grantedMs }) => grantedMs !== null),
    ...waiters.map((waiter) => toOpenBar(waiter, false)),
    ...past.filter(({ grantedMs }) => grantedMs === null),
  ];
}

/** Lays out at least one bar. The axis ends with the last request, so that a past burst stays readable. */
export function layOut(bars: readonly Bar[]): TimelineLayout {
  const lanes = new Map<string, Lane>();
  for (const bar of bars) {
    const name = `${bar.process ?? bar.session} ${bar.owner}`;
    if (!lanes.has(name) && lanes.size < maxLanes) lanes.set(name, { name, first: bar, tracks: [] });
    const tracks = lanes.get(name)?.tracks ?? [];
    const free = tracks.find((track) => track.every(({ fromMs, toMs }) => toMs <= bar.fromMs || fromMs >= bar.toMs));
    if (free !== undefined) free.push(bar);
    else if (tracks.length < maxTracks) tracks.push([bar]);
  }
  const drawn = [...lanes.values()].flatMap(({ tracks }) => tracks.flat());
  const fromMs = Math.min(...drawn.map((bar) => bar.fromMs));
  return {
    fromMs,
    toMs: Math.max(fromMs + 1, ...drawn.map((bar) => bar.toMs)),
    lanes: [...lanes.values()].toSorted((a, b) => a.name.localeCompare(b.name)),
    omitted: bars.length - drawn.length,
  };
}
