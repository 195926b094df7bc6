import { createAdmission, memoryBudgets } from '@conclave/member';
import { pino } from 'pino';
import { type PortAdmission, portAdmission } from '../src/net/flow.ts';

// Captured here, so that a test can mock the timeouts of the server without stopping the scheduler.
const { clearTimeout, setTimeout } = globalThis;

/** Returns the admission control of a client port with the smallest memory budget. No client is ever throttled. */
export function clientAdmission(soon = (action: () => void): void => void setImmediate(action)): PortAdmission {
  const timers = {
    after: (delayMs: number, action: () => void) => {
      const timer = setTimeout(action, delayMs);
      return () => clearTimeout(timer);
    },
    soon,
  };
  const options = {
    clock: { nowMs: () => performance.now(), wallMs: () => Date.now() },
    timers,
    log: pino({ level: 'silent' }),
    meters: { throttledMs: 0 },
    isEnabled: false,
    broadcast: () => {},
  };
  return portAdmission(createAdmission(options, memoryBudgets.min), 'clients');
}
