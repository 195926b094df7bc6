// Network faults, applied through the proxies of a cluster. Where rules overlap, the worst impairment wins.

import type { ProcessCluster } from '../../processes/process-cluster.ts';
import type { Impairment, Side } from '../../processes/proxy.ts';
import type { Injection } from './members.ts';

/** A member ID, or all clients. */
type Endpoint = number | 'clients';

/** One direction of traffic, regardless of which side opened the connection. */
export type Route = readonly [from: Endpoint, to: Endpoint];

export function oneWay(senders: readonly Endpoint[], receivers: readonly Endpoint[]): Route[] {
  return senders.flatMap((from) => receivers.map((to): Route => [from, to]));
}

export function bothWays(left: readonly Endpoint[], right: readonly Endpoint[]): Route[] {
  return [...oneWay(left, right), ...oneWay(right, left)];
}

export class NetworkFaults {
  readonly #cluster: ProcessCluster;
  readonly #rules = new Set<{ readonly routes: readonly Route[]; readonly impairment: Impairment }>();

  constructor(cluster: ProcessCluster) {
    this.#cluster = cluster;
  }

  /** Returns null if there are no routes, as in a partition of a one-member cluster. */
  impair(routes: readonly Route[], impairment: Impairment): Injection | null {
    if (routes.length === 0) return null;
    const rule = { routes, impairment };
    this.#rules.add(rule);
    this.#applyRules();
    const heal = (): void => {
      this.#rules.delete(rule);
      this.#applyRules();
    };
    return { detail: routes.map((route) => route.join('→')).join(' '), heal };
  }

  cut(routes: readonly Route[]): Injection | null {
    return this.impair(routes, { cut: true });
  }

  /** Resets one side of every connection between two members. */
  halfOpen(a: number, b: number, side: Side): Injection {
    this.#cluster.peerProxies.get(a)?.halfOpen(side, `${b}`);
    this.#cluster.peerProxies.get(b)?.halfOpen(side, `${a}`);
    return { detail: `members ${a} and ${b}, ${side} side` };
  }

  /** Resets all peer and client connections of a member. */
  reset(id: number): Injection {
    for (const [target, proxy] of this.#cluster.peerProxies) proxy.drop(target === id ? {} : { caller: `${id}` });
    this.#cluster.clientProxies.get(id)?.drop();
    return { detail: `member ${id}` };
  }

  /** Resets and refuses client connections to all members but `destination`. Returns null if there are none. */
  moveClients(destination: number): Injection | null {
    const proxies = [...this.#cluster.clientProxies].flatMap(([id, proxy]) => (id === destination ? [] : [proxy]));
    if (proxies.every(({ connections }) => connections === 0)) return null;
    for (const proxy of proxies) proxy.drop({ refuse: true });
    const heal = (): void => {
      for (const proxy of proxies) proxy.drop({ refuse: false });
    };
    return { detail: `to member ${destination}`, heal };
  }

  #applyRules(): void {
    const { clientProxies, ids, peerProxies } = this.#cluster;
    for (const [id, proxy] of peerProxies) {
      for (const caller of ids) {
        proxy.setFor(`${caller}`, {
          forward: this.#combineRules(caller, id),
          backward: this.#combineRules(id, caller),
        });
      }
    }
    for (const [id, proxy] of clientProxies) {
      proxy.set(this.#combineRules('clients', id), 'forward');
      proxy.set(this.#combineRules(id, 'clients'), 'backward');
    }
  }

  #combineRules(sender: Endpoint, receiver: Endpoint): Impairment {
    const impairments = [...this.#rules]
      .filter(({ routes }) => routes.some(([from, to]) => from === sender && to === receiver))
      .map(({ impairment }) => impairment);
    const rates = impairments.flatMap(({ bytesPerSecond }) => bytesPerSecond ?? []);
    return {
      cut: impairments.some(({ cut }) => cut === true),
      delayMs: Math.max(0, ...impairments.map(({ delayMs = 0 }) => delayMs)),
      jitterMs: Math.max(0, ...impairments.map(({ jitterMs = 0 }) => jitterMs)),
      ...(rates.length > 0 && { bytesPerSecond: Math.min(...rates) }),
    };
  }
}
