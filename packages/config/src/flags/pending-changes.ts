import { differ, evaluatorsOf, readParts } from './flag-changes.ts';
import { losesFalse, readSwitch } from './flags.ts';

export interface PendingChange {
  /** Whether an application can see the flag as on after the change. */
  readonly canBeOn: boolean;
}

/**
 * Returns the existing flags that a candidate would change, by name. It does not read the candidate's rules, because a
 * proposal could then freeze the page that has the kill switch.
 */
export function findPendingChanges(stable: string, candidate: string): ReadonlyMap<string, PendingChange> {
  const [old, next] = [readParts(stable), readParts(candidate)];
  const shared = new Map([...old.evaluators].filter(([name, rule]) => differ(rule, next.evaluators.get(name))));
  const changes = new Map<string, PendingChange>();
  for (const [name, before] of old.flags) {
    const after = next.flags.get(name);
    if (differ(before, after) || (shared.size > 0 && evaluatorsOf(before).some((rule) => shared.has(rule))))
      changes.set(name, { canBeOn: losesFalse(before, after) || (after && readSwitch(after).state) === 'on' });
  }
  return changes;
}
