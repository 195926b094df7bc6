import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { configurationOf, isJoint, membersOf } from './configuration.ts';
import { applyChange, finalConfiguration } from './configuration-change.ts';
import type { Configuration, ConfigurationChange, MemberId } from './types.ts';

const ids = (...members: readonly number[]): MemberId[] => members as MemberId[];
const three: Configuration = { ...configurationOf(ids(1, 2, 3)), learners: ids(4, 5) };

function errorOf(change: ConfigurationChange, configuration: Configuration = three): string {
  const result = applyChange(configuration, change);
  return 'reason' in result ? `${result.reason}: ${result.detail}` : 'nothing';
}

test('any change of voters enters a joint configuration, even for a single voter (Raft §6)', () => {
  assert.deepEqual(applyChange(three, { promote: ids(4) }), {
    ...three,
    voters: [1, 2, 3, 4],
    votersOutgoing: [1, 2, 3],
    learners: [5],
  });
  assert.deepEqual(applyChange(three, { promote: ids(5), remove: ids(1, 4) }), {
    ...three,
    voters: [2, 3, 5],
    votersOutgoing: [1, 2, 3],
    learners: [],
  });
});

test('learners and settings change without a joint configuration', () => {
  assert.deepEqual(applyChange(three, { addLearners: ids(9), remove: ids(4) }), { ...three, learners: [5, 9] });
  assert.deepEqual(applyChange(three, { leaseReads: true }), { ...three, leaseReads: true });
});

test('a demoted voter keeps voting until the joint configuration is left', () => {
  const joint = applyChange(three, { demote: ids(2) });
  assert.deepEqual(joint, { ...three, voters: [1, 3], votersOutgoing: [1, 2, 3], learnersNext: [2] });
  assert.deepEqual(finalConfiguration(joint as Configuration), { ...three, voters: [1, 3], learners: [2, 4, 5] });
});

test('an invalid change is rejected with a specific reason', () => {
  assert.equal(errorOf({}), 'invalid-change: nothing would change');
  assert.equal(errorOf({ leaseReads: false }), 'invalid-change: nothing would change');
  assert.equal(errorOf({ addLearners: ids(2) }), 'invalid-change: member 2 already exists');
  assert.equal(errorOf({ addLearners: ids(4) }), 'invalid-change: member 4 already exists');
  assert.equal(errorOf({ addLearners: ids(0) }), 'invalid-change: 0 is not a valid member id');
  assert.equal(errorOf({ addLearners: ids(2 ** 32) }), 'invalid-change: 4294967296 is not a valid member id');
  assert.equal(errorOf({ promote: ids(7) }), 'learner-required: member 7 must be added as a learner first');
  assert.equal(errorOf({ promote: ids(1) }), 'invalid-change: member 1 is already a voter');
  assert.equal(errorOf({ demote: ids(4) }), 'invalid-change: member 4 is not a voter');
  assert.equal(errorOf({ remove: ids(8) }), 'invalid-change: member 8 does not exist');
  assert.equal(errorOf({ promote: ids(4), remove: ids(4) }), 'invalid-change: member 4 is listed twice');
  assert.equal(errorOf({ remove: ids(1, 2, 3) }), 'invalid-change: the change would leave no voters');
  const ten = { ...three, learners: ids(4, 5, 6, 7, 8, 9, 10) };
  assert.match(errorOf({ promote: ten.learners }, ten), /^invalid-change: at most 9 voters are allowed, got 10/);
  const many = Array.from({ length: 31 }, (_, i) => (i + 20) as MemberId);
  assert.match(errorOf({ addLearners: many }), /^invalid-change: at most 32 learners/);
  const joint = applyChange(three, { remove: ids(3) }) as Configuration;
  assert.equal(errorOf({ remove: ids(2) }, joint), 'invalid-change: the previous change is still in progress');
});

test('the two halves of a joint configuration are always the old voters and the new voters', async () => {
  const some = fc.subarray(ids(1, 2, 3, 4, 5, 6, 7));
  const change = fc.record({ addLearners: some, promote: some, demote: some, remove: some });
  await fc.assert(
    fc.property(change, (request) => {
      const joint = applyChange(three, request);
      if ('reason' in joint) return;
      const after = finalConfiguration(joint);
      const expected = [
        ...three.voters.filter((id) => ![...request.demote, ...request.remove].includes(id)),
        ...request.promote,
      ];
      assert.deepEqual(
        after.voters,
        expected.toSorted((a, b) => a - b),
      );
      assert.deepEqual(joint.voters, after.voters);
      if (isJoint(joint)) assert.deepEqual(joint.votersOutgoing, three.voters);
      else assert.deepEqual(after.voters, three.voters);
      assert.deepEqual(after.learnersNext, []);
      assert.ok(request.remove.every((id) => !membersOf(after).includes(id)));
      assert.equal(membersOf(after).length, after.voters.length + after.learners.length);
    }),
  );
});
