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
import { MachineMember } from '@conclave/state-machine/testing/member.ts';
import { MemberQuotas } from '../src/access/member-quotas.ts';
import type { Admission } from '../src/admission/admission.ts';
import { Outbox, OutboxFlusher } from '../src/gateway/outbox.ts';
import { Meters } from '../src/meters.ts';
import { WatchClient } from '../src/watch/watch-client.ts';
import { WatchHub } from '../src/watch/watch-hub.ts';
import { ManualEventLoop } from './event-loop.ts';
import { stubAdmission, stubContext } from './stubs.ts';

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

export class WatchWorld extends ManualEventLoop {
  /** The state machine and its store. */
  readonly state: MachineMember = new MachineMember();
  readonly hub: WatchHub;
  readonly admission: Admission;
  readonly flusher: OutboxFlusher;

  constructor() {
    super();
    const { clock, timers } = this;
    const context = stubContext({ machine: this.state.machine, clock, timers });
    this.admission = stubAdmission(context);
    this.flusher = new OutboxFlusher(clock, timers);
    this.hub = new WatchHub(context, this.admission.scheduler, () => true);
  }

  /** Applies and publishes an operation, and returns the revision. Clients receive the events in the next turn. */
  do(operation: Operation): number {
    const { events, response } = this.state.do(operation);
    if (response?.type === 'error') throw new Error(response.message);
    if (events !== null) this.hub.publish(events);
    this.hub.appliedUpTo();
    return this.state.machine.revision;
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
  readonly #outbox: Outbox;
  readonly #socket = { send: (frame: Uint8Array) => this.messages.push(...decodeMemberFrame(frame)), bufferedBytes: 0 };

  constructor(world: WatchWorld) {
    const { admission, flusher } = world;
    const flow = { client: 'test', connection: nextPort++ };
    const output = admission.pools.output.open(flow);
    this.#outbox = new Outbox(flusher, this.#socket, output);
    const quota = new MemberQuotas({ machine: world.state.machine, meters: new Meters() }).account('watches', {
      principal: null,
    });
    this.client = new WatchClient(
      world.hub,
      admission,
      { flow, output, notify: (message) => this.#outbox.add(message) },
      quota,
    );
  }

  /** Simulates the size of the socket's send buffer. */
  set bufferedBytes(bytes: number) {
    this.#socket.bufferedBytes = bytes;
    this.#outbox.measure();
  }

  /** Creates a watch, by default on all keys from `a` upward, starting now. */
  watch(id: number, options: Partial<WatchCreate> = {}): void {
    this.client.handle({
      type: 'watchCreate',
      isPacked: null,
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
    const fragments: Uint8Array[] = [];
    return this.messages.flatMap((message) => {
      if (message.type === 'watchEvents' && message.watches.includes(id)) {
        fragments.push(message.bytes);
        if (message.more) return [];
        const { events, revision } = decodeEvents(Buffer.concat(fragments.splice(0)));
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
