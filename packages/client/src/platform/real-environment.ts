import { everyTurn, hostTimers, labelSession, onExit } from '#process';
import { openSocket } from '#websocket';
import type { Environment, Timers } from './environment.ts';

// A test may install fake timers later. The cluster's TTLs run in real time, so the client must keep that too (P3).
const { clearTimeout, performance, setImmediate, setTimeout } = hostTimers;

const realTimers: Timers = {
  after: (delayMs, run) => {
    // Delays above 2^31 - 1 ms (about 24 days) would overflow and fire immediately.
    const timer = setTimeout(run, Math.min(delayMs, 0x7fff_ffff));
    return () => clearTimeout(timer);
  },
  soon: createEndOfTurnScheduler(),
  everyTurn,
};

/** The environment of a Node.js process or a browser page. */
export const realEnvironment: Environment = {
  clock: { nowMs: performance.now.bind(performance), wallMs: () => Date.now() },
  timers: realTimers,
  random: { fraction: () => Math.random(), bytes: (length) => crypto.getRandomValues(new Uint8Array(length)) },
  openSocket,
  labelSession,
  onExit,
  report: (error, where) => console.error(`conclave: ${where}:`, error),
  warn: (message) => console.warn(`conclave: ${message}`),
};

/** Browsers lack `setImmediate` and clamp nested timers to 4 ms, so they use a message channel. */
function createEndOfTurnScheduler(): (run: () => void) => void {
  // workerd throws "Illegal invocation" if a global function is called as a method of another object.
  if (setImmediate !== undefined) return (run) => setImmediate(run);
  const queue: (() => void)[] = [];
  // Created on first use, because workerd also loads this module and may have no message channels.
  let channel: MessageChannel | undefined;
  return (run) => {
    // jsdom has neither.
    if (typeof MessageChannel === 'undefined') return void setTimeout(run);
    queue.push(run);
    channel ??= new MessageChannel();
    // oxlint-disable-next-line unicorn/prefer-add-event-listener -- unlike a listener, this also starts the port
    channel.port1.onmessage ??= () => queue.shift()?.();
    channel.port2.postMessage(0);
  };
}
