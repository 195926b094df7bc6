import assert from 'node:assert/strict';
import { test } from 'node:test';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { ProtocolError } from '@conclave/protocol';
import { AdmissionWorld } from '../../testing/event-loop.ts';
import { stub, stubContext } from '../../testing/stubs.ts';
import type { AccessControl } from '../access/access-control.ts';
import { admissionLimits } from '../admission/limits.ts';
import { Authorizer } from './authorizer.ts';
import type { Call } from './calls.ts';
import type { Request } from './request.ts';
import type { ServiceClient } from './service-client.ts';

setFlagsFromString('--expose-gc');
const collect = runInNewContext('gc') as () => void;

/** Denies every call but `watchCancel`. `onDecided` gets the request's number. */
function setUp(onDecided: (id: number, call: Call) => void) {
  const world = new AdmissionWorld();
  const barriers: ((isCurrent: boolean) => void)[] = [];
  const access = stub<AccessControl>({ context: stubContext(), catchUp: (done) => void barriers.push(done) });
  const client = stub<ServiceClient>({
    flow: world.flow(),
    isClosed: false,
    requests: { used: 0, hasRoom: () => true },
    caller: {
      check: (_, __, type) => (type === 'watchCancel' ? null : { permission: 'cluster read', range: null }),
      deny: () => new ProtocolError('PERMISSION_DENIED', 'no'),
    },
  });
  const serve = (request: Request, call: Call): void => {
    try {
      if (authorizer.allows(request, call, null)) onDecided(request.id, call);
    } catch {
      onDecided(request.id, call);
    }
  };
  const authorizer = new Authorizer(access, world.admission.scheduler, serve);
  const submit = (id: number, call: Call = { type: 'statusRequest', id }): void =>
    serve(stub<Request>({ id, client, fail: () => {} }), call);
  return { barriers, close: () => authorizer.clientClosed(client), submit, world };
}

test('a call that is submitted from the reply to a parked call gets a read barrier of its own', () => {
  const denied: number[] = [];
  const { barriers, submit } = setUp((id) => {
    if (denied.push(id) === 1) submit(2);
  });
  submit(1);
  barriers.shift()?.(true);
  assert.deepEqual(denied, [1]);
  barriers.shift()?.(true);
  assert.deepEqual([denied, barriers], [[1, 2], []]);
});

test('the barrier of a lagging member does not keep the parked calls of a closed client', async () => {
  const { barriers, close, submit } = setUp(() => {});
  const park = (): WeakRef<Uint8Array> => {
    const operation = new Uint8Array(1_000);
    submit(1, { type: 'query', id: 1, consistency: 'local', minRevision: 0, deadlineMs: null, operation });
    return new WeakRef(operation);
  };
  const parked = park();
  close();
  await nextTurn();
  collect();
  assert.deepEqual([parked.deref(), barriers.length], [undefined, 1]);
});

test("parked calls are retried in their client's turns, and later ones without an ID stay behind them", () => {
  const decided: number[] = [];
  const { barriers, submit, world } = setUp((id) => {
    decided.push(id);
    world.work(admissionLimits.turnMs);
  });
  const cancel = { type: 'watchCancel', watch: 1 } as const;
  submit(1);
  submit(2, cancel);
  barriers.shift()?.(true);
  assert.deepEqual(decided, [1]);
  submit(3, cancel);
  world.turn();
  assert.deepEqual(decided, [1, 2]);
  world.turn();
  assert.deepEqual([decided, barriers], [[1, 2, 3], []]);
});

test('a parked call does not keep the frame that it arrived in', () => {
  const retried: Call[] = [];
  const { barriers, submit } = setUp((_, call) => retried.push(call));
  const operation = new Uint8Array(1_000_000).subarray(0, 10);
  submit(1, { type: 'query', id: 1, deadlineMs: 1_000, consistency: 'local', minRevision: 0, operation });
  barriers.shift()?.(true);
  assert.deepEqual(
    retried.map((call) => 'operation' in call && call.operation.buffer.byteLength),
    [10],
  );
});
