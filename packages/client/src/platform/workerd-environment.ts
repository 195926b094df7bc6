import type { Environment } from './environment.ts';
import { realEnvironment as base } from './real-environment.ts';

/**
 * The environment of a Cloudflare Worker. Its requests share modules, but each timer and socket belongs to the request
 * that created it, and ends with that request.
 */
export const realEnvironment: Environment = {
  ...base,
  // Clients with the same clock would share the timer of a sleep detector, so each one gets a copy.
  get clock() {
    return { ...base.clock };
  },
  timers: {
    // The clock stands still between events, and a timer advances it by whole milliseconds. A shorter delay would leave
    // it unchanged, and a caller that waits for a deadline would loop forever.
    after: (delayMs, run) => base.timers.after(Math.ceil(delayMs), run),
    // `setImmediate` needs a compatibility flag, and a message channel would be shared between requests.
    soon: (run) => setTimeout(run, 0),
  },
};
