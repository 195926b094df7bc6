import assert from 'node:assert/strict';
import { test } from 'node:test';
import type { Index, Input, SnapshotMeta, Term } from '@conclave/core';
import { type Checkpoint, reincarnation, StateMachine } from '@conclave/state-machine';
import { stub, stubContext } from '../../../testing/stubs.ts';
import type { Environment } from '../../environment.ts';
import type { Applier } from '../applier.ts';
import { type Checkpointer, encodeDigest } from '../checkpointer.ts';
import { SnapshotInstaller } from './installer.ts';

const configuration = { voters: [], votersOutgoing: [], learners: [], learnersNext: [], leaseReads: false };

function snapshotAt(index: number): SnapshotMeta {
  return { id: `s${index}`, position: { index: index as Index, term: 1 as Term }, configuration };
}

/** Returns the checkpoint of a state after `index` no-op entries. */
function stateAt(index: number): Checkpoint {
  const machine = new StateMachine({ values: { read: () => undefined } });
  machine.bypassLog(reincarnation(1, 2));
  for (let i = 1; i <= index; i++) machine.apply(i, 1, null);
  return machine.takeCheckpoint();
}

test('a snapshot that arrives during the load of an earlier one waits for that load and supersedes it', async () => {
  const gates: (() => void)[] = [];
  let stored = stateAt(10);
  const store = {
    state: {
      get checkpointed() {
        return { position: stored.applied, configuration, digest: encodeDigest(stored.digest) };
      },
      get: () => null,
      async *scan() {
        const { changes } = stored;
        await new Promise<void>((resolve) => gates.push(resolve));
        yield changes.filter(({ value }) => value !== null).toSorted((a, b) => Buffer.compare(a.key, b.key));
      },
    },
  } as object as Environment['store'];
  const machine = new StateMachine({ values: { read: () => undefined } });
  const applier = stub<Applier>({ suspend: () => {}, resume: () => {} });
  const checkpointer = stub<Checkpointer>({ suspend: async () => {}, resume: () => {} });
  const installed: number[] = [];
  const pushed: Input[] = [];
  const failures: unknown[] = [];
  const context = stubContext({
    store,
    machine,
    events: {
      unavailable: () => {},
      snapshotInstalled: (index) => installed.push(index),
      failed: (error) => failures.push(error),
    },
  });
  const installer = new SnapshotInstaller(context, { push: (input) => pushed.push(input) }, applier, checkpointer);
  const settle = async (): Promise<void> => {
    for (let turn = 0; turn < 50; turn++) await Promise.resolve();
  };

  await installer.prepare();
  installer.install(snapshotAt(10));
  await settle();
  let isReady = false;
  const ready = installer.prepare().then(() => (isReady = true));
  await settle();
  assert.equal(isReady, false, 'the store must stay open during the load');
  gates.shift()?.();
  await ready;
  assert.deepEqual(installed, [], 'a superseded snapshot is not installed');

  stored = stateAt(20);
  installer.install(snapshotAt(20));
  await settle();
  gates.shift()?.();
  await settle();
  assert.deepEqual(failures, []);
  assert.deepEqual(installed, [20]);
  assert.deepEqual(pushed, [{ type: 'restored', id: 's20' }]);
  assert.equal(machine.applied.index, 20);
  assert.equal(installer.isInstalling, false);
});
