import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Entry, EntryKind, type Index, type MemberId, type Term } from '@conclave/core';
import { limits, type ProtocolError } from '@conclave/protocol';
import type { Applied } from '@conclave/state-machine';
import { disabledThrottle } from '../../../testing/throttle.ts';
import { WriteWindow } from '../../admission/write-window.ts';
import type { Channel, PeerTransport, Timers } from '../../environment.ts';
import { LeaderLink } from '../../peer/leader-link.ts';
import { decodePeerFrame } from '../../peers/codec.ts';
import { PeerLinks } from '../../peers/links.ts';
import type { Forward } from '../../peers/messages.ts';
import { bounds } from '../../settings.ts';
import type { Renewals } from '../sessions/renewals.ts';
import { Mutation, type Settled, Writer } from './mutation.ts';
import { Mutations } from './write-pipeline.ts';

const [leader, follower] = [1 as MemberId, 2 as MemberId];
const term = 1 as Term;
const megabyte = 1_000_000;
const zeros = new Uint8Array(2 * megabyte);
/** As the shell's socket has them: what it takes, and what its peer takes. */
const maxBufferedBytes = 16_777_216;
const maxFrameBytes = 67_108_864;
const [sweepMs, heartbeatMs, latencyMs] = [250, 100, 1];

/** A follower's mutations, over a socket of some rate to a leader that answers at once, in a time of their own. */
class World {
  nowMs = 0;
  readonly mutations: Mutations;
  /** Forwarded mutations as they came to the leader, which puts each into its log. */
  readonly log: Forward[] = [];
  /** Of the mutations that were asked for, as they were answered. */
  readonly answers: { readonly name: string; readonly atMs: number; readonly error: ProtocolError | null }[] = [];
  readonly frameBytes: number[] = [];
  refused = 0;
  /** Says of the how-manieth entry that its answer is lost. */
  losesAnswer = (_index: number): boolean => false;
  /** This follower gets no entries. */
  isBehind = false;
  readonly #bytesPerMs: number;
  readonly #links: PeerLinks;
  readonly #leaderLink: LeaderLink;
  readonly #events: { readonly atMs: number; readonly run: () => void }[] = [];
  #turnScheduled = false;
  #isConnected = true;
  /** When the last byte that was written so far is across. */
  #acrossMs = 0;

  constructor(bytesPerSecond: number) {
    this.#bytesPerMs = bytesPerSecond / 1_000;
    const timers: Timers = { after: (delayMs, run) => this.#after(delayMs, run), soon: (run) => this.#after(0, run) };
    const transport: PeerTransport = {
      send: (_to, channel, frame) => this.#send(channel, frame),
      bufferedBytes: () => this.#bufferedBytes,
      reach: () => {},
    };
    this.#links = new PeerLinks(follower, transport, timers, { next: () => 0.5 }, (_peer, channel) =>
      this.lose(channel),
    );
    this.mutations = new Mutations(
      this.#links,
      { nowMs: () => this.nowMs, wallMs: () => this.nowMs },
      new WriteWindow(disabledThrottle()),
      () => ({ clusterTimeMs: 0, wallTimeMs: 0 }),
      () => 1,
      () => this.#wake(),
      () => {},
      () => false,
    );
    const renewals = { linkToLeaderLost: () => {} } as Renewals;
    this.#leaderLink = new LeaderLink(timers, heartbeatMs, this.mutations, renewals);
    const sweep = (): void => {
      this.mutations.expire(this.nowMs);
      this.#after(sweepMs, sweep);
    };
    sweep();
  }

  ask(
    name: string,
    writer: Writer,
    bytes: number,
    then: () => void = () => {},
    deadlineMs: number = Number.POSITIVE_INFINITY,
  ): void {
    const settle = (settled: Settled): void => {
      this.answers.push({ name, atMs: this.nowMs, error: 'error' in settled ? settled.error : null });
      then();
    };
    const identity = { by: 'key', key: new TextEncoder().encode(name) } as const;
    const intent = { identity, author: null, reason: null, client: null, operation: zeros.subarray(0, bytes) };
    this.mutations.submit(new Mutation(intent, { from: 'client', writer, settle }, deadlineMs));
  }

  /** Runs until `isDone`, or for so long. */
  run(forMs: number, isDone: () => boolean = () => false): void {
    const endMs = this.nowMs + forMs;
    while (!isDone()) {
      let next = this.#events[0];
      for (const event of this.#events) if (next === undefined || event.atMs < next.atMs) next = event;
      if (next === undefined || next.atMs > endMs) break;
      this.#events.splice(this.#events.indexOf(next), 1);
      this.nowMs = Math.max(this.nowMs, next.atMs);
      next.run();
    }
    if (!isDone()) this.nowMs = endMs;
  }

  get applied(): number {
    return this.answers.filter(({ error }) => error === null).length;
  }

  /** Copies that the leader got of what it had already. */
  get copies(): number {
    return this.log.length - new Set(this.log.map(({ identity }) => JSON.stringify(identity))).size;
  }

  /** Messages of this channel were not sent. */
  lose(channel: Channel): void {
    this.#leaderLink.lost(channel);
  }

  /** The socket has so much of something else to send first. */
  clog(bytes: number): void {
    this.#acrossMs = Math.max(this.nowMs, this.#acrossMs) + bytes / this.#bytesPerMs;
  }

  get #bufferedBytes(): number {
    return Math.max(0, this.#acrossMs - this.nowMs) * this.#bytesPerMs;
  }

  #after(delayMs: number, run: () => void): () => void {
    const event = { atMs: this.nowMs + delayMs, run };
    this.#events.push(event);
    return () => {
      const at = this.#events.indexOf(event);
      if (at >= 0) this.#events.splice(at, 1);
    };
  }

