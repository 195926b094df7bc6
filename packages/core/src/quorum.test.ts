import assert from 'node:assert/strict';
import { test } from 'node:test';
import * as fc from 'fast-check';
import { configurationOf, votersOf } from './configuration.ts';
import { leadingQuorum, reachedByQuorum, tally } from './quorum.ts';
import type { Configuration, MemberId } from './types.ts';

const members = fc.uniqueArray(fc.integer({ min: 1, max: 9 }), { maxLength: 7 }) as fc.Arbitrary<MemberId[]>;
const configurations: fc.Arbitrary<Configuration> = fc.record({
  voters: members.filter((voters) => voters.length > 0),
  votersOutgoing: members,
  learners: members,
  learnersNext: fc.constant([]),
  leaseReads: fc.boolean(),
});

/** A value per member. Missing members count as 0. */
const values = fc.dictionary(fc.integer({ min: 1, max: 9 }).map(String), fc.integer({ min: 0, max: 20 }));

function isMoreThanHalf(subset: readonly MemberId[], half: readonly MemberId[]): boolean {
  return half.length === 0 || 2 * half.filter((member) => subset.includes(member)).length > half.length;
}

/** Lists all quorums by brute force, as a reference for the real implementation. */
function quorums(configuration: Configuration): MemberId[][] {
  const all = votersOf(configuration);
  const subsets = Array.from({ length: 2 ** all.length }, (_, bits) => all.filter((_member, i) => (bits >> i) & 1));
  return subsets.filter(
    (subset) => isMoreThanHalf(subset, configuration.voters) && isMoreThanHalf(subset, configuration.votersOutgoing),
  );
}

test('reachedByQuorum returns the highest value that all members of some quorum have reached (Raft §5.3, §6)', async () => {
  await fc.assert(
    fc.property(configurations, values, (configuration, reached) => {
      const valueOf = (member: MemberId): number => reached[member] ?? 0;
      const expected = Math.max(...quorums(configuration).map((quorum) => Math.min(...quorum.map(valueOf))));
      assert.equal(reachedByQuorum(configuration, valueOf), expected);
    }),
    { numRuns: 1_000 },
  );
});

test('an election is won once a quorum grants, and lost once no quorum can (Raft §5.2, §6)', async () => {
  const votes = fc.dictionary(fc.integer({ min: 1, max: 9 }).map(String), fc.boolean());
  await fc.assert(
    fc.property(configurations, votes, (configuration, cast) => {
      const all = quorums(configuration);
      const won = all.some((quorum) => quorum.every((member) => cast[member] === true));
      const possible = all.some((quorum) => quorum.every((member) => cast[member] !== false));
      const responses = new Map(Object.entries(cast).map(([member, vote]) => [Number(member) as MemberId, vote]));
      assert.equal(tally(configuration, responses), won ? 'won' : possible ? 'pending' : 'lost');
    }),
    { numRuns: 1_000 },
  );
});

test('any two quorums of one configuration have a member in common', async () => {
  await fc.assert(
    fc.property(configurations, (configuration) => {
      const all = quorums(configuration);
      assert.ok(all.every((quorum) => all.every((other) => quorum.some((member) => other.includes(member)))));
    }),
    { numRuns: 100 },
  );
});

test('learners are not counted', () => {
  const [one, two, three] = [1 as MemberId, 2 as MemberId, 3 as MemberId];
  const configuration = { ...configurationOf([one]), learners: [two, three] };
  assert.equal(
    reachedByQuorum(configuration, (member) => (member === one ? 5 : 9)),
    5,
  );
  assert.equal(
    tally(
      configuration,
      new Map([
        [two, true],
        [three, true],
      ]),
    ),
    'pending',
  );
});

test('the leading quorum of a joint configuration has a majority of each half', () => {
  const ids = (...numbers: number[]): MemberId[] => numbers as MemberId[];
  const voters = { voters: ids(4, 5, 6), votersOutgoing: ids(1, 2, 3) };
  const joint = { ...voters, learners: [], learnersNext: [], leaseReads: false };
  assert.deepEqual(
    leadingQuorum(joint, (member) => member),
    [6, 5, 3, 2],
  );
});
