import type { Socket } from 'node:net';

/** Ports of one member on this machine. */
export interface MemberPorts {
  readonly clientPort: number;
  readonly peerPort: number;
}

/** The cluster under attack and the attacker's state. */
export interface Target {
  /** All members, the leader first. */
  readonly members: readonly MemberPorts[];
  /** Source address of all connections of the attack. Members tell clients apart by it. */
  readonly localAddress: string;
  /** Aborts when the attack is over. */
  readonly signal: AbortSignal;
  /** Open connections of the attack, which are closed when it is over. */
  readonly sockets: Set<Socket>;
  /** Increments a counter, such as requests sent. Tests use the counters to verify that the attack ran. */
  readonly count: (label: string, by?: number) => void;
}

/** One denial-of-service attack. */
export interface Attack {
  readonly name: string;
  /** Completes the sentence "A client …". */
  readonly summary: string;
  /** Attacks until `target.signal` aborts. Rejected connections and requests are counted, not thrown. */
  readonly run: (target: Target) => Promise<void>;
}
