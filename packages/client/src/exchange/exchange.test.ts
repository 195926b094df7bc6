import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClientMessage, joinFrames, ProtocolError, toErrorBody, type Welcome } from '@conclave/protocol';
import { decodeClientFrame } from '@conclave/protocol/testing/frames.ts';
import { fillQueue } from '../../testing/full-queue.ts';
import { Harness } from '../../testing/harness.ts';
import { noDeadline } from '../call/call.ts';
import type { Link } from '../link/link.ts';
import { realEnvironment } from '../platform/real-environment.ts';
import { Exchange } from './exchange.ts';

const welcome = { incarnation: 1, windowRequests: 4_096, windowBytes: 2 ** 24 } as Welcome;

/** Creates an exchange whose member is played by the test. */
function createExchange(environment = realEnvironment): {
  readonly exchange: Exchange;
  readonly sent: ClientMessage[];
  readonly request: (to: number) => Promise<number>;
} {
  const sent: ClientMessage[] = [];
  const sendEncoded = (message: Uint8Array): void => void sent.push(...decodeClientFrame(joinFrames([message])));
  const exchange = new Exchange(
    environment,
    { isConnected: true, flush: () => {}, hurry: () => {}, responded: () => {}, sendEncoded } as unknown as Link,
    () => {},
  );
  exchange.connected(welcome);
  const request = async (to: number): Promise<number> => {
    const { result } = await exchange.control('transferLeadership', { to }, { label: `${to}`, deadline: noDeadline });
    return result.leaderId;
  };
  return { exchange, sent, request };
}

/** Echoes the request's argument, so that the test can match responses to requests. */
function respond(exchange: Exchange, message: ClientMessage | undefined): void {
  assert.ok(message?.type === 'transferLeadership');
  exchange.handleMessage({ type: 'transferred', id: message.id, leaderId: message.to ?? 0 });
}

test('each response reaches its request, even after thousands of later ones', async () => {
  const { request, exchange, sent } = createExchange();
  const slow = request(1);
  const [first] = sent.splice(0);
  for (let round = 0; round < 100; round++) {
    const expected = Array.from({ length: 40 }, (_, i) => round + i + 2);
    const results = Promise.all(expected.map(request));
    for (const message of sent.splice(0).toReversed()) respond(exchange, message);
    assert.deepEqual(await results, expected);
  }
  respond(exchange, first);
  assert.equal(await slow, 1);
});

// A request without a deadline is retried for as long as an outage lasts.
test('a request keeps only the timer of its latest backoff', async () => {
  const due: (() => void)[] = [];
  let canceled = 0;
  const after = (_: number, run: () => void): (() => void) => {
    due.push(run);
    return () => void canceled++;
  };
  const { request, exchange, sent } = createExchange({ ...realEnvironment, timers: { after, soon: () => {} } });
  const result = request(1);
  for (let attempt = 0; attempt < 100; attempt++) {
    const message = sent.pop();
    assert.ok(message?.type === 'transferLeadership', `attempt ${attempt} was not sent`);
    const error = toErrorBody(new ProtocolError('UNAVAILABLE', 'no leader'));
    exchange.handleMessage({ type: 'error', id: message.id, error });
    due.pop()?.();
  }
  respond(exchange, sent.pop());
  assert.equal(await result, 1);
  assert.equal(canceled, 1);
});

test('requests in flight are resent in order on the next connection', async () => {
  const { request, exchange, sent } = createExchange();
  const expected = Array.from({ length: 100 }, (_, i) => i + 1);
  const results = Promise.all(expected.map(request));
  const order = sent.splice(0);
  exchange.disconnected();
  exchange.connected(welcome);
  exchange.flush();
  const again = sent.splice(0);
  const namesOf = (messages: readonly ClientMessage[]): unknown[] =>
    messages.map((message) => 'to' in message && message.to);
  assert.deepEqual(namesOf(again), namesOf(order));
  for (const message of again) respond(exchange, message);
  assert.deepEqual(await results, expected);
});

test('an exception in the tracer is reported and does not fail the request', async (context) => {
  const harness = await Harness.start(context);
  const startSpan = (): never => {
    throw new Error('no spans today');
  };
  const end = (): never => {
    throw new Error('no end either');
  };
  const span = { spanContext: () => null, setAttributes: () => {}, addEvent: () => {}, setStatus: () => {}, end };
  for (const tracer of [{ startSpan }, { startSpan: () => span as never }]) {
    const { client, network } = await harness.client({ tracer });
    assert.equal((await client.put('k', 'v')).ok, true);
    assert.equal(network.errors.length, 1);
  }
});

test('opening a session bypasses a full queue', async (context) => {
  const harness = await Harness.start(context);
  const { client, network } = await harness.client();
  const reads = await fillQueue(harness, client, network);
  const before = network.framesSent.length;
  const opening = client.session({ ttlMs: 60_000 });
  network.down.clear();
  await opening;
  await reads.settled;
  const sent = network.framesSent.slice(before).flatMap((frame) => frame.map(({ type }) => type));
  const first = sent.find((type) => type !== 'hello');
  assert.equal(first, 'sessionOpen');
});

test('a lost connection leaves the outcome of a leadership transfer unknown, but not that of a read', async () => {
  const { exchange } = createExchange();
  const options = { label: 'request', deadline: noDeadline, retry: false };
  const transfer = exchange.control('transferLeadership', { to: null }, options);
  const read = exchange.control('backupRead', { chunk: 1 }, options);
  exchange.disconnected();
  await assert.rejects(transfer, { code: 'UNAVAILABLE', outcome: 'unknown', retryable: false });
  await assert.rejects(read, { code: 'UNAVAILABLE', outcome: 'not-applied', retryable: true });
});

test('a keepalive that waits for room is not sent on the next connection, which would fence its sessions', async () => {
  const { request, exchange, sent } = createExchange();
  exchange.connected({ ...welcome, windowRequests: 1 });
  const options = { label: 'keepalive', deadline: noDeadline, urgent: true, retry: false };
  const keepalives = [1, 2].map(async () => exchange.control('keepalive', { leases: [7], holds: [] }, options));
  const other = request(1);
  assert.equal(sent.splice(0).length, 1);
  exchange.disconnected();
  const failed = keepalives.map(async (keepalive) => assert.rejects(keepalive, { code: 'UNAVAILABLE' }));
  exchange.connected(welcome);
  exchange.flush();
  assert.deepEqual(
    sent.map(({ type }) => type),
    ['transferLeadership'],
  );
  respond(exchange, sent[0]);
  await Promise.all([other, ...failed]);
});

test('a response makes room for a queued request', async () => {
  const { request, exchange, sent } = createExchange();
  exchange.connected({ ...welcome, windowRequests: 1 });
  const turn = async (): Promise<void> => new Promise((resolve) => realEnvironment.timers.soon(resolve));
  // The flush that `connected` schedules would mask the one under test.
  await turn();
  const results = Promise.all([request(1), request(2)]);
  respond(exchange, sent.shift());
  await turn();
  respond(exchange, sent.shift());
  assert.deepEqual(await results, [1, 2]);
});
