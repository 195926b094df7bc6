import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type Entry, EntryKind, type Index, type MemberId, type Term } from '@conclave/core';
import { type Command, decodeCommand, limits, type ProtocolError } from '@conclave/protocol';
import type { Applied } from '@conclave/state-machine';
import { leadership, stub, stubContext } from '../../../testing/stubs.ts';
import type { Caller } from '../../access/caller.ts';
import type { Admission } from '../../admission/admission.ts';
import type { Channel, PeerTransport, Timers } from '../../environment.ts';
import { decodePeerFrame } from '../../peers/codec.ts';
import type { Packed } from '../../peers/messages.ts';
import { PeerMessenger } from '../../peers/messenger.ts';
import { bounds } from '../../settings.ts';
import { defaultTuning } from '../../tuning.ts';
import { Mutation, type MutationResult, type Writer, type WriteWindow } from './mutation.ts';
import { WritePipeline } from './write-pipeline.ts';

const [leader, follower] = [1 as MemberId, 2 as MemberId];
const term = 1 as Term;
const megabyte = 1_000_000;
const zeros = new Uint8Array(2 * megabyte);
/** Limits like those of a real peer socket. */
const maxBufferedBytes = 16_777_216;
const maxFrameBytes = 67_108_864;
const [sweepMs, heartbeatMs, latencyMs] = [250, 100, 1];

/** A follower's write pipeline in virtual time, with a rate-limited network to the leader. */
class World {
  nowMs = 0;
  readonly writes: WritePipeline;
  /** The forwarded writes that the leader received, in order. */
  readonly log: Command[] = [];
  /** The responses to clients, in order. */
  readonly responses: { readonly name: string; readonly atMs: number; readonly error: ProtocolError | null }[] = [];
  readonly frameBytes: number[] = [];
  rejected = 0;
  /** Returns whether the leader's response for this log index is lost. */
  losesResponse = (_index: number): boolean => false;
  /** If true, the follower receives no entries. */
  isBehind = false;
  /** How long each write waits for its turn in the leader's queue, after the one before it. */
  turnMs = 0;
  #lastTurnAtMs = 0;
  readonly #bytesPerMs: number;
  readonly #messenger: PeerMessenger;
  readonly #events: { readonly atMs: number; readonly run: () => void }[] = [];
  #turnScheduled = false;
  #isConnected = true;
  /** When the network will have transmitted everything that was written so far. */
  #drainedAtMs = 0;

