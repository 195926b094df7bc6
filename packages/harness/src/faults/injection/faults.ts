// The catalog of faults. To add one, define it here and put it into a schedule in ../plan.ts.
import type { HistoryRandom } from '../../history/testing/random.ts';
import type { ProcessCluster } from '../../processes/process-cluster.ts';
import type { Direction } from '../../processes/proxy.ts';
import type { Contest } from '../../workers/contest.ts';
import type { Worker } from '../../workers/worker.ts';
import type { Workload } from '../workload.ts';
import type { Injection, Members, Target } from './members.ts';
import { bothWays, type NetworkFaults, oneWay, type Route } from './network.ts';
import type { ProcessOperator } from './operator.ts';

/** Everything that a fault can act on. */
export interface System {
  readonly cluster: ProcessCluster;
  readonly members: Members;
  readonly network: NetworkFaults;
  readonly operator: ProcessOperator;
  readonly workload: Workload;
}

interface FaultContext extends System {
  readonly target: Target;
  readonly random: HistoryRandom;
}

/** Injects a fault. Returns null if that is not possible right now, for example because all members are down. */
type Fault = (context: FaultContext) => Promise<Injection | null> | Injection | null;

type ProcessFault = 'kill' | 'kill all' | 'pause' | 'terminate' | 'fill disk';
type PeerFault = 'isolate' | 'one-way' | 'split' | 'bridge' | 'slow peers' | 'half-open' | 'reset';
type ClientFault = 'cut clients' | 'slow clients' | 'move clients';
type MembershipFault = 'add voter' | 'add learner' | 'promote learner' | 'remove member' | 'replace member';
type HolderFault = 'pause holder' | 'kill holder' | 'isolate holder' | 'cut holder requests' | 'cut holder responses';
export type FaultName = ProcessFault | PeerFault | ClientFault | 'transfer leadership' | MembershipFault | HolderFault;

export const faults: Readonly<Record<FaultName, Fault>> = {
  kill: onMember(({ members }, id) => members.kill([id])),
  'kill all': ({ members }) => members.kill(members.healthy),
  pause: onMember(({ members }, id) => members.pause(id)),
  terminate: onMember(({ members }, id) => members.terminate(id)),
  'fill disk': onMember(
    ({ members }, id) => members.fillDisk(id),
    (members) => members.withDisk,
  ),

  // Half of the time, clients still reach the member and must detect that it has no quorum.
  isolate: onMember(({ network, random }, id, peers) =>
    network.cut([...bothWays([id], peers), ...(random.chance(0.5) ? pickClientRoutes(id, random) : [])]),
  ),
  'one-way': onMember(({ network, random }, id, peers) =>
    network.cut(random.pick([oneWay([id], peers), oneWay(peers, [id])])),
  ),
  split: ({ cluster, network, random }) => network.cut(betweenHalves(shuffle(cluster.ids, random))),
  // The member that is left out stays connected to both halves.
  bridge: ({ cluster, network, random }) => network.cut(betweenHalves(shuffle(cluster.ids, random).slice(1))),
  'slow peers': onMember(({ network, random }, id, peers) =>
    network.impair(bothWays([id], peers), {
      delayMs: random.integer(5, 125),
      jitterMs: random.integer(0, 50),
      bytesPerSecond: random.integer(20_000, 520_000),
    }),
  ),
  'half-open': onMember(({ network, random }, id, peers) =>
    peers.length === 0 ? null : network.halfOpen(id, random.pick(peers), random.pick(['caller', 'target'])),
  ),
  reset: onMember(({ network }, id) => network.reset(id)),

  'cut clients': onMember(({ network, random }, id) => network.cut(pickClientRoutes(id, random))),
  'slow clients': onMember(({ network, random }, id) =>
    network.impair(bothWays([id], ['clients']), {
      delayMs: random.integer(10, 210),
      bytesPerSecond: random.integer(5_000, 105_000),
    }),
  ),
  // The destination is never the busiest member, which may have all clients already.
  'move clients': onMember(
    ({ network }, id) => network.moveClients(id),
    (members) => members.sortByClients(members.healthy).slice(1),
  ),

  'transfer leadership': async ({ cluster, members, operator, random }) => {
    const leader = await cluster.leaderAmong(members.healthy);
    const followers = members.healthy.filter((id) => id !== leader);
    return leader === null || followers.length === 0 ? null : operator.transferLeadership(random.pick(followers));
  },
  'add voter': ({ operator }) => operator.add('voter'),
  'add learner': ({ operator }) => operator.add('learner'),
  'promote learner': ({ operator }) => operator.promote(),
  'remove member': onMember(({ operator }, id) => operator.remove(id)),
  'replace member': onMember(({ operator }, id) => operator.replace(id)),

  'pause holder': onHolder(async (contest, holder) => {
    const paused = contest.pause(holder);
    return () => paused[Symbol.dispose]();
  }),
  'kill holder': onHolder(async (contest, holder) => {
    await holder.kill();
    return () => void contest.startWorker();
  }),
  'isolate holder': cutHolder('forward', 'backward'),
  'cut holder requests': cutHolder('forward'),
  'cut holder responses': cutHolder('backward'),
};

/** Defines a fault that hits one healthy member, chosen by the step's target. */
function onMember(
  inject: (context: FaultContext, id: number, peers: readonly number[]) => ReturnType<Fault>,
  listCandidates?: (members: Members) => readonly number[],
): Fault {
  return async (context) => {
    const { cluster, members, random, target } = context;
    const id = await members.select(target, random, listCandidates?.(members));
    // A concurrent step may have hit the same member during the await.
    if (id === null || !members.healthy.includes(id)) return null;
    const peers = cluster.ids.filter((peer) => peer !== id);
    return inject(context, id, peers);
  };
}

/** Defines a fault that hits the workload's lock holder. `inject` returns the function that heals it. */
function onHolder(inject: (contest: Contest, holder: Worker) => Promise<() => void>): Fault {
  return async ({ workload }) => {
    const target = workload.targetHolder?.() ?? null;
    return target === null ? null : { detail: target.holder.name, heal: await inject(target.contest, target.holder) };
  };
}

function cutHolder(...directions: readonly Direction[]): Fault {
  return onHolder(async (contest, holder) => {
    contest.cut(holder, ...directions);
    return () => contest.heal();
  });
}

/** Picks the requests to a member, its responses, or both. */
function pickClientRoutes(id: number, random: HistoryRandom): Route[] {
  return random.pick([oneWay(['clients'], [id]), oneWay([id], ['clients']), bothWays([id], ['clients'])]);
}

function betweenHalves(ids: readonly number[]): Route[] {
  const middle = Math.floor(ids.length / 2);
  return bothWays(ids.slice(0, middle), ids.slice(middle));
}

function shuffle(ids: readonly number[], random: HistoryRandom): number[] {
  const deck = random.shuffledCycle(ids);
  return ids.map(() => deck.next().value);
}
