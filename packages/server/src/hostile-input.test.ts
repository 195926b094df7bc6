import assert from 'node:assert/strict';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { get, type IncomingMessage } from 'node:http';
import { connect } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, test } from 'node:test';
import { until } from '@conclave/member/testing/until.ts';
import {
  type ClientMessage,
  decodeMemberFrame,
  decodeResult,
  encodeClientFrame,
  encodeOperation,
  limits,
  type MemberMessage,
  protocolVersion,
  subprotocol,
  wireLimits,
} from '@conclave/protocol';
import { WebSocket } from 'ws';
import { bounds } from './bounds.ts';
import type { MemberOptions } from './config/options.ts';
import { type RunningMember, startMember } from './start-member.ts';

let directory = '';
let running: RunningMember;
const logged: string[] = [];

function optionsFor(path: string, more: Partial<MemberOptions> = {}): MemberOptions {
  return {
    directory: path,
    id: 1,
    cluster: 'hostile',
    members: [{ id: 1, clientUrl: 'ws://127.0.0.1:7401', peerUrl: 'ws://127.0.0.1:7501' }],
    listen: '127.0.0.1:0',
    listenPeer: '127.0.0.1:0',
    logLevel: 'silent',
    ...more,
  };
}

before(async () => {
  directory = await mkdtemp(join(tmpdir(), 'conclave-hostile-'));
  const log = { write: (line: string) => void logged.push(line) };
  running = await startMember(optionsFor(join(directory, 'member'), { log, logLevel: 'warn' }));
});

after(async () => {
  await running.stop();
  await rm(directory, { recursive: true });
});

const hello: ClientMessage = {
  type: 'hello',
  minVersion: 1,
  maxVersion: 1,
  author: null,
  clusterId: null,
  credentials: null,
  sessions: [],
};

/** A client that can send arbitrary frames and records the responses. */
class RawClient {
  readonly received: MemberMessage[] = [];
  readonly #socket: WebSocket;
  readonly #changed: (() => void)[] = [];
  #closed = false;
  #closeCode = 0;