  constructor(bytesPerSecond: number) {
    this.#bytesPerMs = bytesPerSecond / 1_000;
    const timers: Timers = { after: (delayMs, run) => this.#after(delayMs, run), soon: (run) => this.#after(0, run) };
    const transport: PeerTransport = {
      send: (_to, channel, frame) => this.#send(channel, frame),
      bufferedBytes: () => this.#bufferedBytes,
      setPeers: () => {},
    };
    const context = stubContext({
      timers,
      transport,
      clock: { nowMs: () => this.nowMs },
      settings: { id: follower, heartbeatMs },
      machine: { applied: { index: 0 }, level: 1 },
      events: { messagesLost: (_, channel) => this.lose(channel) },
    });
    this.#messenger = new PeerMessenger(context);
    this.writes = new WritePipeline(context, {
      checkpointer: { roomBytes: Number.POSITIVE_INFINITY },
      driver: { wake: () => this.#wake() },
      transfers: { isInProgress: false },
      messenger: this.#messenger,
      admission: stub<Admission>({}),
    });
    const sweep = (): void => {
      this.writes.sweep(this.nowMs);
      this.#after(sweepMs, sweep);
    };
    sweep();
  }

  write(
    name: string,
    client: Writer,
    bytes: number,
    then: () => void = () => {},
    deadlineMs: number = Number.POSITIVE_INFINITY,
  ): void {
    const respond = (result: MutationResult): void => {
      this.responses.push({ name, atMs: this.nowMs, error: 'error' in result ? result.error : null });
      then();
    };
    const identity = { by: 'key', key: new TextEncoder().encode(name) } as const;
    const intent = {
      identity,
      author: null,
      reason: null,
      emergency: null,
      flow: null,
      rulesIndex: null,
      review: null,
      operation: zeros.subarray(0, bytes),
    };
    const mutation = new Mutation(
      intent,
      { from: 'client', caller: stub<Caller>({}), window: stub<WriteWindow>({}), client, respond },
      deadlineMs,
    );
    this.writes.pending.limitDeadline(mutation);
    this.writes.pending.submit(mutation);
  }

  /** Runs until `isDone` returns true, for at most `forMs`. */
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
    return this.responses.filter(({ error }) => error === null).length;
  }

  /** Number of duplicates that the leader received. */
  get duplicates(): number {
    return this.log.length - new Set(this.log.map(({ identity }) => JSON.stringify(identity))).size;
  }

  /** Reports lost messages on a channel. */
  lose(channel: Channel): void {
    this.writes.leaderDisconnected(channel);
  }

  /** Fills the socket's send buffer. */
  clog(bytes: number): void {
    this.#drainedAtMs = Math.max(this.nowMs, this.#drainedAtMs) + bytes / this.#bytesPerMs;
  }

  get #bufferedBytes(): number {
    return Math.max(0, this.#drainedAtMs - this.nowMs) * this.#bytesPerMs;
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
      this.#messenger.cork();
      assert.deepEqual(this.writes.takeProposals(defaultTuning.maxProposalsPerTurn), []);
      this.#messenger.uncork();
    });
  }

  #send(channel: Channel, frame: Uint8Array): boolean {
    assert.equal(channel, 'bulk');
    if (!this.#isConnected || this.#bufferedBytes > maxBufferedBytes) {
      this.rejected++;
      return false;
    }
    this.frameBytes.push(frame.length);
    this.clog(frame.length);
    this.#after(this.#drainedAtMs - this.nowMs + latencyMs, () => this.#receive(frame));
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
    this.#drainedAtMs = this.nowMs;
    this.lose('bulk');
    this.#after(heartbeatMs / 2, () => {
      this.#isConnected = true;
    });
  }

  #propose({ command, request }: Packed<'forward'>): void {
    this.log.push(decodeCommand(command));
    const index = this.log.length as Index;
    const entry: Entry = { index, term, kind: EntryKind.Command, data: new Uint8Array(0) };
    const outcome = { repeated: false, response: {}, action: null } as Applied;
    this.#lastTurnAtMs = Math.max(this.nowMs, this.#lastTurnAtMs) + this.turnMs;
    this.#after(this.#lastTurnAtMs - this.nowMs + latencyMs, () => {
      if (!this.losesResponse(index))
        this.writes.forwarder.handleProposed(leader, { type: 'proposed', request, index, term, position: 0 });
      if (!this.isBehind) this.writes.clients.waiters.applied(entry, outcome, 0);
    });
  }
}

const newClient = (): Writer => ({ flow: { client: '@app', connection: 0 } });

function clients(count: number): Writer[] {
  return Array.from({ length: count }, () => newClient());
}

test('a backlog of 70 MB is forwarded once, in bounded frames, and a small write overtakes most of it', () => {
  const world = new World(125 * megabyte);
  for (const [i, client] of clients(10).entries())
    for (let n = 0; n < 7; n++) world.write(`${i}/${n}`, client, megabyte);
  world.writes.leadershipChanged(leadership(leader));
  world.write('small', newClient(), 100);
  world.run(30_000, () => world.applied === 71);
  assert.equal(world.applied, 71);
  assert.ok(world.nowMs < 1_000, `70 MB at 125 MB/s took ${world.nowMs} ms`);
  assert.equal(world.duplicates, 0);
  assert.ok(Math.max(...world.frameBytes) < defaultTuning.peerFrameBytes + 2 * megabyte);
  assert.ok(world.responses.findIndex(({ name }) => name === 'small') < 20);
});

test('a backlog of 35 MB and a trickle of small writes cause no duplicates and no dropped frames', () => {
  const world = new World(125 * megabyte);
  for (const [i, client] of clients(5).entries())
    for (let n = 0; n < 7; n++) world.write(`${i}/${n}`, client, megabyte);
  world.writes.leadershipChanged(leadership(leader));
  const client = newClient();
  let submitted = 0;
  for (; submitted < 100; submitted++) {
    world.write(`small ${submitted}`, client, 100);
    world.run(20);
  }
  world.run(30_000, () => world.applied === 35 + submitted);
  assert.deepEqual([world.applied, world.duplicates, world.rejected], [135, 0, 0]);
});

