import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type ConfigurationChange, configurationOf, type MemberId, type RaftStatus } from '@conclave/core';
import type { Membership } from '@conclave/state-machine';
import { stub, stubContext } from '../../testing/stubs.ts';
import { TransferError } from '../replication/leader-transfers.ts';
import type { Replication } from '../replication/replication.ts';
import { MembershipReconciler } from './membership-reconciler.ts';

type Role = Membership['members'][number]['role'];

/** The reconciler of leader 1. Member 3 has a longer log than member 2, and member 4 is a caught-up learner. */
class Fixture {
  readonly changes: ConfigurationChange[] = [];
  readonly successors: number[] = [];
  readonly down = new Set<number>();
  nowMs = 0;
  changedAt = 1;
  roles: Record<number, Role>;
  readonly reconciler: MembershipReconciler;
  readonly #voters: readonly number[];
  #isTransferring = false;
  #fail: (error: Error) => void = () => {};

  constructor(voters: readonly number[] = [1, 2, 3]) {
    this.#voters = voters;
    this.roles = { ...Object.fromEntries(voters.map((id) => [id, 'voter' as const])), 4: 'learner' };
    const context = stubContext({
      clock: { nowMs: () => this.nowMs },
      raft: { status: () => this.#raft() },
      machine: { membership: () => this.#table() },
    });
    const isTransferring = (): boolean => this.#isTransferring;
    const replication = stub<Replication>({
      changeConfiguration: (change) => this.changes.push(change),
      transfers: {
        get isInProgress() {
          return isTransferring();
        },
        begin: async (to) => {
          this.successors.push(to ?? 0);
          this.#isTransferring = true;
          return new Promise((_resolve, reject) => {
            this.#fail = reject;
          });
        },
      },
    });
    this.reconciler = new MembershipReconciler(
      context,
      replication,
      { proposeInternal: () => {} },
      { keyOf: () => null },
      { foundingLevel: 1 },
    );
    this.reconciler.reconcile();
  }

  #raft(): RaftStatus {
    const peer = (id: number, match: number): object => ({
      id,
      match,
      state: 'replicate',
      sinceLastContactMs: this.down.has(id) ? 60_000 : 10,
      caughtUp: true,
    });
    const configuration = { ...configurationOf(this.#voters as MemberId[]), learners: [4] };
    return { id: 1, configuration, peers: [peer(2, 8), peer(3, 9), peer(4, 9)] } as object as RaftStatus;
  }

  #table(): Membership {
    const members = Object.entries(this.roles).map(([id, role]) => ({ member: Number(id), role }));
    return { changedAt: this.changedAt, nextMember: 5, leaseReads: false, members } as object as Membership;
  }

  setRoles(roles: Record<number, Role>): void {
    this.roles = { ...this.roles, ...roles };
    this.reconciler.reconcile();
  }

  async transferFails(): Promise<void> {
    this.#fail(new TransferError('target-unreachable'));
    this.#isTransferring = false;
    await new Promise((resolve) => setImmediate(resolve));
    this.reconciler.reconcile();
  }
}

for (const role of ['removed', 'learner'] as const) {
  test(`a leader whose desired role is ${role} first transfers leadership to the most up-to-date voter`, () => {
    const fixture = new Fixture();
    fixture.setRoles({ 1: role });
    assert.deepEqual([fixture.successors, fixture.changes], [[3], []]);
    fixture.reconciler.reconcile();
    assert.deepEqual([fixture.successors, fixture.changes], [[3], []], 'once');
  });
}

test('a removed leader that cannot leave yet transfers leadership to a voter that stays', () => {
  const fixture = new Fixture();
  fixture.down.add(3);
  fixture.setRoles({ 1: 'removed' });
  assert.deepEqual([fixture.successors, fixture.changes], [[2], []]);
});

test('a departing voter is never the successor, and without a successor the leader makes the change', () => {
  const leaving = new Fixture();
  leaving.setRoles({ 1: 'removed', 3: 'removed' });
  assert.deepEqual(leaving.successors, [2]);
  const last = new Fixture([1]);
  last.setRoles({ 1: 'removed', 4: 'voter' });
  assert.deepEqual([last.successors, last.changes.map(({ promote, remove }) => [promote, remove])], [[], [[[4], [1]]]]);
});

test('if the transfer fails, the leader makes the change itself', async () => {
  const fixture = new Fixture();
  fixture.setRoles({ 1: 'removed' });
  await fixture.transferFails();
  assert.deepEqual(fixture.successors, [3]);
  assert.deepEqual(
    fixture.changes.map(({ remove }) => remove),
    [[1]],
  );
});

test('a leader that cannot leave repeats a failed transfer after a pause', async () => {
  const fixture = new Fixture();
  fixture.down.add(3);
  fixture.setRoles({ 1: 'removed' });
  await fixture.transferFails();
  assert.deepEqual(fixture.successors, [2]);
  fixture.nowMs += 60_000;
  fixture.reconciler.reconcile();
  assert.deepEqual([fixture.successors, fixture.changes], [[2, 2], []]);
});

test('a leader removes other members without transferring leadership', () => {
  const fixture = new Fixture();
  fixture.setRoles({ 2: 'removed' });
  assert.deepEqual([fixture.successors, fixture.changes.length], [[], 1]);
});

test('a voter that froze just before a removal does not count, although its last response is recent', () => {
  const fixture = new Fixture();
  // Member 2 has not acknowledged the removal.
  fixture.changedAt = 9;
  fixture.setRoles({ 3: 'removed' });
  assert.deepEqual(fixture.changes, []);
});
