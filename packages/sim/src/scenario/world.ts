import type { MemberId, Message, SnapshotSend, Term } from '@conclave/core';
import { describeMessage, nameOf } from './describe.ts';
import type { LineKind, ScenarioEnvironment, ScenarioMember } from './member.ts';

/** `stabilize` assumes an infinite loop after this many rounds. */
const maxRounds = 1_000;

export interface Line {
  readonly kind: LineKind;
  readonly text: string;
}

/** How a snapshot transfer ends. The sender gets no result for `unreported` (delivered) or `lost` (not delivered). */
export type StreamEnd = 'sent' | 'failed' | 'unreported' | 'lost';

/** Selects in-flight messages. A null field matches any message. */
export interface MessageFilter {
  readonly to: MemberId | null;
  readonly from: MemberId | null;
  readonly type: string | null;
  readonly count: number;
}

/** The state of a scenario: its members, clock and network. */
export class World implements ScenarioEnvironment {
  now = 0;
  readonly members: Map<MemberId, ScenarioMember> = new Map();
  /** Undelivered messages, in the order they were sent. */
  inFlight: Message[] = [];
  /** Messages delayed by the `hold` command. */
  held: Message[] = [];
  readonly cuts: Set<string> = new Set();
  readonly #names = new Map<number, string>();
  #lines: Line[] = [];

  takeLines(): Line[] {
    const lines = this.#lines;
    this.#lines = [];
    return lines;
  }

  print(kind: LineKind, text: string): void {
    this.#lines.push({ kind, text });
  }

  name(text: string): number {
    const id = this.#names.size + 1;
    this.#names.set(id, text);
    return id;
  }

  nameOf(id: number): string {
    return this.#names.get(id) ?? `#${id}`;
  }

  member(id: MemberId): ScenarioMember {
    const member = this.members.get(id);
    if (member === undefined) throw new Error(`there is no member ${id}`);
    return member;
  }

  get ids(): MemberId[] {
    return [...this.members.keys()];
  }

  send(message: Message): void {
    const isLost = this.cuts.has(`${message.from}->${message.to}`);
    this.print('message', `${describeMessage(message)}${isLost ? ' (lost)' : ''}`);
    if (!isLost) this.inFlight.push(message);
  }

  /** Removes and returns the matching in-flight messages. */
  take(filter: MessageFilter): Message[] {
    const taken = this.inFlight.filter((message) => matches(message, filter)).slice(0, filter.count);
    this.inFlight = this.inFlight.filter((message) => !taken.includes(message));
    return taken;
  }

  deliver(message: Message): void {
    this.members.get(message.to)?.step({ type: 'message', message });
  }

  /** Delivers messages to `ids` and completes their I/O until there is nothing left to do. No time passes. */
  stabilize(ids: readonly MemberId[]): void {
    for (let round = 0; round < maxRounds; round++) {
      const members = ids.map((id) => this.member(id)).filter((member) => !member.isPaused);
      let madeProgress = false;
      for (const member of members) if (this.#completeIo(member)) madeProgress = true;
      for (const { id } of members) {
        const arrived = this.take({ to: id, from: null, type: null, count: Number.POSITIVE_INFINITY });
        for (const message of arrived) this.deliver(message);
        if (arrived.length > 0) madeProgress = true;
      }
      if (!madeProgress) return;
    }
    throw new Error(`the cluster did not stabilize within ${maxRounds} rounds`);
  }

  #completeIo(member: ScenarioMember): boolean {
    const { isDiskStalled, loads, snapshotSends, writes } = member;
    if (writes.length > 0 && !isDiskStalled) member.persist(writes.length);
    else if (loads.length > 0) member.completeOldestLoad();
    else if (snapshotSends.length > 0) this.stream(member, 'sent');
    else return false;
    return true;
  }

  /** Completes the sender's oldest snapshot transfer. It also fails if the link is cut or the receiver is down. */
  stream(sender: ScenarioMember, end: StreamEnd): void {
    const send = sender.snapshotSends.shift();
    if (send === undefined) return;
    const receiver = this.members.get(send.member);
    const isLost = this.cuts.has(`${sender.id}->${send.member}`) || (receiver?.node ?? null) === null;
    const hasFailed = end === 'failed' || end === 'lost' || isLost;
    const { configuration, position } = sender.disk.checkpoint;
    const term = sender.node?.state.term ?? (0 as Term);
    if (!hasFailed) {
      this.print(
        'event',
        `${send.member}: receives a snapshot of ${position.term}/${position.index} from ${sender.id}`,
      );
      const snapshot = { id: `${position.term}/${position.index}`, position, configuration };
      receiver?.step({ type: 'snapshotReceived', snapshot, term });
    }
    if (end === 'sent' || end === 'failed') this.#report(sender, send, hasFailed);
  }

  #report(sender: ScenarioMember, { token }: SnapshotSend, hasFailed: boolean): void {
    const { index } = sender.disk.checkpoint.position;
    sender.step(hasFailed ? { type: 'snapshotFailed', token } : { type: 'snapshotSent', token, index });
  }

  /** Advances the clock, stepping each tick that falls due. Calls `afterTick` after each deadline. */
  advance(durationMs: number, afterTick: () => void): void {
    const end = this.now + durationMs;
    for (;;) {
      const running = [...this.members.values()].filter((member) => member.node !== null && !member.isPaused);
      const due = Math.min(...running.map((member) => member.node?.nextDeadline() ?? Number.POSITIVE_INFINITY));
      if (due > end) break;
      this.now = Math.max(this.now, due);
      for (const member of running) if ((member.node?.nextDeadline() ?? end + 1) <= due) member.step({ type: 'tick' });
      afterTick();
    }
    this.now = end;
  }
}

function matches(message: Message, { from, to, type }: MessageFilter): boolean {
  return (
    (to === null || message.to === to) &&
    (from === null || message.from === from) &&
    (type === null || nameOf(message) === type)
  );
}
