import { ConclaveError } from '@conclave/client';

const maxConflicts = 100;

/** Repeats a compare-and-set until it returns a result. `attempt` returns `null` if another writer came first. */
export async function untilCommitted<Result>(attempt: () => Promise<Result | null>): Promise<Result> {
  for (let conflicts = 0; conflicts < maxConflicts; conflicts++) {
    const result = await attempt();
    if (result !== null) return result;
  }
  throw new ConclaveError('OVERLOADED', `gave up after ${maxConflicts} conflicts with other writers`);
}
