import type { Clock, Timers } from '@conclave/member';
import { eventLoop } from './net/event-loop.ts';

export const clock: Clock = { nowMs: () => performance.now(), wallMs: () => Date.now() };

export const random = {
  fraction: Math.random,
  bytes: (length: number): Uint8Array => crypto.getRandomValues(new Uint8Array(length)),
};

export const timers: Timers = {
  after: (delayMs, action) => {
    const timer = setTimeout(action, delayMs);
    return () => clearTimeout(timer);
  },
  soon: (action) => eventLoop.soon(action),
};
