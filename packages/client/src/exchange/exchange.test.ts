import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ClientMessage, joinFrame, type Welcome } from '@conclave/protocol';
import { decodeClientFrame } from '../../../protocol/testing/frames.ts';
import { Harness } from '../../testing/harness.ts';
import { realEnvironment } from '../connect.ts';
import type { Link } from '../link/link.ts';
import { Exchange } from './exchange.ts';

const welcome = { incarnation: 1, windowRequests: 4_096, windowBytes: 2 ** 24 } as Welcome;

/** An exchange, and what it sent; whoever it talks to is the test. */
function exchanging(): {
  readonly exchange: Exchange;
  readonly sent: ClientMessage[];
  readonly ask: (to: number) => Promise<number>;
} {
  const sent: ClientMessage[] = [];
  const sendEncoded = (message: Uint8Array): void => void sent.push(...decodeClientFrame(joinFrame([message])));
  const exchange = new Exchange(realEnvironment, { isReady: true, has: () => false, sendEncoded } as unknown as Link);
  exchange.connected(welcome);
  const ask = async (to: number): Promise<number> => {
    const message = (id: number) => ({ type: 'transferLeader', id, to }) as const;
    const spec = { what: `${to}`, lane: exchange.common, changes: false, repeatable: true, bytes: 0, message };
    const answered = await exchange.ask(spec, { deadlineMs: performance.now() + 10_000 });
    return answered.message.type === 'transferred' ? answered.message.leaderId : 0;
  };
  return { exchange, sent, ask };
}

/** As a member that does what it is asked: the answer names the question. */
function answer(exchange: Exchange, message: ClientMessage | undefined): void {
  assert.ok(message?.type === 'transferLeader');
  exchange.message({ type: 'transferred', id: message.id, leaderId: message.to ?? 0 });
}

test('each answer reaches the one who asked, also one that comes thousands of others later', async () => {
  const { ask, exchange, sent } = exchanging();
  const slow = ask(1);
  const [first] = sent.splice(0);
  for (let round = 0; round < 100; round++) {
    const wanted = Array.from({ length: 40 }, (_, at) => round + at + 2);
    const asked = Promise.all(wanted.map(ask));
    for (const message of sent.splice(0).toReversed()) answer(exchange, message);
    assert.deepEqual(await asked, wanted);
  }
  answer(exchange, first);
  assert.equal(await slow, 1);
});

test('what was not answered leaves again over the next connection, in the order in which it left', async () => {
  const { ask, exchange, sent } = exchanging();
  const wanted = Array.from({ length: 100 }, (_, at) => at + 1);
  const asked = Promise.all(wanted.map(ask));
  const order = sent.splice(0);
  exchange.disconnected();
  exchange.connected(welcome);
  exchange.pump();
  const again = sent.splice(0);
  const namesOf = (messages: readonly ClientMessage[]): unknown[] => messages.map((one) => 'to' in one && one.to);
  assert.deepEqual(namesOf(again), namesOf(order));
  for (const message of again) answer(exchange, message);
  assert.deepEqual(await asked, wanted);
});

test('an error of the tracer is reported, and the request goes on', async (context) => {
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
