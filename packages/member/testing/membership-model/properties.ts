// What must hold in every reachable state of the model. A member runs if its server is up and is not damaged.
import { memberMay } from '@conclave/protocol';
import { isRefused, isStuck, listSteps, type Planner, type Step } from './events.ts';
import {
  type Cluster,
  decode,
  describe,
  encode,
  hasLeader,
  hasMajority,
  hasVote,
  isRunning,
  type Member,
  type StateKey,
  stateOf,
} from './state.ts';
import { add, enroll, setRole } from './table.ts';

export const propertyNames = ['completion', 'alarm', 'wayOut', 'safety', 'refusal'] as const;

export type PropertyName = (typeof propertyNames)[number];

const maxSteps = 100;

/** Each property takes a state in which a majority of the present voters runs, and returns its violation or `null`. */
export class Properties {
  readonly #planner: Planner;
  readonly #outcomes = new Map<StateKey, boolean>();

  constructor(planner: Planner) {
    this.#planner = planner;
  }

  /** If a majority of the table's voters runs too, the cluster completes the plan by itself. */
  completion(cluster: Cluster): string | null {
    const wanted = cluster.filter(({ role }) => role === 'voter');
    return wanted.filter(isRunning).length * 2 > wanted.length ? this.#checkCompletes(cluster) : null;
  }

  /**
   * The leader reports a stuck change if, and only if, a voter is still leaving once the running members have caught up
   * and the leader has taken all its steps. An enrollment or a repair brings a new member, and so may end the alarm.
   */
  alarm(cluster: Cluster, steps: readonly Step[]): string | null {
    if (!hasLeader(cluster)) return null;
    const isReported = isStuck(this.#planner, cluster);
    const own = steps.filter(({ name }) => name !== 'enroll' && name !== 'grant repair');
    // The alarm is right at the end, and no step changes it. So it is right in every state.
    if (own.length === 0 && isReported !== cluster.some((member) => stateOf(member) === 'leaving'))
      return isReported
        ? 'the alarm is raised, but no voter is leaving'
        : 'a voter cannot leave, but there is no alarm';
    const step = own.find(({ next }) => isStuck(this.#planner, next) !== isReported);
    return step === undefined ? null : `the alarm changes with "${step.name}": ${describe(step.next)}`;
  }

  /**
   * If a change is stuck, the operator can remove every voter of the table that does not run. The plan then completes,
   * although none of them returns. If one is the last voter that has joined, a new member must enroll before it goes.
   */
  wayOut(cluster: Cluster): string | null {
    if (!hasLeader(cluster) || !isStuck(this.#planner, cluster)) return null;
    let next = this.#removeLostVoters(cluster);
    if (!next.some((member) => member.role === 'voter' && member.hasKey && isRunning(member))) {
      const joined = enroll(add(next) ?? next, next.length);
      if (joined === null) return `no member can be added to ${describe(next)}`;
      next = this.#removeLostVoters(joined);
    }
    return next.some(isLostVoter) ? `a removal is refused in ${describe(next)}` : this.#checkCompletes(next);
  }

  /** A majority still runs after every step. No change that the leader begins takes the vote of a voter that stays. */
  safety(cluster: Cluster, steps: readonly Step[]): string | null {
    for (const { name, next } of steps) {
      if (!hasMajority(next)) return `no majority runs after "${name}": ${describe(next)}`;
      if (name === 'change' && cluster.some((member, i) => next[i]!.place !== 'voter' && stateOf(member) === 'voter'))
        return `a voter that stays loses its vote: ${describe(next)}`;
    }
    return null;
  }

  /**
   * If the leader accepts the removal or demotion of a member that runs and votes, the whole plan completes. If a joint
   * configuration is already taking that member's vote, its own change completes, while another may stay stuck.
   */
  refusal(cluster: Cluster): string | null {
    if (!hasLeader(cluster)) return null;
    for (const [i, member] of cluster.entries()) {
      if (!hasVote(member) || !isRunning(member) || member.role === 'removed') continue;
      if (isRefused(this.#planner, cluster, i)) continue;
      for (const role of ['learner', 'removed'] as const) {
        const next = setRole(cluster, i, role);
        if (next === null) continue;
        const violation = this.#checkCompletes(next);
        if (violation === null || (member.place === 'demoting' && this.#reachesRole(next, i))) continue;
        return `make ${role}, which the leader accepts: ${describe(next)}\n${violation}`;
      }
    }
    return null;
  }

  /** Follows one member through one order of steps. Positions stay the same as long as the cluster is not encoded. */
  #reachesRole(cluster: Cluster, index: number): boolean {
    let next: Cluster | undefined = cluster;
    for (let taken = 0; next !== undefined && taken < maxSteps; taken++) {
      if (stateOf(next[index]!) === next[index]!.role) return true;
      next = listSteps(this.#planner, next)[0]?.next;
    }
    return false;
  }

  #removeLostVoters(cluster: Cluster): Cluster {
    let next = cluster;
    for (const [i, member] of cluster.entries())
      if (isLostVoter(member) && !isRefused(this.#planner, next, i)) next = setRole(next, i, 'removed') ?? next;
    return next;
  }

  /** Returns steps after which the plan is not complete and never will be, or `null` if there are none. */
  #checkCompletes(cluster: Cluster): string | null {
    let key = encode(cluster);
    if (this.#completes(key)) return null;
    const lines: string[] = [];
    for (const seen = new Set<StateKey>(); !seen.has(key) && hasMajority(decode(key));) {
      seen.add(key);
      const step = listSteps(this.#planner, decode(key)).find(({ next }) => !this.#completes(encode(next)));
      if (step === undefined) break;
      key = encode(step.next);
      lines.push(`${step.name}: ${describe(decode(key))}`);
    }
    return [...lines, 'the plan does not complete'].join('\n');
  }

  /** Returns whether the cluster's own steps come to an end in every order, and always with a complete plan. */
  #completes(key: StateKey): boolean {
    const known = this.#outcomes.get(key);
    if (known !== undefined) return known;
    // Steps that lead back to this state could go on forever.
    this.#outcomes.set(key, false);
    const cluster = decode(key);
    if (!hasMajority(cluster)) return false;
    const steps = listSteps(this.#planner, cluster);
    const outcome = steps.length === 0 ? isComplete(cluster) : steps.every(({ next }) => this.#completes(encode(next)));
    this.#outcomes.set(key, outcome);
    return outcome;
  }
}

function isLostVoter(member: Member): boolean {
  return member.role === 'voter' && !isRunning(member);
}

/**
 * Raft has exactly the members of the table, in their roles, and one that runs may lead. Every damaged member has been
 * repaired, and its repair is closed. Only a member that is down may hold anything up: its own promotion, and other
 * repairs if its own is open.
 */
function isComplete(cluster: Cluster): boolean {
  const mustRepairsWait = cluster.some(({ health, isSuccessor }) => isSuccessor && health === 'down');
  const isDone = (member: Member): boolean => {
    const { health, isSuccessor, place, role } = member;
    if (isRunning(member)) return place === role && health === 'current' && !isSuccessor;
    return (place === role || (place === 'learner' && role === 'voter')) && (health === 'down' || mustRepairsWait);
  };
  return cluster.every(isDone) && cluster.some((member) => isRunning(member) && memberMay('lead', stateOf(member)));
}