  #wake(): void {
    if (this.#turnScheduled) return;
    this.#turnScheduled = true;
    this.#after(0, () => {
      this.#turnScheduled = false;
      this.#links.turnBegins();
      assert.deepEqual(this.mutations.takeProposals(bounds.maxProposalsPerTurn), []);
      this.#links.turnEnds();
    });
  }

  #send(channel: Channel, frame: Uint8Array): boolean {
    assert.equal(channel, 'bulk');
    if (!this.#isConnected || this.#bufferedBytes > maxBufferedBytes) {
      this.refused++;
      return false;
    }
    this.frameBytes.push(frame.length);
    this.clog(frame.length);
    this.#after(this.#acrossMs - this.nowMs + latencyMs, () => this.#receive(frame));
    return true;
  }

  #receive(frame: Uint8Array): void {
    if (!this.#isConnected) return;
    if (frame.length > maxFrameBytes) return this.#reconnect();
    for (const message of decodePeerFrame(frame, follower, leader)) {
      assert.equal(message.type, 'forward');
      if (message.type === 'forward') this.#propose(message);
    }
  }

  #reconnect(): void {
    this.#isConnected = false;
    this.#acrossMs = this.nowMs;
    this.lose('bulk');
    this.#after(heartbeatMs / 2, () => {
      this.#isConnected = true;
    });
  }

  #propose(forward: Forward): void {
    this.log.push(forward);
    const index = this.log.length as Index;
    const { request } = forward;
    const entry: Entry = { index, term, kind: EntryKind.Command, data: new Uint8Array(0) };
    const outcome = { repeated: false, response: {} } as Applied;
    this.#after(latencyMs, () => {
      if (!this.losesAnswer(index))
        this.mutations.proposed(leader, { type: 'proposed', request, index, term }, (index - 1) as Index);
      if (!this.isBehind) this.mutations.applied(entry, outcome);
    });
  }
}

function writers(count: number): Writer[] {
  return Array.from({ length: count }, () => new Writer('a'));
}

test('70 MB of writes that waited for a leader go to it once, in frames that it takes, and a later small one does not wait for them all', () => {
  const world = new World(125 * megabyte);
  for (const [at, writer] of writers(10).entries())
    for (let one = 0; one < 7; one++) world.ask(`${at}/${one}`, writer, megabyte);
  world.mutations.leadership(leader, false);
  world.ask('small', new Writer('a'), 100);
  world.run(30_000, () => world.applied === 71);
  assert.equal(world.applied, 71);
  assert.ok(world.nowMs < 1_000, `70 MB at 125 MB/s took ${world.nowMs} ms`);
  assert.equal(world.copies, 0);
  assert.ok(Math.max(...world.frameBytes) < bounds.peerFrameBytes + 2 * megabyte);
  assert.ok(world.answers.findIndex(({ name }) => name === 'small') < 20);
});

test('35 MB that waited, and a trickle of small writes: nothing goes twice, because a full socket has lost nothing', () => {
  const world = new World(125 * megabyte);
  for (const [at, writer] of writers(5).entries())
    for (let one = 0; one < 7; one++) world.ask(`${at}/${one}`, writer, megabyte);
  world.mutations.leadership(leader, false);
  const writer = new Writer('a');
  let asked = 0;
  for (; asked < 100; asked++) {
    world.ask(`small ${asked}`, writer, 100);
    world.run(20);
  }
  world.run(30_000, () => world.applied === 35 + asked);
  assert.deepEqual([world.applied, world.copies, world.refused], [135, 0, 0]);
});

test('over a link of 6 MB/s four clients with 7 MB under way each get 6 MB/s, and a fifth its small writes within two seconds', () => {
  const world = new World(6 * megabyte);
  world.mutations.leadership(leader, false);
  let asked = 0;
  const goOn = (writer: Writer): void => world.ask(`${asked++}`, writer, megabyte, () => goOn(writer));
  for (const writer of writers(4)) for (let one = 0; one < 7; one++) goOn(writer);
  world.run(8_000);
  const fifth = new Writer('a');
  const since = world.nowMs;
  let smallMs = 0;
  world.ask('small', fifth, 100, () => {
    smallMs = world.nowMs - since;
  });
  world.run(8_000);
  assert.ok(world.applied >= 90, `${world.applied} of 96`);
  assert.deepEqual([world.copies, world.refused], [0, 0]);
  assert.ok(smallMs > 0 && smallMs < 2_000, `${smallMs} ms`);
});

