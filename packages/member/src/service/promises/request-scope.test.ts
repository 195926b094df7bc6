import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type RangeResult, rangeQuery } from '@conclave/protocol';
import { AdmissionWorld } from '../../../testing/event-loop.ts';
import { bytes } from '../../../testing/raw-client.ts';
import { stub } from '../../../testing/stubs.ts';
import type { AsyncClient } from './async-client.ts';
import { RequestScope } from './request-scope.ts';

test('a large result counts as output for as long as the task that encodes it waits', async () => {
  const world = new AdmissionWorld();
  const flow = world.flow();
  const output = world.admission.pools.output.open(flow);
  const result = stub<RangeResult>({ type: 'range', entries: [{ key: bytes('k'), value: new Uint8Array(100_000) }] });
  const tasks: (() => void)[] = [];
  const inTurn = async <T>(_flow: unknown, _bytes: number, work: () => T): Promise<T> =>
    new Promise((resolve) => void tasks.push(() => resolve(work())));
  const scope = new RequestScope(
    stub<AsyncClient>({
      client: { flow, output },
      member: { timers: world.timers, admission: { scheduler: { inTurn } } },
      nextId: () => 1,
      submit: (_call, respond) => respond?.({ type: 'result', id: 1, stalenessMs: null, result }),
    }),
  );
  await scope.query(rangeQuery({ key: bytes('k'), end: null }), { consistency: 'local' });
  const encoding = scope.inTurn(100_000, () => {});
  world.turn();
  assert.ok(output.used >= 100_000, `${output.used} bytes`);
  for (const run of tasks) run();
  await encoding;
  assert.equal(output.used, 0);
});
