import assert from 'node:assert/strict';
import { test } from 'node:test';
import { CostModel, leastSquares, type PutCost, perSecondDedicated, perSecondShared } from './cost-model.ts';

/** Synthetic costs that follow the model exactly. */
function cost(members: number, valueBytes: number): PutCost {
  const [followers, kibibytes] = [members - 1, valueBytes / 1_024];
  return {
    members,
    valueBytes,
    leader: 20 + 3 * followers + 2 * kibibytes + followers * kibibytes,
    leaderMain: 10 + 2 * followers + kibibytes + 0.5 * followers * kibibytes,
    follower: followers === 0 ? null : 25 + 4 * kibibytes,
    client: 10 + kibibytes,
  };
}

const shapes = [
  [1, 256],
  [3, 256],
  [7, 256],
  [1, 16_384],
  [3, 16_384],
] as const;

test('the model predicts points outside its training data', () => {
  const model = new CostModel(shapes.map(([members, valueBytes]) => cost(members, valueBytes)));
  const predicted = model.predict(5, 4_096);
  const expected = cost(5, 4_096);
  for (const part of ['leader', 'leaderMain', 'follower', 'client'] as const) {
    assert.ok(Math.abs(predicted[part] - expected[part]!) < 1e-6, `${part}: ${predicted[part]}`);
  }
  const { client, follower, leader } = expected;
  assert.equal(Math.round(perSecondShared(predicted, 2)), Math.round(2e6 / (client + leader + 4 * follower!)));
  assert.equal(Math.round(perSecondDedicated(predicted)), Math.round(1e6 / expected.leaderMain));
});

test('linearly dependent factors are rejected', () => {
  const observations = [1, 2, 3].map((x) => ({ factors: [x, 2 * x], measured: x }));
  assert.throws(() => leastSquares(observations), /linearly dependent/);
});
