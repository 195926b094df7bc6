// Attacks on the HTTP side of the client port, which any script can reach.
import type { Socket } from 'node:net';
import type { Attack, MemberPorts, Target } from '../attack.ts';
import { dial, pause, waitForClose, write } from '../raw-connection.ts';

/** Returns a request without its body. */
function head({ token }: Target, { clientPort }: MemberPorts, line: string, ...headers: readonly string[]): string {
  const authorization = token === null ? [] : [`Authorization: Bearer ${token}`];
  return [`${line} HTTP/1.1`, `Host: 127.0.0.1:${clientPort}`, ...authorization, ...headers, '\r\n'].join('\r\n');
}

/** Time in which a member can read a burst of requests before the client disconnects. */
const burstMs = 100;

/** Counts the status line of the first response, and then stops reading. Also resolves if the connection closes. */
async function countFirstStatus(target: Target, socket: Socket): Promise<void> {
  await new Promise<void>((resolve) => {
    socket.once('close', resolve).once('data', (chunk: Buffer) => {
      socket.pause();
      target.count(chunk.toString('latin1', 0, chunk.indexOf('\r\n')));
      resolve();
    });
  });
}

/** Repeatedly sends a burst of requests to each member, and disconnects once the responses have begun. */
async function pipeline(target: Target, path: string, requests: number): Promise<void> {
  await Promise.all(
    target.members.map(async (member) => {
      const burst = Buffer.from(head(target, member, `GET ${path}`).repeat(requests));
      while (!target.signal.aborted) {
        const socket = await dial(target, member.clientPort);
        socket?.write(burst);
        target.count('requests', socket === null ? 0 : requests);
        await Promise.all([pause(target, burstMs), socket === null ? null : countFirstStatus(target, socket)]);
        socket?.destroy();
      }
    }),
  );
}

export const pipelinedLists: Attack = {
  name: 'pipelined-lists',
  summary: 'sends 200 pipelined GET /v1/keys?prefix= and disconnects, repeatedly',
  evidence: [{ received: 'HTTP/1.1 200 OK' }],
  run: async (target) => pipeline(target, '/v1/keys?prefix=', 200),
};

/** A member closes a connection with this much pending input before it serves any of the requests. */
export const manyPipelinedLists: Attack = {
  name: 'many-pipelined-lists',
  summary: 'sends 5,000 pipelined GET /v1/keys?prefix= and disconnects, repeatedly',
  evidence: [{ logged: /sends requests without reading responses/ }],
  run: async (target) => pipeline(target, '/v1/keys?prefix=', 5_000),
};

export const pipelinedMetrics: Attack = {
  name: 'pipelined-metrics',
  summary: 'sends 1,000 pipelined GET /metrics and disconnects, repeatedly',
  evidence: [{ received: 'HTTP/1.1 200 OK' }],
  run: async (target) => pipeline(target, '/metrics', 1_000),
};

/** Keeps `connections` TCP connections to the client port of each member open, and calls `use` with each new one. */
async function keepOpen(
  target: Target,
  connections: number,
  use: (socket: Socket, member: MemberPorts) => Promise<void>,
): Promise<void> {
  const runConnection = async (member: MemberPorts): Promise<void> => {
    while (!target.signal.aborted) {
      const socket = await dial(target, member.clientPort);
      if (socket !== null) await use(socket, member);
      await pause(target, burstMs);
    }
  };
  await Promise.all(
    target.members.flatMap((member) => Array.from({ length: connections }, async () => runConnection(member))),
  );
}

export const unreadHttpResponses: Attack = {
  name: 'unread-http-answers',
  summary: 'requests 200 lists on each of 30 HTTP connections to each member and reads nothing',
  evidence: [{ gauge: 'conclave_pool_used_ratio{pool="output"}', reaches: 0.1 }],
  run: async (target) =>
    keepOpen(target, 30, async (socket, member) => {
      socket.pause();
      socket.write(head(target, member, 'GET /v1/keys?prefix=').repeat(200));
      target.count('requests', 200);
      await waitForClose(socket);
    }),
};

export const halfSentHeaders: Attack = {
  name: 'half-sent-headers',
  summary: 'sends one header line a second, but never a complete request, on 500 connections to each member',
  evidence: [{ gauge: 'process_open_fds', reaches: 400 }],
  run: async (target) =>
    keepOpen(target, 500, async (socket, member) => {
      socket.resume().write(head(target, member, 'GET /livez').slice(0, -2));
      while (!socket.destroyed) {
        await pause(target, 1_000);
        if (socket.writable) socket.write('X-Padding: 1\r\n');
      }
    }),
};

const bodyBytes = 1_400_000;
const partialBody = Buffer.alloc(bodyBytes - 1, ' ');

export const halfSentBodies: Attack = {
  name: 'half-sent-bodies',
  summary: 'sends all but the last byte of a body of 1.4 MB on each of 200 HTTP connections to each member',
  evidence: [{ gauge: 'conclave_pool_used_ratio{pool="uploads"}', reaches: 0.25 }],
  run: async (target) =>
    keepOpen(target, 200, async (socket, member) => {
      const headers = ['Content-Type: application/json', `Content-Length: ${bodyBytes}`];
      socket.resume().write(head(target, member, 'PUT /v1/keys/hostile', ...headers));
      if (await write(socket, partialBody)) target.count('bodies');
      await waitForClose(socket);
    }),
};
