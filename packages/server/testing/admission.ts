import { createAdmission, memoryBudgets } from '@conclave/member';
import { type PortAdmission, portAdmission } from '../src/net/flow.ts';

// Captured here, so that a test can mock the timeouts of the server without stopping the scheduler.
const { clearTimeout, setTimeout } = globalThis;

/** Returns the admission control of a client port with the smallest memory budget. */
export function clientAdmission(soon = (action: () => void): void => void setImmediate(action)): PortAdmission {
  const timers = {
    after: (delayMs: number, action: () => void) => {
      const timer = setTimeout(action, delayMs);
      return () => clearTimeout(timer);
    },
    soon,
  };
  const clock = { nowMs: () => performance.now(), wallMs: () => Date.now() };
  return portAdmission(createAdmission({ clock, timers }, memoryBudgets.min), 'clients');
}
