// Loads two built working copies, lets them take turns at putting keys, and prints a `PutTimes` as JSON.
// Arguments: WORKLOAD SECONDS TREE TREE
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Protocol from '@conclave/protocol';
import type * as Machine from '@conclave/state-machine';
import type * as Testing from '@conclave/testing';
import { median } from '../harness/statistics.ts';
import type { PutTimes, Workload } from './put-cost.ts';

const putsPerTurn = 256;
const keys = Array.from({ length: putsPerTurn }, (_, i) => new TextEncoder().encode(`services/api/instances/${i}`));
const value = new Uint8Array(256);

type Turn = () => void | Promise<unknown>;

async function load<Module>(tree: string, path: string): Promise<Module> {
  return (await import(pathToFileURL(join(tree, 'packages', path)).href)) as Module;
}

const workloads: Readonly<Record<Workload, (tree: string) => Promise<Turn>>> = {
  'state machine': async (tree) => {
    const protocol = await load<typeof Protocol>(tree, 'protocol/dist/index.js');
    const { StateMachine } = await load<typeof Machine>(tree, 'state-machine/dist/index.js');
    const machine = new StateMachine({ values: { read: () => undefined } });
    const command = {
      identity: { by: 'none' },
      author: 'bench',
      reason: null,
      emergency: null,
      flow: null,
      rulesIndex: null,
      review: null,
    } as const;
    const apply = (operation: Uint8Array): void => {
      const commands = [{ ...command, operation }];
      const entry = protocol.encodeEntryPayload({
        version: 1,
        clusterTimeMs: 0,
        wallTimeMs: 0,
        commands,
      });
      machine.apply(machine.applied.index + 1, 1, entry, ({ response }) => {
        if (response?.type === 'error') throw new Error(response.message);
      });
    };
    apply(protocol.encodeOperation({ type: 'retentionApply' }));
    const puts = keys.map((key) =>
      protocol.encodeOperation({ type: 'put', key, value, lease: null, returnPrevious: false }),
    );
    return () => {
      for (const put of puts) apply(put);
    };
  },
  'client and three members': async (tree) => {
    const testing = await load<typeof Testing>(tree, 'testing/bundle/index.js');
    const client = await (await testing.createTestCluster({ limitMs: Number.POSITIVE_INFINITY })).connect();
    return async () => Promise.all(keys.map(async (key) => client.put(key, value)));
  },
};

const [workload, seconds, ...trees] = process.argv.slice(2);
const variants = [];
for (const tree of trees) variants.push({ turn: await workloads[workload as Workload](tree), micros: [] as number[] });
const endMs = performance.now() + 1_000 * Number(seconds);
// Short turns in changing order expose both trees to the same noise.
for (let order = variants; performance.now() < endMs; order = order.toReversed()) {
  for (const { micros, turn } of order) {
    const startedMs = performance.now();
    await turn();
    micros.push(((performance.now() - startedMs) * 1_000) / putsPerTurn);
  }
}
// The first half warms up the compiler.
const times = variants.map(({ micros }) => median(micros.slice(micros.length / 2))) as PutTimes;
process.stdout.write(`${JSON.stringify(times)}\n`, () => process.exit());
