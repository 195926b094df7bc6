import { type CallOptions, type Client, ConclaveError } from '@conclave/client';
import { toCallOptions, toDeadline, unwrap } from '@conclave/client/internal';

const maxConflicts = 100;

/**
 * Repeats a compare-and-set until it returns a result. `attempt` gets the options with the time that is left, and
 * returns `null` if another writer came first.
 */
export async function untilCommitted<Result, Options extends CallOptions>(
  client: Client,
  options: Options,
  attempt: (options: Options) => Promise<Result | null>,
  advice = 'Try again',
): Promise<Result> {
  const { environment } = unwrap(client);
  const deadline = toDeadline(environment, options);
  for (let conflicts = 0; conflicts < maxConflicts; conflicts++) {
    const result = await attempt({ ...options, ...toCallOptions(environment, deadline) });
    if (result !== null) return result;
  }
  throw new ConclaveError('OVERLOADED', `gave up after ${maxConflicts} conflicts with other writers. ${advice}`, {
    details: { limit: maxConflicts },
  });
}
