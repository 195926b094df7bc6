// The least that a client and a server in Node.js must do to exchange the bytes of the SDK's workloads.
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { measureFor, type RunResult, type RunSize } from '../../harness/load.ts';
import { readFrames, send } from './frames.ts';
import type { Replica } from './replica.ts';

const kinds = { write: 0, read: 1, watch: 2 } as const;

export interface NativeLoad extends RunSize {
  readonly kind: keyof typeof kinds;
  /** Requests in flight, or watchers. */
  readonly outstanding: number;
  readonly connections: number;
}

/** Every read returns `readBytes`. */
export function createNativeServer(replica: Replica, readBytes: number): Server {
  const values = Buffer.alloc(readBytes);
  const watchers = new Set<Socket>();
  replica.on('applied', (value) => {
    for (const socket of watchers) send(socket, kinds.watch, value);
  });
  return createServer({ noDelay: true }, (socket) => {
    socket.on('close', () => watchers.delete(socket));
    readFrames(socket, (kind, value) => {
      if (kind === kinds.write) replica.write(value, () => send(socket, kind));
      else if (kind === kinds.read) replica.read(() => send(socket, kind, values));
      else {
        watchers.add(socket);
        send(socket, kind);
      }
    });
  });
}

/** Runs a closed loop. With watchers, the next write starts when all of them have received the previous one. */
export async function loadNative(
  ports: readonly number[],
  pids: readonly number[],
  load: NativeLoad,
): Promise<RunResult> {
  const { connections, kind, outstanding, seconds, valueBytes, warmupSeconds } = load;
  const value = randomBytes(valueBytes);
  const sockets: Socket[] = [];
  let responses = 0;
  const request = (socket: Socket): void => send(socket, kinds[kind], ...(kind === 'write' ? [value] : []));
  for (let i = 0; i < connections; i++) {
    const socket = connect({ host: '127.0.0.1', port: ports[i % ports.length]!, noDelay: true });
    await once(socket, 'connect');
    sockets.push(socket);
    readFrames(socket, (received) => {
      if (received !== kinds[kind]) return;
      responses++;
      if (kind !== 'watch') request(socket);
      else if (responses % outstanding === 0) send(socket, kinds.write, value);
    });
  }
  for (let i = 0; i < outstanding; i++) request(sockets[i % connections]!);
  await sleep(warmupSeconds * 1_000);
  const before = responses;
  const measured = await measureFor({ pids }, seconds, () => responses - before);
  for (const socket of sockets) socket.destroy();
  return { ...measured, p50Ms: Number.NaN, p99Ms: Number.NaN, errors: 0 };
}
