// Floods of frames and messages that the request window ignores or undercounts.
import { randomBytes } from 'node:crypto';
import { type ClientMessage, encodeOperation, type MemberMessage, wireLimits } from '@conclave/protocol';
import type { Attack, Target } from '../attack.ts';
import { encodeFrame, opcodes, pause, useConnections, webSocketFrame } from '../raw-connection.ts';
import { mutate } from './mutation.ts';
import { allKeys } from './reads.ts';

const chunkBytes = 65_536;
const key = Buffer.from('hostile');
const emptyFrame = webSocketFrame(Uint8Array.of(0x90));

function fillChunk(frame: Buffer): Buffer {
  return Buffer.concat(Array.from({ length: Math.floor(chunkBytes / frame.length) }, () => frame));
}

function encodeRead(name: Uint8Array): Uint8Array {
  return encodeOperation({ ...allKeys, range: { key: name, end: null } });
}

function buildFrame(count: number, message: (id: number) => ClientMessage): Buffer {
  return encodeFrame(...Array.from({ length: count }, (_, index) => message(index + 1)));
}

async function flood(
  target: Target,
  connections: number,
  bytes: Buffer,
  expected: MemberMessage['type'],
): Promise<void> {
  await useConnections(target, connections, async (connection) => {
    connection.expect(expected, 'discard');
    await connection.flood(bytes, () => target.count('chunks'));
  });
}

/** Floods with a frame that gets no response. A ping follows the first one, so a pong shows that it was accepted. */
async function floodUnanswered(target: Target, connections: number, frame: Buffer): Promise<void> {
  const first = Buffer.concat([frame, encodeFrame({ type: 'ping', id: 1 })]);
  const chunk = fillChunk(frame);
  await useConnections(target, connections, async (connection) => {
    connection.expect('pong', 'discard');
    connection.socket.write(first);
    await connection.flood(chunk, () => target.count('chunks'));
  });
}

export const emptyFrames: Attack = {
  name: 'empty-frames',
  summary: 'sends frames without messages as fast as possible on 500 connections to one member',
  evidence: [{ received: 'pong' }],
  run: async (target) => floodUnanswered({ ...target, members: target.members.slice(0, 1) }, 500, emptyFrame),
};

export const framesAfterGoodbye: Attack = {
  name: 'frames-after-goodbye',
  summary: 'keeps sending malformed frames after the goodbye, on 20 connections to each member',
  evidence: [{ received: 'goodbye' }],
  run: async (target) => flood(target, 20, fillChunk(webSocketFrame(new Uint8Array())), 'goodbye'),
};

export const emptyFragments: Attack = {
  name: 'empty-fragments',
  summary: 'sends each frame in 250 empty fragments, on 20 connections to each member',
  evidence: [{ received: 'pong' }],
  run: async (target) => {
    const first = webSocketFrame(new Uint8Array(), opcodes.binary, false);
    const middle = Array.from({ length: 248 }, () => webSocketFrame(new Uint8Array(), opcodes.continuation, false));
    const last = webSocketFrame(Uint8Array.of(0x90), opcodes.continuation);
    await floodUnanswered(target, 20, Buffer.concat([first, ...middle, last]));
  },
};

export const tinyPongs: Attack = {
  name: 'tiny-pongs',
  summary: 'sends empty pongs as fast as possible on 100 connections to each member',
  evidence: [{ logged: /pings or pongs per second/ }],
  run: async (target) => floodUnanswered(target, 100, webSocketFrame(new Uint8Array(), opcodes.pong)),
};

export const statsToggles: Attack = {
  name: 'stats-toggles',
  summary: 'subscribes to statistics and unsubscribes on 50 connections to each member and stops reading',
  evidence: [{ received: 'statsUpdate' }],
  run: async (target) => {
    const frame = buildFrame(wireLimits.maxFrameMessages, (id) => ({ type: 'statsSubscribe', on: id % 2 === 1 }));
    await useConnections(target, 50, async (connection) => {
      connection.expect('statsUpdate', 'stopReading');
      await connection.flood(frame, () => target.count('frames'));
    });
  },
};

export const sessionClaims: Attack = {
  name: 'session-claims',
  summary: 'claims 256 unknown sessions with each request, on 8 connections to each member',
  evidence: [{ received: 'sessionsResumed' }],
  run: async (target) => {
    const secret = randomBytes(wireLimits.sessionSecretBytes);
    const sessions = Array.from({ length: 256 }, (_, index) => ({ session: 2 ** 40 + index, secret, epoch: 1 }));
    await flood(
      target,
      8,
      buildFrame(8, (id) => ({ type: 'sessionResume', id, sessions })),
      'sessionsResumed',
    );
  },
};

export const quietWriters: Attack = {
  name: 'quiet-writers',
  summary: 'writes 7 kB three times a second on each of 1,000 connections to each member',
  evidence: [{ counter: 'conclave_write_duration_seconds_count', risesBy: 100 }],
  run: async (target) => {
    const put = { type: 'put', key, value: Buffer.alloc(7_000), lease: null, returnPrevious: false } as const;
    const frame = encodeFrame(mutate(1, { by: 'none' }, put));
    await useConnections(target, 1_000, async (connection) => {
      connection.discard();
      while (!connection.socket.destroyed) {
        connection.socket.write(frame);
        target.count('writes');
        await pause(target, 350);
      }
    });
  },
};

export const abandonedReads: Attack = {
  name: 'abandoned-reads',
  summary: 'requests reads that wait an hour for a future revision and disconnects, repeatedly',
  evidence: [{ received: 'status' }],
  run: async (target) => {
    const operation = encodeRead(Buffer.alloc(1_800, 1));
    const query = { type: 'query', consistency: 'linearizable', minRevision: 2 ** 40, operation } as const;
    const frame = buildFrame(1_024, (id) => ({ ...query, id, deadlineMs: wireLimits.maxDeadlineMs }));
    await useConnections(target, 4, (connection) => {
      // The status is the first response only if all reads are waiting.
      connection.expect('status', 'discard');
      connection.socket.write(frame);
      target.count('reads', 1_024);
      void connection.socket.end(encodeFrame({ type: 'statusRequest', id: 2_000 }));
    });
  },
};

export const parkedFrames: Attack = {
  name: 'parked-frames',
  summary: 'fills its request window and then sends 8,000 empty frames, on 2,500 connections to one member',
  evidence: [
    { gauge: 'conclave_pool_used_ratio{pool="requests"}', reaches: 0.25 },
    { gauge: 'conclave_pool_used_ratio{pool="input"}', reaches: 0.01 },
  ],
  run: async (target) => {
    const operation = encodeRead(key);
    const query = { type: 'query', consistency: 'local', minRevision: 2 ** 40, operation } as const;
    const reads = buildFrame(128, (id) => ({ ...query, id, deadlineMs: wireLimits.maxDeadlineMs }));
    const bytes = Buffer.concat([reads, fillChunk(emptyFrame).subarray(0, 8_000 * emptyFrame.length)]);
    await useConnections({ ...target, members: target.members.slice(0, 1) }, 2_500, (connection) => {
      connection.discard();
      connection.socket.write(bytes);
    });
  },
};
