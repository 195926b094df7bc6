import type { Member } from '@conclave/member';
import type { Random } from '@conclave/member/in-memory';
import { Violation } from '../../violation.ts';
import type { Attempt, Calls } from '../calls.ts';
import type { ClientProcess } from '../client-process.ts';
import type { MemberHost } from '../host.ts';
import type { LinearizableKeys } from '../invariants/linearizable-keys.ts';
import type { WatchChecker } from '../invariants/watches.ts';
import type { Call, MemberObserver, WatchRecord } from '../observer.ts';
import type { ClientSettings } from '../settings.ts';

export interface AdapterWorld {
  readonly clusterId: string;
  readonly settings: ClientSettings;
  readonly hosts: readonly MemberHost[];
  readonly calls: Calls;
  readonly keys: LinearizableKeys;
  readonly watches: WatchChecker;
  readonly observers: readonly MemberObserver[];
  readonly counts: Record<string, number>;
  readonly fail: (error: unknown) => void;
}

/** The member's side of an exchange. `closed` is called once, whichever side ends it. */
interface Endpoint<Request> {
  receive(request: Request): void;
  closed(): void;
}

export interface Exchange<Request> {
  send(request: Request): void;
  close(): void;
  /** Resolves when either side has closed the exchange, or its time is up. */
  readonly ended: Promise<void>;
}

export const counters = ['Writes', 'Reads', 'Unknown', 'Rejected', 'Holds', 'Renewals', 'Events'] as const;
/** The keys that the adapters' clients list and watch. */
export const keyPrefix = 'k';
/** The longest time that a client waits for one response or stays on one stream. */
export const maxExchangeMs = 2_000;
/** A frame only decides when its message arrives. */
const frame = new Uint8Array(1);

/** The part of an application that uses the HTTP or etcd API. It shares the pauses and faults of its process. */
export abstract class AdapterClient {
  readonly name: string;
  readonly client: ClientProcess;
  readonly #api: string;
  protected readonly random: Random;
  protected readonly world: AdapterWorld;

  constructor(api: string, client: ClientProcess, random: Random, world: AdapterWorld) {
    this.name = `${client.name} over ${api}`;
    this.#api = api;
    this.client = client;
    this.random = random;
    this.world = world;
  }

  /** Performs a put, swap, delete, get or list. */
  abstract perform(call: Call): Promise<Attempt>;

  /** Acquires a lock in a new session, runs `use` while it renews the session, and releases the lock. */
  abstract hold(use: () => Promise<void>): Promise<void>;

  /** Watches the keys through one stream, until that ends. */
  abstract watch(record: WatchRecord): Promise<void>;

  count(name: (typeof counters)[number]): void {
    this.world.counts[this.#api + name]!++;
  }

  protected get nowMs(): number {
    return this.client.process.clock.now();
  }

  /** Opens an HTTP request or etcd call to a random member, on a connection that can stall or break. */
  protected open<Request, Reply>(
    timeoutMs: number,
    serve: (member: Member, replies: Omit<Exchange<Reply>, 'ended'>) => Endpoint<Request>,
    onReply: (reply: Reply, sentMs: number) => void,
  ): Exchange<Request> {
    const requests: Request[] = [];
    const replies: Parameters<typeof onReply>[] = [];
    const { promise: ended, resolve: resolveEnded } = Promise.withResolvers<void>();
    const close = (): void => {
      cancelTimeout();
      socket.close();
      resolveEnded();
    };
    const cancelTimeout = this.client.process.after(timeoutMs, close);
    const { clientUrl } = this.random.pick(this.world.hosts.filter(({ isPresent }) => isPresent));
    const events = { opened: () => {}, received: () => onReply(...replies.shift()!), closed: close };
    const socket = this.client.openSocket(clientUrl, events, (member, memberSide) => {
      let isOpen = true;
      const closed = (): void => {
        isOpen = false;
        member.timers.soon(() => endpoint.closed());
      };
      const endpoint = serve(member, {
        send: (reply) => {
          replies.push([reply, this.nowMs]);
          if (isOpen) memberSide.send(frame);
        },
        close: () => {
          if (!isOpen) return;
          memberSide.close();
          closed();
        },
      });
      return { receive: () => endpoint.receive(requests.shift() as Request), closed };
    });
    const send = (request: Request): void => {
      requests.push(request);
      socket.send(frame);
    };
    return { send, close, ended };
  }

  protected failUnexpectedly(message: string): void {
    this.world.fail(new Violation('no unexpected errors', `${this.name}: ${message}`));
  }
}
