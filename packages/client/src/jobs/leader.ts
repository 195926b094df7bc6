import { callback, check, checkArgumentCount, checkOptions, type Rules, textOrBytes } from '@conclave/formats';
import { clientClosedError } from '../call/error.ts';
import type { Client } from '../client.ts';
import { getCore } from '../client-handle.ts';
import type { Key } from '../entries/key-space.ts';
import { type HoldOptions, holdRules } from '../lock/lock.ts';
import { registerLoop } from './duplicate-loops.ts';
import { type LeaderContext, LeaderLoop } from './leader-loop.ts';

/** Options for `runAsLeader`. */
export interface LeaderOptions extends Pick<HoldOptions, 'lockDelayMs' | 'maxHoldMs' | 'priority'> {
  /** Shuts down: aborts the function, waits for it to end, and then resigns. */
  readonly signal?: AbortSignal;
  /** The value that observers see while this process leads, such as its address. Default: empty. */
  readonly value?: string | Uint8Array;
  /**
   * Milliseconds until another process takes over from a crashed leader, 1,000 to 300,000.
   * Default: 15,000, or 60,000 in a large fleet.
   */
  readonly ttlMs?: number;
  /** Receives the function's exceptions, lost leadership and failed campaigns. Default: the client's `onError`. */
  readonly onError?: (error: unknown) => void;
}

export const leaderRules: Rules<LeaderOptions> = {
  signal: holdRules.signal,
  ttlMs: holdRules.ttlMs,
  priority: holdRules.priority,
  lockDelayMs: holdRules.lockDelayMs,
  maxHoldMs: holdRules.maxHoldMs,
  value: textOrBytes,
  onError: callback,
};

/**
 * Campaigns in the election `name`, and calls `run` each time this process becomes the leader. `run` should work until
 * its `signal` aborts. When it returns or throws, the process resigns and campaigns again. Operators see its exception.
 *
 * Resolves after `options.signal` aborts or the client closes, once `run` has ended. Two calls of `run` never overlap.
 * See docs/guides/elections.md.
 * @throws `PERMISSION_DENIED` if the principal may not campaign in this election.
 */
export async function runAsLeader(
  client: Client,
  name: Key,
  run: (context: LeaderContext) => Promise<unknown>,
  options: LeaderOptions = {},
): Promise<void> {
  checkArgumentCount('runAsLeader', arguments, 4);
  const core = getCore(client);
  check('run', run, callback);
  checkOptions(options, leaderRules);
  if (core.isClosed) throw clientClosedError();
  const label = `election ${client.election(name).name}`;
  const unregister = registerLoop(core, label, label, options.signal);
  await new LeaderLoop(client, name, async (context) => run(context), { ...options }).run().finally(unregister);
}
