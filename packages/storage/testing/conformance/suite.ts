// The conformance suite: tests that every implementation of Storage must pass.
import { afterEach, beforeEach, describe } from 'node:test';
import { compactionTests } from './compaction.ts';
import { type Implementation, StorageHarness } from './harness.ts';
import { logTests } from './log.ts';
import { modelTests } from './model.ts';
import { snapshotTests } from './snapshot.ts';
import { stateTests } from './state.ts';

export function conformance(implementation: Implementation): void {
  describe(implementation.name, () => {
    let harness: StorageHarness;
    beforeEach(async () => {
      harness = await StorageHarness.start(implementation);
    });
    afterEach(async () => harness.stop());
    logTests(implementation, () => harness);
    compactionTests(() => harness);
    stateTests(implementation, () => harness);
    snapshotTests(implementation, () => harness);
  });
  describe(implementation.name, () => modelTests(implementation));
}
