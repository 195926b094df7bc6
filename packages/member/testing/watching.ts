// A state machine and a watch hub in virtual time, without the rest of a member.

import {
  decodeEntries,
  decodeEvents,
  decodeMemberFrame,
  type KeyEvent,
  type MemberMessage,
  type Operation,
  type WatchCreate,
} from '@conclave/protocol';
import { Member as StoredMachine } from '@conclave/state-machine/testing/member.ts';
import { MemberQuotas } from '../src/admission/member-quotas.ts';
import type { Throttle } from '../src/admission/throttle.ts';
import type { ClientSocket, Timers } from '../src/environment.ts';
import { Outbox } from '../src/gateway/outbox.ts';
import { OutboxFlusher } from '../src/gateway/outbox-flusher.ts';
import { Meters } from '../src/meters.ts';
import { WatchClient } from '../src/watch/watch-client.ts';
import { WatchHub } from '../src/watch/watch-hub.ts';
import { disabledThrottle, stubContext } from './stubs.ts';

const enoughBytes = 1_000_000;

export function key(text: string): Uint8Array {
  return new TextEncoder().encode(text);
}

/** Formats a put as `a=1` and a deletion as `-a`. A previous value follows in parentheses. */
function formatEvent(event: KeyEvent): string {
  const text = (bytes: Uint8Array | null | undefined): string => (bytes ? new TextDecoder().decode(bytes) : '');
  const before = event.previous === null ? '' : `(${text(event.previous.value)})`;
  if (event.type === 'delete') return `-${text(event.key)}${before}`;
  return `${text(event.entry.key)}=${text(event.entry.value)}${before}`;
}

export class WatchWorld {
  /** The state machine and its store. */
  readonly state: StoredMachine = new StoredMachine();
  readonly hub: WatchHub;
  readonly throttle: Throttle;
  readonly flusher: OutboxFlusher;
  #nowMs = 0;
  #soon: (() => void)[] = [];
  #timers: { readonly atMs: number; readonly run: () => void }[] = [];

  constructor() {
    const timers: Timers = {
      soon: (run) => this.#soon.push(run),
      after: (delayMs, run) => {
        const timer = { atMs: this.#nowMs + delayMs, run };
        this.#timers.push(timer);
        return () => (this.#timers = this.#timers.filter((other) => other !== timer));
      },
    };
    const clock = { nowMs: () => this.#nowMs, wallMs: () => 0 };
    this.throttle = disabledThrottle();
    this.flusher = new OutboxFlusher(clock, timers);
    this.hub = new WatchHub(stubContext({ machine: this.state.machine, clock, timers }));
  }

  /** Applies and publishes an operation, and returns the revision. Clients receive the events in the next turn. */
  do(operation: Operation): number {
    const { events, response } = this.state.do(operation);
    if (response?.type === 'error') throw new Error(response.message);
    if (events !== null) this.hub.publish(events);
    this.hub.appliedUpTo();
    return this.state.machine.revision;
  }

  /** Runs one turn of the event loop. */
  turn(): void {
    for (const run of this.#soon.splice(0)) run();
  }

  /** Runs turns until no work is scheduled. */
  settle(): void {
    while (this.#soon.length > 0) this.turn();
  }

  advance(ms: number): void {
    const until = this.#nowMs + ms;
    for (;;) {
      this.settle();
      const next = this.#timers.toSorted((a, b) => a.atMs - b.atMs)[0];
      if (next === undefined || next.atMs > until) break;
      this.#nowMs = next.atMs;
      this.#timers = this.#timers.filter((other) => other !== next);
      next.run();
    }
    this.#nowMs = until;
  }

  client(): WatchConnection {
    return new WatchConnection(this);
  }
}

let nextPort = 1;

/** One connection and the messages that it received. */
export class WatchConnection {
  readonly messages: MemberMessage[] = [];
  readonly client: WatchClient;
  /** Simulated size of the socket's send buffer. */
  bufferedBytes = 0;

  constructor(world: WatchWorld) {
    const socket: ClientSocket = {
      send: (frame) => this.messages.push(...decodeMemberFrame(frame)),
      bufferedBytes: 0,
      pause: () => {},
      resume: () => {},
      close: () => {},
    };
    Object.defineProperty(socket, 'bufferedBytes', { get: () => this.bufferedBytes });
    const address = { client: 'test', connection: nextPort++ };
    const outbox = new Outbox(world, { socket, client: address, onOverflow: () => {} });
    const quota = new MemberQuotas({ machine: world.state.machine, meters: new Meters() }).account('watches', {
      principal: null,
    });
    this.client = new WatchClient(world.hub, outbox, address, quota);
  }

  /** Creates a watch, by default on all keys from `a` upward, starting now. */
  watch(id: number, options: Partial<WatchCreate> = {}): void {
    this.client.create({
      type: 'watchCreate',
      watch: id,
      selectors: [{ key: key('a'), end: key('') }],
      from: { at: 'now' },
      keysOnly: false,
      previous: false,
      events: 'all',
      progressMs: null,
      onCompaction: 'error',
      creditBytes: enoughBytes,
      ...options,
    });
  }

  /** Lists the messages of a watch, like `3: a=1 -b`, `progress 3`, `state 3: a=1`, `synced 3` or `ended COMPACTED`. */
  transcript(id: number): string[] {
    return this.messages.flatMap((message) => {
      if (message.type === 'watchEvents' && message.watches.includes(id)) {
        const { events, revision } = decodeEvents(message.bytes);
        return [`${revision}: ${events.map(formatEvent).join(' ')}`];
      }
      if (message.type === 'watchProgress' && message.watches.includes(id)) return [`progress ${message.revision}`];
      if (!('watch' in message) || message.watch !== id) return [];
      if (message.type === 'watchSynced') return [`synced ${message.revision}`];
      if (message.type === 'watchEnded') return [`ended ${message.error?.code ?? ''}`];
      if (message.type !== 'watchSnapshot') return [];
      const entries = decodeEntries(message.entries).map((entry) =>
        formatEvent({ type: 'put', entry, previous: null }),
      );
      return [`state ${message.revision}: ${entries.join(' ')}`];
    });
  }
}
