// Entries are applied between the steps of a large read, and can remove the versions that it needs.
import { ProtocolError, type Revision } from '@conclave/protocol';
import type { State } from './state.ts';
import { runToCompletion, type Steps } from './steps.ts';

const maxAttempts = 4;

/**
 * Runs the read that `begin` returns, and restarts it if a compaction has passed the `oldest` revision that it reads,
 * or a snapshot has replaced the state. After `maxAttempts`, `lastResort` gets a new read.
 */
export function* readInSteps<T>(
  currentState: () => State,
  begin: (state: State) => Steps<T>,
  oldest: (state: State) => Revision,
  lastResort: (read: Steps<T>) => T = runToCompletion,
): Steps<T> {
  for (let attempt = 1; attempt <= maxAttempts; attempt++) {
    const state = currentState();
    const wasCompacted = createCompactionCheck(state, oldest(state));
    const steps = begin(state);
    while (state === currentState() && !wasCompacted()) {
      const { done, value } = steps.next();
      if (done === true) return value;
      yield;
    }
  }
  return lastResort(begin(currentState()));
}

/** The last resort for a query, which may scan every key and so must not run in one step. */
export function giveUp(): never {
  throw new ProtocolError('OVERLOADED', `compactions have interrupted this read ${maxAttempts} times`, 'not-applied');
}

/** Returns a function that reports whether a later compaction may have removed versions from `oldest` on. */
function createCompactionCheck({ counters, retention }: State, oldest: Revision): () => boolean {
  const { compacted } = counters;
  const { prefixes } = retention;
  return () => counters.compacted > oldest && (counters.compacted !== compacted || retention.prefixes !== prefixes);
}