test('four clients saturate a 6 MB/s network, and a small write of a fifth completes within two seconds', () => {
  const world = new World(6 * megabyte);
  world.writes.leadershipChanged(leadership(leader));
  let submitted = 0;
  const keepWriting = (client: Writer): void =>
    world.write(`${submitted++}`, client, megabyte, () => keepWriting(client));
  for (const client of clients(4)) for (let n = 0; n < 7; n++) keepWriting(client);
  world.run(8_000);
  const fifth = newClient();
  const since = world.nowMs;
  let smallMs = 0;
  world.write('small', fifth, 100, () => {
    smallMs = world.nowMs - since;
  });
  world.run(8_000);
  assert.ok(world.applied >= 90, `${world.applied} of 96`);
  assert.deepEqual([world.duplicates, world.rejected], [0, 0]);
  assert.ok(smallMs > 0 && smallMs < 2_000, `${smallMs} ms`);
});

test('large writes do not time out on the slowest supported network', () => {
  const world = new World(bounds.minForwardBytesPerSecond);
  world.writes.leadershipChanged(leadership(leader));
  const client = newClient();
  for (let n = 0; n < 8; n++) world.write(`${n}`, client, 1_500_000);
  world.run(120_000, () => world.applied === 8);
  assert.deepEqual([world.applied, world.duplicates], [8, 0]);
});

test('writes wait while the socket buffer is full, and continue when it has drained', () => {
  const world = new World(4 * megabyte);
  world.clog(maxBufferedBytes + megabyte);
  world.writes.leadershipChanged(leadership(leader));
  world.write('one', newClient(), 100);
  world.run(2_000);
  assert.deepEqual([world.frameBytes.length, world.rejected], [0, 0]);
  world.run(3_000, () => world.applied === 1);
  assert.deepEqual([world.applied, world.log.length], [1, 1]);
});

test('a write that has timed out keeps its room in the window until the leader responds or is silent for too long', () => {
  const world = new World(125 * megabyte);
  world.losesResponse = () => true;
  world.writes.leadershipChanged(leadership(leader));
  const keepWriting = (): void => world.write(`${world.nowMs}`, newClient(), megabyte, keepWriting, world.nowMs + 100);
  for (let i = 0; i < 10; i++) keepWriting();
  world.run(defaultTuning.forwardTimeoutMs);
  assert.equal(world.log.length, 1);
  world.run(60_000, () => world.log.length > 1);
  assert.ok(world.log.length > 1);
});

test('a write whose response is lost is retried, whether or not other responses arrive', () => {
  for (const isLost of [(index: number) => index === 3, (index: number) => index <= 10]) {
    const world = new World(125 * megabyte);
    world.losesResponse = isLost;
    world.writes.leadershipChanged(leadership(leader));
    for (const [i, client] of clients(10).entries()) world.write(`${i}`, client, 100);
    world.run(2 * defaultTuning.forwardTimeoutMs, () => world.applied === 10);
    assert.equal(world.applied, 10);
    assert.equal(world.duplicates, isLost(1) ? 10 : 1);
  }
  // The retry also happens while responses keep arriving and large writes keep the window full.
  const world = new World(6 * megabyte);
  world.losesResponse = (index) => index === 3;
  world.writes.leadershipChanged(leadership(leader));
  let submitted = 0;
  const keepWriting = (client: Writer): void =>
    world.write(`${submitted++}`, client, megabyte, () => keepWriting(client));
  for (const client of clients(10)) keepWriting(client);
  world.run(8_000, () => world.responses.some(({ name }) => name === '2'));
  assert.ok(world.nowMs < defaultTuning.forwardTimeoutMs + 2_500, `${world.nowMs} ms`);
  assert.equal(world.duplicates, 1);
});

