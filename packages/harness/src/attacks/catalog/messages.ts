// Floods of frames and messages that the request window ignores or undercounts.
import { randomBytes } from 'node:crypto';
import { type ClientMessage, encodeOperation, wireLimits } from '@conclave/protocol';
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

async function flood(target: Target, connections: number, bytes: Buffer): Promise<void> {
  await useConnections(target, connections, async (connection) => {
    connection.discard();
    await connection.flood(bytes, () => target.count('chunks'));
  });
}

export const emptyFrames: Attack = {
  name: 'empty-frames',
  summary: 'sends frames without messages as fast as possible on 500 connections to one member',
  run: async (target) => flood({ ...target, members: target.members.slice(0, 1) }, 500, fillChunk(emptyFrame)),
};

export const framesAfterGoodbye: Attack = {
  name: 'frames-after-goodbye',
  summary: 'keeps sending malformed frames after the goodbye, on 20 connections to each member',
  run: async (target) => flood(target, 20, fillChunk(webSocketFrame(new Uint8Array()))),
};

export const emptyFragments: Attack = {
  name: 'empty-fragments',
  summary: 'sends each frame in 250 empty fragments, on 20 connections to each member',
  run: async (target) => {
    const first = webSocketFrame(new Uint8Array(), opcodes.binary, false);
    const middle = Array.from({ length: 248 }, () => webSocketFrame(new Uint8Array(), opcodes.continuation, false));
    const last = webSocketFrame(Uint8Array.of(0x90), opcodes.continuation);
    await flood(target, 20, fillChunk(Buffer.concat([first, ...middle, last])));
  },
};

export const tinyPongs: Attack = {
  name: 'tiny-pongs',
  summary: 'sends empty pongs as fast as possible on 100 connections to each member',
  run: async (target) => flood(target, 100, fillChunk(webSocketFrame(new Uint8Array(), opcodes.pong))),
};

export const statsToggles: Attack = {
  name: 'stats-toggles',
  summary: 'subscribes to statistics and unsubscribes on 50 connections to each member and reads nothing',
  run: async (target) => {
    const frame = buildFrame(wireLimits.maxFrameMessages, (id) => ({ type: 'statsSubscribe', on: id % 2 === 1 }));
    await useConnections(target, 50, async (connection) => {
      connection.stopReading();
      await connection.flood(frame, () => target.count('frames'));
    });
  },
};

export const sessionClaims: Attack = {
  name: 'session-claims',
  summary: 'claims 256 unknown sessions with each request, on 8 connections to each member',
  run: async (target) => {
    const secret = randomBytes(wireLimits.sessionSecretBytes);
    const sessions = Array.from({ length: 256 }, (_, index) => ({ session: 2 ** 40 + index, secret, epoch: 1 }));
    await flood(
      target,
      8,
      buildFrame(8, (id) => ({ type: 'sessionResume', id, sessions })),
    );
  },
};

export const quietWriters: Attack = {
  name: 'quiet-writers',
  summary: 'writes 7 kB three times a second on each of 1,000 connections to each member',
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
  run: async (target) => {
    const operation = encodeRead(Buffer.alloc(1_800, 1));
    const query = { type: 'query', consistency: 'linearizable', minRevision: 2 ** 40, operation } as const;
    const frame = buildFrame(1_024, (id) => ({ ...query, id, deadlineMs: wireLimits.maxDeadlineMs }));
    await useConnections(target, 4, (connection) => {
      connection.discard();
      connection.socket.write(frame);
      target.count('reads', 1_024);
      void connection.socket.end(encodeFrame({ type: 'statusRequest', id: 2_000 }));
    });
  },
};

export const parkedFrames: Attack = {
  name: 'parked-frames',
  summary: 'fills its request window and then sends 8,000 empty frames, on 2,500 connections to one member',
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
