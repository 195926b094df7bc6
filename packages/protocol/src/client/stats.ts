// What a client asks about how members fare. What is in the bytes, only those decode who look at it.
import { boolean, bytes } from '../schema/primitive.ts';
import type { CaseTable } from '../schema/structure.ts';
import { requestId } from './request.ts';
import { wireLimits } from './wire-limits.ts';

/** From now on, or not any more, `statsUpdate` comes: at once with the last of everything, then every second. */
export interface StatsSubscribe {
  readonly type: 'statsSubscribe';
  readonly on: boolean;
}

export interface StatsUpdateMessage {
  readonly type: 'statsUpdate';
  /** Encoded `StatsUpdate`. */
  readonly update: Uint8Array;
}

/** Answered by `statsResponse` or `error`. */
export interface StatsRequest {
  readonly type: 'statsRequest';
  readonly id: number;
  /** Encoded `StatsQuery`. */
  readonly query: Uint8Array;
}

export interface StatsResponse {
  readonly type: 'statsResponse';
  readonly id: number;
  /** Encoded `StatsResult`. */
  readonly result: Uint8Array;
}

export const statsFollowCase: CaseTable<StatsSubscribe, 'type'> = { tag: 20, fields: { on: boolean } };

export const statsAskCase: CaseTable<StatsRequest, 'type'> = {
  tag: 21,
  fields: { id: requestId, query: bytes('query', 1, wireLimits.maxNameBytes) },
};

const told = bytes('bytes', 1, wireLimits.maxStatsBytes);

export const statsNewsCase: CaseTable<StatsUpdateMessage, 'type'> = { tag: 91, fields: { update: told } };

export const statsAnswerCase: CaseTable<StatsResponse, 'type'> = {
  tag: 92,
  fields: { id: requestId, result: told },
};
