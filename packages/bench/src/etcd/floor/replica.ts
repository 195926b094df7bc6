// The I/O of replication without its logic: no elections, checksums, keys or limits. A write crosses TLS to the leader
// and from there to both followers. Each member syncs it to LevelDB, and later appends it to a file. A read waits for
// one round trip between the leader and a follower, which is the least that makes it linearizable without clocks.
import { EventEmitter, once } from 'node:events';
import { open } from 'node:fs/promises';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { connect, createServer, type TLSSocket } from 'node:tls';
import { ClassicLevel } from 'classic-level';
import { frame, readFrames, send, split } from './frames.ts';

const kinds = { forward: 0, append: 1, appended: 2, commit: 3, question: 4, answer: 5 } as const;
const tlsOptions = { ciphers: 'TLS_AES_128_GCM_SHA256', minVersion: 'TLSv1.3' } as const;
const psk = Buffer.alloc(32, 1);
/** As in a real member. */
const checkpointBytes = 2 ** 20;
const logOptions = { valueEncoding: 'buffer', compression: false, writeBufferSize: 32 * 2 ** 20 } as const;

type Done = () => void;

/** Emits `applied` for each write of the cluster. */
export abstract class Replica extends EventEmitter<{ applied: [request: Buffer] }> {
  readonly #id: number;
  readonly #directory: string;
  readonly #log: ClassicLevel<string, Buffer>;
  #persisted: Promise<void> = Promise.resolve();
  #entries = 0;
  #checkpointed: Promise<void> = Promise.resolve();
  #dirty: Buffer[] = [];
  /** The callbacks of this member's own writes, which are applied in order. */
  readonly #writers: Done[] = [];
  /** The reads that wait for the question in flight, and those that wait for the next one. */
  #asking: Done[] = [];
  readonly #readers: Done[] = [];

  constructor(id: number, directory: string) {
    super();
    this.#id = id;
    this.#directory = directory;
    this.#log = new ClassicLevel(join(directory, 'log'), logOptions);
  }

  write(request: Buffer, done: Done): void {
    this.#writers.push(done);
    this.propose(frame(this.#id, request));
  }

  /** Calls `done` once a linearizable read may be served. */
  read(done: Done): void {
    if (this.#readers.push(done) === 1 && this.#asking.length === 0) setImmediate(() => this.#ask());
  }

  #ask(): void {
    this.#asking = this.#readers.splice(0);
    if (this.#asking.length > 0) send(this.witness, kinds.question);
  }

  /** Handles the frames that confirm reads, and passes on the others. */
  protected readPeer(peer: TLSSocket, receive: (kind: number, payload: Buffer) => void): void {
    readFrames(peer, (kind, payload) => {
      if (kind === kinds.question) return send(peer, kinds.answer);
      if (kind !== kinds.answer) return receive(kind, payload);
      for (const done of this.#asking) done();
      this.#ask();
    });
  }

  /** The member that forms a quorum with this one. */
  protected abstract get witness(): TLSSocket;
  protected abstract propose(command: readonly Buffer[]): void;

  protected persist(batch: Buffer): Promise<void> {
    const key = String(this.#entries++).padStart(12, '0');
    this.#persisted = this.#persisted.then(async () => this.#log.put(key, batch, { sync: true }));
    return this.#persisted;
  }

  protected apply(batch: Buffer): void {
    split(batch, (origin, request) => {
      this.emit('applied', request);
      if (origin === this.#id) this.#writers.shift()!();
    });
    this.#dirty.push(batch);
    if (this.#dirty.reduce((bytes, { length }) => bytes + length, 0) < checkpointBytes) return;
    this.#checkpointed = this.#checkpointed.then(async () => this.#checkpoint());
  }

  async #checkpoint(): Promise<void> {
    if (this.#dirty.length === 0) return;
    const batches = this.#dirty.splice(0);
    await using file = await open(join(this.#directory, 'state'), 'a');
    await file.writev(batches);
    await file.datasync();
  }
}

/** Has one batch in flight. */
export class Leader extends Replica {
  readonly #followers: TLSSocket[] = [];
  #queue: Buffer[] = [];
  #isBusy = false;
  #batches = 0;
  #onQuorum: Done = () => {};

  /** Returns the port for the followers. */
  async listen(): Promise<number> {
    const server = createServer({ ...tlsOptions, noDelay: true, pskCallback: () => psk }, (socket) => {
      let appended = 0;
      this.#followers.push(socket);
      this.readPeer(socket, (kind, payload) => {
        if (kind === kinds.forward) this.propose([payload]);
        else if (++appended === this.#batches) this.#onQuorum();
      });
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    return (server.address() as AddressInfo).port;
  }

  protected get witness(): TLSSocket {
    return this.#followers[0]!;
  }

  protected propose(command: readonly Buffer[]): void {
    this.#queue.push(...command);
    if (!this.#isBusy) void this.#replicate();
  }

  async #replicate(): Promise<void> {
    this.#isBusy = true;
    while (this.#queue.length > 0) {
      await new Promise(setImmediate);
      const batch = Buffer.concat(this.#queue.splice(0));
      this.#batches++;
      for (const follower of this.#followers) send(follower, kinds.append, batch);
      await Promise.all([this.persist(batch), new Promise<void>((resolve) => (this.#onQuorum = resolve))]);
      for (const follower of this.#followers) send(follower, kinds.commit);
      this.apply(batch);
    }
    this.#isBusy = false;
  }
}

export class Follower extends Replica {
  #leader!: TLSSocket;
  readonly #uncommitted: Buffer[] = [];

  async follow(port: number): Promise<void> {
    const identity = { pskCallback: () => ({ psk, identity: 'floor' }), checkServerIdentity: () => undefined };
    this.#leader = connect({ ...tlsOptions, ...identity, host: '127.0.0.1', port }).setNoDelay();
    this.readPeer(this.#leader, (kind, payload) => {
      if (kind === kinds.commit) return this.apply(this.#uncommitted.shift()!);
      this.#uncommitted.push(payload);
      void this.persist(payload).then(() => send(this.#leader, kinds.appended));
    });
    await once(this.#leader, 'secureConnect');
  }

  protected get witness(): TLSSocket {
    return this.#leader;
  }

  protected propose(command: readonly Buffer[]): void {
    send(this.#leader, kinds.forward, ...command);
  }
}