test('a link as slow as one may be carries large writes once: patience counts from when they can have arrived', () => {
  const world = new World(bounds.minForwardBytesPerSecond);
  world.mutations.leadership(leader, false);
  const writer = new Writer('a');
  for (let one = 0; one < 8; one++) world.ask(`${one}`, writer, 1_500_000);
  world.run(120_000, () => world.applied === 8);
  assert.deepEqual([world.applied, world.copies], [8, 0]);
});

test('while the socket is full of something else writes wait here, and go on when it has drained', () => {
  const world = new World(4 * megabyte);
  world.clog(maxBufferedBytes + megabyte);
  world.mutations.leadership(leader, false);
  world.ask('one', new Writer('a'), 100);
  world.run(2_000);
  assert.deepEqual([world.frameBytes.length, world.refused], [0, 0]);
  world.run(3_000, () => world.applied === 1);
  assert.deepEqual([world.applied, world.log.length], [1, 1]);
});

test('an answer that is lost is asked for again: soon while others are answered, and when none is', () => {
  for (const isLost of [(index: number) => index === 3, (index: number) => index <= 10]) {
    const world = new World(125 * megabyte);
    world.losesAnswer = isLost;
    world.mutations.leadership(leader, false);
    for (const [at, writer] of writers(10).entries()) world.ask(`${at}`, writer, 100);
    world.run(2 * bounds.forwardPatienceMs, () => world.applied === 10);
    assert.equal(world.applied, 10);
    assert.equal(world.copies, isLost(1) ? 10 : 1);
  }
  // The others keep the leader heard, and large ones the window full: the one that is missing is asked for all the same.
  const world = new World(6 * megabyte);
  world.losesAnswer = (index) => index === 3;
  world.mutations.leadership(leader, false);
  let asked = 0;
  const goOn = (writer: Writer): void => world.ask(`${asked++}`, writer, megabyte, () => goOn(writer));
  for (const writer of writers(10)) goOn(writer);
  world.run(8_000, () => world.answers.some(({ name }) => name === '2'));
  assert.ok(world.nowMs < bounds.forwardPatienceMs + 2_500, `${world.nowMs} ms`);
  assert.equal(world.copies, 1);
});

test('messages lost in the channel of heartbeats take nothing along that went in the other; those lost in its own do', () => {
  for (const channel of ['control', 'bulk'] as const) {
    const world = new World(megabyte);
    world.mutations.leadership(leader, false);
    world.ask('one', new Writer('a'), megabyte);
    world.run(500);
    world.lose(channel);
    world.run(10_000);
    assert.deepEqual([world.applied, world.copies], [1, channel === 'bulk' ? 1 : 0], channel);
  }
});

test('who waits for an entry that arrives in a snapshot hears that nobody here has seen what came of it', () => {
  const world = new World(125 * megabyte);
  world.isBehind = true;
  for (const name of ['first', 'second']) world.ask(name, new Writer('a'), 100);
  world.mutations.leadership(leader, false);
  world.run(1_000, () => world.log.length === 2);
  world.run(10);
  assert.equal(world.answers.length, 0);
  world.mutations.skippedTo(1 as Index);
  assert.deepEqual(
    world.answers.map(({ error, name }) => [name, error?.code, error?.outcome]),
    [['first', 'OUTCOME_UNKNOWN', 'unknown']],
  );
  world.isBehind = false;
  world.mutations.skippedTo(2 as Index);
  assert.equal(world.answers.length, 2);
});

test('a write with an idempotency key is not passed on again when the cluster may have forgotten the key, however long its client waits', () => {
  const world = new World(125 * megabyte);
  world.losesAnswer = () => true;
  world.isBehind = true;
  world.mutations.leadership(leader, false);
  world.ask('once', new Writer('a'), 100);
  world.run(1_000, () => world.log.length === 1);
  world.mutations.leadership(null, false);
  world.run(limits.idempotencyTtlMs);
  world.mutations.leadership(leader, false);
  world.run(10_000);
  assert.equal(world.log.length, 1);
  assert.deepEqual(
    world.answers.map(({ error }) => [error?.code, error?.outcome]),
    [['DEADLINE_EXCEEDED', 'unknown']],
  );
});

test('a member that stood still does not pass on what it then reads: its client has long asked another one', () => {
  const world = new World(125 * megabyte);
  world.mutations.leadership(leader, false);
  world.run(1_000);
  world.nowMs += limits.idempotencyTtlMs;
  world.ask('long ago', new Writer('a'), 100, undefined, world.nowMs + bounds.defaultDeadlineMs);
  world.run(10_000);
  assert.deepEqual([world.log.length, world.answers.length], [0, 1]);
  world.ask('now', new Writer('a'), 100, undefined, world.nowMs + bounds.defaultDeadlineMs);
  world.run(10_000, () => world.applied === 1);
  assert.deepEqual([world.log.length, world.applied], [1, 1]);
});
