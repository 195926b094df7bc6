// One bare member of the layers benchmark. Arguments: LAYER DIRECTORY NAME [FOLLOWER_PORT…]. It acts as the leader if
// given follower ports, and prints its own port. It has one batch in flight, and survives no failure.
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { AddressInfo, Socket } from 'node:net';
import { join } from 'node:path';
import { connect, createServer } from 'node:tls';
import {
  ClientFrameReader,
  type ClientMessage,
  decodeClientOperation,
  encodeEntryPayload,
  encodeMemberFrame,
  encodeOperation,
  encodeResult,
  type Result,
} from '@conclave/protocol';
import { StateMachine } from '@conclave/state-machine';
import { ClassicLevel } from 'classic-level';
import { type WebSocket, WebSocketServer } from 'ws';
import type { BareLayer } from './layers.ts';

const [layer, directory, name, ...followerPorts] = process.argv.slice(2) as [BareLayer, string, string, ...string[]];
const level = new ClassicLevel<string, Uint8Array>(join(directory, `${layer} ${name}`), { valueEncoding: 'view' });
await level.open();
const machine = new StateMachine({ values: { read: () => undefined } });
const lengthBytes = 4;
const constantFrame = Buffer.alloc(20);
const ack = Buffer.alloc(1);
let batches = 0;

interface Write {
  readonly entry: Uint8Array;
  readonly respond: (result: Result | null) => void;
}

async function append(batch: Uint8Array): Promise<void> {
  await level.put(String(batches++).padStart(12, '0'), batch, { sync: true });
}

/** Returns the entry's result, or `null` if this layer has no state machine. */
function apply(entry: Uint8Array): Result | null {
  let response = null;
  if (layer === 'state machine')
    machine.apply(machine.applied.index + 1, 1, entry, (result) => ({ response } = result));
  return response;
}

/** Gives each part a length prefix. */
function pack(parts: readonly Uint8Array[]): Buffer {
  const packed = Buffer.allocUnsafe(parts.reduce((total, { length }) => total + lengthBytes + length, 0));
  let offset = 0;
  for (const part of parts) {
    packed.set(part, packed.writeUInt32BE(part.length, offset));
    offset += lengthBytes + part.length;
  }
  return packed;
}

/** Calls `receive` for each complete part, and returns the rest. */
function unpack(packed: Buffer, receive: (part: Buffer) => void): Buffer {
  let offset = 0;
  while (offset + lengthBytes <= packed.length) {
    const end = offset + lengthBytes + packed.readUInt32BE(offset);
    if (end > packed.length) break;
    receive(packed.subarray(offset + lengthBytes, end));
    offset = end;
  }
  return packed.subarray(offset);
}

function follow(leader: Socket): void {
  let unread: Buffer = Buffer.alloc(0);
  leader.setNoDelay().on('data', (chunk: Buffer) => {
    unread = unpack(Buffer.concat([unread, chunk]), (batch) => {
      void append(batch).then(() => leader.write(ack));
      unpack(batch, apply);
    });
  });
}

class Leader {
  readonly #followers: readonly Socket[];
  #queue: Write[] = [];
  #isBusy = false;
  /** The most batches that a follower has synced. */
  #acknowledged = 0;
  #onAcknowledged = (): void => {};

  constructor(followers: readonly Socket[]) {
    this.#followers = followers;
    for (const follower of followers) {
      let synced = 0;
      follower.setNoDelay().on('data', ({ length }: Buffer) => {
        synced += length;
        this.#acknowledged = Math.max(this.#acknowledged, synced);
        this.#onAcknowledged();
      });
    }
  }

  submit(write: Write): void {
    this.#queue.push(write);
    if (this.#isBusy) return;
    this.#isBusy = true;
    setImmediate(() => void this.#commit());
  }

  async #commit(): Promise<void> {
    const writes = this.#queue.splice(0);
    const batch = pack(writes.map(({ entry }) => entry));
    for (const follower of this.#followers) follower.write(pack([batch]));
    await append(batch);
    while (this.#acknowledged < batches) await new Promise<void>((resolve) => (this.#onAcknowledged = resolve));
    for (const { entry, respond } of writes) respond(apply(entry));
    setImmediate(() => {
      this.#isBusy = this.#queue.length > 0;
      if (this.#isBusy) void this.#commit();
    });
  }
}

/** The results of the layer without a state machine. */
const constantResults: Readonly<Record<string, Result>> = {
  sessionOpen: { type: 'sessionOpen', session: 1, ttlMs: 30_000 },
  lockAcquire: { type: 'lockAcquire', revision: 1, state: 'held', fence: 1 },
  lockRelease: { type: 'lockRelease', revision: 1, outcome: 'released' },
};

function toWrite(client: WebSocket, request: Extract<ClientMessage, { type: 'mutate' | 'sessionOpen' }>): Write {
  const { identity, operation } =
    request.type === 'mutate'
      ? request
      : {
          identity: { by: 'none' } as const,
          operation: encodeOperation({ ...request, ttlMs: 30_000, secretHash: Buffer.alloc(32, request.secret) }),
        };
  const { type } = request.type === 'mutate' ? decodeClientOperation(operation) : request;
  const command = { identity, operation, author: null, reason: null, flow: null, rulesIndex: null, review: null };
  return {
    entry: encodeEntryPayload({ version: 1, clusterTimeMs: 0, wallTimeMs: 0, commands: [command] }),
    respond: (applied) => {
      const result = encodeResult(applied ?? (constantResults[type] as Result));
      client.send(encodeMemberFrame([{ type: 'result', id: request.id, stalenessMs: null, result }]));
    },
  };
}

function serve(leader: Leader, client: WebSocket): void {
  client.on('error', () => {});
  client.on('message', (frame: Buffer) => {
    if (layer === 'floor') return leader.submit({ entry: frame, respond: () => client.send(constantFrame) });
    for (const reader = new ClientFrameReader(frame); !reader.isAtEnd; ) {
      const message = reader.next();
      if (message?.type === 'mutate' || message?.type === 'sessionOpen') leader.submit(toWrite(client, message));
    }
  });
}

const read = (file: string): Buffer => readFileSync(join(directory, file));
const host = '127.0.0.1';
const leader = new Leader(followerPorts.map((port) => connect({ host, port: Number(port), ca: read('ca.crt') })));
const server =
  followerPorts.length === 0
    ? createServer({ cert: read(`${host}.crt`), key: read(`${host}.key`) }, follow).listen(0, host)
    : new WebSocketServer({ host, port: 0 }).on('connection', (client) => serve(leader, client));
await once(server, 'listening');
console.log((server.address() as AddressInfo).port);
