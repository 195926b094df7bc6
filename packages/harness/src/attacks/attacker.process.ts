// Runs attacks for its parent. A separate process keeps them off the ordinary client's event loop.
import { setMaxListeners } from 'node:events';
import type { Socket } from 'node:net';
import { setPriority } from 'node:os';
import type { AttackRequest, Report } from './attacker.ts';
import { findAttack } from './catalog.ts';

/** A low priority approximates a remote attacker, which would not compete with the members for CPU. */
const niceness = 10;
const reportIntervalMs = 200;

setPriority(niceness);
process.on('disconnect', () => process.exit());

let stopping = new AbortController();

function report(progress: Report): void {
  process.send?.(progress);
}

async function runAttack({ attacks, ...target }: AttackRequest): Promise<void> {
  const counts: Record<string, number> = {};
  const count = (label: string, by = 1): void => {
    counts[label] = (counts[label] ?? 0) + by;
  };
  const { signal } = stopping;
  // Every connection may add an abort listener.
  setMaxListeners(0, signal);
  const sockets = new Set<Socket>();
  const stopped = new Promise<void>((resolve) => {
    signal.addEventListener('abort', () => {
      for (const socket of sockets) socket.resetAndDestroy();
      resolve();
    });
  });
  const timer = setInterval(() => report({ counts, isOver: false }), reportIntervalMs);
  // Stopping ends the attack, even if one of its connections never reports that it is closed.
  const running = attacks.map(async (name) => findAttack(name).run({ ...target, signal, sockets, count }));
  await Promise.race([Promise.all(running), stopped]);
  clearInterval(timer);
  report({ counts, isOver: true });
}

process.on('message', (message: AttackRequest | 'stop') => {
  if (message === 'stop') return stopping.abort();
  stopping = new AbortController();
  runAttack(message).catch((error: unknown) => {
    console.error(error);
    process.exit(1);
  });
});
report({ counts: {}, isOver: true });
