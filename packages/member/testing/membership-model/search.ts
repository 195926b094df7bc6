// Visits every reachable state of the model, breadth first, and checks the properties in each.
import { listCommands, listFaults, listSteps, type ModelEvent, type Planner, type Step } from './events.ts';
import { Properties, type PropertyName, propertyNames } from './properties.ts';
import {
  type Cluster,
  decode,
  describe,
  encode,
  hasMajority,
  isChanging,
  isRunning,
  type Member,
  type StateKey,
} from './state.ts';

export interface SearchOptions {
  /** Includes leaving members. A repair may exceed it, but then no fault or command follows until a member has left. */
  readonly maxMembers: number;
  /**
   * Skips orders of events that lead to the same states outside a joint configuration. Faults and commands wait for
   * the end of a joint configuration, and commands come before the faults.
   */
  readonly isReduced: boolean;
}

export interface SearchResult {
  readonly states: number;
  /** The states that are not joint, and have at most `maxMembers`. */
  readonly plainStates: number;
  /** The first trace that violates each property. No shorter one reaches a state in which the property fails. */
  readonly counterexamples: Partial<Record<PropertyName, string>>;
}

const founder: Member = { role: 'voter', place: 'voter', health: 'current', hasKey: true, isSuccessor: false };

export function search(planner: Planner, options: SearchOptions): SearchResult {
  const properties = new Properties(planner);
  const counterexamples: SearchResult['counterexamples'] = {};
  const parents = new Map<StateKey, StateKey | null>();
  let plainStates = 0;
  for (let length = 1; length <= options.maxMembers; length++)
    parents.set(encode(Array.from({ length }, () => founder)), null);

  const traceTo = (key: StateKey): string => {
    const parent = parents.get(key) ?? null;
    if (parent === null) return `start: ${describe(decode(key))}`;
    const events = listEvents(decode(parent), listSteps(planner, decode(parent)), options);
    return `${traceTo(parent)}\n${events.find(({ next }) => encode(next) === key)?.name}: ${describe(decode(key))}`;
  };

  // The map is also the queue: its iterator visits the keys that are added on the way.
  for (const key of parents.keys()) {
    const cluster = decode(key);
    const steps = listSteps(planner, cluster);
    if (cluster.length <= options.maxMembers && !cluster.some(isChanging)) plainStates += 1;
    for (const name of propertyNames) {
      const violation = name in counterexamples ? null : properties[name](cluster, steps);
      if (violation !== null) counterexamples[name] = `${traceTo(key)}\n${violation}`;
    }
    for (const { next } of listEvents(cluster, steps, options)) {
      const nextKey = encode(next);
      if (!parents.has(nextKey) && hasMajority(next)) parents.set(nextKey, key);
    }
  }
  return { states: parents.size, plainStates, counterexamples };
}

function listEvents(cluster: Cluster, steps: Step[], { isReduced, maxMembers }: SearchOptions): ModelEvent[] {
  if (cluster.length > maxMembers || (isReduced && cluster.some(isChanging))) return steps;
  const hasFault = cluster.some((member) => member.hasKey && !isRunning(member));
  return [...steps, ...listFaults(cluster), ...(isReduced && hasFault ? [] : listCommands(cluster, maxMembers))];
}