  constructor(headers: Record<string, string> = {}) {
    this.#socket = new WebSocket(`ws://127.0.0.1:${running.clientPort}`, 'conclave.v1', {
      headers,
      perMessageDeflate: false,
    });
    this.#socket.on('message', (data: Buffer) => {
      this.received.push(...decodeMemberFrame(data));
      this.#wake();
    });
    this.#socket.on('error', () => {});
    this.#socket.on('close', (code) => {
      this.#closed = true;
      this.#closeCode = code;
      this.#wake();
    });
  }

  async open(): Promise<this> {
    await new Promise<void>((resolve, reject) => this.#socket.once('open', () => resolve()).once('error', reject));
    return this;
  }

  raw(data: Uint8Array | string): void {
    this.#socket.send(data);
  }

  send(...messages: ClientMessage[]): void {
    this.raw(encodeClientFrame(messages));
  }

  async until<T extends MemberMessage['type']>(type: T): Promise<Extract<MemberMessage, { type: T }>> {
    for (;;) {
      const found = this.received.find(
        (message): message is Extract<MemberMessage, { type: T }> => message.type === type,
      );
      if (found !== undefined) return found;
      assert.ok(!this.#closed, `closed before ${type}: ${JSON.stringify(this.received)}`);
      await this.#change();
    }
  }

  /** Resolves to the close code. */
  async closed(): Promise<number> {
    while (!this.#closed) await this.#change();
    return this.#closeCode;
  }

  close(): void {
    this.#socket.close();
  }

  async #change(): Promise<void> {
    await new Promise<void>((resolve) => this.#changed.push(resolve));
  }

  #wake(): void {
    for (const wake of this.#changed.splice(0)) wake();
  }
}

/** Asserts that a new client can still write. */
async function assertStillServing(): Promise<void> {
  const client = await new RawClient().open();
  const bytes = new TextEncoder().encode('k');
  client.send(hello);
  await client.until('welcome');
  const operation = encodeOperation({ type: 'put', key: bytes, value: bytes, lease: null, returnPrevious: false });
  const identity = { by: 'key', key: crypto.getRandomValues(new Uint8Array(16)) } as const;
  client.send({ type: 'mutate', id: 1, identity, reason: null, emergency: null, deadlineMs: null, operation });
  assert.equal(decodeResult((await client.until('result')).result).type, 'put');
  client.close();
}

async function assertGoodbye(frame: Uint8Array, message: RegExp): Promise<void> {
  const client = await new RawClient().open();
  client.send(hello);
  await client.until('welcome');
  client.raw(frame);
  const { error } = await client.until('goodbye');
  assert.match(error.message, message);
  await client.closed();
  await assertStillServing();
}

test('garbage gets a goodbye that names the problem, and other clients are unaffected', async () => {
  await assertGoodbye(Uint8Array.from([0xc1, 0xff, 0x00]), /frame: /);
  await assertGoodbye(Uint8Array.from([0xdd, 0xff, 0xff, 0xff, 0xff]), /frame: /);
});

test('deep nesting is rejected at the first unexpected array', async () => {
  await assertGoodbye(new Uint8Array(1_000_000).fill(0x91), /frame: \[0\]: expected a tag, got an array/);
});

test('an unknown message tag is rejected', async () => {
  await assertGoodbye(Uint8Array.from([0x91, 0x92, 63, 1]), /unknown client message tag 63/);
});

test('a record definition, for which a general decoder may compile code, is rejected', async () => {
  await assertGoodbye(
    Uint8Array.from([0x91, 0xd4, 0x72, 0x40, 0x91, 0xa1, 0x61]),
    /expected an array, got an extension/,
  );
});

const messageTooBig = 1009;
const unsupportedData = 1003;
const closedWithoutStatus = 1005;

test('an oversized frame closes only its own connection, and the log names the limit', async () => {
  const client = await new RawClient().open();
  client.raw(new Uint8Array(wireLimits.maxClientFrameBytes + 1));
  assert.equal(await client.closed(), messageTooBig);
  await assertStillServing();
  assert.ok(
    logged.some((line) => line.includes(`a client sent a frame of more than ${wireLimits.maxClientFrameBytes} bytes`)),
  );
});

test('a message in too many fragments closes its connection', async () => {
  const socket = new WebSocket(`ws://127.0.0.1:${running.clientPort}`, subprotocol);
  await once(socket, 'open');
  socket.on('error', () => {});
  const closed = once(socket, 'close');
  for (let i = 0; i <= bounds.maxMessageFragments; i++) socket.send(Buffer.of(1), { binary: true, fin: false });
  assert.equal((await closed)[0], 1008);
  await assertStillServing();
});

test('a text frame closes its connection', async () => {
  const client = await new RawClient().open();
  client.raw('hello');
  assert.equal(await client.closed(), unsupportedData);
  await assertStillServing();
});

test('an unknown operation is rejected, and the connection stays open', async () => {
  const unknown = Uint8Array.from([0x91, 99]);
  await assertRejected(unknown, 'INVALID_ARGUMENT', /operation.*99/);
});

test('a version mismatch reports both supported ranges', async () => {
  const client = await new RawClient().open();
  client.send({ ...hello, minVersion: 7, maxVersion: 9 });
  const { error } = await client.until('goodbye');
  assert.equal(error.code, 'UNSUPPORTED_VERSION');
  assert.match(error.message, new RegExp(`7 to 9.*1 to ${protocolVersion}`));
  assert.deepEqual(error.details, { minVersion: 1, maxVersion: protocolVersion });
});

test('a request before the hello is a protocol error', async () => {
  const client = await new RawClient().open();
  client.send({ type: 'statusRequest', id: 1 });
  assert.equal((await client.until('goodbye')).error.code, 'PROTOCOL');
});

for (const [name, key, value, code, message] of [
  ['a key over the limit', filled(limits.maxKeyBytes + 1), filled(1), 'TOO_LARGE', /key.*4097.*4096/],
  ['a value over the limit', filled(1), filled(limits.maxValueBytes + 1), 'TOO_LARGE', /value.*1572865.*1572864/],
  ['a reserved key', Uint8Array.from([0, 1]), filled(1), 'INVALID_ARGUMENT', /key.*reserved/],
  ['an empty key', filled(0), filled(1), 'INVALID_ARGUMENT', /key/],
] as const) {
  test(`${name} is rejected, and the connection stays open`, async () => {
    await assertRejected(rawPut(key, value), code, message);
  });
}

function filled(length: number): Uint8Array {
  return new Uint8Array(length).fill(97);
}

async function assertRejected(operation: Uint8Array, code: string, message: RegExp): Promise<void> {
  const client = await new RawClient().open();
  client.send(hello);
  await client.until('welcome');
  client.send({
    type: 'mutate',
    id: 5,
    identity: { by: 'none' },
    reason: null,
    emergency: null,
    deadlineMs: null,
    operation,
  });
  const { error } = await client.until('error');
  assert.match(error.message, message);
  assert.deepEqual([error.outcome, error.code], ['not-applied', code]);
  client.send({ type: 'statusRequest', id: 6 });
  await client.until('status');
  client.close();
}

/** Encodes a put by hand, because the real codec enforces the limits. */
function rawPut(key: Uint8Array, value: Uint8Array): Uint8Array {
  const one = Uint8Array.from([97]);
  const valid = encodeOperation({ type: 'put', key: one, value: one, lease: null, returnPrevious: false });
  // [tag, bin8 1 'a', bin8 1 'a', …]
  const at = valid.indexOf(0xc4);
  return Uint8Array.from([...valid.subarray(0, at), ...bin(key), ...bin(value), ...valid.subarray(at + 6)]);
}

function bin(bytes: Uint8Array): Uint8Array {
  const head = new DataView(new ArrayBuffer(5));
  head.setUint8(0, 0xc6);
  head.setUint32(1, bytes.length);
  return Buffer.concat([new Uint8Array(head.buffer), bytes]);
}

/** "101", or the status and body of the rejection. */
async function upgrade(headers: Record<string, string>): Promise<string> {
  return new Promise((resolve, reject) => {
    const socket = new WebSocket(`ws://127.0.0.1:${running.clientPort}`, 'conclave.v1', { headers });
    socket.once('open', () => {
      socket.close();
      resolve('101');
    });
    socket.once('unexpected-response', (_request, response) => {
      text(response).then((body) => resolve(`${response.statusCode} ${body}`), reject);
    });
    socket.once('error', reject);
  });
}

/** Returns the close code and reason that a page gets. */
async function closeOf(headers: Record<string, string>): Promise<string> {
  const socket = new WebSocket(`ws://127.0.0.1:${running.clientPort}`, 'conclave.v1', { headers });
  socket.on('error', () => {});
  const [code, reason] = (await once(socket, 'close')) as [number, Buffer];
  return `${code} ${reason.toString()}`;
}

test('a page from a foreign origin or host is disconnected, and the reason names the flag to allow it', async () => {
  assert.match(
    await closeOf({ origin: 'http://evil.example' }),
    /^1008 Origin "http:\/\/evil\.example" .*--allow-origin$/,
  );
  assert.match(await closeOf({ origin: 'null' }), /^1008 Origin "null"/);
  assert.match(
    await closeOf({ origin: 'http://evil.example', host: 'evil.example' }),
    /^1008 Host "evil\.example" is not/,
  );
  // A close reason is limited to 123 bytes.
  const longest = await closeOf({ origin: `http://${'\u00e9'.repeat(1_000)}.example` });
  assert.match(longest, /^1008 Origin "http:\/\/\?+$/);
  assert.equal(await upgrade({ origin: 'http://127.0.0.1:7401' }), '101');
  await assertStillServing();
});

test('a non-browser client can connect under any host name', async () => {
  for (const host of ['conclave.conclave.svc:7400', 'evil.example', 'localhost:7401'])
    assert.equal(await upgrade({ host }), '101', host);
});

test('an HTTP request for a foreign host gets a 403 that names the flag to allow it', async () => {
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    const options = { port: running.clientPort, path: '/metrics', headers: { host: 'evil.example:7401' } };
    get(options, resolve).on('error', reject);
  });
  assert.equal(response.statusCode, 403);
  assert.match(await text(response), /^Host "evil\.example:7401" is not an address or a known name.*--allow-host\n$/);
});

test('a partial request followed by a reset is harmless', async () => {
  for (const bytes of [
    'GET / HTTP/1.1\r\nUpgrade: websocket\r\n',
    '\0\0\0\0',
    'GET / HTTP/1.1\r\nHost: 127.0.0.1\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\r\n',
  ]) {
    const socket = connect(running.clientPort, '127.0.0.1');
    await new Promise<void>((resolve) => socket.once('connect', () => resolve()));
    socket.on('error', () => {});
    socket.write(bytes);
    socket.resetAndDestroy();
  }
  await assertStillServing();
});

test('a second member on the same directory is rejected, and the first keeps serving', async () => {
  await assert.rejects(startMember(optionsFor(join(directory, 'member'))), {
    code: 'locked',
    message: /member.*Stop the process that has it open/s,
  });
  await assertStillServing();
});

test("another member's directory is rejected", async () => {
  const path = join(directory, 'other');
  await (await startMember(optionsFor(path, { cluster: 'other' }))).stop();
  await assert.rejects(startMember(optionsFor(path)), { code: 'wrong-member', message: /other.*cluster/s });
});

test('the error for an address in use names the address', async () => {
  const options = optionsFor(join(directory, 'third'), { listen: `127.0.0.1:${running.clientPort}` });
  await assert.rejects(startMember(options), new RegExp(`EADDRINUSE.*127.0.0.1:${running.clientPort}`));
});

test('listening on a non-loopback address requires --insecure', async () => {
  const path = join(directory, 'exposed');
  await assert.rejects(startMember(optionsFor(path, { listen: '0.0.0.0:0' })), /--insecure/);
  // The peer port always has TLS and accepts only the keys of members.
  await (await startMember(optionsFor(path, { listenPeer: '0.0.0.0:0' }))).stop();
  await (await startMember(optionsFor(path, { listen: '0.0.0.0:0', insecure: true }))).stop();
});

test('invalid options are rejected before the directory is created', async () => {
  const path = join(directory, 'never');
  await assert.rejects(startMember(optionsFor(path, { id: 2 })), /member 2 is not among the configured members: 1/);
  await assert.rejects(startMember(optionsFor(path, { cluster: 'a b' })), /cluster name must be .*, got "a b"/);
  await assert.rejects(startMember(optionsFor(path, { listen: 'here' })), /address must be .*, got "here"/);
  await assert.rejects(startMember(optionsFor(path, { allowHosts: ['a:80'] })), /allowed host must be .*, got "a:80"/);
  assert.equal(existsSync(path), false);
});

test('a paused connection that gets a goodbye completes its closing handshake', async (context) => {
  const { admission, service } = running.member;
  const opening = context.mock.method(service, 'open');
  const socket = new WebSocket(`ws://127.0.0.1:${running.clientPort}`, subprotocol);
  await once(socket, 'open');
  socket.send(encodeClientFrame([hello]));
  await once(socket, 'message');
  const client = opening.mock.calls[0]?.result;
  client?.requests.add(admission.pools.requests.limits.perAccount);
  const pausing = context.mock.method(WebSocket.prototype, 'pause');
  socket.send(encodeClientFrame([{ type: 'statusRequest', id: 1 }]));
  await until(() => pausing.mock.callCount() > 0);
  const closed = once(pausing.mock.calls[0]?.this as WebSocket, 'close');
  service.redirectClients('go elsewhere');
  assert.equal((await closed)[0], closedWithoutStatus);
});
