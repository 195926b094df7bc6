import { Controller, type ControllerOptions, type Problem, review, type Validation } from '@conclave/config-server';
import { validate } from '@conclave/config-server/validate';
import type { Environment } from '@conclave/member';
import type { Random } from '@conclave/member/in-memory';
import { ProtocolError } from '@conclave/protocol';
import { textOf } from '../oracle.ts';
import type { ConfigSettings } from '../settings.ts';
import { withoutId } from './values.ts';

/** Compiling a schema would take most of a run's time. All runs together have only a few dozen distinct cases. */
const validations = new Map<string, Promise<Problem | null>>();

/** Gives one incarnation of a member the real review and controller. A timer stands in for the validator's process. */
export function configHooks(
  { killedValidationShare, meanValidationMs }: ConfigSettings,
  random: Random,
  host: Omit<ControllerOptions, 'random'>,
): Required<Pick<Environment, 'review' | 'releases'>> {
  const validateSlowly = async (validation: Validation): Promise<Problem | null> => {
    // The result is ready before the timer fires, so a run does not depend on what earlier runs have cached.
    const result = validateOnce(validation);
    await new Promise<void>((resolve) => {
      host.timers.after(random.exponential(meanValidationMs), resolve);
    });
    if (random.chance(killedValidationShare)) throw new ProtocolError('LIMIT_EXCEEDED', 'the validation was killed');
    return result;
  };
  return {
    review: async (request) => review(request, validateSlowly),
    releases: new Controller({ ...host, random: random.source() }),
  };
}

async function validateOnce(validation: Validation): Promise<Problem | null> {
  const { schema, value } = validation;
  const key = JSON.stringify([schema, value && withoutId(textOf(value))]);
  return validations.getOrInsertComputed(key, () => validate(validation));
}
