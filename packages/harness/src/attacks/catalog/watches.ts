// Attacks with many, unread or short-lived watches.
import { type ClientMessage, type WatchCreate, wireLimits } from '@conclave/protocol';
import type { Attack } from '../attack.ts';
import { encodeFrame, type Request, useConnections, write } from '../raw-connection.ts';
import { mutate } from './mutation.ts';

const busyPrefix = Buffer.from('hostile-watch/');
const allUserKeys = { key: new Uint8Array(), end: new Uint8Array() };

export function buildWatch(id: number, options: Pick<WatchCreate, 'selectors' | 'from'>): WatchCreate {
  return {
    type: 'watchCreate',
    isPacked: null,
    watch: id,
    keysOnly: false,
    previous: false,
    events: 'all',
    progressMs: null,
    onCompaction: 'error',
    creditBytes: wireLimits.maxCreditBytes,
    ...options,
  };
}

/** Returns frames that create the maximum number of watches for one connection. */
function allWatches(optionsOf: (watch: number) => Pick<WatchCreate, 'selectors' | 'from'>): readonly Buffer[] {
  return Array.from({ length: wireLimits.maxWatchesPerConnection / wireLimits.maxFrameMessages }, (_, frame) =>
    encodeFrame(
      ...Array.from({ length: wireLimits.maxFrameMessages }, (__, index) => {
        const id = frame * wireLimits.maxFrameMessages + index + 1;
        return buildWatch(id, optionsOf(id));
      }),
    ),
  );
}

export const unreadWatches: Attack = {
  name: 'unread-watches',
  summary: 'creates 4,096 watches on each of 10 connections to each member, writes what they select, and reads nothing',
  evidence: [{ counter: 'conclave_watch_events_sent_total', risesBy: 1_024 }],
  run: async (target) => {
    const range = { key: busyPrefix, end: Buffer.from('hostile-watch0') };
    const frames = allWatches(() => ({ selectors: [range], from: { at: 'now' } }));
    const put = { type: 'put', value: Buffer.alloc(4_096), lease: null, returnPrevious: false } as const;
    const request: Request = mutate(
      1,
      { by: 'none' },
      { ...put, key: Buffer.concat([busyPrefix, Buffer.from('key')]) },
    );
    const leader = { ...target, members: target.members.slice(0, 1) };
    const writing = useConnections(leader, 1, async (connection) => {
      while ((await connection.request([request])).length > 0) target.count('writes');
    });
    const watching = useConnections(target, 10, async (connection) => {
      connection.stopReading();
      for (const frame of frames) await write(connection.socket, frame);
      target.count('watches', wireLimits.maxWatchesPerConnection);
    });
    await Promise.all([writing, watching]);
  },
};

export const distinctRanges: Attack = {
  name: 'distinct-ranges',
  summary: 'creates 4,096 watches of 64 different ranges each on each of 4 connections to each member',
  evidence: [{ gauge: 'conclave_pool_used_ratio{pool="watches"}', reaches: 0.25 }],
  run: async (target) => {
    const frames = allWatches((watch) => ({
      selectors: Array.from({ length: wireLimits.maxSelectorsPerWatch }, (_, index) => ({
        key: Buffer.from(`a${index}/${watch}`),
        end: Buffer.from(`z${index}/${watch}`),
      })),
      from: { at: 'now' },
    }));
    await useConnections(target, 4, async (connection) => {
      connection.stopReading();
      for (const frame of frames) await write(connection.socket, frame);
      target.count('watches', wireLimits.maxWatchesPerConnection);
    });
  },
};

export const watchChurn: Attack = {
  name: 'watch-churn',
  summary:
    'creates and cancels watches that begin with a snapshot as fast as possible, on 4 connections to each member',
  evidence: [{ received: 'watchCreated' }],
  run: async (target) => {
    const messages = Array.from({ length: wireLimits.maxFrameMessages / 2 }, (_, index): ClientMessage[] => [
      buildWatch(index + 1, { selectors: [allUserKeys], from: { at: 'snapshot' } }),
      { type: 'watchCancel', watch: index + 1 },
    ]);
    const frame = encodeFrame(...messages.flat());
    await useConnections(target, 4, async (connection) => {
      connection.expect('watchCreated', 'discard');
      await connection.flood(frame, () => target.count('watches', messages.length));
    });
  },
};

export const historyReplays: Attack = {
  name: 'history-replays',
  summary: 'creates 4,096 watches that begin at early revisions on each of 4 connections to each member',
  evidence: [{ counter: 'conclave_watch_events_sent_total', risesBy: 1_024 }],
  run: async (target) => {
    const frames = allWatches((id) => ({
      selectors: [allUserKeys],
      from: { at: 'revision', revision: 1 + (id % 500) },
    }));
    await useConnections(target, 4, async (connection) => {
      connection.discard();
      for (const frame of frames) await write(connection.socket, frame);
    });
  },
};

export const progressRequests: Attack = {
  name: 'progress-requests',
  summary: 'requests the progress of 4,096 watches as fast as possible on 4 connections to each member',
  evidence: [{ received: 'watchProgress' }],
  run: async (target) => {
    const frames = allWatches(() => ({ selectors: [{ key: busyPrefix, end: null }], from: { at: 'now' } }));
    const watches = Array.from({ length: wireLimits.maxWatchesPerConnection }, (_, index) => index + 1);
    const request = encodeFrame({ type: 'progressRequest', watches, revision: 0 });
    await useConnections(target, 4, async (connection) => {
      connection.expect('watchProgress', 'discard');
      for (const frame of frames) await write(connection.socket, frame);
      await connection.flood(request, () => target.count('requests'));
    });
  },
};
