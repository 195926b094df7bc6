import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import type { Member } from '@conclave/member';
import { type ClientMessage, decodeClientOperation, encodeClientFrame, encodeOperation } from '@conclave/protocol';
import { densestMessages } from '@conclave/protocol/testing/densest.ts';
import { startMembers } from '../../testing/cluster.ts';
import { AdmissionWorld } from '../../testing/event-loop.ts';
import { bytes, get, put, RawClient } from '../../testing/raw-client.ts';
import { stub } from '../../testing/stubs.ts';
import { until } from '../../testing/until.ts';
import { admissionLimits } from '../admission/limits.ts';
import { ReadJob, type ReadServices } from '../service/reads/read-job.ts';
import type { Request } from '../service/request.ts';
import { bounds } from '../settings.ts';
import { Inbox } from './inbox.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/** Covers the second sweep, which releases the frames. */
const releaseMs = 3 * bounds.sweepMs;

const request = { id: 2, deadlineMs: 60_000 } as const;

const waiting: Readonly<Record<string, ClientMessage>> = {
  'a write': {
    ...request,
    type: 'mutate',
    identity: { by: 'key', key: bytes('once') },
    reason: null,
    emergency: null,
    operation: encodeOperation(put('k', 'v')),
  },
  'a read': {
    ...request,
    type: 'query',
    consistency: 'linearizable',
    minRevision: 0,
    operation: encodeOperation(get('k')),
  },
  'a watch': {
    type: 'watchCreate',
    isPacked: null,
    watch: 1,
    selectors: [{ key: bytes('k'), end: bytes('l') }],
    from: { at: 'now' },
    events: 'all',
    keysOnly: false,
    previous: false,
    progressMs: null,
    onCompaction: 'error',
    creditBytes: 1_000,
  },
};

/** Sends `message` in one frame with a large request that is rejected immediately. */
function sendInLargeFrame(client: RawClient, message: ClientMessage): WeakRef<object> {
  const operation = new Uint8Array(1_500_000);
  const refused = { ...request, id: 1, type: 'query', consistency: 'local', minRevision: 0, operation } as const;
  const frame = encodeClientFrame([refused, message]);
  client.sendFrame(frame);
  return new WeakRef(frame.buffer);
}

test('a small waiting request does not keep the large frame it arrived in alive', async (context) => {
  const cluster = await startMembers(3);
  context.after(() => cluster.stop());
  const client = new RawClient(cluster.member(1) as Member);
  await client.wait('welcome');
  for (const id of [2, 3]) await cluster.kill(id);
  await until(() => cluster.member(1)?.raft.leader === null);
  const frames = new Map(Object.entries(waiting).map(([what, message]) => [what, sendInLargeFrame(client, message)]));
  // The decoder keeps a reference to the last frame, so send one more.
  client.send({ type: 'statusRequest', id: 3 });
  const kept = (): string[] => [...frames].filter(([, frame]) => frame.deref() !== undefined).map(([what]) => what);
  await cluster.sleep(releaseMs);
  collect();
  assert.deepEqual(kept(), []);
  const responses = client.received.filter((result) => 'id' in result && result.id === request.id);
  assert.deepEqual(responses, [], 'the write and the read still wait');
});

/** Creates a read whose key is a view of a large frame. */
function createRead(): { readonly read: ReadJob; readonly frame: WeakRef<object> } {
  const operation = encodeOperation(get('k'));
  const frame = new Uint8Array(1_500_000);
  frame.set(operation);
  const query = decodeClientOperation(frame.subarray(0, operation.length));
  const call = { ...request, type: 'query', consistency: 'local', minRevision: 0, operation } as const;
  const read = new ReadJob(stub<ReadServices>({}), stub<Request>({ envelope: {} }), call, query);
  return { read, frame: new WeakRef(frame.buffer) };
}

test('a waiting read releases its frame on the second sweep', async () => {
  const { frame, read } = createRead();
  const isKept: boolean[] = [];
  for (let sweep = 0; sweep < 3; sweep++) {
    read.onSweep();
    // Decoding another operation makes the decoder drop its reference to the frame.
    decodeClientOperation(encodeOperation(get('other')));
    await new Promise((resolve) => setImmediate(resolve));
    collect();
    isKept.push(frame.deref() !== undefined);
  }
  assert.deepEqual(isKept, [true, false, false]);
});

test('a message with a list is charged for its objects, even among tiny messages', () => {
  const padding = Array.from({ length: 20 }, (): ClientMessage => ({ type: 'watchCancel', watch: 1 }));
  for (const message of densestMessages()) {
    const world = new AdmissionWorld();
    const kept: ClientMessage[] = [];
    let chargedBytes = 0;
    const inbox = new Inbox({
      clock: world.clock,
      scheduler: world.admission.scheduler,
      socket: { pause: () => {}, resume: () => {} },
      requests: world.admission.pools.requests.open(world.flow()),
      handle: (decoded, length) => {
        if (decoded.type !== message.type) return;
        kept.push(decoded);
        chargedBytes += length + admissionLimits.requestOverheadBytes;
      },
      failed: assert.ifError,
    });
    const frame = encodeClientFrame([message, ...padding]);
    collect();
    const before = process.memoryUsage().heapUsed;
    for (let i = 0; i < 500; i++) inbox.receive(frame);
    world.settle();
    collect();
    const ratio = (process.memoryUsage().heapUsed - before) / chargedBytes;
    assert.ok(ratio < 1.5, `${kept.length} of ${message.type} take ${ratio.toFixed(1)} times their charge`);
  }
});
