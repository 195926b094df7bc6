import type { Client, Rollout } from '@conclave/client';
import { type Environment, ttlRule, unwrap } from '@conclave/client/internal';
import {
  callback,
  check,
  checkArgumentCount,
  checkPart,
  milliseconds,
  type Rule,
  type Rules,
  shortText,
  textRecord,
} from '@conclave/formats';
import { sha256 } from '@noble/hashes/sha2.js';
import { configLimits } from '../records.ts';
import { FollowedConfig } from './followed-config.ts';
import { Participant } from './participant.ts';

/** Options for `instance`. */
export interface InstanceOptions {
  /** Names this process, for example by its host name. Up to 128 bytes, and unique among the running processes. */
  readonly id: string;
  /** Labels that a step can select, as `tier=canary` selects `{ tier: 'canary' }`. Up to 512 bytes. Default: none. */
  readonly labels?: Readonly<Record<string, string>>;
  /**
   * Called every second once the `change` listeners have finished with a candidate. The candidate fails if it throws,
   * rejects, returns `false` or exceeds `workTimeoutMs`. Default: only crashes, hangs and errors of the schema or a
   * listener count.
   *
   * It is also called before the instance applies a candidate, and on a clean exit. An instance that is unhealthy with
   * the old value gets one bake time to recover with the new one.
   */
  readonly health?: () => unknown;
  /**
   * Milliseconds after which a crash or hang is noticed, 1,000 to 300,000.
   * Default: 15,000, or 60,000 in a large fleet.
   */
  readonly ttlMs?: number;
  /**
   * Milliseconds, 0 to `Infinity`, that the schema, the `change` listeners or one call of `health` may take before the
   * candidate fails. Default: 10 seconds for `health`, and 10 minutes for the others.
   */
  readonly workTimeoutMs?: number;
}

const idRule = shortText(configLimits.maxInstanceIdBytes, 1);
const labelsRule: Rule = {
  expected: `an object of strings with at most ${configLimits.maxLabelsBytes} bytes as JSON`,
  accepts: (labels) =>
    textRecord(configLimits.maxLabelsBytes).accepts(labels) &&
    shortText(configLimits.maxLabelsBytes).accepts(JSON.stringify(labels)),
};
const instanceRules: Rules<InstanceOptions> = {
  id: idRule,
  labels: labelsRule,
  health: callback,
  ttlMs: ttlRule,
  workTimeoutMs: milliseconds,
};

/**
 * Makes this process an instance, which tries the candidates of releases and reports on them. Pass the result as the
 * `rollout` option of every `client.config` call in the process, for up to 32 documents.
 *
 * An instance always starts on the stable value. It returns to it if a candidate fails or its session expires. Problems
 * in the background, such as a missing permission, go to the client's `onError`.
 *
 * Await `client.close()` before the process exits. Any other exit during a rollout counts as a crash.
 */
export function instance(options: InstanceOptions): Rollout {
  checkArgumentCount('instance', arguments, 1);
  checkPart('options', options, instanceRules);
  check('id', options.id, idRule);
  const { health = () => {}, id, labels = {}, ttlMs = null, workTimeoutMs = null } = options;
  const bucket = new DataView(sha256(new TextEncoder().encode(id)).slice().buffer).getUint32(0);
  const identity = { id, bucket, labels: { ...labels }, health, ttlMs, workTimeoutMs };
  const participants = new WeakMap<Environment, Participant>();
  return {
    attach: (host) => {
      const { environment, root } = unwrap(host.client as Client);
      const participant = participants.get(environment) ?? new Participant(root, environment, identity);
      participants.set(environment, participant);
      const config = new FollowedConfig(host, () => participant.wake());
      participant.add(config);
      return config;
    },
  };
}
