import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  type Configuration,
  type ConfigurationChange,
  configurationOf,
  type MemberId,
  maxVoters,
} from '@conclave/core';
import { limits } from '@conclave/protocol';
import * as fc from 'fast-check';
import {
  type DesiredMembers,
  describeStuck,
  type MemberHealth,
  planChange,
  refuseDeparture,
} from './membership-plan.ts';

const ids = Array.from({ length: 12 }, (_, i) => (i + 1) as MemberId);

function members(...of: readonly number[]): MemberId[] {
  return of as MemberId[];
}

function desired(voters: readonly number[], learners: readonly number[] = []): DesiredMembers {
  const roles = new Map([
    ...members(...voters).map((id) => [id, 'voter'] as const),
    ...members(...learners).map((id) => [id, 'learner'] as const),
  ]);
  return { roles, leaseReads: false };
}

function health(reachable: readonly number[], caughtUp: readonly number[] = []): MemberHealth {
  return { reachable: new Set(members(...reachable)), caughtUp: new Set(members(...caughtUp)) };
}

/** Returns the configuration after both phases of joint consensus. */
function applyChange({ learners, voters }: Configuration, change: ConfigurationChange): Configuration {
  const { addLearners = [], demote = [], leaseReads = false, promote = [], remove = [] } = change;
  const moved = new Set([...promote, ...remove]);
  const removed = new Set([...demote, ...remove]);
  return {
    voters: [...voters.filter((id) => !removed.has(id)), ...promote],
    votersOutgoing: [],
    learners: [...learners.filter((id) => !moved.has(id)), ...addLearners, ...demote],
    learnersNext: [],
    leaseReads,
  };
}

test('the protocol and Raft have the same limit on voters', () => {
  assert.equal(limits.maxVoters, maxVoters);
});

test('a new voter joins as a learner, and is promoted in the same change that removes the old voter', () => {
  const three = configurationOf(members(1, 2, 3));
  const first = planChange(three, desired([1, 2, 3, 4]), health([1, 2, 3]));
  assert.deepEqual(first?.addLearners, [4]);
  const learning = { ...three, learners: members(4) };
  assert.equal(planChange(learning, desired([1, 2, 3, 4]), health([1, 2, 3])), null);
  const change = planChange(learning, desired([2, 3, 4]), health([1, 2, 3, 4], [4]));
  assert.deepEqual([change?.promote, change?.remove], [[4], [1]]);
});

test('voters are removed only if a majority of the remaining ones is reachable', () => {
  const three = configurationOf(members(1, 2, 3));
  assert.equal(planChange(three, desired([1, 3]), health([1, 2])), null);
  assert.deepEqual(planChange(three, desired([1, 2]), health([1, 2]))?.remove, [3]);
  assert.deepEqual(planChange(three, desired([1]), health([1, 2]))?.remove, [2, 3]);
  const five = configurationOf(members(1, 2, 3, 4, 5));
  // Two of the three remaining voters are reachable.
  const some = planChange(five, desired([1, 3, 4]), health([1, 2, 4]));
  assert.deepEqual(some?.remove, [2, 5]);
  const attempts = planChange(five, desired([1, 3, 4]), health([1, 2, 3]));
  assert.deepEqual(attempts?.remove, [2, 5]);
  const dead = planChange(five, desired([1, 3, 4, 5]), health([1, 2]));
  assert.equal(dead, null);
});

test('the last voter stays until its replacement has caught up', () => {
  const learning = { ...configurationOf(members(1)), learners: members(2) };
  assert.equal(planChange(learning, desired([2]), health([1])), null);
});

const subset = fc.subarray(ids);

test('every step keeps a reachable majority, and the steps converge when all members are reachable', async () => {
  await fc.assert(
    fc.property(
      fc.subarray(ids, { minLength: 1, maxLength: maxVoters }),
      subset,
      fc.subarray(ids, { minLength: 1, maxLength: maxVoters }),
      subset,
      subset,
      subset,
      fc.boolean(),
      (voters, learners, wantedVoters, wantedLearners, present, caughtUp, leaseReads) => {
        const begin = { ...configurationOf(voters), learners: learners.filter((id) => !voters.includes(id)) };
        const roles = new Map([
          ...wantedLearners.map((id) => [id, 'learner'] as const),
          ...wantedVoters.map((id) => [id, 'voter'] as const),
        ]);
        const leader = voters[0] ?? ids[0];
        const change = planChange(begin, { roles, leaseReads }, health([leader ?? 1, ...present], caughtUp));
        if (change !== null) {
          const next = applyChange(begin, change);
          const votersChange = (change.promote?.length ?? 0) > 0 || next.voters.length < begin.voters.length;
          const seen = next.voters.filter((id) => id === leader || present.includes(id));
          if (votersChange) assert.ok(seen.length * 2 > next.voters.length, JSON.stringify(change));
          assert.ok((change.promote ?? []).every((id) => caughtUp.includes(id)));
        }
        let configuration: Configuration = begin;
        for (let step = 0; step < 4; step++) {
          const plan = planChange(configuration, { roles, leaseReads }, health(ids, configuration.learners));
          if (plan === null) break;
          configuration = applyChange(configuration, plan);
        }
        const found = [configuration.voters, configuration.learners].map((list) => list.toSorted((a, b) => a - b));
        const isVoter = (id: MemberId): boolean => roles.get(id) === 'voter';
        const all = [...roles.keys()].toSorted((a, b) => a - b);
        assert.deepEqual(found, [all.filter(isVoter), all.filter((id) => !isVoter(id))]);
        assert.equal(configuration.leaseReads, leaseReads);
      },
    ),
    { numRuns: 2_000 },
  );
});

test('a promotion waits for a majority of the new voters', () => {
  const configuration = { ...configurationOf(members(1, 2, 3)), learners: members(4) };
  assert.equal(planChange(configuration, desired([1, 2, 3, 4]), health([1, 4], [4])), null);
});

test('a new leader that has not heard from a healthy voter does not demote it ahead of the others', () => {
  // Member 2 is down. Member 5 is up, but has not answered this leader yet.
  const five = configurationOf(members(1, 2, 3, 4, 5));
  assert.equal(planChange(five, desired([1, 2], [3, 4, 5]), health([1, 3, 4])), null);
});

test('a departure that would be stuck is refused, and that of a member which is down never is', () => {
  const [three, running] = [configurationOf(members(1, 2, 3)), new Set(members(1, 2))];
  const refuse = (member: number): string | null =>
    refuseDeparture(three, desired([1, 2, 3]).roles, running, member as MemberId);
  assert.match(refuse(2) ?? '', /^without member 2, no majority .*: start or replace member 3 first, or remove it/);
  assert.equal(refuse(3), null);
  assert.match(describeStuck(three, desired([1, 3]).roles, running) ?? '', /without member 2/);
  assert.equal(describeStuck(three, desired([1]).roles, running), null);
  assert.equal(describeStuck(three, desired([1, 3, 4]).roles, new Set(members(1, 2, 4))), null);
});
