// Reads that are cheap to send but cost the member a lot of CPU or memory.
import { encodeOperation, type Operation, type Range, wireLimits } from '@conclave/protocol';
import type { Attack } from '../attack.ts';
import { encodeFrame, type Request, useConnections } from '../raw-connection.ts';

export const allKeys: Range = {
  type: 'range',
  range: { key: new Uint8Array(), end: new Uint8Array() },
  revision: null,
  limit: 0,
  order: 'ascending',
  keysOnly: false,
  countOnly: false,
  modifiedSince: null,
};

function queries(count: number, operation: Operation): Buffer {
  const encoded = encodeOperation(operation);
  const query = {
    type: 'query',
    consistency: 'linearizable',
    minRevision: 0,
    deadlineMs: null,
    operation: encoded,
  } as const;
  return encodeFrame(...Array.from({ length: count }, (_, index): Request => ({ ...query, id: index + 1 })));
}

export const unreadLists: Attack = {
  name: 'unread-lists',
  summary: 'requests 200 lists on each of 30 connections to each member and reads nothing',
  evidence: [{ gauge: 'conclave_pool_used_ratio{pool="output"}', reaches: 0.1 }],
  run: async (target) => {
    const frame = queries(200, allKeys);
    await useConnections(target, 30, (connection) => {
      connection.stopReading();
      connection.socket.write(frame);
      target.count('lists', 200);
    });
  },
};

export const countFlood: Attack = {
  name: 'counts',
  summary: 'requests the number of all keys as fast as possible on 8 connections to each member',
  evidence: [{ counter: 'conclave_read_duration_seconds_count', risesBy: 1_024 }],
  run: async (target) => {
    const frame = queries(wireLimits.maxFrameMessages, { ...allKeys, countOnly: true });
    await useConnections(target, 8, async (connection) => {
      connection.discard();
      await connection.flood(frame, () => target.count('reads', wireLimits.maxFrameMessages));
    });
  },
};

export const unreadStatus: Attack = {
  name: 'unread-status',
  summary: 'requests the status as fast as possible on 10 connections to each member and stops reading',
  evidence: [{ received: 'status' }],
  run: async (target) => {
    const requests = Array.from(
      { length: wireLimits.maxFrameMessages },
      (_, index): Request => ({ type: 'statusRequest', id: index + 1 }),
    );
    const frame = encodeFrame(...requests);
    await useConnections(target, 10, async (connection) => {
      connection.expect('status', 'stopReading');
      await connection.flood(frame, () => target.count('requests', requests.length));
    });
  },
};

export const parallelBackups: Attack = {
  name: 'parallel-backups',
  summary: 'begins a backup on each of 50 connections to each member and reads nothing',
  evidence: [{ counter: 'conclave_requests_refused_total{code="OVERLOADED"}', risesBy: 10 }],
  run: async (target) =>
    useConnections(target, 50, (connection) => {
      connection.stopReading();
      connection.socket.write(encodeFrame({ type: 'backupRead', id: 1, chunk: 0 }));
      target.count('backups');
    }),
};
