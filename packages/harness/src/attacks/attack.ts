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
  /** The access token that the attack presents, or `null` for none. */
  readonly token: string | null;
  /** Aborts when the attack is over. */
  readonly signal: AbortSignal;
  /** Open connections of the attack, which are closed when it is over. */
  readonly sockets: Set<Socket>;
  /** Increments a counter, such as requests sent or responses received. */
  readonly count: (label: string, by?: number) => void;
}

/** An effect that only a working attack has. A slow machine may delay it, but must not hide it. */
export type Evidence =
  /** A series in `/metrics` of any member, with its labels. */
  | { readonly gauge: string; readonly reaches: number }
  | { readonly counter: string; readonly risesBy: number }
  /** A line in a member's log. */
  | { readonly logged: RegExp }
  /** The label under which the attack counts a response. `times` defaults to 1. */
  | { readonly received: string; readonly times?: number };

/** One denial-of-service attack. */
export interface Attack {
  readonly name: string;
  /** Completes the sentence "A client …". */
  readonly summary: string;
  /** Proof that the attack reaches the code that it aims at. */
  readonly evidence: readonly [Evidence, ...Evidence[]];
  /** Attacks until `target.signal` aborts. Rejected connections and requests are counted, not thrown. */
  readonly run: (target: Target) => Promise<void>;
}
