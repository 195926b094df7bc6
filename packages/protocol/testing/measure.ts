// Microbenchmark of the codec on 256-byte puts. Prints the best of several rounds. Run it with `npm run measure`.

import {
  decodeClientOperation,
  decodeEntryPayload,
  decodeOperation,
  encodeEntryPayload,
  encodeOperation,
  encodeResult,
} from '../src/codec.ts';
import { encodeClientFrame, encodeClientMessage, joinFrames } from '../src/frame.ts';
import type { Mutate } from '../src/messages/requests.ts';
import type { Put } from '../src/operations/keys.ts';
import { decodeClientFrame } from './frames.ts';

const calls = 100_000;
const rounds = 9;

function measure(what: string, perCall: number, run: () => void): void {
  const times = Array.from({ length: rounds }, () => {
    const started = process.hrtime.bigint();
    for (let i = 0; i < calls / perCall; i++) run();
    return Number(process.hrtime.bigint() - started) / calls / 1_000;
  });
  console.log(`${what.padEnd(56)} ${Math.min(...times).toFixed(2)} µs`);
}

const put: Put = {
  type: 'put',
  key: new Uint8Array(Buffer.from('orders/0000000042/state')),
  value: new Uint8Array(256).fill(7),
  lease: null,
  returnPrevious: false,
};
const operation = encodeOperation(put);

for (const size of [16, 64]) {
  const messages = Array.from({ length: size }, (_, i): Mutate => {
    const identity = { by: 'session', session: 31, sequence: 1_000 + i, acknowledgedBelow: 990, epoch: 1 } as const;
    return { type: 'mutate', id: i + 1, identity, reason: null, emergency: null, deadlineMs: 5_000, operation };
  });
  const frame = encodeClientFrame(messages);
  console.log(`\n${size} mutations in a frame of ${frame.length} bytes; time per mutation`);
  measure('client: operation, message, frame', size, () => {
    joinFrames(messages.map((message) => encodeClientMessage({ ...message, operation: encodeOperation(put) })));
  });
  measure('client: frame at once, operations given', size, () => encodeClientFrame(messages));
  measure('member: frame', size, () => decodeClientFrame(frame));
  measure('member: frame and operations', size, () => {
    for (const message of decodeClientFrame(frame))
      if (message.type === 'mutate') decodeClientOperation(message.operation);
  });
}

const command = {
  identity: { by: 'session', session: 31, sequence: 1_000, acknowledgedBelow: 990, epoch: 1 },
  author: 'host-a',
  reason: null,
  emergency: null,
  flow: null,
  rulesIndex: null,
  review: null,
  operation,
} as const;
const commands = Array.from({ length: 64 }, () => command);
const payload = { version: 1, clusterTimeMs: 5_000_000, wallTimeMs: 1_700_000_000_000, commands };
const entry = encodeEntryPayload(payload);
console.log('\none command and its result');
measure('leader: encode the command', commands.length, () => encodeEntryPayload(payload));
measure('every member: decode the command', commands.length, () => decodeEntryPayload(entry));
measure('every member: decode the operation', 1, () => decodeOperation(operation));
measure('leader: encode the result', 1, () => encodeResult({ type: 'put', revision: 1_000_000, previous: null }));
