// The floor for a lock that waits for its commit. It has no TLS, tokens, sessions, state machine or second follower.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import type { Child } from '@conclave/harness/processes/child';
import { scriptArguments } from '@conclave/harness/processes/script';
import { WebSocket } from 'ws';
import { killAll, startProgram } from '../harness/programs.ts';
import type { Locker } from './lockers.ts';

const startTimeoutMs = 30_000;

interface BareConnection {
  /** Resolves when the member has echoed the entry, which must be unique. */
  commit(entry: string): Promise<void>;
  close(): void;
}

export async function connectBare(port: string): Promise<BareConnection> {
  const socket = new WebSocket(`ws://127.0.0.1:${port}`);
  await once(socket, 'open');
  // Nothing would end the wait for a dead member, so its loss ends this process.
  socket.on('close', () => assert.equal(waiting.size, 0, `the bare member at port ${port} has exited`));
  const waiting = new Map<string, () => void>();
  socket.on('message', (data: Buffer) => {
    const entry = data.toString();
    waiting.get(entry)?.();
    waiting.delete(entry);
  });
  return {
    commit: async (entry) =>
      new Promise((resolve) => {
        waiting.set(entry, resolve);
        socket.send(entry);
      }),
    close: () => socket.terminate(),
  };
}

/** Starts a leader and a follower. Each acquire or release commits one entry. Nothing is actually locked. */
export async function startBareRaft(directory: string): Promise<Locker> {
  const script = scriptArguments(join(import.meta.dirname, 'bare-raft.process.ts'));
  const members: Child[] = [];
  const start = async (...follower: string[]): Promise<string> => {
    const member = startProgram([...script, mkdtempSync(join(directory, 'bare-')), ...follower]);
    members.push(member);
    return member.line(/^\d+$/, startTimeoutMs);
  };
  const leader = await connectBare(await start(await start()));
  return {
    name: 'Bare Raft',
    acquire: async (lock) => {
      await leader.commit(`acquire ${lock}`);
      return { release: async () => leader.commit(`release ${lock}`) };
    },
    [Symbol.asyncDispose]: async () => {
      leader.close();
      await killAll(members);
    },
  };
}