test('a loss on the bulk channel retries forwarded writes, and a loss on the control channel does not', () => {
  for (const channel of ['control', 'bulk'] as const) {
    const world = new World(megabyte);
    world.writes.leadershipChanged(leadership(leader));
    world.write('one', newClient(), megabyte);
    world.run(500);
    world.lose(channel);
    world.run(10_000);
    assert.deepEqual([world.applied, world.duplicates], [1, channel === 'bulk' ? 1 : 0], channel);
  }
});

test('a write whose entry arrives in a snapshot fails with an unknown outcome', () => {
  const world = new World(125 * megabyte);
  world.isBehind = true;
  for (const name of ['first', 'second']) world.write(name, newClient(), 100);
  world.writes.leadershipChanged(leadership(leader));
  world.run(1_000, () => world.log.length === 2);
  world.run(10);
  assert.equal(world.responses.length, 0);
  world.writes.clients.waiters.skipTo(1 as Index);
  assert.deepEqual(
    world.responses.map(({ error, name }) => [name, error?.code, error?.outcome]),
    [['first', 'OUTCOME_UNKNOWN', 'unknown']],
  );
  world.isBehind = false;
  world.writes.clients.waiters.skipTo(2 as Index);
  assert.equal(world.responses.length, 2);
});

test('a write is not retried after its idempotency key may have expired, whatever its deadline', () => {
  const world = new World(125 * megabyte);
  world.losesResponse = () => true;
  world.isBehind = true;
  world.writes.leadershipChanged(leadership(leader));
  world.write('once', newClient(), 100);
  world.run(1_000, () => world.log.length === 1);
  world.writes.leadershipChanged(leadership(null));
  world.run(limits.idempotencyTtlMs);
  world.writes.leadershipChanged(leadership(leader));
  world.run(10_000);
  assert.equal(world.log.length, 1);
  assert.deepEqual(
    world.responses.map(({ error }) => [error?.code, error?.outcome]),
    [['DEADLINE_EXCEEDED', 'unknown']],
  );
});

test('after a long process pause, old requests with idempotency keys are not forwarded', () => {
  const world = new World(125 * megabyte);
  world.writes.leadershipChanged(leadership(leader));
  world.run(1_000);
  world.nowMs += limits.idempotencyTtlMs;
  world.write('long ago', newClient(), 100, undefined, world.nowMs + bounds.defaultDeadlineMs);
  world.run(10_000);
  assert.deepEqual([world.log.length, world.responses.length], [0, 1]);
  world.write('now', newClient(), 100, undefined, world.nowMs + bounds.defaultDeadlineMs);
  world.run(10_000, () => world.applied === 1);
  assert.deepEqual([world.log.length, world.applied], [1, 1]);
});

test('a write that cannot be encoded fails alone', () => {
  const world = new World(125 * megabyte);
  world.writes.leadershipChanged(leadership(leader));
  world.write('k'.repeat(limits.maxIdempotencyKeyBytes + 1), newClient(), 100);
  world.write('valid', newClient(), 100);
  world.run(1_000);
  assert.deepEqual(
    world.responses.map(({ error }) => error && [error.code, error.outcome]),
    [['INTERNAL', 'not-applied'], null],
  );
});

test('writes complete if the leader takes longer than the timeout for each, instead of being resent forever', () => {
  const world = new World(100 * megabyte);
  world.writes.leadershipChanged(leadership(leader));
  world.turnMs = defaultTuning.forwardTimeoutMs + 1_000;
  for (const name of ['a', 'b', 'c']) world.write(name, newClient(), 100);
  world.run(bounds.defaultDeadlineMs);
  assert.deepEqual({ applied: world.applied, duplicates: world.duplicates }, { applied: 3, duplicates: 3 });
});

test('a follower learns to wait for as long as the leader keeps a write', () => {
  const world = new World(100 * megabyte);
  world.writes.leadershipChanged(leadership(leader));
  world.turnMs = bounds.defaultDeadlineMs - 1_000;
  const keepWriting = (): void => world.write(`${world.nowMs}`, newClient(), 100, keepWriting);
  keepWriting();
  world.run(10 * world.turnMs);
  const { duplicates } = world;
  world.run(5 * world.turnMs);
  assert.equal(world.duplicates, duplicates);
});
